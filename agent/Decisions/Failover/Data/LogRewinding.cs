using MySqlHa.Model;
using static MySqlHa.Failover.Holding;

namespace MySqlHa.Failover;

/// <summary>
/// R10: decides whether the unacknowledged tail of a crashed leader's binary log is cut off before mysqld starts. A start would commit the
/// tail, and the node would have to be cloned. So the start waits until the first GTID set of the next epoch is known, as long as the other
/// nodes can open that epoch without this one.
/// </summary>
internal static class LogRewinding
{
    /// <summary>For a mysqld that is down and may be started. Null: start it without a cut.</summary>
    public static MysqldAction? Decide(MysqldInput input)
    {
        var epoch = input.Local.Rewindable;
        if (epoch == 0 || epoch != input.Local.Led)
        {
            return null;
        }

        var own = input.State.Epochs.FirstOrDefault(e => e.Number == epoch);
        if (own is null || own.FirstSetUnknown)
        {
            return null;
        }

        // What an epoch lacks after an accepted loss may be committed in the engine, which a cut would not undo.
        if (EpochCause.AcceptedLoss.OpenedEpochAfter(input.State, epoch)
            && input.Rules.NoRewindAfterLoss)
        {
            return null;
        }

        // Without required acknowledgements, every transaction in the log is part of the data.
        if (own.AcksNeeded == 0)
        {
            return null;
        }

        if (input.State.Current is { Closed: false } mine
            && mine.Leader == input.Self
            && mine.Number > epoch)
        {
            return null; // the epoch was opened for this node's whole binary log, so the tail is part of the data
        }

        // An epoch that was handed over may never have begun. What was acknowledged before it is in the epoch after it too.
        var next = input.State.Epochs.FirstOrDefault(e =>
            e.Number > epoch && (!e.FirstSetUnknown || !input.Rules.RewindToKnownSets));
        if (next is null)
        {
            return AtRest(input, own) ?? WaitForSuccessor(input, epoch);
        }

        return YieldToFirstCommit(input, next) ?? RewindTo(input, own, next);
    }

    /// <summary>The next epoch began with every acknowledged commit. Errant transactions stay, because they are committed.</summary>
    private static MysqldAction.Rewind RewindTo(
        MysqldInput input, EpochRecord own, EpochRecord next)
    {
        var why = new Reason(
            ReasonCodes.Rewind,
            $"transactions that are not part of epoch {next.Number} are removed from the binary log");
        var keep = next.FirstSet.Union(input.Local.Errant);
        return new MysqldAction.Rewind(own.Number, own.ServerUuid, own.FirstSet, keep, why);
    }

    private static MysqldAction.Hold? WaitForSuccessor(MysqldInput input, long epoch)
    {
        var isExpected = input.SuccessorMayCome && !input.State.Paused && OthersSuffice(input);
        if (!isExpected || !input.Rules.WaitForSuccessor)
        {
            return null;
        }

        return Hold(
            ReasonCodes.WaitingForSuccessor,
            $"mysqld is started when the successor of epoch {epoch} is known");
    }

    /// <summary>
    /// Clients wait for the first commit of the next leader. If nodes share cores or a disk, a rewind and a start would delay it.
    /// </summary>
    private static MysqldAction? YieldToFirstCommit(MysqldInput input, EpochRecord next)
    {
        var commitIsDue = next is { Established: false, Closed: false } && input.StoppedLately;
        if (!commitIsDue || !input.Rules.StartAfterFirstCommit)
        {
            return null;
        }

        var otherAckers = next.Ackers.Count(a =>
            a != input.Self && input.ReportOf(a)?.Mysqld == MysqldState.Running);
        if (otherAckers < next.AcksNeeded)
        {
            return null;
        }

        return Hold(
            ReasonCodes.WaitingForFirstCommit,
            $"mysqld is started after the first commit of epoch {next.Number}");
    }

    /// <summary>
    /// A start would commit the tail, and only the next epoch decides whether the tail is part of the data. So the node reads what it holds
    /// from its binary log, and promises while mysqld is down. Null: that is not possible here.
    /// </summary>
    private static MysqldAction? AtRest(MysqldInput input, EpochRecord own)
    {
        var isAllowed = input.Rules.PromiseAtRest && input.Rules.WaitForSuccessor;
        if (!isAllowed || input.State is not { Paused: false, Current: { } current })
        {
            return null;
        }

        var logIsInconclusive = input.AtRest < 0;
        if (logIsInconclusive)
        {
            return null;
        }

        if (!current.Closed)
        {
            return input.SuccessorMayCome
                ? Hold(ReasonCodes.WaitingForSuccessor, $"epoch {current.Number} is about to be closed")
                : null;
        }

        if (input.AtRest >= current.Number)
        {
            return Hold(ReasonCodes.WaitingForSuccessor, "this node has promised while mysqld is stopped;"
                + $" mysqld is started when the successor of epoch {current.Number} is known");
        }

        return new MysqldAction.PromiseAtRest(
            current.Number, AckHistoryPolicy.HistoryNow(input), own.FirstSet,
            new Reason(ReasonCodes.Promise, $"epoch {current.Number} is closed: {current.CloseReason}"));
    }

    /// <summary>Semi-synchronous replication is off on this leader, so commits complete without an acknowledgement.</summary>
    public static bool IsOver(MysqldInput input, MysqldStatus status) =>
        input.Local.Rewindable > 0
        && !status.SemiSyncSource
        && input.Rules.NoRewindWithoutSemiSync;

    private static bool OthersSuffice(MysqldInput input) => input.State.EpochsToCover().All(epoch =>
        epoch.Ackers.Count(a => IsAble(input, a)) >= epoch.PromisesNeeded
        || IsAble(input, epoch.Leader));

    private static bool IsAble(MysqldInput input, NodeId node)
    {
        if (node == input.Self)
        {
            return false;
        }

        return input.ReportOf(node)?.MayPromise() ?? input.ReportsMayCome;
    }
}
