using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// Slows commits down when followers lag. A follower has to apply everything that it received before it can lead, so a failover takes as
/// long as the best follower lags. If followers lag too much, the leader delays each group of commits a little, and more until they catch
/// up. Commits never stop.
/// </summary>
public static class FlowControl
{
    private const int MinDelay = 4_000;
    private const int MaxDelay = 500_000;

    /// <summary>The server of the follower that could lead soonest; null: no follower applies anything.</summary>
    public static MysqldStatus? Best(EpochRecord open, IReadOnlyDictionary<NodeId, MemberReport> heard) =>
        open.Ackers.Select(heard.GetValueOrDefault)
            .Where(r => r is { Status: { ReceiverRunning: true, ApplierRunning: true, LagSeconds: not null } }
                && r.RoleEpoch == open.Number)
            .MinBy(r => r!.Status!.LagSeconds)?.Status;

    /// <summary>The next delay in microseconds, after a new report of the lag.</summary>
    /// <param name="fallsBehind">
    /// The followers apply fewer transactions than the leader commits. If they apply none, they are busy with a large one, which no delay
    /// makes faster, and this is false.
    /// </param>
    /// <param name="bound">Zero: commits are never delayed.</param>
    public static int Next(int delay, double? behind, bool fallsBehind, TimeSpan bound) =>
        bound == TimeSpan.Zero || behind is not { } seconds ? 0
        : seconds > bound.TotalSeconds ? (fallsBehind ? Math.Clamp(delay * 2, MinDelay, MaxDelay) : delay)
        : seconds < bound.TotalSeconds * 0.7 ? (delay <= MinDelay ? 0 : delay / 10 * 7)
        : delay;
}
