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
        var failedLately = last is { ForZone: true, End.Outcome: not OperatorOutcome.Done }
            && input.WallClock - last.EndedAt < AfterFailure.TotalMilliseconds;
        if (failedLately || !input.Rules.RestartForZone || input.Voters.Count == 1 || RollingPolicy.AgainstBeginning(input) is not null)
        {
            return null;
        }

        var order = Order(input);
        var follower = order.Where(node => node != input.State.Current!.Leader).Take(1);
        var isObstructed = input.State.Paused || input.State.Switchover is not null
            || follower.Any(node => !SettingsPolicy.RestartRefusals(input, node, interruptWrites: false).IsEmpty);
        var lacksSuccessor = order is [var only] && only == input.State.Current!.Leader
            && !ControllerPolicy.SwitchoverTargets(input).Any(node => node != only);
        if (order is [] || isObstructed || lacksSuccessor)
        {
            return null;
        }

        var begun = new RollingRestart { Revision = (last?.Revision ?? 0) + 1, At = input.WallClock, Driver = input.Self, ForZone = true };
        var names = RollingPolicy.Names(input, all: true, [.. order]);
        return new SetRolling(begun, $"a rolling restart begins for the cluster's time zone, in this order: {names}");
    }

    /// <summary>After a change of the zone, one member reports a moment before the others that its server's zone is wrong.</summary>
    internal static bool SharesOtherZone(ControllerInput input, NodeId node) => input.Rules.CompareZones
        && input.ReportOf(node)?.Settings?.RunsIn is { } zone
        && input.Reports.Values.Any(other => other.Settings is { HasOtherZone: true } wrong && wrong.RunsIn == zone);

    internal static List<NodeId> Order(ControllerInput input) =>
        [.. RollingPolicy.Order(input, all: false, []).Where(node => input.ReportOf(node) is { Settings.HasOtherZone: true })];
}
