using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>How many transactions the leader has committed, and how many of them its best follower has applied.</summary>
public sealed record CommitCounts(long Committed, long Applied)
{
    public long Backlog => Committed - Applied;
}

/// <summary>What flow control knows from its earlier adjustments.</summary>
/// <param name="Delay">In microseconds.</param>
public sealed record FlowState(int Delay)
{
    /// <summary>Null: no follower applied anything.</summary>
    public CommitCounts? Last { get; init; }

    /// <summary>The number of transactions that were committed before the delay began.</summary>
    public long Undelayed { get; init; }

    public long BacklogAtIncrease { get; init; }
}

/// <summary>
/// Slows commits down when followers lag. A follower has to apply everything that it received before it can lead, so a failover takes as
/// long as the best follower lags. If followers lag too much, the leader delays each group of commits a little, and more until they catch
/// up. Commits never stop.
/// </summary>
public static class FlowControl
{
    private const int MinDelay = 4_000;
    private const int MaxDelay = 500_000;

    /// <summary>Up to this, the delay grows on mere suspicion.</summary>
    private const int MildDelay = 32_000;

    /// <summary>Followers that apply fewer transactions in a second are busy with large ones, which no delay makes faster.</summary>
    private const int SmallOnesPerSecond = 5;

    /// <summary>From this multiple of the bound, followers have to be twice as fast as the leader. A tenth would take too long.</summary>
    private const int FarBehind = 4;

    /// <summary>The server of the follower that could lead soonest; null: no follower applies anything.</summary>
    public static MysqldStatus? Best(
        EpochRecord open, IReadOnlyDictionary<NodeId, MemberReport> heard) =>
        open.Ackers.Select(heard.GetValueOrDefault)
            .Where(report => report?.RoleEpoch == open.Number)
            .Select(report => report!.Status)
            .Where(s => s is { ReceiverRunning: true, ApplierRunning: true, LagSeconds: not null })
            .MinBy(s => s!.LagSeconds);

    /// <summary>The state after a new report of the best follower.</summary>
    /// <param name="counts">Null: no follower applies anything.</param>
    /// <param name="interval">The time between two adjustments.</param>
    public static FlowState Adjust(FlowState state, CommitCounts? counts, double? behind, TimeSpan bound, TimeSpan interval)
    {
        var isFarBehind = behind > bound.TotalSeconds * FarBehind;
        var needsMore = counts is not null && NeedsMore(state, counts, interval, isFarBehind);
        var next = state with { Delay = Next(state.Delay, behind, needsMore, bound), Last = counts };
        if (counts is null || next.Delay <= state.Delay)
        {
            return next;
        }

        return next with { Undelayed = state.Delay == 0 ? counts.Committed : state.Undelayed, BacklogAtIncrease = counts.Backlog };
    }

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

    /// <summary>
    /// Compares how many transactions were committed and applied, because a lag shows the effect of a delay only after some seconds. The
    /// followers have to be a tenth faster, so that they catch up.
    /// </summary>
    private static bool NeedsMore(FlowState state, CommitCounts now, TimeSpan interval, bool isFarBehind)
    {
        if (state.Last is not { } before || now.Applied <= before.Applied)
        {
            return false;
        }

        var committed = now.Committed - before.Committed;
        var applied = now.Applied - before.Applied;
        var delayLimitsCommits = committed * state.Delay >= interval.TotalMicroseconds / 2;
        var moreWouldHelp = delayLimitsCommits && applied >= interval.TotalSeconds * SmallOnesPerSecond;
        var allowedShare = moreWouldHelp && isFarBehind ? 0.5 : 0.9;
        return committed > applied * allowedShare && (moreWouldHelp || MayGrow(state, now));
    }

    /// <summary>
    /// Followers that still apply what was committed before the delay may be slow because of a job that has ended. The leader cannot tell
    /// whether its present commits will be as slow, so until then a large delay grows only with the backlog.
    /// </summary>
    private static bool MayGrow(FlowState state, CommitCounts counts)
    {
        var appliesDelayedCommits = counts.Applied > state.Undelayed;
        var backlogHasGrown = counts.Backlog >= state.BacklogAtIncrease * 1.5;
        return state.Delay < MildDelay || appliesDelayedCommits || backlogHasGrown;
    }
}
