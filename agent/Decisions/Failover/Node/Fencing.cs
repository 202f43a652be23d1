using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>When a node kills its own mysqld, without waiting for anything else.</summary>
public static class Fencing
{
    public static MysqldAction.Kill? Decide(MysqldInput input)
    {
        var hasProcess = input.Mysqld.State
            is MysqldState.Running or MysqldState.Hung or MysqldState.Starting or MysqldState.Cloning;
        if (!hasProcess)
        {
            return null;
        }

        // The first two keep a second writer out. The others only end a wait.
        return LostRightToWrite(input)
            ?? DemotionIsUnproven(input)
            ?? UnfitToLead(input)
            ?? WaitsForDiskSpace(input)
            ?? LoginsWait(input)
            ?? AcksAreLost(input)
            ?? DelaysReinit(input)
            ?? Hangs(input);
    }

    private static MysqldAction.Kill? LostRightToWrite(MysqldInput input)
    {
        // A server that became read-only for a switchover is safe: its commits are complete, and it accepts no more.
        var mysqld = input.Mysqld;
        var leads = mysqld.Role == MysqldRole.Leading;
        var mayWrite = leads || mysqld is { Role: not MysqldRole.Demoted, Status.Writable: true };
        if (!mayWrite || !input.Rules.FenceBeforePromise)
        {
            return null;
        }

        var epoch = leads ? mysqld.RoleEpoch : input.Local.Led;
        if (!input.LeaseHeld)
        {
            return Kill(ReasonCodes.LeaseLapsed, $"the lease for epoch {epoch} ran out");
        }

        // In a hand-over, the next leader waits until this one is read-only.
        var handsOver = input.State.HandingOver() is { } own
            && own.Number == epoch
            && own.Leader == input.Self;
        if (handsOver || input.State.Current is not { } current)
        {
            return null;
        }

        if (current.Number > epoch)
        {
            return Kill(ReasonCodes.EpochOver, $"epoch {epoch} is over: epoch {current.Number} was opened");
        }

        var isOver = current.Number == epoch && (current.Closed || current.Leader != input.Self);
        return isOver ? Kill(ReasonCodes.EpochOver, $"epoch {epoch} is over: {current.CloseReason}") : null;
    }

    private static MysqldAction.Kill? DemotionIsUnproven(MysqldInput input)
    {
        // The server is read-only, but that may be the work of an earlier run of this agent, which ended before its statement returned. The
        // variable is set early, and clients may still be told OK. Only an agent that saw the statement return may release the epoch (R8).
        var holdsEpoch = input.Local.Led > input.Local.Released;
        var wasFoundReadOnly = input.Mysqld is { Role: MysqldRole.None, Status.Writable: false };
        if (!holdsEpoch || !wasFoundReadOnly)
        {
            return null;
        }

        return Kill(ReasonCodes.DemotionUnproven, $"mysqld led epoch {input.Local.Led} and is read-only,"
            + " but this agent did not see the change to read-only complete");
    }

    private static MysqldAction.Kill? UnfitToLead(MysqldInput input)
    {
        var mysqld = input.Mysqld;
        var staysFull = input.DiskFull && !input.RoomMayReturn;
        var isUnfit = staysFull || input.Unguarded;
        var leads = mysqld.Role == MysqldRole.Leading
            && mysqld.State is MysqldState.Running or MysqldState.Hung;
        if (!isUnfit || !leads || input.State.Paused || !AnotherCanLead(input, mysqld.RoleEpoch))
        {
            return null;
        }

        return staysFull
            ? Kill(ReasonCodes.DiskFull, "the disk is full, and a follower with free space can lead")
            : Kill(
                ReasonCodes.Unguarded, "this node's guard is missing, and a follower that has one can lead");
    }

    private static MysqldAction.Kill? WaitsForDiskSpace(MysqldInput input)
    {
        // mysqld checks the disk only once a minute, and until then its receiver and applier wait. After a restart it continues at once,
        // with everything that it acknowledged.
        if (!input.WaitsForDiskSpace || input.Mysqld.Role is MysqldRole.Leading or MysqldRole.Demoted)
        {
            return null;
        }

        return Kill(
            ReasonCodes.WaitsForDiskSpace,
            "the disk has room again; mysqld is restarted, because it could take a minute to notice");
    }

    private static MysqldAction.Kill? LoginsWait(MysqldInput input)
    {
        // The status query usually shows that logins wait, but it may wait for the same lock. A new leader that is only busy with logins
        // answers late too, while its followers are not connected yet.
        var leads = input.Mysqld.Role == MysqldRole.Leading || LeadsUnseen(input);
        var mayBeLocked = input.Mysqld.UnansweredForLong || input.Mysqld.LoginsWait;
        if (!leads || !mayBeLocked || !input.Rules.FreeLogins)
        {
            return null;
        }

        if (input.State.Current is not { } led || !ShutsAckersOut(input, led))
        {
            return null;
        }

        return Kill(ReasonCodes.LoginsWait, "a statement like CREATE USER waits for an acknowledgement,"
            + " and holds a lock that followers need to log in and acknowledge it");
    }

    private static MysqldAction.Kill? AcksAreLost(MysqldInput input)
    {
        var mayReplace = !input.State.Paused && input.Rules.ReplaceStuckLeader;
        if (input.Mysqld.Role != MysqldRole.Leading || !mayReplace)
        {
            return null;
        }

        var acksMayArrive = !input.AcksAreOverdue && input.Rules.LetAcksArrive;
        if (acksMayArrive || HeldByAckers(input).IsEmpty)
        {
            return null;
        }

        return Kill(
            ReasonCodes.AcknowledgementsLost,
            "commits wait for acknowledgements that were lost, and new ones do not arrive."
                + " Enough followers hold these commits, so one of them takes over");
    }

    private static MysqldAction.Kill? DelaysReinit(MysqldInput input)
    {
        var isSilent = input.Mysqld.StartsForLong || input.Mysqld.UnansweredForLong;
        if (!input.ReinitAsked || !isSilent || input.State.Current?.Leader == input.Self)
        {
            return null;
        }

        return Kill(
            ReasonCodes.Reinit,
            "mysqld does not answer, and an operator asked to clone this node's data again");
    }

    private static MysqldAction.Kill? Hangs(MysqldInput input)
    {
        var mysqld = input.Mysqld;
        var hangsTooLong = mysqld.Hung && (mysqld.HungForLong || IsWaitedFor(input));
        return hangsTooLong
            ? Kill(ReasonCodes.MysqldHangs, "mysqld answers nothing and accepts no connection")
            : null;
    }

    /// <summary>
    /// Clients wait for this mysqld if it leads, and a change of leader waits for its promise. Any other mysqld that hangs may recover by
    /// itself.
    /// </summary>
    private static bool IsWaitedFor(MysqldInput input) =>
        input.Mysqld.Role is MysqldRole.Leading or MysqldRole.Demoted
        || input.Mysqld.Status is { Writable: true }
        || input.State.Current is null or { Closed: true }
        || input.ReinitAsked;

    /// <summary>This agent renews the lease of a mysqld that it adopted, and has not been able to log in to it yet.</summary>
    private static bool LeadsUnseen(MysqldInput input) =>
        input.Mysqld is { Role: MysqldRole.None, Status: null }
        && input.Local.Led > input.Local.Released
        && input.Rules.FreeOwnLogin;

    /// <summary>
    /// Too few followers are attached for a commit, although enough of them run. CREATE USER and similar statements hold a lock that each
    /// login needs, until they are acknowledged; so no follower can log in to acknowledge them. If mysqld is killed, the statement is
    /// undone, and its client was told nothing.
    /// </summary>
    private static bool ShutsAckersOut(MysqldInput input, EpochRecord led)
    {
        var running = led.Ackers.Select(input.ReportOf)
            .OfType<MemberReport>()
            .Where(r => r is { Mysqld: MysqldState.Running, Status: not null })
            .ToList();
        var attached = running
            .Where(r => r.Status!.ReceiverRunning)
            .Count(r => SwitchoverPreparation.ReceivesFromLeader(input.State, r) || !input.Rules.CountOwnFollowers);
        return running.Count >= led.AcksNeeded && attached < led.AcksNeeded;
    }

    /// <summary>
    /// R12: the commits that have waited for long although enough followers hold them; empty: there are none, or some are still on their
    /// way. Usually a marker completes them. It cannot while mysqld waits for them to change to the next binary log file, or if mysqld has
    /// stopped reading acknowledgements. If it is killed, no client is told OK, and nothing is lost, because the followers have them.
    /// </summary>
    public static GtidSet HeldByAckers(MysqldInput input)
    {
        var waiting = input.Mysqld.LongUnderWay;
        if (waiting.IsEmpty || input.State.Current is not { AcksNeeded: > 0 } open)
        {
            return GtidSet.Empty;
        }

        // Commits that begin later only queue behind these. While clients keep sending, one of them is nearly always on its way.
        var noneHasCompleted = !input.HeldCommits.IsEmpty && waiting.Contains(input.HeldCommits);
        var awaited = noneHasCompleted && input.Rules.IgnoreLaterCommits ? input.HeldCommits : waiting;
        var holders = open.Ackers.Select(input.ReportOf).Count(report =>
            report is { Mysqld: MysqldState.Running, Status: { ReceiverRunning: true } status }
            && status.Holds.Contains(awaited));
        return holders >= open.AcksNeeded ? awaited : GtidSet.Empty;
    }

    /// <summary>
    /// Whether another node can take over. With a full disk mysqld blocks in the middle of a commit, so it cannot become read-only first.
    /// The followers have everything that was acknowledged.
    /// </summary>
    private static bool AnotherCanLead(MysqldInput input, long epoch) =>
        input.Reports.Values
            .Where(r => r.Node != input.Self && r.RoleEpoch == epoch)
            .Where(r => !r.DiskFull && !r.Unguarded)
            .Any(r => r is { Mysqld: MysqldState.Running, Status.ReceiverRunning: true });

    internal static MysqldAction.Kill Kill(ReasonCode code, string text) => new(new Reason(code, text));
}
