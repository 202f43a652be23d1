using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Linux;
using static MySqlHa.Failover.DiskSpace;

namespace MySqlHa.Runtime;

/// <summary>
/// Watches the free space of the disk with the node's data. On a full disk mysqld blocks in the middle of a commit, and its clients wait.
/// So the agent has to notice it early, and not only when a write of its own fails, which may be hours later.
/// Low room is reported long before that, so that old logs can be purged in time.
/// </summary>
internal sealed class DiskSpaceJob(string directory, Func<string, DiskSpace> measure, DiskReserve reserve, Action<CoreInput> report)
{
    private readonly DiskGauge _gauge = new(directory);

    /// <summary>Reports what the gauge finds.</summary>
    public BackgroundJob Define() => new("disk-space", $"check the free space on the disk of {directory}", () => _gauge.Interval, Check);

    private void Check()
    {
        var disk = measure(directory);
        foreach (var change in _gauge.Read(disk))
        {
            report(change);
        }

        var isCreated = reserve.Keep(disk.Free);
        if (isCreated)
        {
            _gauge.ForgetLastReading();
        }
    }
}
