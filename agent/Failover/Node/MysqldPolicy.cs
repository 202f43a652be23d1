using MySqlHa.Model;
using static MySqlHa.Failover.Decisions;

namespace MySqlHa.Failover;

/// <summary>
/// Decides what a node does with its own mysqld, from what the node knows. Safety does not require current knowledge: a node with old
/// information either lacks the lease and is fenced, or serves an epoch whose ackers have promised to accept nothing more.
/// </summary>
public static class MysqldPolicy
{
    /// <summary>The next action. Fencing comes first and waits for nothing, because another node may already be writable.</summary>
    public static MysqldAction Decide(MysqldInput seen)
    {
        if (Fencing.Decide(seen) is { } fence)
        {
            return fence;
        }

        if (ReleaseIfGone(seen) is { } release)
        {
            return release;
        }

        if (seen.Local.RemovedBecause.Length > 0)
        {
            return Removal.Decide(seen);
        }

        return seen.Mysqld switch
        {
            { Busy: true } => ClonePolicy.Abandon(seen) ?? (MysqldAction)Hold("busy", "an earlier step on mysqld is under way"),
            { State: MysqldState.Absent } when seen.State.Members.ContainsKey(seen.Self) => ProgramPolicy.BeforeInitialising(seen)
                ?? new MysqldAction.Initialise(new Reason("initialise", seen.State.Adopter == seen.Self && seen.State.Current is null
                    ? "this node's existing data is not taken over yet"
                    : "there is no data directory yet")),
            { State: MysqldState.Stopped } => StartIfAllowed(seen),
            { State: MysqldState.Running, Status: not null } => LeaderPolicy.AheadOfLog(seen) ?? ProgramPolicy.End(seen) ?? Serve(seen),
            _ => Hold("mysqld-not-running", $"mysqld is {seen.Mysqld.State.ToString().ToLowerInvariant()}"),
        };
    }

    private static MysqldAction? ReleaseIfGone(MysqldInput seen)
    {
        var led = seen.Local.Led;
        if (led <= seen.Local.Released || seen.Mysqld.Busy)
        {
            return null;
        }

        var over = seen.Mysqld.State is MysqldState.Stopped or MysqldState.Absent
            || (!seen.Rules.ProveDemotion && seen.Mysqld is { State: MysqldState.Running, Role: MysqldRole.None, Status.Writable: false });
        return over ? new MysqldAction.Release(led, new Reason("released", $"the mysqld that led epoch {led} is gone")) : null;
    }

    private static MysqldAction StartIfAllowed(MysqldInput seen) => seen switch
    {
        { Fresh: false } =>
            Hold("waiting-for-quorum", "mysqld stays down until a majority of the voters has confirmed the current epoch"),
        _ when RepairPolicy.Discard(seen) is { } discard => discard,
        { DiskFull: true } => Hold("disk-full", "mysqld stays down until the disk has room"),
        _ when seen.State.Maintenance.TryGetValue(seen.Self, out var maintenance) && seen.Rules.StayDownInMaintenance
            && !seen.ReinitAsked =>
            Hold("maintenance", $"this node is in maintenance until {PlanPolicy.Text(maintenance.Until)}: mysqld is left down"),
        { Mysqld.HeldDown: true } => Hold("held-down", "mysqld died again soon after its start; the next start is delayed"),
        _ => LogRewinding.Decide(seen) ?? ProgramPolicy.BeforeStart(seen)
            ?? new MysqldAction.Start(new Reason("start", "a majority of the voters confirmed the current epoch")),
    };

    private static MysqldAction Serve(MysqldInput seen) => seen.State.Current switch
    {
        null => Hold("no-epoch", "no leader was chosen yet"),
        { } when FollowerPolicy.DropRelayLog(seen) is { } drop => drop,
        { Closed: true } closed => MakePromise(seen, closed),
        { } when (HandOverPolicy.StopToHandOver(seen) ?? LeaderPolicy.OpenAgain(seen)) is { } act => act,
        { } open when open.Leader == seen.Self => LeaderPolicy.Lead(seen, open),
        { } open => ErrantPolicy.Decide(seen, open) ?? FollowerPolicy.FollowLeader(seen, open),
    };

    private static MysqldAction MakePromise(MysqldInput seen, EpochRecord closed)
    {
        var made = seen.Local.Promise;
        if (made is not null && made.Epoch >= closed.Number && made.BootId == seen.BootId && seen.Mysqld.Role == MysqldRole.Promised)
        {
            return ApplierPolicy.Restart(seen) ?? (MysqldAction)Hold(
                "promised", $"this node promised to accept nothing more from epochs up to {closed.Number}; waiting for the next leader");
        }

        if ((seen.Mysqld.Role == MysqldRole.Demoted || (!seen.Rules.FenceBeforePromise && seen.Mysqld.Role == MysqldRole.Leading))
            && seen.Local.Released < closed.Number)
        {
            return new MysqldAction.Release(closed.Number, new Reason("released", "mysqld is read-only for the switchover"));
        }

        return new MysqldAction.MakePromise(
            closed.Number, AckHistoryPolicy.HistoryNow(seen),
            new Reason("promise", $"epoch {closed.Number} is closed: {closed.CloseReason}"));
    }
}
