using System.Collections.Immutable;
using MySqlHa.Model;
using static MySqlHa.Failover.RollingSteps;

namespace MySqlHa.Failover;

/// <summary>
/// R23: the steps of a rolling reboot. Each node passes the <see cref="RebootStage"/>s, and the next one begins when it serves again.
/// Until a node is ordered to reboot, any obstacle puts it back into service.
/// </summary>
internal sealed class RebootPolicy(
    ControllerInput input, RollingRestart rolling, RollingInput progress)
{
    /// <summary>
    /// The stack's load balancer needs two failed checks, 5 s apart. It was seen to send new connections for 30 to 40 s more
    /// (https://github.com/aws/containers-roadmap/issues/470).
    /// </summary>
    public static readonly TimeSpan LeaveTime = TimeSpan.FromSeconds(60);

    /// <summary>How long open transactions may go on, unless the operator allows more.</summary>
    public static readonly TimeSpan CloseTime = TimeSpan.FromSeconds(30);

    /// <summary>How long an obstacle may last, such as the lag of the node that was rebooted before.</summary>
    public static readonly TimeSpan ObstacleTime = TimeSpan.FromMinutes(2);

    private RebootRun Run => rolling.Reboot!;

    private ClientGrace Grace => rolling.Clients ?? ClientGrace.None;

    /// <summary>"db2 leaves the load balancer".</summary>
    public static string Describe(string name, RebootStage stage) => stage switch
    {
        RebootStage.Leaving => $"{name} leaves the load balancer",
        RebootStage.Closing => $"{name} closes its sessions",
        _ => $"{name} reboots",
    };

    /// <summary>Whether a node works again, and could stand in for the next one.</summary>
    public static bool Serves(ControllerInput input, NodeId node)
    {
        var report = input.ReportOf(node);
        var canStandIn = report is { AckHistoryInDoubt: false } && Follows(input, node);
        return canStandIn || SettingsPolicy.IsLeading(input.State.Current, report);
    }

    public RollingAct Decide()
    {
        // The controller's own machine is rebooted too, so its successor does not wait to hear from it.
        if (rolling.Driver != input.Self)
        {
            return input.Rules.RebootOutlivesDriver
                ? Set(rolling with { Driver = input.Self })
                : RollingAct.Wait;
        }

        return rolling.UnderWay switch
        {
            null => Next(),
            var step when !input.State.Members.ContainsKey(step.Node) =>
                Stop(new(RequestCodes.NoMember, $"{Name(step.Node)} is no longer a member")),
            { Reboot: null } step => WatchHandOver(input, rolling, step, progress),
            { Reboot.Stage: RebootStage.Ordered } step => WatchReturn(step, step.Reboot),
            var step => WatchDrain(step, step.Reboot),
        };
    }

    private RollingAct Next()
    {
        if (rolling.Stopping is { } stopping)
        {
            return Stop(stopping);
        }

        // Without a member's report it is not known whether that member needs a reboot.
        var general = RebootConditions.AgainstAny(input).ToImmutableArray();
        if (!general.IsEmpty)
        {
            return WaitOrStop(general);
        }

        if (RebootConditions.Order(input, rolling) is not [var node, ..])
        {
            return Finish();
        }

        var work = RebootConditions.RunningWork(input);
        if (work != Run.Awaits)
        {
            return Set(
                rolling with { Reboot = Run with { Awaits = work } },
                work is null ? "" : $"the rolling reboot waits for {work}");
        }

        if (work is not null)
        {
            return RollingAct.Wait;
        }

        var handsOver = node == input.State.Current?.Leader && input.Voters.Count > 1;
        return handsOver ? HandOver(node) : Leave(node);
    }

    private RollingAct HandOver(NodeId leader)
    {
        var against = ControllerPolicy.SwitchoverRefusals(input, null);
        if (!against.IsEmpty)
        {
            return WaitOrStop(against);
        }

        var step = new RollingStep(leader, HandsOver: true, input.WallClock);
        return AwaitsCache(input, progress)
            ? RollingAct.Wait
            : Set(
                rolling with { Steps = rolling.Steps.Add(step) },
                $"rolling reboot: {Name(leader)} leads, and hands over");
    }

    private RollingAct Leave(NodeId node)
    {
        var against = RebootConditions.Against(input, rolling, node);
        if (!against.IsEmpty)
        {
            return WaitOrStop(against);
        }

        // The clients of a single node have no other one to go to.
        var stage = input.State.Members.Count == 1 ? RebootStage.Closing : RebootStage.Leaving;
        var reboot = new RebootStep(input.Reports[node].BootId, stage, input.WallClock);
        var step = new RollingStep(node, HandsOver: false, input.WallClock) { Reboot = reboot };
        return Set(
            rolling with { Steps = rolling.Steps.Add(step) },
            $"rolling reboot: {Describe(Name(node), stage)}");
    }

    private RollingAct WatchDrain(RollingStep step, RebootStep reboot)
    {
        if (rolling.Stopping is { } stopping)
        {
            return Withdraw(step, stopping.Text);
        }

        var report = input.ReportOf(step.Node);
        var isLeaving = reboot.Stage == RebootStage.Leaving;
        var clients = report?.AtWork
            ?? (report?.Machine?.ProxyRuns == true ? "open sessions of its proxy" : null);
        var clientsHaveTime = progress.For < CloseTime || progress.For < Grace.BeforeRestart();
        var drains = isLeaving ? progress.For < LeaveTime : clients is not null && clientsHaveTime;
        if (drains && input.Rules.DrainBeforeReboot)
        {
            return RollingAct.Wait;
        }

        if (RebootConditions.RunningWork(input) is { } work)
        {
            return Withdraw(step, $"{work} has begun");
        }

        if (RebootConditions.Against(input, rolling, step.Node) is [var obstacle, ..])
        {
            return Withdraw(step, obstacle.Text);
        }

        if (isLeaving)
        {
            return Enter(step, RebootStage.Closing);
        }

        if (Grace.AgainstRestart(clients) is [var busy, ..])
        {
            return Stop(busy);
        }

        var ended = clients is null ? null : $"the reboot ends {clients}";
        return Enter(step with { Clients = ended }, RebootStage.Ordered);
    }

    private RollingAct WatchReturn(RollingStep step, RebootStep reboot)
    {
        var name = Name(step.Node);
        var report = input.ReportOf(step.Node);
        var isSameBoot = report?.BootId == reboot.BootId;
        var serves = Serves(input, step.Node);
        if (serves && (!isSameBoot || !input.Rules.RebootNeedsNewBoot))
        {
            var text =
                $"rolling reboot: {name} serves again after {Seconds(step, input.WallClock)}";
            return Set(rolling.With(step with { EndedAt = input.WallClock }), text);
        }

        // The wall clock counts too, because each new controller starts its own count again.
        var waited = Math.Max(progress.For.TotalMilliseconds, input.WallClock - reboot.Since);
        var getsMoreTime = Run.AwaitsProgress && !isSameBoot && IsComingBack(input, rolling, progress);
        if (waited >= Run.TimeoutMilliseconds && !getsMoreTime)
        {
            var time = $"{Run.TimeoutMilliseconds / 1000} s";
            var why = isSameBoot
                ? new Reason(
                    RequestCodes.NotRebooted,
                    $"{name} has not rebooted within {time}; check 'journalctl -u mysqlha' there")
                : new Reason(
                    RequestCodes.NotBack,
                    Standstill(name, progress) is { } standstill
                        ? $"{standstill}; check 'mysqlha status'"
                        : $"{name} has not returned within {time}; check its machine's console");
            return End(input, rolling, OperatorOutcome.Unknown, why);
        }

        var mayOrder = isSameBoot && RebootConditions.Against(input, rolling, step.Node).IsEmpty;
        return mayOrder ? new RollingAct(Restart: step) : RollingAct.Wait;
    }

    private RollingAct Enter(RollingStep step, RebootStage stage)
    {
        var next =
            step with { Reboot = step.Reboot! with { Stage = stage, Since = input.WallClock } };
        return Set(rolling.With(next), $"rolling reboot: {Describe(Name(step.Node), stage)}");
    }

    private RollingAct Withdraw(RollingStep step, string why) =>
        Set(
            rolling with { Steps = rolling.Steps[..^1] },
            $"rolling reboot: {Name(step.Node)} stays in service: {why}");

    private RollingAct Finish()
    {
        var needy = input.Reports.Values.Where(r => r.Machine?.Need is not null)
            .Select(r => Name(r.Node))
            .ToList();
        var rest = needy.Count == 0
            ? "no machine needs a reboot"
            : $"a reboot is still needed on {string.Join(", ", needy)}";
        return End(
            input,
            rolling,
            OperatorOutcome.Done,
            new Reason(RequestCodes.Rebooted, $"{rolling.Done.Count()} rebooted; {rest}"));
    }

    private RollingAct WaitOrStop(ImmutableArray<Reason> against)
    {
        // The time of an obstacle counts from this change, and not from the beginning of the awaited work.
        if (Run.Awaits is not null)
        {
            return Set(rolling with { Reboot = Run with { Awaits = null } });
        }

        return progress.For < ObstacleTime
            ? RollingAct.Wait
            : Stop(Reason.Joined(against));
    }

    private RollingAct Stop(Reason why) => End(input, rolling, OperatorOutcome.Refused, why);

    private string Name(NodeId node) => Short(input.State, node);
}
