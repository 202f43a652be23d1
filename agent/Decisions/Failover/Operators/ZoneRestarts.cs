using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>R28: a mysqld takes its time zone only when it starts, so the controller restarts those with another one in turn.</summary>
public static class ZoneRestarts
{
    /// <summary>After a rolling restart that failed or was cancelled, the next one would meet the same cause.</summary>
    private static readonly TimeSpan AfterFailure = TimeSpan.FromHours(1);

    /// <summary>Null: none is needed, or none can begin now.</summary>
    public static SetRolling? Decide(ControllerInput input)
    {
        var last = input.State.Rolling;
        var failedLately = last is { ForZone: true }
            && (last.End?.Outcome != OperatorOutcome.Done || WasInVain(input, last))
            && input.WallClock - last.EndedAt < AfterFailure.TotalMilliseconds;
        var takesWritesAlone = input.Voters.Count == 1 && !IsLoneStandby(input);
        if (failedLately || !input.Rules.RestartForZone || takesWritesAlone || RollingPolicy.AgainstBeginning(input) is not null)
        {
            return null;
        }

        var order = Order(input);
        var leader = input.State.Current!.Leader;
        var first = order.Where(node => node != leader || IsLoneStandby(input)).Take(1);
        var isObstructed = input.State.Paused || input.State.Switchover is not null
            || first.Any(node => !SettingsPolicy.RestartRefusals(input, node, interruptWrites: node == leader).IsEmpty);
        var lacksSuccessor = order is [var only] && only == leader && !IsLoneStandby(input)
            && !ControllerPolicy.SwitchoverTargets(input).Any(node => node != only);
        if (order is [] || isObstructed || lacksSuccessor)
        {
            return null;
        }

        var begun = new RollingRestart { Revision = (last?.Revision ?? 0) + 1, At = input.WallClock, Driver = input.Self, ForZone = true };
        var names = RollingPolicy.Names(input, all: true, [.. order]);
        return new SetRolling(begun, $"a rolling restart begins for the cluster's time zone, in this order: {names}");
    }

    /// <summary>Whether this node is restarted while it leads. Asked before each order, because a promotion may have begun.</summary>
    internal static bool RestartsInPlace(ControllerInput input, RollingRestart rolling, NodeId node) =>
        rolling.ForZone && node == input.State.Current?.Leader && IsLoneStandby(input);

    /// <summary>After a change of the zone, one member reports a moment before the others that its server's zone is wrong.</summary>
    internal static bool SharesOtherZone(ControllerInput input, NodeId node) => input.Rules.CompareZones
        && input.ReportOf(node)?.Settings?.RunsIn is { } zone
        && input.Reports.Values.Any(other => other.Settings is { HasOtherZone: true } wrong && wrong.RunsIn == zone);

    internal static List<NodeId> Order(ControllerInput input) =>
        [.. RollingPolicy.Order(input, all: false, []).Where(node => input.ReportOf(node) is { Settings.HasOtherZone: true })];

    /// <summary>Its only voter cannot hand over, but takes no writes that a restart would interrupt.</summary>
    private static bool IsLoneStandby(ControllerInput input) => input.Rules.RestartLoneStandby
        && input is { Voters.Count: 1, State.Standby.Phase: StandbyPhase.Following, HasStandbyRequest: false };

    /// <summary>A leader's zone is measured after it is back, so its restart can end as a success and leave the wrong zone.</summary>
    private static bool WasInVain(ControllerInput input, RollingRestart last) =>
        last.Steps.Any(step => RestartsInPlace(input, last, step.Node) && step.Settings == input.State.Settings.Version);
}
