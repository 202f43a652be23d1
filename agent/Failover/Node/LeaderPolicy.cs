using MySqlHa.Model;
using static MySqlHa.Failover.Decisions;

namespace MySqlHa.Failover;

/// <summary>
/// What the leader of the open epoch does with its mysqld: when it becomes writable, lets clients in, commits markers, and stops for a
/// switchover.
/// </summary>
internal static class LeaderPolicy
{
    /// <summary>After a restart, an agent may not know yet that the log entry which opened its epoch is committed.</summary>
    internal static MysqldAction? AheadOfLog(MysqldInput seen) =>
        seen.Local.Led > Math.Max(seen.Local.Released, seen.State.Current?.Number ?? 0)
        ? Hold("log-behind", $"the Raft log does not contain epoch {seen.Local.Led} yet, which this node leads")
        : null;

    /// <summary>
    /// The epoch was opened for the data that this node held, and some of it was lost before the node began to lead. If it led without that
    /// data, the followers would have to delete theirs. So it gives the epoch up.
    /// </summary>
    private static MysqldAction.Release? LacksFirstSet(MysqldInput seen, EpochRecord open) =>
        open.FirstSetUnknown || seen.Mysqld.Status!.Executed.Contains(open.FirstSet)
        || !seen.Rules.CheckFirstSet || !seen.Rules.ApplyBeforePromotion
            ? null
            : new MysqldAction.Release(open.Number, new Reason(
                "first-set-lost",
                $"this node was chosen to lead epoch {open.Number} for the data that it held,"
                + " and has lost some of it: it gives up the epoch"));

    /// <summary>
    /// Whether everything that this node has applied is on as many ackers as a commit needs, and is therefore part of every later epoch.
    /// Other transactions could be undone if this node were lost before a commit of its own is acknowledged, so clients must not read them
    /// yet.
    /// </summary>
    private static bool Settled(MysqldInput seen, EpochRecord open, GtidSet? last) =>
        last is not null || !seen.Rules.HideUnsettled || open.Ackers.Count(a =>
            seen.Reports.GetValueOrDefault(a)?.StandingPromise(open.Number - 1)?.Set.Contains(seen.Mysqld.Status!.Executed) == true)
                >= open.AcksNeeded;

    /// <summary>
    /// Makes a leader writable again that a person or a tool made read-only. Its agent still leads and keeps its lease, so no other node
    /// could take writes. While the cluster is paused, the server is left as it is. A link changes read_only the same way.
    /// </summary>
    internal static MysqldAction.Promote? OpenAgain(MysqldInput seen) =>
        seen is { Mysqld: { Role: MysqldRole.Leading, RoleEpoch: var epoch, Status: { } status } }
        && (!status.Writable || LinkPolicy.NeedsOtherMode(seen, status))
        && seen.State.Current is { Closed: false } open && (!seen.State.Paused || (status.Writable && seen.State.Link is not null))
        && open.Number == epoch && open.Leader == seen.Self && seen.Local.Released < epoch && seen.State.Switchover?.Epoch != epoch
        && seen.Rules.ReopenLeader
            ? new MysqldAction.Promote(
                epoch, open.AcksNeeded, ReplicationAccess.Of(seen, open),
                status.Writable && seen.State.Link is { } link ? new Reason("promote", LinkView.SummaryOf(link))
                    : new Reason("read-only", $"somebody made the leader of epoch {epoch} read-only"))
            { ReadOnly = LinkPolicy.KeepsReadOnly(seen) }
            : null;

    /// <summary>
    /// The other nodes have to be cloned from this leader before they can acknowledge. Until enough of them are attached, no commit begins,
    /// not even a marker: it would wait for the very nodes that are cloned, and the clone would wait for it. If commits wait already,
    /// mysqld is killed: no client is told OK, and the next start commits them.
    /// </summary>
    private static MysqldAction? LetOthersCloneFirst(MysqldInput seen, EpochRecord open, MysqldStatus status) =>
        !CloneDonors.ClonesComeFirst(seen, open, status) ? HoldWithoutAckers(seen, open, status)
        : status.WaitingSessions == 0 && !seen.Mysqld.MarkerUnderWay
            ? Hold("leading", $"this node is leading epoch {open.Number}; other nodes are cloned first:"
                + $" {status.AttachedAckers} of {open.AcksNeeded} ackers attached")
        : seen is { AckersMissing: true, State.Paused: false } && CloneDonors.LeaderIsNeeded(seen, open)
            ? Fencing.Kill("clones-first", $"{Math.Max(1, status.WaitingSessions)} commits wait for members that have to be cloned"
                + " from this node, and a clone waits for these commits")
        : HoldWithoutAckers(seen, open, status);

    /// <summary>
    /// For a long time no follower could acknowledge a marker. One that waits would delay the next epoch, which may count on other nodes.
    /// </summary>
    private static MysqldAction.Hold? HoldWithoutAckers(MysqldInput seen, EpochRecord open, MysqldStatus status) =>
        seen.AckersMissing && status.AttachedAckers < open.AcksNeeded
            ? Hold("leading", $"this node is leading epoch {open.Number}; writes wait:"
                + $" {status.AttachedAckers} of {open.AcksNeeded} ackers attached")
            : null;

    private static bool WantsMarker(MysqldInput seen, EpochRecord open, MemberReport report) =>
        report.RoleEpoch == open.Number && report is { AckHistoryInDoubt: true, Leading: false } && seen.Rules.MarkForDoubt
        && seen.MarkedAfter.GetValueOrDefault(report.Node) < report.AttachedAt;

    internal static MysqldAction Lead(MysqldInput seen, EpochRecord open)
    {
        var mysqld = seen.Mysqld;
        if (seen.Local.Released >= open.Number)
        {
            return Hold("released", $"this node led epoch {open.Number} and gave it up; waiting for it to be closed");
        }

        if (mysqld.Role == MysqldRole.Leading && mysqld.RoleEpoch == open.Number)
        {
            return ServeAsLeader(seen, open);
        }

        if (mysqld.Role == MysqldRole.Demoted)
        {
            return FinishSwitchover(seen, open);
        }

        GtidSet? last = null;
        if (seen.State.HandingOver() is { } before && seen.Rules.WaitForFinalSet)
        {
            if (seen.Reports.GetValueOrDefault(before.Leader)?.Final is not { } final || final.Epoch != before.Number)
            {
                return Hold(
                    "waiting-for-last-word",
                    $"{seen.State.NameOf(before.Leader)} has not sent its final GTID set of epoch {before.Number} yet");
            }

            last = final.Set;
        }
        else if (LacksFirstSet(seen, open) is { } lost)
        {
            return lost;
        }
        else if (!mysqld.Status!.AllApplied && seen.Rules.ApplyBeforePromotion)
        {
            return ApplierPolicy.DropInapplicable(seen, mysqld.Status.Received.Minus(mysqld.Status.Executed))
                ?? ApplierPolicy.Restart(seen) ?? (MysqldAction)Hold("applying", "received transactions are still being applied");
        }

        if (seen.Unguarded)
        {
            return Hold("unguarded", $"epoch {open.Number} is open for this node, but its guard is missing, so it does not become leader");
        }

        return seen.LeaseHeld
            ? new MysqldAction.Promote(
                open.Number,
                open.AcksNeeded,
                ReplicationAccess.Of(seen, open),
                new Reason("promote", $"epoch {open.Number} is open for this node and the lease is held"))
            {
                After = last,
                ReadOnly = LinkPolicy.KeepsReadOnly(seen),
                ClosedToClients = !Settled(seen, open, last),
                Settled = seen.Rules.HideUnsettled ? mysqld.Status!.Holds.Union(last ?? GtidSet.Empty) : null,
            }
            : Hold("waiting-for-lease", $"epoch {open.Number} is open for this node; waiting for the lease");
    }

    private static MysqldAction ServeAsLeader(MysqldInput seen, EpochRecord open)
    {
        var status = seen.Mysqld.Status!;
        if (seen.State.Switchover is { Behind.IsEmpty: true } switchover && switchover.Epoch == open.Number)
        {
            return seen.ClientsInTheWay ? Hold("clients-in-the-way", "a switchover waits for clients of this leader")
                : new MysqldAction.Demote(open.Number, new Reason("switchover", switchover.Reason));
        }

        if (LogRewinding.IsOver(seen, status))
        {
            return new MysqldAction.ForgoRewind(new Reason(
                "semi-sync-off", "semi-synchronous replication is off here, so commits did not wait for acknowledgements"));
        }

        if (open.AcksNeeded > 0 && !status.SemiSyncSource && seen.Rules.RestoreSemiSync)
        {
            return new MysqldAction.RequireAcks(open.Number, open.AcksNeeded, new Reason(
                "semi-sync-off", "semi-synchronous replication was off here, and is switched on again"));
        }

        var access = ReplicationAccess.Of(seen, open);
        // If enough followers are attached, clients are let in first. If not, some followers may be locked out.
        var clientsFirst = !seen.MarkerAcknowledged || status.OfflineMode;
        if (access != seen.Mysqld.Access && !seen.Mysqld.AccessHeldBack && !(clientsFirst && status.AttachedAckers >= open.AcksNeeded))
        {
            return new MysqldAction.SetAccess(access, new Reason("access", $"{access.LetIn.Count} members may replicate from here"));
        }

        if (LetOthersCloneFirst(seen, open, status) is { } first)
        {
            return first;
        }

        if (!seen.MarkerAcknowledged && !seen.Mysqld.MarkerUnderWay)
        {
            return new MysqldAction.Mark(open.Number, new Reason("marker", "the epoch is not established yet"));
        }

        if ((seen.MarkerAcknowledged || !seen.Rules.MarkBeforeOpening) && status.OfflineMode)
        {
            return new MysqldAction.OpenToClients(new Reason(
                "open", $"a commit of epoch {open.Number} has the acknowledgements that it needs ({open.AcksNeeded})"));
        }

        if (seen.MarkerAcknowledged && !seen.Mysqld.EventsHandled && seen.Rules.EnableEventsAlways
            && !(LinkPolicy.KeepsReadOnly(seen) && seen.Rules.EventsAfterSwitch))
        {
            return new MysqldAction.EnableEvents(new Reason("events", "the scheduled events of the previous leader run here from now on"));
        }

        if (seen.MarkerAcknowledged && status.SourceHost.Length > 0 && !seen.Mysqld.SourceHeldBack && seen.Rules.ForgetOldSource)
        {
            return new MysqldAction.ForgetSource(new Reason(
                "forget-source", $"the replication settings for the former source {status.SourceHost} are removed"));
        }

        if (!seen.Mysqld.MarkerUnderWay && seen.Reports.Values.FirstOrDefault(r => WantsMarker(seen, open, r)) is { } doubtful)
        {
            return new MysqldAction.Mark(open.Number, new Reason(
                "marker", $"{seen.State.NameOf(doubtful.Node)} may lack commits that it acknowledged; a new commit settles this"));
        }

        if (status is { WaitingSessions: > 0, AttachedAckers: > 0 } && seen.Rules.MarkForWaiters)
        {
            // R12: MySQL never repeats an acknowledgement that was lost with its connection, but a later one completes the earlier commits
            // too.
            return new MysqldAction.Mark(
                open.Number, new Reason("marker", $"{status.WaitingSessions} sessions wait for an acknowledgement"));
        }

        return Hold("leading", status.AttachedAckers < open.AcksNeeded
            ? $"this node is leading epoch {open.Number}; writes wait: {status.AttachedAckers} of {open.AcksNeeded} ackers attached"
            : $"this node is leading epoch {open.Number}");
    }

    private static MysqldAction FinishSwitchover(MysqldInput seen, EpochRecord open)
    {
        if (seen.State.Switchover is not { } switchover || switchover.Epoch != open.Number)
        {
            return seen.LeaseHeld
                ? new MysqldAction.Promote(
                    open.Number, open.AcksNeeded, ReplicationAccess.Of(seen, open),
                    new Reason("switchover-dropped", "the switchover was dropped, and this node continues to lead"))
                { ReadOnly = LinkPolicy.KeepsReadOnly(seen) }
                : Hold("waiting-for-lease", "the switchover was dropped; waiting for the lease");
        }

        if (switchover.Target == seen.Self)
        {
            // Every commit is complete, so this node's own promise is enough. If it is lost now, the promises of its ackers are.
            return new MysqldAction.Release(
                open.Number, new Reason("released", "mysqld is read-only, so that this node can lead the next epoch with other ackers"));
        }

        var final = seen.Mysqld.FinalSet;
        var next = switchover.Target ?? seen.Announced;
        // The next leader must have applied the transactions, not only received them. Otherwise it could not open yet, and the old leader
        // would lead again.
        var holders = seen.Reports.Values.Where(r => r.Node != seen.Self && open.Ackers.Contains(r.Node)
            && (next is null || next == r.Node) && r.Status is { } s && s.Executed.Contains(final));
        return holders.Any()
            ? new MysqldAction.Release(open.Number, new Reason("released", "mysqld is read-only, and the next leader holds every commit"))
            : Hold("switchover-catching-up", "mysqld is read-only for the switchover; waiting until the next leader holds every commit");
    }
}
