using MySqlHa.Model;
using static MySqlHa.Failover.Holding;

namespace MySqlHa.Failover;

/// <summary>What a promoted leader does: it lets followers and clients in, commits markers, and stops for a switchover.</summary>
internal static class ServingPolicy
{
    public static MysqldAction Decide(MysqldInput input, EpochRecord open)
    {
        var status = input.Mysqld.Status!;
        if (input.State.Switchover is { Behind.IsEmpty: true } switchover
            && switchover.Epoch == open.Number)
        {
            return input.ClientsInTheWay
                ? Hold(RequestCodes.ClientsInTheWay, "a switchover waits for clients of this leader")
                : new MysqldAction.Demote(open.Number, new Reason(ReasonCodes.Switchover, switchover.Reason));
        }

        return KeepSemiSync(input, open, status)
            ?? UpdateAccess(input, open, status)
            ?? LetOthersCloneFirst(input, open, status)
            ?? HoldWithoutAckers(input, open, status)
            ?? Establish(input, open, status)
            ?? CompletePromotion(input, status)
            ?? MarkIfNeeded(input, open, status)
            ?? KeepLeading(open, status);
    }

    private static MysqldAction? KeepSemiSync(
        MysqldInput input, EpochRecord open, MysqldStatus status)
    {
        if (LogRewinding.IsOver(input, status))
        {
            return new MysqldAction.ForgoRewind(new Reason(
                ReasonCodes.SemiSyncOff,
                "semi-synchronous replication is off here,"
                    + " so commits did not wait for acknowledgements"));
        }

        if (open.AcksNeeded > 0 && !status.SemiSyncSource && input.Rules.RestoreSemiSync)
        {
            return new MysqldAction.RequireAcks(open.Number, open.AcksNeeded, new Reason(
                ReasonCodes.SemiSyncOff,
                "semi-synchronous replication was off here, and is switched on again"));
        }

        return null;
    }

    private static MysqldAction.SetAccess? UpdateAccess(
        MysqldInput input, EpochRecord open, MysqldStatus status)
    {
        // If enough followers are attached, clients are let in first. If not, some followers may be locked out.
        var clientsWait = !input.MarkerAcknowledged || status.OfflineMode;
        var clientsFirst = clientsWait && status.AttachedAckers >= open.AcksNeeded;
        var access = ReplicationAccess.Of(input, open);
        if (access == input.Mysqld.Access || input.Mysqld.AccessHeldBack || clientsFirst)
        {
            return null;
        }

        var why = new Reason(ReasonCodes.Access, $"{access.LetIn.Count} members may replicate from here");
        return new MysqldAction.SetAccess(access, why);
    }

    private static MysqldAction? Establish(MysqldInput input, EpochRecord open, MysqldStatus status)
    {
        if (!input.MarkerAcknowledged && !input.Mysqld.MarkerUnderWay)
        {
            return new MysqldAction.Mark(open.Number, new Reason(
                ReasonCodes.Marker, "the epoch is not established yet"));
        }

        if ((input.MarkerAcknowledged || !input.Rules.MarkBeforeOpening) && status.OfflineMode)
        {
            return new MysqldAction.OpenToClients(new Reason(
                ReasonCodes.Open,
                $"a commit of epoch {open.Number} has the acknowledgements that it needs ({open.AcksNeeded})"));
        }

        return null;
    }

    /// <summary>The steps that clients need not wait for.</summary>
    private static MysqldAction? CompletePromotion(MysqldInput input, MysqldStatus status)
    {
        if (!input.MarkerAcknowledged)
        {
            return null;
        }

        var eventsWait = LeaderPolicy.KeepsReadOnly(input) && input.Rules.EventsAfterSwitch;
        if (!input.Mysqld.EventsHandled && !eventsWait && input.Rules.EnableEventsAlways)
        {
            return new MysqldAction.EnableEvents(new Reason(
                ReasonCodes.Events, "the scheduled events of the previous leader run here from now on"));
        }

        var hasSource = status.SourceHost.Length > 0;
        if (hasSource && !input.Mysqld.SourceHeldBack && input.Rules.ForgetOldSource)
        {
            return new MysqldAction.ForgetSource(new Reason(
                ReasonCodes.ForgetSource,
                $"the replication settings for the former source {status.SourceHost} are removed"));
        }

        return null;
    }

    private static MysqldAction.Mark? MarkIfNeeded(
        MysqldInput input, EpochRecord open, MysqldStatus status)
    {
        var doubtful = input.Reports.Values.FirstOrDefault(r => WantsMarker(input, open, r));
        if (doubtful is not null && !input.Mysqld.MarkerUnderWay)
        {
            return new MysqldAction.Mark(open.Number, new Reason(
                ReasonCodes.Marker,
                $"{input.NameOf(doubtful.Node)} may lack commits that it acknowledged;"
                    + " a new commit settles this"));
        }

        var standsStill = input.Mysqld.CommitsStandStill || !input.Rules.MarkOnlyAtStandstill;
        var mayLackAck = standsStill && status is { WaitingSessions: > 0, AttachedAckers: > 0 };
        if (mayLackAck && input.Rules.MarkForWaiters)
        {
            // R12: MySQL never repeats an acknowledgement that was lost with its connection, but a later one completes the earlier commits
            // too.
            return new MysqldAction.Mark(
                open.Number,
                new Reason(
                    ReasonCodes.Marker, $"{status.WaitingSessions} sessions wait for an acknowledgement"));
        }

        return null;
    }

    private static MysqldAction KeepLeading(EpochRecord open, MysqldStatus status)
    {
        var text = $"this node is leading epoch {open.Number}";
        if (status.AttachedAckers < open.AcksNeeded)
        {
            text += $"; writes wait: {status.AttachedAckers} of {open.AcksNeeded} ackers attached";
        }

        return Hold(ReasonCodes.Leading, text);
    }

    /// <summary>
    /// The other nodes have to be cloned from this leader before they can acknowledge. Until enough of them are attached, no commit begins,
    /// not even a marker: it would wait for the very nodes that are cloned, and the clone would wait for it. If commits wait already,
    /// mysqld is killed: no client is told OK, and the next start commits them.
    /// </summary>
    private static MysqldAction? LetOthersCloneFirst(
        MysqldInput input, EpochRecord open, MysqldStatus status)
    {
        if (!CloneDonors.ClonesComeFirst(input, open, status))
        {
            return null;
        }

        if (status.WaitingSessions == 0 && !input.Mysqld.MarkerUnderWay)
        {
            return Hold(
                ReasonCodes.Leading,
                $"this node is leading epoch {open.Number}; other nodes are cloned first:"
                    + $" {status.AttachedAckers} of {open.AcksNeeded} ackers attached");
        }

        if (!input.AckersMissing || input.State.Paused || !CloneDonors.LeaderIsNeeded(input, open))
        {
            return null;
        }

        return Fencing.Kill(
            ReasonCodes.ClonesFirst,
            $"{Math.Max(1, status.WaitingSessions)} commits wait for members that have to be cloned"
                + " from this node, and a clone waits for these commits");
    }

    /// <summary>
    /// For a long time no follower could acknowledge a marker. One that waits would delay the next epoch, which may count on other nodes.
    /// </summary>
    private static MysqldAction? HoldWithoutAckers(
        MysqldInput input, EpochRecord open, MysqldStatus status) =>
        input.AckersMissing && status.AttachedAckers < open.AcksNeeded
            ? KeepLeading(open, status)
            : null;

    private static bool WantsMarker(MysqldInput input, EpochRecord open, MemberReport report) =>
        report.RoleEpoch == open.Number
        && report is { AckHistoryInDoubt: true, Leading: false }
        && input.Rules.MarkForDoubt
        && input.MarkedAfter.GetValueOrDefault(report.Node) < report.AttachedAt;
}
