using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>R7: whether a node still holds everything that it ever acknowledged.</summary>
internal static class AckHistoryPolicy
{
    /// <summary>
    /// The present state of the acknowledgement history. It is in doubt if the host was rebooted since the receiver ran, because a relay
    /// log may only be in the page cache (sync_relay_log defaults to 10000). It does not count if the data was replaced.
    /// </summary>
    internal static AckHistory HistoryNow(MysqldInput seen) => seen.Local.Attachment switch
    {
        null => AckHistory.Complete,
        { AckHistory: AckHistory.Complete } a when a.BootId == seen.BootId || seen.RelayLogSurvivesPowerLoss
            || !seen.Rules.DoubtAckHistoryAfterReboot => AckHistory.Complete,
        { AckHistory: AckHistory.Complete } => AckHistory.InDoubt,
        { } a => a.AckHistory,
    };

    /// <summary>
    /// What to record before the receiver starts. The history stays complete as long as the host is not rebooted. Once in doubt, it stays
    /// so until <see cref="ConfirmAckHistory"/> finds it complete.
    /// </summary>
    internal static Attachment NextAttachment(MysqldInput seen, EpochRecord open) => new(open.Number, seen.BootId, HistoryNow(seen));

    internal static MysqldAction.ConfirmAckHistory? ConfirmAckHistory(
        MysqldInput seen, EpochRecord open, MysqldStatus status, MemberReport? leader)
    {
        if (seen.Local.Attachment is not { AckHistory: not AckHistory.Complete } mine || mine.Epoch != open.Number)
        {
            return null;
        }

        // No epoch that still has to be covered depends on what this node acknowledged; that is the case for a new member. It need not wait
        // for a marker, which perhaps nobody else could acknowledge.
        if (status.ReceiverRunning && !seen.State.EpochsToCover().Any(e => e.Ackers.Contains(seen.Self)) && seen.Rules.NewcomersCountAtOnce)
        {
            return new MysqldAction.ConfirmAckHistory(
                mine with { AckHistory = AckHistory.Complete },
                new Reason("whole", "no epoch that still matters depends on what this node acknowledged"));
        }

        // The leader began a commit after it saw this receiver attached, and this node holds that commit. A receiver gets transactions in
        // order, so the node holds everything before it too, which is everything that it ever acknowledged, to this leader or to an earlier
        // one.
        return leader is { Leading: true, Status: { } theirs } && leader.RoleEpoch == open.Number
            && leader.MarkedAfter.GetValueOrDefault(seen.Self) >= seen.AttachedAt && status.Holds.Contains(theirs.Executed)
                ? new MysqldAction.ConfirmAckHistory(
                    mine with { AckHistory = AckHistory.Complete },
                    new Reason("whole", "this node holds everything that it ever acknowledged"))
                : null;
    }
}
