using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>R7: whether a node still holds everything that it ever acknowledged.</summary>
internal static class AckHistoryPolicy
{
    /// <summary>
    /// The present state of the acknowledgement history. It is in doubt if the host was rebooted since the receiver ran, because a relay
    /// log may only be in the page cache (sync_relay_log defaults to 10000). It does not count if the data was replaced.
    /// </summary>
    internal static AckHistory HistoryNow(MysqldInput input)
    {
        if (input.Local.Attachment is not { } attachment)
        {
            return AckHistory.Complete;
        }

        if (attachment.AckHistory != AckHistory.Complete)
        {
            return attachment.AckHistory;
        }

        var mayHaveLostLog = attachment.BootId != input.BootId && !input.RelayLogSurvivesPowerLoss;
        return mayHaveLostLog && input.Rules.DoubtAckHistoryAfterReboot
            ? AckHistory.InDoubt
            : AckHistory.Complete;
    }

    /// <summary>
    /// What to record before the receiver starts. The history stays complete as long as the host is not rebooted. Once in doubt, it stays
    /// so until <see cref="ConfirmAckHistory"/> finds it complete.
    /// </summary>
    internal static Attachment NextAttachment(MysqldInput input, EpochRecord open) =>
        new(open.Number, input.BootId, HistoryNow(input));

    internal static MysqldAction.ConfirmAckHistory? ConfirmAckHistory(
        MysqldInput input, EpochRecord open, MysqldStatus status, MemberReport? leader)
    {
        var mine = input.Local.Attachment;
        if (mine is null || mine.AckHistory == AckHistory.Complete || mine.Epoch != open.Number)
        {
            return null;
        }

        // No epoch that still has to be covered depends on what this node acknowledged; that is the case for a new member. It need not wait
        // for a marker, which perhaps nobody else could acknowledge.
        var isCountedOn = input.State.EpochsToCover().Any(e => e.Ackers.Contains(input.Self));
        if (status.ReceiverRunning && !isCountedOn && input.Rules.NewcomersCountAtOnce)
        {
            return new MysqldAction.ConfirmAckHistory(
                mine with { AckHistory = AckHistory.Complete },
                new Reason(
                    ReasonCodes.Whole, "no epoch that still matters depends on what this node acknowledged"));
        }

        if (leader is not { Leading: true, Status: { } theirs } || leader.RoleEpoch != open.Number)
        {
            return null;
        }

        // The leader began a commit after it saw this receiver attached, and this node holds that commit. A receiver gets transactions in
        // order, so the node holds everything before it too, which is everything that it ever acknowledged, to this leader or to an earlier
        // one.
        var markedSince = leader.MarkedAfter.GetValueOrDefault(input.Self) >= input.AttachedAt;
        if (!markedSince || !status.Holds.Contains(theirs.Executed))
        {
            return null;
        }

        return new MysqldAction.ConfirmAckHistory(
            mine with { AckHistory = AckHistory.Complete },
            new Reason(ReasonCodes.Whole, "this node holds everything that it ever acknowledged"));
    }
}
