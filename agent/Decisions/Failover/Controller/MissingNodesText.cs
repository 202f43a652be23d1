using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// Says what is wrong with the nodes that the cluster waits for, and what to do about it, for an operator who was woken by an alert and
/// does not know the protocol.
/// </summary>
internal static class MissingNodesText
{
    /// <summary>There is a leader, but too few other nodes could promise if it were lost.</summary>
    public static Reason NoFailover(ControllerInput input, EpochRecord open) =>
        new(
            ReasonCodes.NoFailoverPossible,
            $"No failover is possible now: {Describe(input, Unable(input, open))}");

    /// <summary>The voters besides the leader that could not help in a failover: they cannot promise, lead or acknowledge.</summary>
    /// <param name="blamesLeader">Receivers that fail are expected to work with another leader.</param>
    public static IReadOnlyList<NodeId> Unable(
        ControllerInput input, EpochRecord open, bool blamesLeader = false)
    {
        var others = open.Ackers.Union(input.Voters).Where(node => node != open.Leader);
        return [.. others.Where(node => !IsAble(input, input.ReportOf(node), blamesLeader))];
    }

    /// <summary>Enough ackers could promise, and enough voters could lead and acknowledge afterwards.</summary>
    public static bool CouldFailOver(ControllerInput input, EpochRecord open)
    {
        var unable = Unable(input, open);
        var promises = open.Ackers.Except(unable).Count;
        var votersLeft = input.Voters.Count - 1 - unable.Count;
        return promises >= open.PromisesNeeded && votersLeft > input.Voters.Count / 2;
    }

    /// <summary>There is no leader, and the nodes that may have the last commits are not available.</summary>
    /// <param name="needed">How many of <paramref name="missing"/> would be enough. The epoch's leader alone would be enough too.</param>
    public static Reason NoLeader(
        ControllerInput input, EpochRecord closed, int needed, IReadOnlyList<NodeId> missing)
    {
        var names = missing.Select(m => Name(input, m)).ToList();
        var some = names.Count switch
        {
            0 => "",
            var count when count <= needed => $"{string.Join(" and ", names)}, or ",
            _ => $"{needed} of {string.Join(", ", names)}, or ",
        };
        return new Reason(
            ReasonCodes.WaitingForPromises,
            $"No node can lead until {some}{Name(input, closed.Leader)},"
                + $" which led epoch {closed.Number}, is back:"
                + " the last commits may exist only there. "
                + Describe(input, [.. missing.Append(closed.Leader).Distinct()]));
    }

    /// <summary>What is wrong with each node, then what to do.</summary>
    public static string Describe(ControllerInput input, IReadOnlyList<NodeId> nodes)
    {
        var all = nodes.Select(n => Of(input, n)).ToList();
        var silent = nodes.Where(n => !input.Reports.ContainsKey(n))
            .Select(n => Host(input, n))
            .ToList();
        // All nodes that are not heard share one sentence.
        var whose = silent.Count == 1 ? "its" : "the";
        var start = silent.Count == 0
            ? ""
            : $"Start the machine or the agent at {string.Join(" and ", silent)},"
                + $" or check {whose} network.";
        var remedies = all.Select(w => w.Remedy).Prepend(start).Where(r => r.Length > 0).Distinct();
        return $"{string.Join("; ", all.Select(w => w.What))}. {string.Join(" ", remedies)}";
    }

    private static bool IsAble(ControllerInput input, MemberReport? node, bool blamesLeader)
    {
        if (node is null || !node.MayPromise())
        {
            return false;
        }

        if (!input.Rules.ForecastAckers)
        {
            return true;
        }

        var isSound = !node.NeedsClone && node.Defect?.SpoilsTables() != true;
        var applies = !node.DiskFull && !node.ApplierHasFailed();
        var wouldReceive = blamesLeader || !ReceiverFails(node);
        return isSound && applies && wouldReceive;
    }

    /// <summary>It may fail with the next leader too.</summary>
    private static bool ReceiverFails(MemberReport node) =>
        node.CannotReceive is not null || node.Status?.ReceiverHasFailed() == true;

    private static string Host(ControllerInput input, NodeId node) =>
        input.State.Members.GetValueOrDefault(node)?.Address.Host ?? "its machine";

    private static string Name(ControllerInput input, NodeId node) =>
        input.State.Members.GetValueOrDefault(node)?.Name ?? node.Short;

    private static (string What, string Remedy) Of(ControllerInput input, NodeId node)
    {
        var name = Name(input, node);
        var host = Host(input, node);
        var leader = input.State.Current is { Closed: false } open
            ? input.ReportOf(open.Leader)
            : null;
        var repair = leader switch
        {
            null => "",
            _ when input.State.Paused =>
                "Nothing is repaired during a pause: run 'mysqlha resume'.",
            { Defect.Damaged: true } =>
                $"To copy the leader's data with its damage, run 'mysqlha reinit {name}'.",
            _ => "Wait for the repair.",
        };
        return input.ReportOf(node) switch
        {
            null => ($"{name} is not heard", ""),
            { CannotStart: true } =>
                ($"{name}'s mysqld does not start", $"See why in mysqld.log at {host}."
                    + (leader is null ? "" : $" To replace its data, run 'mysqlha reinit {name}'.")),
            { Mysqld: MysqldState.Starting or MysqldState.Initialising or MysqldState.Cloning } early =>
                ($"{name}'s mysqld is {early.Mysqld.ToString().ToLowerInvariant()}", "Wait for it."),
            { Mysqld: not MysqldState.Running } when input.State.Maintenance.ContainsKey(node) =>
                ($"{name}'s mysqld is down for maintenance", $"End the maintenance: 'mysqlha maintenance {name} --end'."),
            { Mysqld: not MysqldState.Running } down =>
                ($"{name}'s mysqld is {down.Mysqld.ToString().ToLowerInvariant()}",
                    $"Start it, or see in mysqld.log at {host} why its agent cannot."),
            { DiskFull: true } => ($"the disk of {name} is full", "Make room on it."),
            { Defect: { } defect } => ($"{name} needs a repair ({defect.What})", repair),
            { CannotReceive: { } error } => ($"{name} cannot receive ({error})", repair),
            var r when r.ApplierHasFailed() => ($"{name} cannot apply what it received", repair),
            var r when leader is not null
                && (r.NeedsClone || r.Problems.Any(p => p.Is(ReasonCodes.Paused))) =>
                ($"{name} has to be cloned", repair),
            { AckHistoryInDoubt: true } or { Promise.AckHistory: AckHistory.InDoubt } =>
                ($"{name} was rebooted and may have lost the last transactions that it received",
                    "Wait for the next commit, which settles this, or for the other nodes."),
            { Promise.AckHistory: AckHistory.Discarded } =>
                ($"{name}'s data was replaced, so it cannot help here", "Wait for the other nodes."),
            var r when r.Led > r.Released =>
                ($"{name} led before, and its mysqld of that time may still run",
                    $"Its agent at {host} ends it: check that agent if this lasts."),
            _ => ($"{name} has not answered yet", "Wait for it."),
        };
    }
}
