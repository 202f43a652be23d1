using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R22: upgrades of MySQL, and clusters whose nodes run different series.</summary>
internal static class UpgradeScenarios
{
    private const string Old = "8.4.2";
    private const string New = "9.7.4";

    public static readonly Scenario ThereAndBack = new("an upgrade keeps one old node, from which all can return", 3, s =>
    {
        Begin(s, New);
        s.Demand("Converges", Reaches(s, UpgradePhase.Kept, UpgradePhase.Finished), "the upgrade does not end");
        s.Demand("Undisturbed", s[0].Mysqld.Version == Old, "no node is left as the way back");
        s.DemandLeader(5, s[1], s[2]);
        End(s, UpgradeAction.Back, UpgradePhase.Returned, Old);
    });

    public static readonly Scenario WithinSeries = new("five nodes are upgraded one at a time", 5, s =>
    {
        Begin(s, "8.4.7");
        var down = 0;
        _ = s.Within("it is finished", () =>
        {
            down = Math.Max(down, s.World.Nodes.Count(n => !n.Mysqld.Running));
            return Upgrade(s)?.Phase == UpgradePhase.Finished;
        }, 60);
        s.Demand("Undisturbed", down == 1, $"{down} servers were down together");
        DemandAll(s, "8.4.7");
    });

    public static readonly Scenario Interrupted = new("an upgrade goes on after each node lost its power", 3, s =>
    {
        Begin(s, New);
        s.Until("n1 changes", () => !s[1].Mysqld.Running);
        foreach (var node in s.World.Nodes.ToList())
        {
            node.LosePower();
            s.For(1);
            node.StartAgent();
            s.For(2);
        }

        s.Demand("Converges", Reaches(s, UpgradePhase.Kept), "the upgrade does not go on");
        End(s, UpgradeAction.Finish, UpgradePhase.Finished, New);
    });

    /// <summary>The order is agreed while both followers acknowledge, and reaches n1 when only n1 does.</summary>
    public static readonly Scenario LateOrder = new("a node that alone acknowledges postpones its upgrade", 3, s =>
    {
        s.MakeController(s[2]);
        Begin(s, New);
        s[1].StopAgent();
        s.Until("n1 is ordered", () => Upgrade(s)?.Orders.ContainsKey(s[1].Id) == true);
        Script.BreakMysqld(s[2]);
        s.For(0.1);
        s[1].StartAgent();
        _ = s.Within("n1 ends its mysqld", () => !s[1].Mysqld.Running, 3);
        s.Demand("Undisturbed", s[1].Mysqld.Running, "the only acker ended its mysqld");
        s[2].Mysqld.CannotStart = false;
        s.Demand("Converges", Reaches(s, UpgradePhase.Kept), "the upgrade does not go on");
    });

    /// <summary>n0 has the lowest address and no lag, so only its series speaks against it.</summary>
    public static readonly Scenario FailoverWhileKept = new("a failover does not change the leader's series", 3, s =>
    {
        Begin(s, New);
        s.Until("n0 is kept", () => Upgrade(s)?.Phase == UpgradePhase.Kept && Script.Follows(s[0], s[1]), 60);
        s.For(1);
        s[1].LosePower();
        s.DemandLeader(10, s[0], s[2]);
        s.Demand("Undisturbed", Script.Writable(s[2]), "the old series leads, although applications may rely on the new one");
    });

    public static readonly Scenario LoneNewLeader = new("a leader whose series no follower has hands over", 3, s =>
    {
        Install(s);
        s[0].Mysqld.Installed = New;
        _ = s.Within("an old node leads", () => Script.Writable(s[1]) || Script.Writable(s[2]), 30);
        s.Demand("Undisturbed", !Script.Writable(s[0]), "one statement of the new series would stop both followers");
    });

    public static readonly Scenario WayBackLost = new("a statement of the new series closes the way back, and writes go on", 3, s =>
    {
        Begin(s, New);
        s.Until("n0 is kept", () => Upgrade(s)?.Phase == UpgradePhase.Kept && Script.Writable(s[1]), 60);
        _ = s[0].Mysqld.TooNew.Add(s.Write(s[1]).Content);
        var isNamed = s.Within("the loss is named", () => s[1].Core!.View(s[1].LocalNow).Upgrade!.Problem is not null, 10);
        s.Demand("Undisturbed", isNamed, "a way back is promised that does not exist");
        s.Ask(s[1], new UpgradeRequest(0, UpgradeAction.Back));
        s.For(2);
        s.Demand("Undisturbed", Upgrade(s)!.Phase == UpgradePhase.Kept, "a way back was begun that does not exist");
        s.DemandLeader(5, s[1], s[2]);
        s[0].Mysqld.SlowStart = TimeSpan.FromSeconds(5);
        s.Ask(s.Controller!, new UpgradeRequest(0, UpgradeAction.Finish));
        s.Until("n0 takes the new program", () => s[0].Core!.Local.Program?.Version == New, 60);
        s.For(2);
        s.Demand("Undisturbed", s[1].Core!.View(s[1].LocalNow).Upgrade!.Problem is null, "the old program's failure counts for the new");
        End(s, UpgradeAction.Finish, UpgradePhase.Finished, New);
    });

    public static readonly Scenario BackDuringRetry = new("the way back stays closed until the old node applies something", 3, s =>
    {
        Begin(s, New);
        s.Until("n0 is kept", () => Upgrade(s)?.Phase == UpgradePhase.Kept && Script.Writable(s[1]), 60);
        _ = s[0].Mysqld.TooNew.Add(s.Write(s[1]).Content);
        s.Until("the applier of n0 fails", () => s[0].Mysqld.ApplierErrorNumber != 0);
        s[0].Mysqld.ApplierStalled = true;
        s.Until("it tries again", () => s[0].Mysqld.ApplierErrorNumber == 0);
        s.For(1);
        var before = Upgrade(s)!.Revision;
        s.Ask(s.Controller!, new UpgradeRequest(0, UpgradeAction.Back));
        s.For(1);
        s.Demand("Undisturbed", Upgrade(s)!.Revision == before, "a way back was begun that does not exist");

        s[0].Mysqld.TooNew.Clear();
        s[0].Mysqld.ApplierStalled = false;
        s[0].Mysqld.Apply();
        s.For(2);
        End(s, UpgradeAction.Back, UpgradePhase.Returned, Old);
    });

    public static readonly Scenario BackBeforeFailure = new("a return is given up when the lagging old node fails to apply", 3, s =>
    {
        Begin(s, New);
        s.Until("n0 is kept", () => Upgrade(s)?.Phase == UpgradePhase.Kept && Script.Writable(s[1]), 60);
        s[0].Mysqld.ApplierStalled = true;
        _ = s[0].Mysqld.TooNew.Add(s.Write(s[1]).Content);
        s.Ask(s.Controller!, new UpgradeRequest(0, UpgradeAction.Back));
        s.Until("the return begins", () => Upgrade(s)!.Phase == UpgradePhase.Returning);
        s[0].Mysqld.ApplierStalled = false;
        s[0].Mysqld.Apply();
        s.Demand("Converges", Reaches(s, UpgradePhase.Kept), "the return is not given up");
        s.DemandLeader(10, s[1], s[2]);
        End(s, UpgradeAction.Finish, UpgradePhase.Finished, New);
    });

    public static readonly Scenario FinishWithDefect = new("an upgrade is finished only when its last node is repaired", 3, s =>
    {
        Begin(s, New);
        s.Until("n0 is kept", () => Upgrade(s)?.Phase == UpgradePhase.Kept && Script.Follows(s[0], s[1]), 60);
        s[0].Step(new DefectFound(new DataDefect("a view differs") { Differs = true, NeedsClone = true }));
        s.For(2);
        s.Ask(s.Controller!, new UpgradeRequest(0, UpgradeAction.Finish));
        s.Demand("Converges", Reaches(s, UpgradePhase.Finished), "the upgrade is not finished");
        s.Demand("Undisturbed", s[0].Core!.Local.Defect is null, "a clone takes n0 down after the upgrade");
        DemandAll(s, New);
    });

    private static UpgradeRecord? Upgrade(Script s) =>
        s.World.Nodes.Select(n => n.Core?.State.Upgrade).OfType<UpgradeRecord>().MaxBy(u => u.Revision);

    private static bool Reaches(Script s, params UpgradePhase[] phases) =>
        s.Within($"the upgrade is {phases[0]}", () => Upgrade(s) is { } upgrade && phases.Contains(upgrade.Phase), 120);

    private static void Install(Script s)
    {
        s.World.Nodes.ToList().ForEach(node => node.Mysqld.Installed = Old);
        s.For(2);
    }

    private static void Begin(Script s, string version)
    {
        Install(s);
        _ = s.Write(s[0]);
        s.Ask(s.Controller!, new UpgradeRequest(0, UpgradeAction.Start, "/new/mysqld"));
        s.Until("all check", () => s.World.Nodes.All(n => n.Core!.State.Upgrade is not null));
        var check = new UpgradeCheck(Upgrade(s)!.At) { Version = version };
        s.World.Nodes.ToList().ForEach(node => node.Step(new UpgradeChecked(check)));
        s.Until("the check has passed", () => Upgrade(s)!.Phase != UpgradePhase.Checking);
    }

    private static void End(Script s, UpgradeAction action, UpgradePhase phase, string version)
    {
        s.Ask(s.Controller!, new UpgradeRequest(Script.EpochOn(s.Controller!), action));
        s.Demand("Converges", Reaches(s, phase), $"the upgrade is not {phase}");
        DemandAll(s, version);
    }

    private static void DemandAll(Script s, string version)
    {
        s.Demand("Converges", s.World.Nodes.All(n => n.Mysqld.Running && n.Mysqld.Version == version), $"not all run {version}");
        s.DemandLeader(5, [.. s.World.Nodes]);
    }
}
