using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R13: tags, maintenance and pauses only select among safe options.</summary>
internal static class PreferenceScenarios
{
    /// <summary>Without the tag, n1 would rank above n2.</summary>
    public static readonly Scenario NotTheTagged = new("who is tagged nofailover is passed over", 3, s =>
    {
        Tag(s, s[1], new NodeTags(NoFailover: true));
        Script.BreakMysqld(s[0]);
        s.DemandLeader(seconds: 10, s[1], s[2]);
        s.Demand("WishesKept", Script.Writable(s[2]), "n1 is tagged nofailover and leads, though n2 could");
    });

    /// <summary>T is only on n0 and n1. A tag never causes data loss, so n1 leads, and hands over once n2 has T.</summary>
    public static readonly Scenario NothingLostForIt = new("who alone holds a commit leads whatever its tags, and hands over", 3, s =>
    {
        Tag(s, s[1], new NodeTags(NoFailover: true));
        s.WriteReceivedBy(s[0], s[1]);
        Script.BreakMysqld(s[0]);
        s.DemandLeader(seconds: 10, s[1], s[2]);
        var led = s.Within("n2 leads", () => Script.Writable(s[2]), seconds: 15);
        s.Demand("WishesKept", led, "n1 is tagged nofailover and leads on, though n2 follows it and could");
    });

    /// <summary>If two nodes hold the same transactions, the one with the higher priority leads.</summary>
    public static readonly Scenario HigherFirst = new("the higher priority leads", 3, s =>
    {
        Tag(s, s[2], new NodeTags(Priority: 500));
        Script.BreakMysqld(s[0]);
        s.DemandLeader(seconds: 10, s[1], s[2]);
        s.Demand("WishesKept", Script.Writable(s[2]), "n2 has the higher priority, and n1 leads");
    });

    /// <summary>A new epoch removes n1 from the ackers. Commits then wait only for n2.</summary>
    public static readonly Scenario NoAcknowledgement = new("who is tagged nosync acknowledges nothing", 3, s =>
    {
        Tag(s, s[1], new NodeTags(NoSync: true));
        var turned = s.Within("an epoch counts on n2 alone", () => Ackers(s) is [var only] && only == s[2].Id, seconds: 10);
        s.Demand("WishesKept", turned, "n1 is tagged nosync and counted on");
        s.Until("n1 follows on", () => Script.Follows(s[1], s[0]));
        s.CutData(s[0], s[2]);
        var commit = s.Write(s[0]);
        s.For(1);
        s.Demand("WishesKept", commit.Ok is null, "a commit was acknowledged by n1, which is tagged nosync");
        s.HealData(s[0], s[2]);
    });

    /// <summary>n2, the only acker, fails. n1 acknowledges again despite its tag.</summary>
    public static readonly Scenario NobodyElseLives = new("who is tagged nosync acknowledges where all others are dead", 3, s =>
    {
        Tag(s, s[1], new NodeTags(NoSync: true));
        s.Until("an epoch counts on n2 alone", () => Ackers(s) is [var only] && only == s[2].Id);
        s.Step("n2 is gone", s[2].LosePower);
        var commit = s.Write(s[0]);
        bool CountsOnBoth() => s[1].Core!.State.Current is { Closed: false, Number: > 2 } open && open.Ackers.Count == 2;
        var counts = s.Within("an epoch counts on both", CountsOnBoth, seconds: 30);
        s.Demand("MajorityLeads", counts, "commits wait for n2 alone, which is gone");
        s.DemandLeader(seconds: 10, s[0], s[1]);
        s.Demand("Answered", commit.Ok is not true || s[1].Mysqld.Rows.Contains(commit.Content), "a commit was acknowledged by nobody");
    });

    /// <summary>
    /// The applier of n2, the only acker, fails on a conflicting row. n1 acknowledges despite its tag while n2 is cloned.
    /// </summary>
    public static readonly Scenario NobodyElseApplies = new("who is tagged nosync acknowledges while the only other one is cloned", 3, s =>
    {
        Tag(s, s[1], new NodeTags(NoSync: true));
        s.Until("an epoch counts on n2 alone", () => Ackers(s) is [var only] && only == s[2].Id);
        s[2].Mysqld.AddConflict(s.World.UpcomingContent);
        for (var i = 0; i < 5000 && s[2].Mysqld.Clones == 0; i++)
        {
            s.Until("n0 is writable", () => Script.Writable(s[0]));
            var commit = s.Write(s[0]);
            s.Demand("Answered", s.Within("it is answered", () => commit.Ok is not null, 0.5), "commits wait for a node that is cloned");
            s.For(0.001);
        }

        s.Demand("Converges", s.Within("n2 is cloned", () => s[2].Mysqld.Clones == 1, seconds: 30),
            "n2 can apply nothing, and is never cloned");
        s.Demand("WishesKept", s.Within("only n2 is an acker again", () => Ackers(s) is [var only] && only == s[2].Id, seconds: 30),
            "n1 remains an acker");
    });

    /// <summary>
    /// The leader n0 fails. n1 is tagged nosync, but acknowledges n2's commits from the start.
    /// </summary>
    public static readonly Scenario LeaderGone = new("who is tagged nosync acknowledges where the other is the lost leader", 3, s =>
    {
        Tag(s, s[1], new NodeTags(NoSync: true));
        s.Until("an epoch counts on n2 alone", () => Ackers(s) is [var only] && only == s[2].Id);
        s.Step("n0 is gone", s[0].LosePower);
        s.DemandLeader(seconds: 2.5, s[1], s[2]);
    });

    /// <summary>n2 leads, and n0, its only acker, fails before the first commit is acknowledged.</summary>
    public static readonly Scenario GoneAtOnce = new("an epoch that only the dead could establish is given up", 3, s =>
    {
        Tag(s, s[1], new NodeTags(NoSync: true));
        s.Until("an epoch counts on n2 alone", () => Ackers(s) is [var only] && only == s[2].Id);
        s.MakeController(s[1]);
        s.AskSwitchover(to: s[2]);
        s.Until("n2 leads", () => s.Leads(s[2], 3));
        s.Demand("WishesKept", s[1].Core!.State.Current is { Established: false, Ackers: [var only] } && only == s[0].Id,
            "n1 is an acker");
        s.Step("n0 is gone", s[0].LosePower);
        s.Demand("MajorityLeads", s.Within("another epoch is open", () => s.Opened(4), seconds: 10),
            "commits wait for n0 alone, which is gone");
        s.DemandLeader(seconds: 10, s[1], s[2]);
    });

    /// <summary>n1's mysqld is stopped in its maintenance, and back when that is over.</summary>
    public static readonly Scenario LeftDown = new("mysqld is left down in maintenance", 3, s =>
    {
        Maintain(s, s[1], seconds: 6);
        s[1].KillMysqld("shut down", byShutdown: true);
        s.For(4);
        s.Demand("WishesKept", !s[1].Mysqld.Running, "the mysqld of n1 was started in its maintenance");
        var back = s.Within("n1 follows", () => Script.Follows(s[1], s[0]), seconds: 10);
        s.Demand("Answered", back, "the maintenance of n1 is over, and its mysqld is not back");
    });

    /// <summary>n0 leads and goes into maintenance: another takes over with nothing lost.</summary>
    public static readonly Scenario LeaderMaintained = new("a leader in maintenance hands over", 3, s =>
    {
        Maintain(s, s[0], seconds: 8);
        var over = s.Within("another leads", () => s.AllBut(0).Any(Script.Writable), seconds: 4);
        s.Demand("WishesKept", over, "n0 is in maintenance and leads on");
    });

    /// <summary>A lost leader is not replaced until the pause ends.</summary>
    public static readonly Scenario Paused = new("nobody is replaced while the cluster is paused", 3, s =>
    {
        s.Pause(true);
        Script.BreakMysqld(s[0]);
        s.For(6);
        s.Demand("NothingWhilePaused", !s.Opened(2) && !Script.KnowsClosed(s[1], 1), "epoch 1 was ended by the cluster itself in a pause");
        s.Pause(false);
        s.DemandLeader(seconds: 10, s[1], s[2]);
    });

    /// <summary>A planned switchover does not begin in a pause, because it counts as an automatic action.</summary>
    public static readonly Scenario PausedPlan = new("a plan does not begin in a pause", 3, s =>
    {
        s.Ask(s.Controller!, new PlanSwitchoverRequest(0, s[1].Id, null, 2000, DryRun: false));
        s.Until("it is planned", () => s.World.Nodes.All(n => n.Core!.State.Plan is not null));
        s.Pause(true);
        s.For(6);
        s.Demand("NothingWhilePaused", !s.Opened(2) && !Script.KnowsClosed(s[1], 1), "a planned switchover began in a pause");
        s.Pause(false);
        s.Until("n1 leads", () => Script.Writable(s[1]));
    });

    private static NodeId[] Ackers(Script s) =>
        s[2].Core?.State.Current is { Closed: false, Established: true } open ? [.. open.Ackers] : [];

    internal static void Tag(Script s, SimNode node, NodeTags tags)
    {
        node.Tags = tags;
        s.RestartAgent(node);
        s.Until("all know the tags", () => s.World.Nodes.All(n => n.Core!.State.Members[node.Id].Tags == tags));
        s.Until("it follows", () => Script.Follows(node, s[0]));
        s.For(1);
    }

    private static void Maintain(Script s, SimNode node, int seconds)
    {
        s.Ask(s.Controller!, new MaintenanceRequest(0, node.Id, seconds * 1000, "a new disk"));
        s.Until("all know it", () => s.World.Nodes.All(n => n.Core!.State.Maintenance.ContainsKey(node.Id)));
    }
}
