using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>
/// Tells a busy disk from one that stands still, while one sync is overdue. Behind a large commit a sync takes many seconds, but the device
/// goes on completing writes. Looks are counted instead of time, so that a pause of the agent is not taken for one of the disk.
/// </summary>
internal sealed class DiskStall(Timing timing)
{
    public static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(0.25);
    private static readonly TimeSpan WithCounters = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan WithoutCounters = TimeSpan.FromSeconds(30);
    private string? _progress;
    private int _looks;

    /// <param name="progress">See <see cref="BlockDevice.Progress"/>; null: the device is unknown.</param>
    public bool StandsStill(string? progress)
    {
        _looks = progress == _progress ? _looks + 1 : 0;
        _progress = progress;
        var stillFor = LookEvery * _looks;
        var limit = progress is null ? WithoutCounters : WithCounters;
        return stillFor >= limit && stillFor >= timing.Lease;
    }
}
