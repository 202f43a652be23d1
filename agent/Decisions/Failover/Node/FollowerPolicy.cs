using MySqlHa.Model;
using static MySqlHa.Failover.Holding;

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
    internal static MysqldAction.DropRelayLog? DropRelayLog(MysqldInput input)
    {
        if (input.Mysqld.Role is MysqldRole.Leading or MysqldRole.Demoted)
        {
            return null;
        }

        var problem = input.Mysqld.Status?.RelayLogProblem;
        if (string.IsNullOrEmpty(problem) || !input.Rules.DropUnreadableRelayLog)
        {
            return null;
        }

        return new MysqldAction.DropRelayLog(new Reason(
            ReasonCodes.RelayLogUnreadable,
            $"the relay log cannot be read ({problem}): it is deleted,"
                + " and its content is fetched again"));
    }

    internal static MysqldAction FollowLeader(MysqldInput input, EpochRecord open)
    {
        var status = input.Mysqld.Status!;
        var leader = input.ReportOf(open.Leader);
        if (input.Mysqld.Follows(open))
        {
            return StayAttached(input, open, status, leader);
        }

        if (input.Local.Promise is { } promise && promise.Epoch >= open.Number)
        {
            return Hold(
                ReasonCodes.Promised, $"this node promised to accept nothing from epoch {open.Number}");
        }

        if (LeaveEarlierEpoch(input, open, status, leader) is { } step)
        {
            return step;
        }

        // Before the receiver starts, everything that this node holds must be part of the history: the epoch's first GTID set, and what
        // this leader has committed since. (Its server_uuid is never used for other transactions, because a node that lost transactions
        // gets a new one.)
        var first = open.FirstSetUnknown ? leader!.Status!.Executed : open.FirstSet;
        return CopyPolicy.CloneOldData(input, open, first)
            ?? RemoveSurplus(input, open, first)
            ?? CloneBeforeFollowing(input, open, status, leader)
            ?? ApplierPolicy.RepairFirst(input, open)
            ?? Attach(input, open, leader, first);
    }

    /// <summary>Null: nothing more arrives from an earlier leader, and the new one is ready for this node.</summary>
    private static MysqldAction? LeaveEarlierEpoch(
        MysqldInput input, EpochRecord open, MysqldStatus status, MemberReport? leader)
    {
        var role = input.Mysqld.Role;
        var isAcker = open.Ackers.Contains(input.Self);

        // A node that missed the end of the last epoch may still receive from the old leader, and what it holds is known only after that
        // has stopped. A node that is a non-acker always has to promise, because the leader does not let it in before. A node that followed
        // this leader already before the hand-over receives nothing from the old one.
        var inPlace = open.HandedOver
            && status.ReceiverRunning
            && isAcker
            && HandOverPolicy.IsSource(input, open.Leader, status);
        var owesPromise = !isAcker && (input.Local.Promise?.Epoch ?? -1) < open.Number - 1;
        var mayHearOldLeader = role != MysqldRole.Promised && !inPlace && !ReceiverIsOff(status);
        if (owesPromise || mayHearOldLeader)
        {
            return new MysqldAction.MakePromise(
                open.Number - 1, AckHistoryPolicy.HistoryNow(input),
                new Reason(
                    ReasonCodes.Promise,
                    $"epoch {open.Number} is open; nothing more is accepted from earlier ones"));
        }

        if (open.FirstSetUnknown && !HandOverPolicy.Leads(leader, open))
        {
            return Hold(
                ReasonCodes.WaitingForLeader,
                $"{input.NameOf(open.Leader)} takes over epoch {open.Number} and does not lead yet");
        }

        var tookPartInHandOver = role == MysqldRole.Demoted || inPlace;
        if (tookPartInHandOver && HandOverPolicy.YieldsToFirstCommit(input, open, leader))
        {
            // Others acknowledge the first commit. MySQL counts a receiver as attached as long as TCP believes in its connection, so that
            // may turn out wrong, and then this node follows at once.
            return Hold(
                ReasonCodes.WaitingForFirstCommit,
                $"{input.NameOf(open.Leader)} leads epoch {open.Number}"
                    + " and has enough followers; this node follows after its first commit");
        }

        return null;
    }

    private static MysqldAction? RemoveSurplus(MysqldInput input, EpochRecord open, GtidSet first)
    {
        var extra = Errants.Surplus(input, open, first);
        if (extra.IsEmpty || !input.Rules.RemoveSurplus)
        {
            return null;
        }

        var why = new Reason(
            ReasonCodes.Surplus, $"this node holds transactions that the leader never had: {extra}");
        return ApplierPolicy.DropInapplicable(input, extra)
            ?? ClonePolicy.Reseed(input, open, extra, why);
    }

    private static MysqldAction? CloneBeforeFollowing(
        MysqldInput input, EpochRecord open, MysqldStatus status, MemberReport? leader)
    {
        if (status.Holds.IsEmpty && leader is { Status.Executed.IsEmpty: false })
        {
            if (input.Local.Joined)
            {
                return Clone(input, open, new Reason(
                    ReasonCodes.New, "a new node starts with a copy of the cluster's data"));
            }

            if (ClonePolicy.MayWaitForAClone(input, open, leader))
            {
                return Clone(input, open, new Reason(
                    ReasonCodes.Lost,
                    "this node's data was lost, or cloning it was interrupted:"
                        + " it starts with a copy of the cluster's data"));
            }
        }

        if (LacksPurgedLogs(open, status, leader) && input.Rules.CloneWhenPurged)
        {
            return Clone(input, open, new Reason(
                ReasonCodes.Purged, "the leader no longer has the binary logs that this node needs"));
        }

        // This comes before the applier starts, because a clone has to stop it, and it may hang at a damaged page.
        var mayReinit = input.ReinitAsked
            && HandOverPolicy.Leads(leader, open)
            && !Errants.AreOnlyHere(input, open);
        return mayReinit && Reinit(input, open) is MysqldAction.Reseed clone ? clone : null;
    }

    private static MysqldAction Attach(
        MysqldInput input, EpochRecord open, MemberReport? leader, GtidSet first)
    {
        if (leader is null && input.Reaches?.Contains(open.Leader) != true)
        {
            // A receiver that tries to connect to a dead host cannot be stopped at once, and the next leader would have to wait for this
            // node's promise.
            return Hold(
                ReasonCodes.WaitingForLeader,
                $"{input.NameOf(open.Leader)} leads epoch {open.Number},"
                    + " but neither its agent nor its mysqld answers");
        }

        var acknowledges = Acknowledges(input, open);
        var attachment = AckHistoryPolicy.NextAttachment(input, open);
        var why =
            new Reason(ReasonCodes.Follow, $"epoch {open.Number} is led by {input.NameOf(open.Leader)}");
        return new MysqldAction.Follow(open.Number, open.Leader, acknowledges, attachment, why)
        {
            Written = Errants.Written(input, first),
        };
    }

    /// <summary>R5: only an acker of the epoch acknowledges.</summary>
    private static bool Acknowledges(MysqldInput input, EpochRecord open) =>
        open.Ackers.Contains(input.Self) || !input.Rules.OnlyAckersAcknowledge;

    internal static MysqldAction StayAttached(
        MysqldInput input, EpochRecord open, MysqldStatus status, MemberReport? leader)
    {
        // An operator's request can wait: the leader may need this node's acknowledgement to commit its errant transactions.
        var keepsEnds = input.ReinitAsked && Errants.AreOnlyHere(input, open);
        if (input.ReinitAsked && !keepsEnds)
        {
            return Reinit(input, open);
        }

        var maintenance = input.State.Maintenance.GetValueOrDefault(input.Self);
        if (maintenance is not null && !status.ReceiverRunning && input.Rules.StayDownInMaintenance)
        {
            return Hold(
                ReasonCodes.Maintenance,
                $"this node is in maintenance until {TimeText.Of(maintenance.Until)}:"
                    + " replication is left as it is");
        }

        var from = HandOverPolicy.SourceIn(input, open);
        return CloneIfReceiverFails(input, open, status, leader)
            ?? AckHistoryPolicy.ConfirmAckHistory(input, open, status, leader)
            ?? RepairPolicy.OfApplier(input)
            ?? ApplierPolicy.HandleFailure(input, open)
            ?? DataCheck.Decide(input, open, status, leader)
            ?? CloneIfRewindFailed(input, open)
            ?? Reconnect(input, open, status, from)
            ?? RepairPolicy.Decide(input)
            ?? Hold(ReasonCodes.Following, keepsEnds
                ? "this node's data is cloned again when the leader has learned how an XA transaction ended here"
                : $"this node is following {input.NameOf(from)} in epoch {open.Number}");
    }

    private static MysqldAction? CloneIfReceiverFails(
        MysqldInput input, EpochRecord open, MysqldStatus status, MemberReport? leader)
    {
        if (status.ReceiverRunning)
        {
            return null;
        }

        // The source has purged binary logs that this node needs. MySQL reports that as error 1236 (ER_SOURCE_FATAL_ERROR_READING_BINLOG),
        // and since 8.0.22 as 13114, which has other causes too; then the GTID sets decide.
        var purged = status.ReceiverErrorNumber == 1236 || LacksPurgedLogs(open, status, leader);
        var asksLeader = HandOverPolicy.IsSource(input, open.Leader, status);
        if (purged && asksLeader && input.Rules.CloneWhenPurged)
        {
            return Clone(input, open, new Reason(
                ReasonCodes.Purged, $"the leader cannot serve what this node needs: {status.ReceiverError}"));
        }

        var failsForGood = input.CannotReceiveForLong && !status.ReceiverConnecting;
        if (!failsForGood || input.State.Paused || !input.Rules.CloneWhenReceiverFails)
        {
            return null;
        }

        return Clone(input, open, new Reason(ReasonCodes.ReceiverError, "the receiver fails at each start"));
    }

    private static MysqldAction? CloneIfRewindFailed(MysqldInput input, EpochRecord open)
    {
        var wasRewound = input.Local.Unchecked == LocalRecord.Rewound;
        if (!wasRewound || !input.DifferenceStands || !input.Rules.CheckAfterRewind)
        {
            return null;
        }

        return Clone(input, open, new Reason(
            ReasonCodes.Differs,
            "this node's data differs from the leader's, although the transactions are the same"));
    }

    private static MysqldAction.Follow? Reconnect(
        MysqldInput input, EpochRecord open, MysqldStatus status, NodeId from)
    {
        // The receiver may be connected to another server, because of a late statement of an earlier agent, or on purpose before a
        // switchover.
        var elsewhere = status.SourceHost.Length > 0
            && !HandOverPolicy.IsSource(input, from, status);
        if (!elsewhere && !ReceiverIsOff(status))
        {
            return null;
        }

        var fault = elsewhere
            ? $"the receiver was connected to {status.SourceHost}"
            : $"the receiver stopped: {status.ReceiverError}";
        var why = from == open.Leader
            ? new Reason(ReasonCodes.ReceiverStopped, fault)
            : new Reason(
                ReasonCodes.Behind, $"{input.NameOf(from)} will lead next, and this node already follows it");
        return new MysqldAction.Follow(
            open.Number, from, Acknowledges(input, open), input.Local.Attachment!, why);
    }

    private static bool ReceiverIsOff(MysqldStatus status) =>
        !status.ReceiverRunning && !status.ReceiverConnecting;

    private static bool LacksPurgedLogs(
        EpochRecord open, MysqldStatus status, MemberReport? leader) =>
        leader?.Status is { } theirs
        && leader.RoleEpoch == open.Number
        && !status.Holds.Contains(theirs.Purged);

    private static MysqldAction Reinit(MysqldInput input, EpochRecord open) =>
        Clone(input, open, new Reason(
            ReasonCodes.Reinit, "an operator asked to clone this node's data again"));

    private static MysqldAction Clone(MysqldInput input, EpochRecord open, Reason why) =>
        ClonePolicy.Reseed(input, open, extra: GtidSet.Empty, why);
}
