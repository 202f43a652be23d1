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
    public static MysqldStatus? Best(
        EpochRecord open, IReadOnlyDictionary<NodeId, MemberReport> heard) =>
        open.Ackers.Select(heard.GetValueOrDefault)
            .Where(report => report?.RoleEpoch == open.Number)
            .Select(report => report!.Status)
            .Where(s => s is { ReceiverRunning: true, ApplierRunning: true, LagSeconds: not null })
            .MinBy(s => s!.LagSeconds);

    /// <summary>The next delay in microseconds, after a new report of the lag.</summary>
    /// <param name="fallsBehind">
    /// The followers apply fewer transactions than the leader commits. If they apply none, they are busy with a large one, which no delay
    /// makes faster, and this is false.
    /// </param>
    /// <param name="bound">Zero: commits are never delayed.</param>
    public static int Next(int delay, double? behind, bool fallsBehind, TimeSpan bound)
    {
        if (bound == TimeSpan.Zero || behind is not { } seconds)
        {
            return 0;
        }

        if (seconds > bound.TotalSeconds)
        {
            return fallsBehind ? Math.Clamp(delay * 2, MinDelay, MaxDelay) : delay;
        }

        if (seconds < bound.TotalSeconds * 0.7)
        {
            return delay <= MinDelay ? 0 : delay / 10 * 7;
        }

        return delay;
    }
}
