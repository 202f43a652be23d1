using System.Collections.Immutable;
using System.Globalization;
using MySqlHa.Model;
using static MySqlHa.Failover.RollingSteps;

namespace MySqlHa.Failover;

/// <summary>What the controller knows of a rolling restart besides the replicated state and the reports.</summary>
/// <param name="For">How long the rolling restart has been in its present state, as seen by this controller.</param>
/// <param name="DriverHeard">The controller that ran it before has been heard since this node became the controller.</param>
/// <param name="DriverTimedOut">That controller had enough time to be heard.</param>
/// <param name="Token">The number of the next restart; greater than all earlier ones.</param>
public sealed record RollingInput(TimeSpan For, bool DriverHeard, bool DriverTimedOut, long Token)
{
    /// <summary>The progress of the node whose step is under way.</summary>
    public JobWatch Work { get; init; } = new();
}

/// <summary>The next step: a command to propose, a node whose agent gets an order, or nothing yet.</summary>
/// <param name="Leading">The node is to restart its mysqld although it leads.</param>
public sealed record RollingAct(ClusterCommand? Propose = null, RollingStep? Restart = null, bool Leading = false)
{
    public static readonly RollingAct Wait = new();
}

/// <summary>
/// A rolling restart restarts one mysqld after another. Each one waits until the one before follows again with everything that the leader
/// has. The leader hands over and is restarted last. The rolling restart stops at the first problem, and if the controller that runs it is
/// lost. A new request continues with the remaining nodes, because the next node is always chosen from the reports.
/// </summary>
public static class RollingPolicy
{
    /// <summary>How long a restarted mysqld may take until it follows again, and after that how long it may stand still.</summary>
    public static readonly TimeSpan BackTimeout = TimeSpan.FromMinutes(10);
    public static readonly TimeSpan PassingTimeout = TimeSpan.FromSeconds(30);

    /// <summary>Every reason why a rolling restart cannot begin now; empty: it can.</summary>
    public static ImmutableArray<Reason> Refusals(ControllerInput input, bool all)
    {
        if (AgainstBeginning(input) is { } busy)
        {
            return [busy];
        }

        var open = input.State.Current!;
        if (input.Voters.Count == 1 && Order(input, all, []).Contains(open.Leader))
        {
            return [LeadsAlone(input, open)];
        }

        return [.. SettingsPolicy.Paused(input)];
    }

    /// <summary>Why neither a rolling restart nor a rolling reboot can begin now; null: they can.</summary>
    internal static Reason? AgainstBeginning(ControllerInput input) => input.State switch
    {
        { Rolling: { EndedAt: 0 } rolling } =>
            new Reason(RequestCodes.RollingRestart, $"a rolling {rolling.Verb()} is under way already:"
                + $" {Describe(input.State, rolling)};"
                + $" 'mysqlha {rolling.Verb()} --rolling --cancel' ends it"),
        { Upgrade: { } upgrade } when upgrade.ChangesNodes() =>
            new Reason(RequestCodes.Upgrade, "an upgrade of MySQL is restarting the nodes; wait for its end"),
        { Current: { Closed: false, Established: true } } => null,
        _ => new Reason(
            ReasonCodes.NoLeader,
            "there is no leader, or none of its commits was acknowledged yet, so nothing is restarted"),
    };

    /// <summary>
    /// The members to restart, in this order: followers by their addresses, then the leader. A member that was restarted already is among
    /// them again if the configuration changed since.
    /// </summary>
    public static ImmutableArray<NodeId> Order(
        ControllerInput input, bool all, IReadOnlyCollection<NodeId> done)
    {
        var leader = input.State.Current is { Closed: false } open ? open.Leader : (NodeId?)null;
        return
        [
            .. MemberOrder.ByAddress(input.State.Members.Values)
                .Select(m => m.Id)
                .Where(m => m != input.State.Leaving?.Node)
                .Where(m => (all && !done.Contains(m)) || NeedsRestart(input, m))
                .OrderBy(m => m == leader && input.Rules.HandOverBeforeRestart),
        ];
    }

    /// <summary>"db2, db3, db1 (leads; hands over first)", and the members whose need is not known yet.</summary>
    public static string Names(ControllerInput input, bool all, ImmutableArray<NodeId> order)
    {
        return string.Join(", ", order.Select(Name)) + AsFarAsKnown(input, all);

        string Name(NodeId node)
        {
            var handsOver = node == input.State.Current?.Leader && input.Voters.Count > 1;
            return Short(input.State, node) + (handsOver ? " (leads; hands over first)" : "");
        }
    }

    /// <summary>The configuration was changed a moment ago, and some members will soon report whether they need a restart.</summary>
    public static bool AwaitsReports(ControllerInput input, bool all) =>
        !all && NotKnown(input).Any(m => input.Reports.ContainsKey(m.Member.Id));

    /// <summary>", as far as is known: db3 is not heard"; empty: every member has reported whether it needs a restart.</summary>
    public static string AsFarAsKnown(ControllerInput input, bool all)
    {
        var unknown = string.Join("; ", NotKnown(input).Select(m => $"{m.Member.Name} {m.Why}"));
        return all || unknown.Length == 0 ? "" : $", as far as is known: {unknown}";
    }

    /// <summary>"db2 is restarted, 1 restarted before".</summary>
    public static string Describe(ClusterState state, RollingRestart rolling)
    {
        var now = Doing(state, rolling) ?? "the next step is being chosen";
        return string.Create(
            CultureInfo.InvariantCulture, $"{now}, {rolling.Done.Count()} done before")
            + (rolling.Stopping is { } why ? $"; then it ends: {why.Text}" : "");
    }

    /// <summary>Null: it is between two steps.</summary>
    public static string? Doing(ClusterState state, RollingRestart rolling) =>
        rolling.UnderWay switch
        {
            null => rolling.Reboot?.Awaits is { } work ? $"waiting for {work}" : null,
            { HandsOver: true } step => $"{Short(state, step.Node)} hands over",
            { Reboot: { } reboot } step =>
                RebootPolicy.Describe(Short(state, step.Node), reboot.Stage),
            { } step => $"the mysqld of {Short(state, step.Node)} is restarted",
        };

    public static RollingAct Decide(
        ControllerInput input, RollingRestart rolling, RollingInput progress)
    {
        if (rolling.Reboot is not null)
        {
            return new RebootPolicy(input, rolling, progress).Decide();
        }

        if (rolling.Driver != input.Self)
        {
            return Resume(input, rolling, progress);
        }

        if (rolling.UnderWay is not { Node: var node } step)
        {
            return Next(input, rolling, progress);
        }

        if (!input.State.Members.ContainsKey(node))
        {
            var why = new Reason(RequestCodes.NoMember, $"{Short(input.State, node)} is no longer a member");
            return End(input, rolling, OperatorOutcome.Unknown, why);
        }

        var waitsNoLonger = rolling.Stopping is not null || progress.For >= PassingTimeout;
        if (input.Dead.Contains(node) && waitsNoLonger)
        {
            return Lost(input, rolling, node);
        }

        return step.HandsOver
            ? WatchHandOver(input, rolling, step, progress)
            : new RestartStep(input, rolling, step, progress).Decide();
    }

    /// <summary>Continues where the controller before left off. If that one is lost, only the current step is completed.</summary>
    private static RollingAct Resume(
        ControllerInput input, RollingRestart rolling, RollingInput progress)
    {
        var awaitsDriver = !progress.DriverHeard && !progress.DriverTimedOut;
        if (awaitsDriver || !input.Rules.ContinueRollingRestart)
        {
            return RollingAct.Wait;
        }

        var taken = rolling with { Driver = input.Self };
        if (progress.DriverHeard || !input.Rules.StopWithLostDriver)
        {
            return Set(taken);
        }

        var why = new Reason(
            RequestCodes.DriverLost, $"{input.NameOf(rolling.Driver)}, the controller that ran it, is lost");
        return Set(
            taken with { Stopping = rolling.Stopping ?? why },
            $"the rolling restart ends after the current step: {why.Text}");
    }

    /// <summary>
    /// Gossip has confirmed that the member of the current step is dead. How far the step came is known only when the member is back.
    /// </summary>
    private static RollingAct Lost(ControllerInput input, RollingRestart rolling, NodeId node)
    {
        var dead = $"{Short(input.State, node)} is not heard any more";
        return rolling.Stopping is { } stopping
            ? End(
                input,
                rolling,
                OperatorOutcome.Refused,
                stopping with { Text = $"{stopping.Text}; {dead}" })
            : End(input, rolling, OperatorOutcome.Unknown, new Reason(RequestCodes.NotBack, dead));
    }

    private static RollingAct Next(
        ControllerInput input, RollingRestart rolling, RollingInput progress)
    {
        if (rolling.Stopping is { } stopping)
        {
            return End(input, rolling, OperatorOutcome.Refused, stopping);
        }

        if (input.State.Current is not { Closed: false, Established: true } open)
        {
            var why = new Reason(
                ReasonCodes.NoLeader, "there is no leader, or none of its commits was acknowledged yet");
            return progress.For < PassingTimeout
                ? RollingAct.Wait
                : End(input, rolling, OperatorOutcome.Refused, why);
        }

        if (input.State.Switchover is not null && input.Rules.AwaitSwitchover && progress.For < PassingTimeout)
        {
            return RollingAct.Wait;
        }

        var order = rolling.ForZone ? [.. ZoneRestarts.Order(input)] : Order(input, rolling.All, [.. rolling.Done]);
        if (order is not [var node, ..])
        {
            return Finish(input, rolling, progress);
        }

        var leadsOn = ZoneRestarts.RestartsInPlace(input, rolling, node);
        if (input.Voters.Count == 1 && node == open.Leader && !leadsOn)
        {
            return End(input, rolling, OperatorOutcome.Refused, LeadsAlone(input, open));
        }

        var handsOver = node == open.Leader && !leadsOn && input.Rules.HandOverBeforeRestart;
        if (handsOver && AwaitsCache(input, progress))
        {
            return RollingAct.Wait;
        }

        return Begin(input, rolling, new RollingStep(node, handsOver, input.WallClock));
    }

    private static RollingAct Begin(ControllerInput input, RollingRestart rolling, RollingStep step)
    {
        var waitsForClients = !step.HandsOver && rolling.Clients?.WaitMilliseconds > 0;
        if (waitsForClients && input.ReportOf(step.Node)?.AtWork is { } atWork)
        {
            step = step with { Clients = $"the restart waits for {atWork}" };
        }

        var name = input.NameOf(step.Node);
        var text = step.HandsOver
            ? $"{name} leads, and hands over"
            : $"the mysqld of {name} is restarted";
        return Set(rolling with { Steps = rolling.Steps.Add(step) }, $"rolling restart: {text}");
    }

    private static RollingAct Finish(
        ControllerInput input, RollingRestart rolling, RollingInput progress)
    {
        var known = AsFarAsKnown(input, rolling.All);
        if (known.Length > 0 && progress.For < PassingTimeout)
        {
            return RollingAct.Wait;
        }

        var took = TimeSpan.FromMilliseconds(Math.Max(0, input.WallClock - rolling.At));
        var done = string.Create(
            CultureInfo.InvariantCulture,
            $"{rolling.Done.Count()} restarted in {took.TotalSeconds:0.0} s");
        return End(
            input,
            rolling,
            OperatorOutcome.Done,
            new Reason(RequestCodes.Rolled, $"{done}; nothing waits for a restart any more{known}"));
    }

    /// <summary>Whether the node has reported, for the newest configuration, if it needs a restart.</summary>
    private static bool IsSettled(ControllerInput input, MemberReport report)
    {
        var newest = input.State.Settings.Version;
        var hasFailed = report.Settings is { Problems.IsEmpty: false };
        return newest == 0 || report.Settings?.Version >= newest || hasFailed;
    }

    /// <summary>
    /// The members whose need of a restart is not known, and why. A mysqld that does not run takes all settings when it starts.
    /// </summary>
    private static IEnumerable<(MemberInfo Member, string Why)> NotKnown(ControllerInput input)
    {
        var members = MemberOrder.ByAddress(input.State.Members.Values);
        foreach (var member in members.Where(m => m.Id != input.State.Leaving?.Node))
        {
            if (input.ReportOf(member.Id) is not { } report)
            {
                yield return (member, "is not heard");
            }
            else if (report.Mysqld == MysqldState.Running
                && !IsSettled(input, report)
                && input.Rules.LookBeforeNextRestart)
            {
                var version = input.State.Settings.Version.ToString(CultureInfo.InvariantCulture);
                yield return (member, $"has not read version {version} of the configuration yet");
            }
        }
    }

    private static Reason LeadsAlone(ControllerInput input, EpochRecord open) => new(
        RequestCodes.LeadsAlone,
        $"{input.NameOf(open.Leader)} is the only voter and cannot hand over;"
            + $" 'mysqlha restart-mysqld {Short(input.State, open.Leader)} --interrupt-writes'"
            + " restarts its mysqld, and nothing can be written until it leads again");

    private static bool NeedsRestart(ControllerInput input, NodeId node) =>
        input.ReportOf(node) is { Settings.PendingRestart.IsEmpty: false };
}
