using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// R10: decides whether the unacknowledged tail of a crashed leader's binary log is cut off before mysqld starts. A start would commit the
/// tail, and the node would have to be cloned. So the start waits until the first GTID set of the next epoch is known, as long as the other
/// nodes can open that epoch without this one.
/// </summary>
internal static class LogRewinding
{
    /// <summary>For a mysqld that is down and may be started. Null: start it without a cut.</summary>
    public static MysqldAction? Decide(MysqldInput seen)
    {
        var epoch = seen.Local.Rewindable;
        if (epoch == 0 || epoch != seen.Local.Led
            || seen.State.Epochs.FirstOrDefault(e => e.Number == epoch) is not { FirstSetUnknown: false } own)
        {
            return null;
        }

        // What such an epoch lacks may be committed in the engine, which a cut would not undo.
        if (seen.State.Epochs.Any(e => e.Number > epoch && e.OpenReason.StartsWith(LeaderSelection.AcceptedLoss, StringComparison.Ordinal))
            && seen.Rules.NoRewindAfterLoss)
        {
            return null;
        }

        // Without required acknowledgements, every transaction in the log is part of the data.
        if (own.AcksNeeded == 0)
        {
            return !seen.Rules.KeepTailOfSingleNode
                ? new MysqldAction.Rewind(
                    epoch, own.ServerUuid, own.FirstSet, own.FirstSet,
                    new Reason("rewind", "unacknowledged transactions are removed from the binary log"))
                : null;
        }

        if (seen.State.Current is { Closed: false } mine && mine.Leader == seen.Self && mine.Number > epoch)
        {
            return null; // the epoch was opened for this node's whole binary log, so the tail is part of the data
        }

        // An epoch that was handed over may never have begun. What was acknowledged before it is in the epoch after it too.
        if (seen.State.Epochs.FirstOrDefault(e => e.Number > epoch && (!e.FirstSetUnknown || !seen.Rules.RewindToKnownSets)) is { } next)
        {
            var why = new Reason("rewind", $"transactions that are not part of epoch {next.Number} are removed from the binary log");
            return YieldToFirstCommit(seen, next)
                ?? new MysqldAction.Rewind(epoch, own.ServerUuid, own.FirstSet, next.FirstSet.Union(seen.Local.Errant), why);
        }

        if (AtRest(seen, own) is { } rests)
        {
            return rests;
        }

        return seen.SuccessorMayCome && !seen.State.Paused && OthersSuffice(seen) && seen.Rules.WaitForSuccessor
            ? new MysqldAction.Hold(new Reason("waiting-for-successor", $"mysqld is started when the successor of epoch {epoch} is known"))
            : null;
    }

    /// <summary>
    /// Clients wait for the first commit of the next leader. If nodes share cores or a disk, a rewind and a start would delay it.
    /// </summary>
    private static MysqldAction? YieldToFirstCommit(MysqldInput seen, EpochRecord next) =>
        next is { Established: false, Closed: false } && seen.StoppedLately && seen.Rules.StartAfterFirstCommit
        && next.Ackers.Count(a => a != seen.Self && seen.Reports.GetValueOrDefault(a)?.Mysqld == MysqldState.Running) >= next.AcksNeeded
            ? Decisions.Hold("waiting-for-first-commit", $"mysqld is started after the first commit of epoch {next.Number}")
            : null;

    /// <summary>
    /// A start would commit the tail, and only the next epoch decides whether the tail is part of the data. So the node reads what it holds
    /// from its binary log, and promises while mysqld is down. Null: that is not possible here, or some agent is too old to count such a
    /// promise.
    /// </summary>
    private static MysqldAction? AtRest(MysqldInput seen, EpochRecord own) =>
        seen.State is not { Paused: false, Current: { } current } || seen.AtRest < 0
        || !seen.Rules.PromiseAtRest || !seen.Rules.WaitForSuccessor
            || seen.Reports.Values.Any(r => r.Node != seen.Self && !r.CountsAtRest) ? null
        : !current.Closed
            ? seen.SuccessorMayCome
                ? new MysqldAction.Hold(new Reason("waiting-for-successor", $"epoch {current.Number} is about to be closed"))
                : null
        : seen.AtRest >= current.Number
            ? new MysqldAction.Hold(new Reason("waiting-for-successor", "this node has promised while mysqld is stopped;"
                + $" mysqld is started when the successor of epoch {current.Number} is known"))
        : new MysqldAction.PromiseAtRest(
            current.Number, AckHistoryPolicy.HistoryNow(seen), own.FirstSet,
            new Reason("promise", $"epoch {current.Number} is closed: {current.CloseReason}"));

    /// <summary>Semi-synchronous replication is off on this leader, so commits complete without an acknowledgement.</summary>
    public static bool IsOver(MysqldInput seen, MysqldStatus status) =>
        seen.Local.Rewindable > 0 && !status.SemiSyncSource && seen.Rules.NoRewindWithoutSemiSync && seen.Rules.KeepTailOfSingleNode;

    private static bool OthersSuffice(MysqldInput seen) => seen.State.EpochsToCover().All(epoch =>
        epoch.Ackers.Count(a => IsAble(seen, a)) >= epoch.PromisesNeeded || IsAble(seen, epoch.Leader));

    private static bool IsAble(MysqldInput seen, NodeId node) => node != seen.Self && (seen.Reports.TryGetValue(node, out var report)
        ? report.MayPromise()
        : seen.ReportsMayCome);
}
