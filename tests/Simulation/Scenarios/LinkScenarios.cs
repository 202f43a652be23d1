using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R21: a link to a server outside of the cluster.</summary>
internal static class LinkScenarios
{
    public static readonly Scenario LeaderReturns = new("the leader of a link crashes, and leads again later", 3, s =>
    {
        _ = s.FollowSource();
        s[0].KillMysqld("killed");
        s.Demand("Converges", s.Within("n0 follows", () => s[0].Mysqld.Receiver is { Attached: true }, 8), "n0 never follows again");
        s.For(2);
        s.AskSwitchover(s[0]);
        s.Until("n0 follows the source", () => s[0].Mysqld.Channel.Runs);
    });

    public static readonly Scenario Switchover = new("a switchover while the link applies a backlog", 3, s =>
    {
        var source = s.FollowSource().Source;
        source.IsCutOff = true;
        s.For(3);
        s.AskSwitchover(s[2]);
        s.Until("n0 is read-only", () => s[0].Mysqld.ReadOnly);
        source.IsCutOff = false;
        s.For(5);
        s.DemandNoClone();
    });

    public static readonly Scenario NoAckers = new("the link waits while no follower acknowledges", 3, s =>
    {
        var source = s.FollowSource().Source;
        source.IsIdle = true;
        s.Pause(true);
        s.For(0.1);
        s.AllBut(0).ToList().ForEach(n => s.CutData(s[0], n));
        s.For(1.5);
        s.Step("the channel has stopped", () => s[0].Mysqld.Channel.Remove(), () => source.IsIdle = false);
        s.For(2);
        s.Demand("Undisturbed", s[0].Mysqld.Channel.Remove(), "the channel cannot be stopped, because its commit waits");
    });

    public static readonly Scenario Backlog = new("old transactions of the link are no lag of a follower", 3, s =>
    {
        var source = s.FollowSource().Source;
        source.IsCutOff = true;
        s.For(11);
        (source.IsCutOff, s[2].Mysqld.ApplierStalled) = (false, true);
        s.For(1);
        s.Demand("Undisturbed", s[0].Core!.View(s[0].LocalNow).Member(s[2].Id)!.Health == MemberHealth.Ok, "n2 counts as far behind");
    });

    public static readonly Scenario LateProposal = new("a link's copy is reported complete after it has begun again", 3, s =>
    {
        var link = SimLink.Start(s.World, hasGtids: true);
        PeerMessage? late = null;
        s.World.Wire = frame =>
        {
            late = frame is LinkProposal { Next.Phase: LinkPhase.Following } ? frame : late;
            return ReferenceEquals(late, frame) ? null : frame;
        };
        s.For(0.5);
        s.Ask(s[0], new LinkRequest(0, LinkAction.Start));
        s.Until("the copy is complete", () => late is not null);
        s.RestartAgent(s[0]);
        s.Until("the tables are dropped again", () => link.Checkers.Drops.Count == 2);
        s.World.Wire = frame => frame;
        s.World.SendFrame(s[0], s.Controller!.Id, late!);
        link.Source.Crash();
    });

    public static readonly Scenario OldRevision = new("an agent restarts, and does not know that the link is going back", 3, s =>
    {
        var link = s.FollowSource();
        s.Reach(LinkAction.Switch, LinkPhase.Leading);
        link.Once("DrainCluster: proposed", leader =>
        {
            s.AllBut(0).ToList().ForEach(n => s.World.Network.Cut(n, leader, control: true, data: false));
            s.RestartAgent(leader);
        });
        s.Ask(s[0], new LinkRequest(0, LinkAction.Back));
        s.Until("the others know that it is done", () => link.Checkers.Record!.Phase == LinkPhase.Following);
        link.Source.Follows = null;
        s.For(0.1);
        _ = s.Write(s[0]);
    });

    /// <summary>The proxy needs longer than the first two holds.</summary>
    public static readonly Scenario Sessions = new("a link changes its direction only while proxies hold their clients", 3, s =>
    {
        var proxy = SimProxy.Start(s.World, sessions: 0);
        proxy.SavingTime = TimeSpan.FromSeconds(0.6);
        var link = s.FollowSource();
        foreach (var (action, phase) in new[] { (LinkAction.Switch, LinkPhase.Switching), (LinkAction.Back, LinkPhase.Returning) })
        {
            s.For(3);
            s.Ask(s[0], new LinkRequest(0, action));
            s.Until("the hold is complete, or a side is closed", () => proxy.IsDrained || link.Checkers.Record!.Phase == phase);
            s.Demand("NoSessionInterrupted", proxy.IsDrained, $"link {action} closed a side before the sessions were saved");
            s.Until("a side is closed", () => link.Checkers.Record!.Phase == phase, 1);
        }

        s.Until("the hold has ended", () => !proxy.Holds, 1);
    });

    public static readonly Scenario LateUnlock = new(
        "a former leader's statement unlocks the link's source late", 3, s => UnlockLate(s, "UnlockSource: unlock accounts"));

    public static readonly Scenario LateLock = new(
        "a former leader gets the named lock of the link's source late", 3, s => UnlockLate(s, "UnlockSource: named lock"));

    public static readonly Scenario LostAcks = new("followers restart with commits of the link that still wait", 3, s =>
    {
        _ = s.FollowSource(hasGtids: true);
        s.AllBut(0).ToList().ForEach(n => n.Mysqld.AcksLost = true);
        s.For(0.15);
        s.AllBut(0).ToList().ForEach(n => s.Step("a follower restarts", () => n.KillMysqld("killed"), () => n.Mysqld.AcksLost = false));
        s.Demand("Undisturbed", s.Within("both follow", () => s.AllBut(0).All(n => Script.Follows(n, s[0])), 4),
            "the followers take commits that wait for them for a surplus");
        s.DemandNoClone();
    });

    public static readonly Scenario AcceptedLoss = new("a failover loses transactions before the link's position", 3, s =>
    {
        var link = s.FollowSource();
        s.CutData(s[0], s[2]);
        var end = link.Source.Log.Count + 3;
        s.Until("the position has moved", () => link.Checkers.Record!.Position!.Offset > end, 60);
        s.AllBut(2).ToList().ForEach(Script.BreakMysqld);
        s.Until("n2 has promised", () => Script.Promised(s[2], 1));
        s.World.Checkers.LossAcceptedOn = s[2];
        s.Ask(s[2], new FailoverRequest(0, s[2].Id, AcceptDataLoss: true));
        s.Until("n2 leads", () => s.Leads(s[2], 2));
    });

    private static void UnlockLate(Script s, string point)
    {
        var link = s.FollowSource();
        s.Reach(LinkAction.Switch, LinkPhase.Leading);
        link.Once(point, leader =>
        {
            link.Source.NextDelay = TimeSpan.FromSeconds(5);
            leader.KillMysqld("killed");
        });
        s.Reach(LinkAction.Back, LinkPhase.Following);
        s.Reach(LinkAction.Switch, LinkPhase.Leading);
    }
}
