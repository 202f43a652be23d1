using MySqlHa.Model;
using static MySqlHa.Failover.Holding;

namespace MySqlHa.Failover;

/// <summary>
/// Decides what a node does with its own mysqld, from what the node knows. Safety does not require current knowledge: a node with old
/// information either lacks the lease and is fenced, or serves an epoch whose ackers have promised to accept nothing more.
/// </summary>
public static class MysqldPolicy
{
    /// <summary>The next action. Fencing comes first and waits for nothing, because another node may already be writable.</summary>
    public static MysqldAction Decide(MysqldInput input)
    {
        if (Fencing.Decide(input) is { } fence)
        {
            return fence;
        }

        if (ReleaseIfGone(input) is { } release)
        {
            return release;
        }

        if (input.Local.RemovedBecause.Length > 0)
        {
            return Removal.Decide(input);
        }

        return input.Mysqld switch
        {
            { Busy: true } =>
                ClonePolicy.Abandon(input)
                ?? (MysqldAction)Hold(ReasonCodes.Busy, "an earlier step on mysqld is under way"),
            { State: MysqldState.Absent } when input.State.Members.ContainsKey(input.Self) =>
                ProgramPolicy.BeforeInitialising(input) ?? Initialise(input),
            { State: MysqldState.Stopped } => StartIfAllowed(input),
            { State: MysqldState.Running, Status: not null } =>
                LeaderPolicy.AheadOfLog(input) ?? CopyPolicy.Stop(input) ?? ProgramPolicy.End(input) ?? Serve(input),
            _ => Hold(
                ReasonCodes.MysqldNotRunning,
                $"mysqld is {input.Mysqld.State.ToString().ToLowerInvariant()}"),
        };
    }

    private static MysqldAction.Initialise Initialise(MysqldInput input)
    {
        var adopts = input.State.Adopter == input.Self && input.State.Current is null;
        var why = adopts
            ? "this node's existing data is not taken over yet"
            : "there is no data directory yet";
        return new MysqldAction.Initialise(new Reason(ReasonCodes.Initialise, why));
    }

    private static MysqldAction? ReleaseIfGone(MysqldInput input)
    {
        var led = input.Local.Led;
        if (led <= input.Local.Released || input.Mysqld.Busy)
        {
            return null;
        }

        var isGone = input.Mysqld.State is MysqldState.Stopped or MysqldState.Absent;
        if (!isGone)
        {
            return null;
        }

        var why = new Reason(ReasonCodes.Released, $"the mysqld that led epoch {led} is gone");
        return new MysqldAction.Release(led, why);
    }

    private static MysqldAction StartIfAllowed(MysqldInput input)
    {
        if (!input.Fresh)
        {
            return Hold(
                ReasonCodes.WaitingForQuorum,
                "mysqld stays down until a majority of the voters has confirmed the current epoch");
        }

        return CopyPolicy.Install(input)
            ?? RepairPolicy.Discard(input)
            ?? StayDown(input)
            ?? LogRewinding.Decide(input)
            ?? ProgramPolicy.BeforeStart(input)
            ?? new MysqldAction.Start(new Reason(
                ReasonCodes.Start, "a majority of the voters confirmed the current epoch"));
    }

    private static MysqldAction.Hold? StayDown(MysqldInput input)
    {
        if (input.DiskFull)
        {
            return Hold(ReasonCodes.DiskFull, "mysqld stays down until the disk has room");
        }

        var maintenance = input.State.Maintenance.GetValueOrDefault(input.Self);
        if (maintenance is not null && !input.ReinitAsked && input.Rules.StayDownInMaintenance)
        {
            return Hold(
                ReasonCodes.Maintenance,
                $"this node is in maintenance until {TimeText.Of(maintenance.Until)}:"
                    + " mysqld is left down");
        }

        return input.Mysqld.HeldDown
            ? Hold(ReasonCodes.HeldDown, "mysqld died again soon after its start; the next start is delayed")
            : null;
    }

    private static MysqldAction Serve(MysqldInput input)
    {
        if (input.State.Current is not { } epoch)
        {
            return Hold(ReasonCodes.NoEpoch, "no leader was chosen yet");
        }

        if (FollowerPolicy.DropRelayLog(input) is { } drop)
        {
            return drop;
        }

        if (epoch.Closed)
        {
            return MakePromise(input, epoch);
        }

        return HandOverPolicy.StopToHandOver(input)
            ?? LeaderPolicy.OpenAgain(input)
            ?? LeadOrFollow(input, epoch);
    }

    private static MysqldAction LeadOrFollow(MysqldInput input, EpochRecord open) =>
        open.Leader == input.Self
            ? LeaderPolicy.Lead(input, open)
            : ErrantPolicy.Decide(input, open) ?? FollowerPolicy.FollowLeader(input, open);

    private static MysqldAction MakePromise(MysqldInput input, EpochRecord closed)
    {
        var made = input.Local.Promise;
        var role = input.Mysqld.Role;
        var promiseStands = made?.Epoch >= closed.Number && made.BootId == input.BootId;
        if (promiseStands && role == MysqldRole.Promised)
        {
            return ApplierPolicy.Restart(input) ?? (MysqldAction)Hold(
                ReasonCodes.Promised,
                $"this node promised to accept nothing more from epochs up to {closed.Number};"
                    + " waiting for the next leader");
        }

        if (role == MysqldRole.Demoted && input.Local.Released < closed.Number)
        {
            return new MysqldAction.Release(
                closed.Number, new Reason(ReasonCodes.Released, "mysqld is read-only for the switchover"));
        }

        return new MysqldAction.MakePromise(
            closed.Number, AckHistoryPolicy.HistoryNow(input),
            new Reason(ReasonCodes.Promise, $"epoch {closed.Number} is closed: {closed.CloseReason}"));
    }
}
