using MySqlHa.Model;
using static MySqlHa.Failover.Decisions;

namespace MySqlHa.Failover;

/// <summary>
/// What a follower of the open epoch does: when its receiver starts, and what happens if its data is not what it should be.
/// </summary>
internal static class FollowerPolicy
{
    /// <summary>
    /// A power cut left the relay log without its last file. The applier could never get past that point, but a receiver would continue to
    /// acknowledge. So it is deleted before this node promises or receives anything.
    /// </summary>
    internal static MysqldAction.DropRelayLog? DropRelayLog(MysqldInput seen) =>
        seen.Mysqld is { Role: not (MysqldRole.Leading or MysqldRole.Demoted), Status.RelayLogProblem: { Length: > 0 } problem }
        && seen.Rules.DropUnreadableRelayLog
            ? new MysqldAction.DropRelayLog(new Reason(
                "relay-log-unreadable", $"the relay log cannot be read ({problem}): it is deleted, and its content is fetched again"))
            : null;

    internal static MysqldAction FollowLeader(MysqldInput seen, EpochRecord open)
    {
        var mysqld = seen.Mysqld;
        var status = mysqld.Status!;
        var leader = seen.Reports.GetValueOrDefault(open.Leader);
        if (mysqld.Role == MysqldRole.Following && mysqld.RoleEpoch == open.Number)
        {
            return StayAttached(seen, open, status, leader);
        }

        if (seen.Local.Promise is { } promise && promise.Epoch >= open.Number)
        {
            return Hold("promised", $"this node promised to accept nothing from epoch {open.Number}");
        }

        // A node that missed the end of the last epoch may still receive from the old leader, and what it holds is known only after that
        // has stopped. A node that is a non-acker always has to promise, because the leader does not let it in before. A node that followed
        // this leader already before the hand-over receives nothing from the old one.
        var inPlace = open.HandedOver && status.ReceiverRunning && open.Ackers.Contains(seen.Self)
            && HandOverPolicy.IsSource(seen, open.Leader, status);
        var owesPromise = !open.Ackers.Contains(seen.Self) && (seen.Local.Promise?.Epoch ?? -1) < open.Number - 1;
        if (owesPromise || (mysqld.Role != MysqldRole.Promised && !inPlace && (status.ReceiverRunning || status.ReceiverConnecting)))
        {
            return new MysqldAction.MakePromise(
                open.Number - 1, AckHistoryPolicy.HistoryNow(seen),
                new Reason("promise", $"epoch {open.Number} is open; nothing more is accepted from earlier ones"));
        }

        // Before the receiver starts, everything that this node holds must be part of the history: the epoch's first GTID set, and what
        // this leader has committed since. (Its server_uuid is never used for other transactions, because a node that lost transactions
        // gets a new one.)
        if (open.FirstSetUnknown && !HandOverPolicy.Leads(leader, open))
        {
            return Hold("waiting-for-leader", $"{seen.State.NameOf(open.Leader)} takes over epoch {open.Number} and does not lead yet");
        }

        if ((mysqld.Role == MysqldRole.Demoted || inPlace) && HandOverPolicy.YieldsToFirstCommit(seen, open, leader))
        {
            // Others acknowledge the first commit. MySQL counts a receiver as attached as long as TCP believes in its connection, so that
            // may turn out wrong, and then this node follows at once.
            return Hold("waiting-for-first-commit", $"{seen.State.NameOf(open.Leader)} leads epoch {open.Number}"
                + " and has enough followers; this node follows after its first commit");
        }

        var first = open.FirstSetUnknown ? leader!.Status!.Executed : open.FirstSet;
        var extra = Errants.Surplus(seen, open, first);
        if (!extra.IsEmpty && seen.Rules.RemoveSurplus)
        {
            return ApplierPolicy.DropInapplicable(seen, extra) ?? ClonePolicy.Reseed(
                seen, open, extra, new Reason("surplus", $"this node holds transactions that the leader never had: {extra}"));
        }

        if (status.Holds.IsEmpty && leader?.Status?.Executed.IsEmpty == false
            && (seen.Local.Joined || ClonePolicy.MayWaitForAClone(seen, open, leader)))
        {
            return ClonePolicy.Reseed(seen, open, GtidSet.Empty, seen.Local.Joined
                ? new Reason("new", "a new node starts with a copy of the cluster's data")
                : new Reason(
                    "lost", "this node's data was lost, or cloning it was interrupted: it starts with a copy of the cluster's data"));
        }

        if (leader?.Status is { } theirs && leader.RoleEpoch == open.Number && !status.Holds.Contains(theirs.Purged)
            && seen.Rules.CloneWhenPurged)
        {
            return ClonePolicy.Reseed(
                seen, open, GtidSet.Empty, new Reason("purged", "the leader no longer has the binary logs that this node needs"));
        }

        // This comes before the applier starts, because a clone has to stop it, and it may hang at a damaged page.
        if (seen.ReinitAsked && HandOverPolicy.Leads(leader, open) && !Errants.AreOnlyHere(seen, open)
            && Reinit(seen, open) is MysqldAction.Reseed clone)
        {
            return clone;
        }

        if (ApplierPolicy.RepairFirst(seen, open) is { } repair)
        {
            return repair;
        }

        if (leader is null && seen.Reaches?.Contains(open.Leader) != true)
        {
            // A receiver that tries to connect to a dead host cannot be stopped at once, and the next leader would have to wait for this
            // node's promise.
            return Hold("waiting-for-leader", $"{seen.State.NameOf(open.Leader)} leads epoch {open.Number},"
                + " but neither its agent nor its mysqld answers");
        }

        return new MysqldAction.Follow(open.Number, open.Leader, Acknowledges(seen, open), AckHistoryPolicy.NextAttachment(seen, open),
            new Reason("follow", $"epoch {open.Number} is led by {seen.State.NameOf(open.Leader)}"))
        { Written = Errants.Written(seen, first) };
    }

    /// <summary>R5: only an acker of the epoch acknowledges.</summary>
    private static bool Acknowledges(MysqldInput seen, EpochRecord open) =>
        open.Ackers.Contains(seen.Self) || !seen.Rules.OnlyAckersAcknowledge;

    internal static MysqldAction StayAttached(MysqldInput seen, EpochRecord open, MysqldStatus status, MemberReport? leader)
    {
        // An operator's request can wait: the leader may need this node's acknowledgement to commit its errant transactions.
        var keepsEnds = seen.ReinitAsked && Errants.AreOnlyHere(seen, open);
        if (seen.ReinitAsked && !keepsEnds)
        {
            return Reinit(seen, open);
        }

        if (!status.ReceiverRunning && seen.State.Maintenance.TryGetValue(seen.Self, out var maintenance)
            && seen.Rules.StayDownInMaintenance)
        {
            return Hold(
                "maintenance", $"this node is in maintenance until {PlanPolicy.Text(maintenance.Until)}: replication is left as it is");
        }

        // The source has purged binary logs that this node needs. MySQL reports that as error 1236 (ER_SOURCE_FATAL_ERROR_READING_BINLOG),
        // and since 8.0.22 as 13114, which has other causes too; then the GTID sets decide.
        var purged = status.ReceiverErrorNumber == 1236
            || (leader?.Status is { } source && leader.RoleEpoch == open.Number && !status.Holds.Contains(source.Purged));
        if (!status.ReceiverRunning && purged && HandOverPolicy.IsSource(seen, open.Leader, status) && seen.Rules.CloneWhenPurged)
        {
            return ClonePolicy.Reseed(seen, open, GtidSet.Empty, new Reason(
                "purged", $"the leader cannot serve what this node needs: {status.ReceiverError}"));
        }

        if (seen.CannotReceiveForLong && status is { ReceiverRunning: false, ReceiverConnecting: false }
            && seen.Rules.CloneWhenReceiverFails
            && !seen.State.Paused)
        {
            return ClonePolicy.Reseed(seen, open, GtidSet.Empty, new Reason("receiver-error", "the receiver fails at each start"));
        }

        if (AckHistoryPolicy.ConfirmAckHistory(seen, open, status, leader) is { } whole)
        {
            return whole;
        }

        if ((RepairPolicy.OfApplier(seen) ?? ApplierPolicy.HandleFailure(seen, open)) is { } repair)
        {
            return repair;
        }

        if (DataCheck.Decide(seen, open, status, leader) is { } found)
        {
            return found;
        }

        if (seen.DifferenceStands && seen.Local.Unchecked == LocalRecord.Rewound && seen.Rules.CheckAfterRewind)
        {
            var why = new Reason("differs", "this node's data differs from the leader's, although the transactions are the same");
            return ClonePolicy.Reseed(seen, open, GtidSet.Empty, why);
        }

        // The receiver may be connected to another server, because of a late statement of an earlier agent, or on purpose before a
        // switchover.
        var from = HandOverPolicy.SourceIn(seen, open);
        var elsewhere = status.SourceHost.Length > 0 && !HandOverPolicy.IsSource(seen, from, status);
        return elsewhere || (!status.ReceiverRunning && !status.ReceiverConnecting)
            ? new MysqldAction.Follow(open.Number, from, Acknowledges(seen, open), seen.Local.Attachment!,
                from != open.Leader ? new Reason("behind", $"{seen.State.NameOf(from)} will lead next, and this node already follows it")
                : new Reason(
                    "receiver-stopped",
                    elsewhere ? $"the receiver was connected to {status.SourceHost}" : $"the receiver stopped: {status.ReceiverError}"))
            : RepairPolicy.Decide(seen) ?? Hold("following", keepsEnds
                ? "this node's data is cloned again when the leader has learned how an XA transaction ended here"
                : $"this node is following {seen.State.NameOf(from)} in epoch {open.Number}");
    }

    private static MysqldAction Reinit(MysqldInput seen, EpochRecord open) =>
        ClonePolicy.Reseed(seen, open, GtidSet.Empty, new Reason("reinit", "an operator asked to clone this node's data again"));
}
