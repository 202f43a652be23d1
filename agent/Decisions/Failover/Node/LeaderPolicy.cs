using MySqlHa.Model;
using static MySqlHa.Failover.Holding;

namespace MySqlHa.Failover;

/// <summary>
/// What the leader of the open epoch does with its mysqld: when it becomes writable, and when it gives the epoch up. In between,
/// <see cref="ServingPolicy"/> decides.
/// </summary>
internal static class LeaderPolicy
{
    /// <summary>After a restart, an agent may not know yet that the log entry which opened its epoch is committed.</summary>
    internal static MysqldAction? AheadOfLog(MysqldInput input) =>
        input.Local.Led > Math.Max(input.Local.Released, input.State.Current?.Number ?? 0)
        ? Hold(
            ReasonCodes.LogBehind,
            $"the Raft log does not contain epoch {input.Local.Led} yet, which this node leads")
        : null;

    /// <summary>
    /// The epoch was opened for the data that this node held, and some of it was lost before the node began to lead. If it led without that
    /// data, the followers would have to delete theirs. So it gives the epoch up.
    /// </summary>
    private static MysqldAction.Release? LacksFirstSet(MysqldInput input, EpochRecord open)
    {
        var isChecked = input.Rules.CheckFirstSet && input.Rules.ApplyBeforePromotion;
        var lacks = !open.FirstSetUnknown && !input.Mysqld.Status!.Executed.Contains(open.FirstSet);
        if (!lacks || !isChecked)
        {
            return null;
        }

        return new MysqldAction.Release(open.Number, new Reason(
            ReasonCodes.FirstSetLost,
            $"this node was chosen to lead epoch {open.Number} for the data that it held,"
            + " and has lost some of it: it gives up the epoch"));
    }

    /// <summary>
    /// Whether everything that this node has applied is on as many ackers as a commit needs, and is therefore part of every later epoch.
    /// Other transactions could be undone if this node were lost before a commit of its own is acknowledged, so clients must not read them
    /// yet.
    /// </summary>
    private static bool Settled(MysqldInput input, EpochRecord open, GtidSet? last)
    {
        if (last is not null || !input.Rules.HideUnsettled)
        {
            return true;
        }

        var holders = open.Ackers
            .Select(acker => input.ReportOf(acker)?.StandingPromise(open.Number - 1))
            .Count(promise => promise?.Set.Contains(input.Mysqld.Status!.Executed) == true);
        return holders >= open.AcksNeeded;
    }

    /// <summary>
    /// Makes a leader writable again that a person or a tool made read-only. Its agent still leads and keeps its lease, so no other node
    /// could take writes. While the cluster is paused, the server is left as it is. Links and standbys change read_only the same way.
    /// </summary>
    internal static MysqldAction.Promote? OpenAgain(MysqldInput input)
    {
        if (input.State.Current is not { } open || !StaysLeader(input, open))
        {
            return null;
        }

        if (input.Mysqld.Status is not { } status || !input.Rules.ReopenLeader)
        {
            return null;
        }

        if (status.Writable && !NeedsOtherMode(input, status))
        {
            return null;
        }

        if (status.Writable && (input.State.Standby is not null || StandbyGate.MustClose(input)))
        {
            var role = KeepsReadOnly(input) ? "another cluster takes the writes" : "this cluster takes the writes";
            return Promote(input, open, new Reason(ReasonCodes.Promote, role));
        }

        if (status.Writable && input.State.Link is { } link)
        {
            return Promote(input, open, new Reason(ReasonCodes.Promote, LinkView.SummaryOf(link)));
        }

        var why =
            new Reason(ReasonCodes.ReadOnly, $"somebody made the leader of epoch {open.Number} read-only");
        return input.State.Paused ? null : Promote(input, open, why);
    }

    /// <summary>Whether a leader has to keep read_only on.</summary>
    internal static bool KeepsReadOnly(MysqldInput input) => LinkPolicy.KeepsReadOnly(input) || StandbyGate.KeepsReadOnly(input);

    private static bool NeedsOtherMode(MysqldInput input, MysqldStatus status) => status.ReadOnlyToClients
        ? !KeepsReadOnly(input)
        : LinkPolicy.MustClose(input) || StandbyGate.MustClose(input);

    private static bool StaysLeader(MysqldInput input, EpochRecord epoch)
    {
        var leads = !epoch.Closed && epoch.Leader == input.Self && input.Mysqld.Leads(epoch);
        var isReleased = input.Local.Released >= epoch.Number;
        var switchesOver = input.State.Switchover?.Epoch == epoch.Number;
        return leads && !isReleased && !switchesOver;
    }

    private static MysqldAction.Promote Promote(MysqldInput input, EpochRecord open, Reason why) =>
        new(open.Number, open.AcksNeeded, ReplicationAccess.Of(input, open), why)
        {
            ReadOnly = KeepsReadOnly(input),
        };

    internal static MysqldAction Lead(MysqldInput input, EpochRecord open)
    {
        var mysqld = input.Mysqld;
        if (input.Local.Released >= open.Number)
        {
            return Hold(
                ReasonCodes.Released,
                $"this node led epoch {open.Number} and gave it up; waiting for it to be closed");
        }

        if (mysqld.Leads(open))
        {
            return ServingPolicy.Decide(input, open);
        }

        if (mysqld.Role == MysqldRole.Demoted)
        {
            return FinishSwitchover(input, open);
        }

        return TakeOver(input, open);
    }

    /// <summary>The node becomes writable only with everything that was acknowledged before its epoch.</summary>
    private static MysqldAction TakeOver(MysqldInput input, EpochRecord open)
    {
        if (input.State.HandingOver() is { } before && input.Rules.WaitForFinalSet)
        {
            var final = input.ReportOf(before.Leader)?.Final;
            if (final is null || final.Epoch != before.Number)
            {
                return Hold(
                    ReasonCodes.WaitingForLastWord,
                    $"{input.NameOf(before.Leader)} has not sent its final GTID set of epoch {before.Number} yet");
            }

            return ApplyFinalSet(input, final.Set) ?? BecomeWritable(input, open, final.Set);
        }

        return LacksFirstSet(input, open)
            ?? ApplyFirst(input)
            ?? BecomeWritable(input, open, last: null);
    }

    /// <summary>
    /// The last commits may take any time to apply. The promotion begins only afterwards, because mysqld is killed if that fails.
    /// </summary>
    private static MysqldAction? ApplyFinalSet(MysqldInput input, GtidSet final)
    {
        if (input.Mysqld.Status!.Executed.Contains(final) || !input.Rules.ApplyFinalSetFirst)
        {
            return null;
        }

        var why = new Reason(ReasonCodes.Applying, "the old leader's last transactions are still being applied");
        return ApplierPolicy.Restart(input) ?? (MysqldAction)new MysqldAction.AwaitApplied(final, why);
    }

    private static MysqldAction? ApplyFirst(MysqldInput input)
    {
        var status = input.Mysqld.Status!;
        if (status.AllApplied || !input.Rules.ApplyBeforePromotion)
        {
            return null;
        }

        return ApplierPolicy.DropInapplicable(input, status.Received.Minus(status.Executed))
            ?? ApplierPolicy.Restart(input)
            ?? (MysqldAction)Hold(ReasonCodes.Applying, "received transactions are still being applied");
    }

    /// <param name="last">In a hand-over: the old leader's final GTID set.</param>
    private static MysqldAction BecomeWritable(MysqldInput input, EpochRecord open, GtidSet? last)
    {
        if (input.Unguarded)
        {
            return Hold(
                ReasonCodes.Unguarded,
                $"epoch {open.Number} is open for this node, but its guard is missing,"
                    + " so it does not become leader");
        }

        if (!input.LeaseHeld)
        {
            return Hold(
                ReasonCodes.WaitingForLease,
                $"epoch {open.Number} is open for this node; waiting for the lease");
        }

        var why = new Reason(
            ReasonCodes.Promote, $"epoch {open.Number} is open for this node and the lease is held");
        var held = input.Mysqld.Status!.Holds.Union(last ?? GtidSet.Empty);
        return Promote(input, open, why) with
        {
            After = last,
            ClosedToClients = !Settled(input, open, last),
            Settled = input.Rules.HideUnsettled ? held : null,
        };
    }

    private static MysqldAction FinishSwitchover(MysqldInput input, EpochRecord open)
    {
        if (input.State.Switchover is not { } switchover || switchover.Epoch != open.Number)
        {
            var why = new Reason(
                ReasonCodes.SwitchoverDropped,
                "the switchover was dropped, and this node continues to lead");
            return input.LeaseHeld
                ? Promote(input, open, why)
                : Hold(ReasonCodes.WaitingForLease, "the switchover was dropped; waiting for the lease");
        }

        if (switchover.Target == input.Self)
        {
            // Every commit is complete, so this node's own promise is enough. If it is lost now, the promises of its ackers are.
            return new MysqldAction.Release(
                open.Number,
                new Reason(
                    ReasonCodes.Released,
                    "mysqld is read-only, so that this node can lead the next epoch with other ackers"));
        }

        var final = input.Mysqld.FinalSet;
        var next = switchover.Target ?? input.Announced;
        // The next leader must have applied the transactions, not only received them. Otherwise it could not open yet, and the old leader
        // would lead again.
        var successorIsReady = input.Reports.Values
            .Where(r => r.Node != input.Self && open.Ackers.Contains(r.Node))
            .Where(r => next is null || next == r.Node)
            .Any(r => r.Status?.Executed.Contains(final) == true);
        if (!successorIsReady)
        {
            return Hold(
                ReasonCodes.SwitchoverCatchingUp,
                "mysqld is read-only for the switchover;"
                    + " waiting until the next leader holds every commit");
        }

        return new MysqldAction.Release(open.Number, new Reason(
            ReasonCodes.Released, "mysqld is read-only, and the next leader holds every commit"));
    }
}
