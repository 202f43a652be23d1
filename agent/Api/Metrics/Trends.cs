using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>
/// The data for the page's charts: one point every ten seconds for the last hour, so that the past is visible when somebody opens the page.
/// </summary>
internal sealed class Trends(IClusterPort port)
{
    public static readonly TimeSpan Every = TimeSpan.FromSeconds(10);
    private const int Most = 360;
    private (DateTimeOffset At, long Transactions)? _before;

    public ImmutableArray<Trend> Points { get; private set; } = [];

    public async Task WatchAsync(CancellationToken cancellation)
    {
        while (!cancellation.IsCancellationRequested)
        {
            Note(port.View, DateTimeOffset.UtcNow);
            await Task.Delay(Every, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    internal void Note(ClusterView view, DateTimeOffset at)
    {
        var cluster = view.Members.Where(m => m.Standing != MemberStanding.Stranger).ToList();
        var leader = cluster.FirstOrDefault(m => m.Role == MemberRole.Leader);
        var now = leader is null ? default((DateTimeOffset At, long Transactions)?) : (at, leader.Executed.Count);
        var writes = now is { } last && _before is { } first && last.At > first.At && last.Transactions >= first.Transactions
            ? (last.Transactions - first.Transactions) / (last.At - first.At).TotalSeconds
            : default(double?);
        _before = now ?? _before;
        var point = new Trend(
            at,
            writes is { } rate ? Math.Round(rate, 1) : null,
            cluster.Where(m => m.Role == MemberRole.Follower).Max(m => m.LagSeconds),
            cluster.Any(m => m.Connections is not null) ? cluster.Sum(m => m.Connections ?? 0) : null,
            cluster.Max(m =>
                m is { DiskSize: > 0 and var size, DiskFree: { } free } ? Math.Round(1 - ((double)free / size), 3) : default(double?)));
        Points = [.. Points.Skip(Points.Length - Most + 1), point];
    }
}
