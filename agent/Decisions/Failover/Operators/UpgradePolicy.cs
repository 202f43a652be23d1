using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>What an upgrade does or waits for now.</summary>
/// <param name="Problem">Why it cannot go on without an operator; null: it can.</param>
/// <param name="Changing">The node that is out of service for its change of program.</param>
public sealed record UpgradeStep(
    string Doing, ClusterCommand? Propose = null, string? Problem = null, NodeId? Changing = null);

/// <summary>
/// R22: changes the program of one mysqld after another, the leader's last. It has no time limit and no memory, so any controller goes on
/// where another one stopped. Between two series, one node keeps the old program until an operator finishes or goes back.
/// </summary>
public static class UpgradePolicy
{
    public static UpgradeStep Decide(ControllerInput input, UpgradeRecord upgrade) =>
        upgrade.Phase switch
        {
            UpgradePhase.Checking => Check(input, upgrade),
            UpgradePhase.Checked => new(
                $"The check found no obstacle to MySQL {upgrade.To.Version}. Nothing was changed"),
            UpgradePhase.Refused => new("no node was changed; remove the obstacles, and try again"),
            UpgradePhase.Finished => new($"all nodes run MySQL {upgrade.To.Version}"),
            UpgradePhase.Returned =>
                new($"all nodes run MySQL {MysqlVersions.Of(upgrade.From.Version)} again"),
            UpgradePhase.Kept => Keep(input, upgrade),
            _ when input.State.Paused =>
                new("the upgrade waits", Problem: "the cluster is paused; run 'mysqlha resume'"),
            _ when input.State
                is { Current: { Closed: false, Established: true } open, Switchover: null } =>
                Roll(input, upgrade, open),
            _ => new("waiting for the change of leader"),
        };

    /// <summary>Why the old series cannot lead again; null: it can, as far as is known.</summary>
    public static string? WhyNoWayBack(ControllerInput input, UpgradeRecord upgrade)
    {
        var old = OldVoters(input, upgrade);
        var oneCanLead = old.Exists(voter => ApplierFailure(input, voter) is null);
        if (!upgrade.ChangesSeries() || oneCanLead || !input.Rules.CheckWayBack)
        {
            return null;
        }

        var why = old is [var first, ..]
            ? $"{Name(input, first)} cannot apply what the leader committed ({ApplierFailure(input, first)})"
            : $"no voter runs MySQL {upgrade.From.Version} any more";
        return $"the way back is gone: {why}; run 'mysqlha upgrade --finish'";
    }

    /// <summary>A voter whose version is unknown counts too, because it may come back.</summary>
    private static List<NodeId> OldVoters(ControllerInput input, UpgradeRecord upgrade)
    {
        return [.. Members(input).Where(input.Voters.Contains).Where(IsOld)];

        bool IsOld(NodeId voter)
        {
            var version = input.ReportOf(voter)?.Status?.Version;
            return !IsOrdered(input, upgrade, voter, upgrade.To)
                && MysqlVersions.CompareSeries(version, upgrade.From.Version) == 0;
        }
    }

    private static string? ApplierFailure(ControllerInput input, NodeId node) =>
        input.ReportOf(node) switch
        {
            { ApplierFailure: { } remembered } when input.Rules.RememberApplierFailure =>
                remembered,
            { } report when report.ApplierHasFailed() => report.Status?.ApplierError ?? "",
            _ => null,
        };

    private static UpgradeStep Check(ControllerInput input, UpgradeRecord upgrade)
    {
        var checks = new List<(string Name, UpgradeCheck Check)>();
        foreach (var member in Members(input))
        {
            var name = Name(input, member);
            var reported = input.ReportOf(member)?.UpgradeCheck;
            if (reported is null || reported.For != upgrade.At)
            {
                return new UpgradeStep($"{name}: waiting for its check");
            }

            if (reported.Doing is { } doing)
            {
                return new UpgradeStep($"{name}: {doing}");
            }

            checks.Add((name, reported));
        }

        return Conclude(input, upgrade, checks);
    }

    private static UpgradeStep Conclude(
        ControllerInput input,
        UpgradeRecord upgrade,
        List<(string Name, UpgradeCheck Check)> checks)
    {
        var versions = checks.Select(m => m.Check.Version)
            .Where(v => v.Length > 0)
            .Distinct()
            .ToList();
        ImmutableArray<string> Of(Func<UpgradeCheck, ImmutableArray<string>> texts) =>
        [
            .. checks.SelectMany(m => texts(m.Check), (m, text) => (m.Name, Text: text))
                .GroupBy(finding => finding.Text, finding => finding.Name)
                .Select(same => $"{string.Join(", ", same)}: {same.Key}"),
        ];
        var obstacles = Of(check => check.Obstacles);
        if (versions.Count > 1)
        {
            obstacles = obstacles.Add(
                $"{upgrade.To.Path} is {string.Join(" or ", versions)};"
                    + " install the same version on all nodes");
        }

        if (upgrade.Rehearser is { } rehearser && !Members(input).Contains(rehearser))
        {
            obstacles = obstacles.Add("the node that rehearsed has left the cluster; try again");
        }

        var passed = upgrade.OnlyChecks ? UpgradePhase.Checked : UpgradePhase.Rolling;
        return Enter(input, upgrade with
        {
            Phase = obstacles.IsEmpty ? passed : UpgradePhase.Refused,
            To = upgrade.To with { Version = versions.FirstOrDefault("") },
            Obstacles = obstacles,
            Notes = Of(check => check.Notes),
        });
    }

    private static UpgradeStep Keep(ControllerInput input, UpgradeRecord upgrade)
    {
        if (WhyNoWayBack(input, upgrade) is { } gone)
        {
            return new UpgradeStep(
                $"the upgrade to MySQL {upgrade.To.Version} is not finished", Problem: gone);
        }

        var kept = Members(input).Where(m => !IsOrdered(input, upgrade, m, upgrade.To));
        var names = string.Join(", ", kept.Select(m => Name(input, m)));
        return new UpgradeStep(
            $"{names} stays on MySQL {upgrade.From.Version} as the way back,"
            + $" and the others run {upgrade.To.Version}. Use nothing that only the new series has"
            + " until you run 'mysqlha upgrade --finish'; or run 'mysqlha upgrade --back'");
    }

    private static UpgradeStep Roll(ControllerInput input, UpgradeRecord upgrade, EpochRecord open)
    {
        var returns = upgrade.Phase == UpgradePhase.Returning;
        var goal = returns ? upgrade.From : upgrade.To;
        var left = Members(input)
            .Where(m => !IsOrdered(input, upgrade, m, goal) && !Runs(input, upgrade, m, goal))
            .OrderBy(m => m == open.Leader)
            .ThenBy(m => !IsBroken(input, m))
            .ThenBy(open.Ackers.Contains)
            .ToList();
        if (returns && upgrade.ChangesSeries() && left.Contains(open.Leader))
        {
            // The other nodes are cloned from a leader of the old series.
            return WhyNoWayBack(input, upgrade) is { } gone
                ? StopReturn(input, upgrade, gone)
                : SwitchOver(input, open, left);
        }

        var awaited = Members(input)
            .Where(m => IsOrdered(input, upgrade, m, goal))
            .Select(m => Awaited(input, upgrade, open, m, goal))
            .FirstOrDefault(step => step is not null);
        if (awaited is not null && input.Rules.UpgradeInTurn)
        {
            return awaited;
        }

        if (left is not [var next, ..])
        {
            var end = returns ? UpgradePhase.Returned : UpgradePhase.Finished;
            return Enter(input, upgrade with { Phase = end });
        }

        if (next == open.Leader && input.Voters.Count > 1)
        {
            return SwitchOver(input, open, left);
        }

        // A newer series changes the data for good, so the last node with the old one is the only way back.
        var isLastOldNode = left.Count == 1 && input.Voters.Count > 1 && upgrade.ChangesSeries();
        return isLastOldNode && upgrade.Phase == UpgradePhase.Rolling && input.Rules.KeepWayBack
            ? Enter(input, upgrade with { Phase = UpgradePhase.Kept })
            : Order(input, upgrade, next, goal);
    }

    /// <summary>An old node that lagged meets its obstacle only after the request. It is then kept as before.</summary>
    private static UpgradeStep StopReturn(
        ControllerInput input, UpgradeRecord upgrade, string gone) =>
        input.Rules.GiveUpLostReturn && OldVoters(input, upgrade).Count > 0
            ? Enter(input, upgrade with { Phase = UpgradePhase.Kept })
            : new UpgradeStep("the upgrade waits", Problem: gone);

    private static UpgradeStep Order(
        ControllerInput input, UpgradeRecord upgrade, NodeId node, ProgramOrder goal)
    {
        if (!IsBroken(input, node) && input.Rules.UpgradeInTurn)
        {
            var leads = node == input.State.Current!.Leader;
            var against = SettingsPolicy.RestartRefusals(input, node, interruptWrites: leads);
            if (against is [var why, ..])
            {
                return new UpgradeStep($"{Name(input, node)} is next, but {why.Text}");
            }
        }

        var text = $"{Name(input, node)} changes to MySQL {MysqlVersions.Of(goal.Version)}";
        var formerMembers = upgrade.Orders.Keys.Except(input.State.Members.Keys);
        var orders = upgrade.Orders.RemoveRange(formerMembers)
            .SetItem(node, goal with { Number = upgrade.Revision + 1 });
        return new UpgradeStep(text, (upgrade with { Orders = orders }).Next(text));
    }

    private static UpgradeStep SwitchOver(
        ControllerInput input, EpochRecord open, List<NodeId> left)
    {
        var able = OperatorPreferences.Successors(input).Except(left).ToList();
        if (AgainstSwitchover(input, able) is { } why)
        {
            return new UpgradeStep($"{Name(input, open.Leader)} has to hand over, but {why}");
        }

        var start = ControllerPolicy.SwitchoverTo(input, open, able[0], "MySQL's version changes");
        return new UpgradeStep($"{Name(input, open.Leader)} hands over", start);
    }

    private static string? AgainstSwitchover(ControllerInput input, List<NodeId> successors)
    {
        if (successors is not [var next, ..])
        {
            return "no node with the wanted version can lead; see 'mysqlha explain'";
        }

        if (OperatorPreferences.LoadsCache(input, next))
        {
            return $"{Name(input, next)} is still loading its cache";
        }

        if (input.State.SwitchoverDropped.Length > 0 && !input.SwitchoverLongAgo)
        {
            return input.State.SwitchoverDropped;
        }

        return ControllerPolicy.SwitchoverRefusals(input, next).FirstOrDefault()?.Text;
    }

    /// <summary>Null: the node runs the program, and leads or has caught up.</summary>
    private static UpgradeStep? Awaited(
        ControllerInput input,
        UpgradeRecord upgrade,
        EpochRecord open,
        NodeId node,
        ProgramOrder goal)
    {
        var name = Name(input, node);
        var report = input.ReportOf(node);
        var runs = Runs(input, upgrade, node, goal);
        var taken = report?.Program?.Number >= upgrade.Orders[node].Number;
        if (runs && AwaitsRepair(input, open, report!))
        {
            return new UpgradeStep(
                $"{name} runs MySQL {MysqlVersions.Of(goal.Version)}, and needs a repair:"
                    + $" {report!.Defect!.What}");
        }

        var leads = node == open.Leader;
        if (runs && (leads || ControllerPolicy.FollowerRefusals(input, open, node).IsEmpty))
        {
            return null;
        }

        var fault = taken ? FaultAfterChange(report!, name, runs) : null;
        var state = report switch
        {
            null => "it is not heard",
            { Activity.Length: > 0 } => report.Activity,
            _ => runs ? "catching up" : "restarting",
        };
        var isOneOfThree = input.Voters.Count == 3 && input.Voters.Contains(node);
        var risk = isOneOfThree ? "; no failover is possible meanwhile" : "";
        var back = upgrade.Phase == UpgradePhase.Rolling ? ", or run 'mysqlha upgrade --back'" : "";
        return new UpgradeStep(
            $"{name} changes to MySQL {MysqlVersions.Of(goal.Version)}: {state}{risk}",
            Changing: node,
            Problem: fault is null ? null : $"{fault}; remove the cause{back}");
    }

    private static string? FaultAfterChange(MemberReport report, string name, bool runsGoal)
    {
        if (report.CannotStart)
        {
            return $"the mysqld of {name} does not start (see 'mysqlha status')";
        }

        if (runsGoal && report.ApplierHasFailed())
        {
            return $"the applier of {name} has stopped ({report.Status?.ApplierError})";
        }

        if (!runsGoal && report.Status is { } status)
        {
            return $"{name} runs MySQL {status.Version}, so its program has changed since the check";
        }

        return report.Problems.FirstOrDefault(p => p.Is(ReasonCodes.NotCloneable))?.Text;
    }

    /// <summary>A node that stopped at a statement of the new series may be cloned as soon as it has the leader's series.</summary>
    private static bool AwaitsRepair(ControllerInput input, EpochRecord open, MemberReport report)
    {
        var repairsItself = report.Defect is not null
            && report.Node != open.Leader
            && !input.State.Maintenance.ContainsKey(report.Node);
        var hasDonor = input.ReportOf(open.Leader) is { Defect: null } leader
            && MysqlVersions.CompareSeries(report.Status?.Version, leader.Status?.Version) == 0;
        var canBeCloned = report.Problems.All(p => !p.Is(ReasonCodes.NotCloneable));
        return repairsItself && hasDonor && canBeCloned && input.Rules.UpgradeAwaitsRepair;
    }

    private static UpgradeStep Enter(ControllerInput input, UpgradeRecord next)
    {
        var text = next.ChangesNodes()
            ? $"the upgrade to MySQL {next.To.Version} begins"
            : Decide(input, next).Doing;
        return new UpgradeStep("recording the result", next.Next(text));
    }

    /// <summary>The node's last order is for this program, and it has not taken the leader's instead because it lost its data.</summary>
    private static bool IsOrdered(
        ControllerInput input, UpgradeRecord upgrade, NodeId node, ProgramOrder goal)
    {
        var order = upgrade.Orders.GetValueOrDefault(node);
        if (order is null || order.Path != goal.Path || order.Version != goal.Version)
        {
            return false;
        }

        var own = input.ReportOf(node)?.Program;
        var tookAnother = own?.Number >= order.Number && own.Path != goal.Path;
        return !tookAnother;
    }

    /// <summary>The configured programs of the nodes may differ within a series.</summary>
    private static bool Runs(
        ControllerInput input, UpgradeRecord upgrade, NodeId node, ProgramOrder goal)
    {
        if (input.ReportOf(node) is not { Mysqld: MysqldState.Running, Status: { } status } report)
        {
            return false;
        }

        var taken = report.Program?.Number ?? 0;
        var ordered = upgrade.Orders.GetValueOrDefault(node)?.Number ?? 0;
        if (report.Program?.Path != goal.Path || taken < ordered)
        {
            return false;
        }

        return goal.Path is null
            ? MysqlVersions.CompareSeries(status.Version, goal.Version) == 0
            : MysqlVersions.Of(status.Version) == MysqlVersions.Of(goal.Version);
    }

    /// <summary>The node acknowledges nothing as it is, so the cluster loses nothing while it changes.</summary>
    private static bool IsBroken(ControllerInput input, NodeId node) =>
        input.ReportOf(node) is { } report
        && (report.CannotStart
            || report.ApplierHasFailed()
            || report.Problems.Any(p => p.Is(ReasonCodes.NotCloneable)));

    private static IEnumerable<NodeId> Members(ControllerInput input) =>
        MemberOrder.ByAddress(input.State.Members.Values)
            .Select(m => m.Id)
            .Where(m => input.State.Leaving is not { Stays: false } leaving || leaving.Node != m);

    private static string Name(ControllerInput input, NodeId node) =>
        input.State.Members[node].Name;
}
