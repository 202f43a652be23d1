using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R28: a cluster of a release that recorded no time zone gets one.</summary>
internal static class ZoneScenarios
{
    public static readonly string[] Machines = ["Asia/Tokyo", "America/Denver", "Europe/Berlin"];

    public static readonly Scenario TwoZones = new("the zone that was recorded first counts", 3, s =>
    {
        s.CutControl(s[2]);
        s[2].Step(new LeaderZoneMeasured(new ClusterZone(1, Machines[0])));
        s[1].Step(new LeaderZoneMeasured(new ClusterZone(2, Machines[1])));
        s.For(0.3);
        s.HealControl(s[2]);
        var agree = s.Within("all agree", () => s.World.Nodes.All(node => node.Disk.Local.Zone?.Name == Machines[0]), seconds: 10);
        s.Demand("Answered", agree, "the members keep different time zones");
    });

    public static readonly Scenario OtherZones = new("servers in another zone are restarted in turn, and the leader is not", 3, s =>
    {
        var lives = s.World.Nodes.Select(node => node.Mysqld.Life).ToList();
        Measure(s, isInstalled: true);
        var areRestarted = s.Within(
            "both followers are restarted",
            () =>
            {
                s.Demand("Answered", s[1].Mysqld.Running || s[2].Mysqld.Running, "both followers are down");
                return s.AllBut(0).All(node => node.Mysqld.Life != lives[node.Number] && Script.Follows(node, s[0]));
            },
            seconds: 60);
        s.Demand("Answered", areRestarted && s.Leads(s[0], 1), "a follower stays in its machine's time zone");
    });

    public static readonly Scenario LeaderFirst = new("the leader is the first to find its zone wrong", 3, s =>
    {
        s[0].Step(new LeaderZoneMeasured(new ClusterZone(1, Machines[0])));
        s.Until("all have the zone", () => s.World.Nodes.All(node => node.Disk.Local.Zone is not null));
        s.AllBut(0).ToList().ForEach(node => MeasureOther(node, wanted: Machines[1]));
        s.For(0.3);
        MeasureOther(s[0], wanted: Machines[0]);
        s.For(5);
        s.Demand("Undisturbed", s.Leads(s[0], 1), "the leader has handed over to a server in the same zone");
        s.AllBut(0).ToList().ForEach(node => MeasureOther(node, wanted: Machines[0]));
        s.Until("all are restarted", () => s[0].Core!.State.Rolling is { End.Outcome: OperatorOutcome.Done }, seconds: 120);
    });

    public static readonly Scenario DuringSwitchover = new("a rolling restart is asked for during a switchover", 3, s =>
    {
        s.AskSwitchover(to: s[1]);
        s.Ask(s.Controller!, new RollingRequest(0, true, false));
        s.Until("it is over", () => s[2].Core!.State.Rolling is { EndedAt: > 0 }, seconds: 120);
        s.Demand("Answered", s[2].Core!.State.Rolling!.End!.Outcome == OperatorOutcome.Done, "the rolling restart has stopped");
    });

    public static readonly Scenario LoneStandby = StandbyScript.WithStandby("a single node has another zone", 1, 1, (s, a, b) =>
    {
        var (primary, standby) = (a.Leader!, b.Leader!);
        var (primarysLife, standbysLife) = (primary.Mysqld.Life, standby.Mysqld.Life);
        GiveOtherZone(primary);
        GiveOtherZone(standby);
        var isDone = s.Within("it is over", () => standby.Core!.State.Rolling is { End.Outcome: OperatorOutcome.Done }, seconds: 30);
        s.Demand("Answered", isDone && standby.Mysqld.Life != standbysLife, "the standby stays in its machine's time zone");
        s.DemandFollowing();
        s.DemandCopies(b, 1);
        s.Demand("Undisturbed", primary.Mysqld.Life == primarysLife, "the primary's only server was restarted");
    });

    public static readonly RuleRow[] Rows =
    [
        new("R28", TwoZones, "each member keeps its first zone", new() { Core = new() { TakeEarliestZone = false } }, "Answered"),
        new("R28", OtherZones, "no server is restarted for its zone", new() { Controller = new() { RestartForZone = false } }, "Answered"),
        new("R28", LoneStandby, "a single node is left as it is", new() { Controller = new() { RestartLoneStandby = false } }, "Answered"),
        new("R28", LeaderFirst, "only a node's own report counts", new() { Controller = new() { CompareZones = false } }, "Undisturbed"),
        new("R28", DuringSwitchover, "a step begins at any time", new() { Controller = new() { AwaitSwitchover = false } }, "Answered"),
    ];

    /// <summary>Each server runs in the zone of its machine, and the leader's becomes the cluster's.</summary>
    public static void Measure(Script s, bool isInstalled)
    {
        s[0].Step(new LeaderZoneMeasured(new ClusterZone(1, Machines[0])));
        s.Until("all have the zone", () => s.World.Nodes.All(node => node.Disk.Local.Zone is not null));
        foreach (var node in s.World.Nodes)
        {
            var pid = node.Core!.View(node.LocalNow).Member(node.Id)!.MysqldPid;
            node.Step(new OwnZoneMeasured(pid, Machines[0], Machines[node.Number], isInstalled));
        }
    }

    /// <summary>The only node of a cluster finds that its server runs in another zone than the cluster's.</summary>
    public static void GiveOtherZone(SimNode node)
    {
        node.Step(new LeaderZoneMeasured(new ClusterZone(1, Machines[0])));
        MeasureOther(node, wanted: Machines[0]);
    }

    private static void MeasureOther(SimNode node, string wanted) =>
        node.Step(new OwnZoneMeasured(node.Core!.View(node.LocalNow).Member(node.Id)!.MysqldPid, wanted, Machines[1]));
}
