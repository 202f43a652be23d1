using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>When a node kills its own mysqld, without waiting for anything else.</summary>
internal static class Fencing
{
    public static MysqldAction.Kill? Decide(MysqldInput seen)
    {
        var mysqld = seen.Mysqld;
        if (mysqld.State is not (MysqldState.Running or MysqldState.Hung or MysqldState.Starting or MysqldState.Cloning))
        {
            return null;
        }

        // A server that became read-only for a switchover is safe: its commits are complete, and it accepts no more.
        if ((mysqld.Role is MysqldRole.Leading or MysqldRole.Demoted || mysqld.Status is { Writable: true })
            && seen.Rules.FenceBeforePromise)
        {
            var epoch = mysqld.Role is MysqldRole.Leading or MysqldRole.Demoted ? mysqld.RoleEpoch : seen.Local.Led;
            if (mysqld.Role != MysqldRole.Demoted && !seen.LeaseHeld)
            {
                return Kill("lease-lapsed", $"the lease for epoch {epoch} ran out");
            }

            if (mysqld.Role != MysqldRole.Demoted && seen.State.Current is { } current
                && !(seen.State.HandingOver() is { } own && own.Number == epoch && own.Leader == seen.Self)
                && (current.Number > epoch || (current.Number == epoch && (current.Closed || current.Leader != seen.Self))))
            {
                return Kill(
                    "epoch-over",
                    $"epoch {epoch} is over: {(current.Number > epoch ? $"epoch {current.Number} was opened" : current.CloseReason)}");
            }
        }

        // The server is read-only, but that may be the work of an earlier run of this agent, which ended before its statement returned. The
        // variable is set early, and clients may still be told OK. Only an agent that saw the statement return may release the epoch (R8).
        if (seen.Local.Led > seen.Local.Released && mysqld is { Role: MysqldRole.None, Status.Writable: false }
            && seen.Rules.ProveDemotion)
        {
            return Kill("demotion-unproven", $"mysqld led epoch {seen.Local.Led} and is read-only,"
                + " but this agent did not see the change to read-only complete");
        }

        if ((seen.DiskFull || seen.Unguarded) && !seen.State.Paused
            && mysqld is { Role: MysqldRole.Leading, State: MysqldState.Running or MysqldState.Hung }
            && AnotherCanLead(seen, mysqld.RoleEpoch))
        {
            return seen.DiskFull
                ? Kill("disk-full", "the disk is full, and a follower with free space can lead")
                : Kill("unguarded", "this node's guard is missing, and a follower that has one can lead");
        }

        // mysqld checks the disk only once a minute, and until then its receiver and applier wait. After a restart it continues at once,
        // with everything that it acknowledged.
        if (seen.WaitsForRoom && mysqld is { Role: MysqldRole.None or MysqldRole.Following or MysqldRole.Promised })
        {
            return Kill("waits-for-room", "the disk has room again; mysqld is restarted, because it could take a minute to notice");
        }

        // The status query usually shows that logins wait, but it may wait for the same lock. A new leader that is only busy with logins
        // answers late too, while its followers are not connected yet.
        if ((mysqld.Role == MysqldRole.Leading || LeadsUnseen(seen)) && (mysqld.UnansweredForLong || mysqld.LoginsWait)
            && seen.State.Current is { } led && ShutsAckersOut(seen, led) && seen.Rules.FreeLogins)
        {
            return Kill("logins-wait", "a statement like CREATE USER waits for an acknowledgement,"
                + " and holds a lock that followers need to log in and acknowledge it");
        }

        if (mysqld.Role == MysqldRole.Leading && !seen.State.Paused && AckersHoldWaitingCommits(seen)
            && (seen.AcksAreOverdue || !seen.Rules.LetAcksArrive) && seen.Rules.ReplaceStuckLeader)
        {
            return Kill("acknowledgements-lost", "commits wait for acknowledgements that were lost, and new ones do not arrive."
                + " Enough followers hold these commits, so one of them takes over");
        }

        if (seen.ReinitAsked && (mysqld.StartsForLong || mysqld.UnansweredForLong) && seen.State.Current?.Leader != seen.Self)
        {
            return Kill("reinit", "mysqld does not answer, and an operator asked to clone this node's data again");
        }

        var slowIsDead = !seen.Rules.SpareSlowServers && (mysqld.Hung || mysqld.Unanswered);
        return slowIsDead || (mysqld.Hung && (mysqld.HungForLong || IsWaitedFor(seen)))
            ? Kill("mysqld-hangs", "mysqld answers nothing and accepts no connection")
            : null;
    }

    /// <summary>
    /// Clients wait for this mysqld if it leads, and a change of leader waits for its promise. Any other mysqld that hangs may recover by
    /// itself.
    /// </summary>
    private static bool IsWaitedFor(MysqldInput seen) =>
        seen.Mysqld.Role is MysqldRole.Leading or MysqldRole.Demoted || seen.Mysqld.Status is { Writable: true }
        || seen.State.Current is null or { Closed: true } || seen.ReinitAsked;

    /// <summary>This agent renews the lease of a mysqld that it adopted, and has not been able to log in to it yet.</summary>
    private static bool LeadsUnseen(MysqldInput seen) =>
        seen.Mysqld is { Role: MysqldRole.None, Status: null } && seen.Local.Led > seen.Local.Released && seen.Rules.FreeOwnLogin;

    /// <summary>
    /// Too few followers are attached for a commit, although enough of them run. CREATE USER and similar statements hold a lock that each
    /// login needs, until they are acknowledged; so no follower can log in to acknowledge them. If mysqld is killed, the statement is
    /// undone, and its client was told nothing.
    /// </summary>
    private static bool ShutsAckersOut(MysqldInput seen, EpochRecord led)
    {
        var running = led.Ackers.Select(a => seen.Reports.GetValueOrDefault(a)).OfType<MemberReport>()
            .Where(r => r is { Mysqld: MysqldState.Running, Status: not null }).ToList();
        var attached = running.Count(r =>
            seen.Rules.CountOwnFollowers ? SwitchoverPreparation.ReceivesFromLeader(seen.State, r) : r.Status!.ReceiverRunning);
        return running.Count >= led.AcksNeeded && attached < led.AcksNeeded;
    }

    /// <summary>
    /// R12: usually a marker completes commits whose acknowledgement was lost. But while mysqld changes to the next binary log file, it
    /// waits for these commits and accepts no new ones. If it is killed, no client is told OK, and nothing is lost, because the followers
    /// have the commits. This does not apply to transactions that are still on their way to the followers.
    /// </summary>
    internal static bool AckersHoldWaitingCommits(MysqldInput seen) =>
        seen.Mysqld.LongUnderWay is { IsEmpty: false } waiting && seen.State.Current is { AcksNeeded: > 0 } open
        && open.Ackers.Count(a => seen.Reports.GetValueOrDefault(a)
            is { Mysqld: MysqldState.Running, Status: { ReceiverRunning: true } status }
            && status.Holds.Contains(waiting)) >= open.AcksNeeded;

    /// <summary>
    /// Whether another node can take over. With a full disk mysqld blocks in the middle of a commit, so it cannot become read-only first.
    /// The followers have everything that was acknowledged.
    /// </summary>
    private static bool AnotherCanLead(MysqldInput seen, long epoch) =>
        seen.Reports.Values.Any(r => r.Node != seen.Self && r.RoleEpoch == epoch
            && r is { DiskFull: false, Unguarded: false, Mysqld: MysqldState.Running, Status.ReceiverRunning: true });

    internal static MysqldAction.Kill Kill(string code, string text) => new(new Reason(code, text));
}
