using MySqlHa.Model;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R16: errant transactions, which a server writes while another one leads.</summary>
internal static class ErrantScenarios
{
    /// <summary>
    /// Reporting jobs write one errant transaction each on n1 and n2. n0 fails before it absorbs them, so neither follower holds all of the
    /// other's transactions.
    /// </summary>
    public static readonly Scenario BothWrote = new("what followers wrote by themselves keeps none of them from leading", 3, s =>
    {
        s.MakeController(s[1]);
        s.Step("both write, and n0 is lost", () => Report(s[1]), () => Report(s[2]), () => Script.BreakMysqld(s[0]));
        s.DemandLeader(seconds: 10, s[1], s[2]);
    });

    /// <summary>n2 writes an errant transaction and immediately follows a new leader.</summary>
    public static readonly Scenario NotCloned = new("a follower is not cloned for what it wrote by itself", 3, s =>
    {
        s.MakeController(s[1]);
        Report(s[2]);
        s.AskFailover(to: s[1]);
        s.Until("n1 leads, and n2 follows", () => s.Leads(s[1], 2) && Script.Follows(s[2], s[1]), seconds: 30);
        s.Demand("Undisturbed", s[2].Mysqld.Clones == 0, "n2's data was thrown away for a transaction that changed nothing");
    });

    /// <summary>
    /// n1 writes an errant transaction, its log expires, and n1 leads next. A node that lacked the transaction could no longer fetch it.
    /// </summary>
    public static readonly Scenario Expired = new("what a follower wrote by itself is on all nodes before its log is gone", 3, s =>
    {
        s.MakeController(s[2]);
        Report(s[1]);
        s.For(2);
        s[1].Mysqld.ExpireLogs();
        s.AskSwitchover(to: s[1]);
        s.Until("n1 leads", () => s.Leads(s[1], 2));
        s.DemandLeader(seconds: 5, [.. s.World.Nodes]);
        s.Until("all follow", () => s.AllBut(1).All(n => Script.Follows(n, s[1])));
    });

    /// <summary>As above, but the log expires before any leader learns of the transaction. n1's followers absorb it themselves.</summary>
    public static readonly Scenario ExpiredAtOnce = new("who follows a leader takes in what that has no log of any more", 3, s =>
    {
        s.MakeController(s[2]);
        s.Step("n1 writes, and its log is gone", () => Report(s[1]), s[1].Mysqld.ExpireLogs, () => Script.BreakMysqld(s[0]));
        s.AskFailover(to: s[1]);
        s.DemandLeader(seconds: 10, s[1], s[2]);
        s.Until("one follows the other", () => Script.Follows(s[2], s[1]) || Script.Follows(s[1], s[2]));
    });

    /// <summary>
    /// A transaction manager that was cut off ends its branch at the host that it knows, a follower; then another node leads.
    /// </summary>
    public static readonly Scenario EndedOnFollower = new("an XA transaction that was committed on a follower is committed", 3, s =>
    {
        s.MakeController(s[1]);
        var branch = ScriptedBranch.PreparedOn(s, s[0]);
        var told = branch.End(s[2]);
        s.Demand("Answered", told() == true, "MySQL lets XA COMMIT through on a read-only server");
        s.AskFailover(to: s[1]);
        s.Until("n1 leads, and n2 follows", () => s.Leads(s[1], 2) && Script.Follows(s[2], s[1]), seconds: 30);
    });

    /// <summary>
    /// An XA transaction is committed on n1 between its promise and its promotion. No node has received it when the next node leads.
    /// </summary>
    public static readonly Scenario EndedAsItOpened = new(
        "an XA transaction that was committed just before a node led is committed", 3, s =>
        {
            s.MakeController(s[2]);
            var branch = ScriptedBranch.PreparedOn(s, s[0]);
            s.AskFailover(to: s[1]);
            s.Until("n1 has promised", () => Script.Promised(s[1], 1));
            s.CutData(s[1], s[0]);
            s.CutData(s[1], s[2]);
            var told = branch.End(s[1]);
            s.Until("n1 leads", () => s.Leads(s[1], 2));
            s.Demand("Answered", told() == true, "MySQL lets XA COMMIT through on a read-only server");
            s.Step("n1 is lost", () => Script.BreakMysqld(s[1]));
            s.Until("another one leads", () => s.Leads(s[0], 3) || s.Leads(s[2], 3));
            s.HealData(s[1], s[0]);
            s.HealData(s[1], s[2]);
        });

    /// <summary>
    /// n2 and the leader cannot reach each other. An XA transaction is committed on n2, and an operator requests a reinit of n2.
    /// </summary>
    public static readonly Scenario EndedUnheard = new("what an XA transaction did on a node is known before its data is made anew", 3, s =>
    {
        s.MakeController(s[1]);
        var branch = ScriptedBranch.PreparedOn(s, s[0]);
        s.World.Network.Cut(s[0], s[2], control: true, data: false);
        s.World.Network.Cut(s[2], s[0], control: true, data: false);
        s.For(3);
        _ = branch.End(s[2]);
        s.For(1);
        s.Ask(s[2], new ReinitRequest(1, s[2].Id));
        s.For(3);
        s.World.Network.Restore(s[0], s[2], control: true, data: false);
        s.Until("n2 is cloned", () => s[2].Mysqld.Clones == 1 && Script.Follows(s[2], s[0]), seconds: 30);
    });

    /// <summary>Two XA transactions are committed on n3. The leader is slow, and is still absorbing the first when n3 is removed.</summary>
    public static readonly Scenario EndedBeforeRemoval = new(
        "an XA transaction committed on a member is committed when that is removed", 3, s =>
        {
            var leaving = s.AddFollower(s[0]);
            var (first, second) = (ScriptedBranch.PreparedOn(s, s[0]), ScriptedBranch.PreparedOn(s, s[0]));
            s[0].Mysqld.SlowStatements = TimeSpan.FromSeconds(3);
            _ = first.End(leaving);
            s.For(0.4);
            var told = second.End(leaving);
            s.Demand("Answered", told() == true, "MySQL lets XA COMMIT through on a read-only server");
            s.For(0.6);
            s.Ask(s.Controller!, new RemoveRequest(0, leaving.Id));
            s.Until("n3 is no member", () => s.AllBut(3).All(n => !n.Core!.State.Members.ContainsKey(leaving.Id)), seconds: 20);
            s[0].Mysqld.SlowStatements = TimeSpan.Zero;
            leaving.Retire();
        });

    /// <summary>
    /// XA COMMIT is sent to all three nodes at once, and succeeds on each. The followers' appliers then receive the leader's XA COMMIT for
    /// a transaction that they have already committed. Then n0 fails.
    /// </summary>
    public static readonly Scenario KnownEnd = new("an applier passes the end of an XA transaction that has the same end here", 3, s =>
    {
        s.MakeController(s[1]);
        var branch = ScriptedBranch.PreparedOn(s, s[0]);
        var told = s.World.Nodes.Select(n => branch.End(n)).ToList();
        s.Until("all said OK", () => told.TrueForAll(t => t() == true));
        Script.BreakMysqld(s[0]);
        s.DemandLeader(seconds: 10, s[1], s[2]);
    });

    /// <summary>n0 hands over while a session is between XA END and XA PREPARE, which no read-only server refuses.</summary>
    public static readonly Scenario FinalSet = new("no XA transaction is prepared behind a leader's last word", 3, s =>
    {
        s.MakeController(s[2]);
        var branch = new ScriptedBranch(s, s[0]);
        s.AskSwitchover(to: s[1]);
        s.Until("n0 reported its final set",
            () => s[0].Core!.View(s[0].LocalNow) is not null && s.Opened(2) && s[0].Mysqld.ReadOnly && s.Leads(s[1], 2));
        s.CutData(s[0], s[1]);
        _ = branch.Prepare();
        s.For(1);
        s.HealData(s[0], s[1]);
        s.Until("n0 follows", () => Script.Follows(s[0], s[1]), seconds: 20);
    });

    /// <summary>A client commits an XA transaction on n0 after n0 reported its final set, so no follower acknowledges it.</summary>
    public static readonly Scenario LateEnd = new("an XA transaction that ends behind a leader's last word does not hold it up", 3, s =>
    {
        s.MakeController(s[2]);
        var branch = ScriptedBranch.PreparedOn(s, s[0]);
        s.AskSwitchover(to: s[1]);
        s.Until("n1 leads", () => s.Leads(s[1], 2));
        s.CutData(s[0], s[1]);
        s.CutData(s[0], s[2]);
        _ = branch.End(s[0]);
        s.For(0.5);
        s.HealData(s[0], s[1]);
        s.HealData(s[0], s[2]);
        s.Demand("Answered", s.Within("n0 follows", () => Script.Follows(s[0], s[1]), seconds: 10),
            "n0 waits for an acknowledgement, and follows nobody");
    });

    /// <summary>The same, and n0's agent is restarted before n0 follows.</summary>
    public static readonly Scenario LateEndUnseen = new("an agent that restarts knows that its server said its last word", 3, s =>
    {
        s.MakeController(s[2]);
        var branch = ScriptedBranch.PreparedOn(s, s[0]);
        s.AskSwitchover(to: s[1]);
        s.Until("n1 leads", () => s.Leads(s[1], 2));
        s.CutData(s[0], s[1]);
        s.CutData(s[0], s[2]);
        s[0].Mysqld.SlowStatements = TimeSpan.FromMilliseconds(100);
        _ = branch.End(s[0]);
        s.Until("n0 recorded the release of its epoch", () => s[0].Core!.Local.Released >= 1);
        s.RestartAgent(s[0]);
        s[0].Mysqld.SlowStatements = TimeSpan.Zero;
        s.For(0.5);
        s.HealData(s[0], s[1]);
        s.HealData(s[0], s[2]);
        var follows = s.Within("n0 follows", () => Script.Follows(s[0], s[1]), seconds: 10);
        s.Demand("Answered", follows, "n0 waits for an acknowledgement, and follows nobody");
    });

    /// <summary>
    /// n3 alone received a commit, so it has to be cloned, and a client ended an XA transaction there. The next leader takes long to become
    /// writable, and has one of the two followers that it needs at that moment. The reports of n3 reach it late.
    /// </summary>
    public static readonly Scenario FollowersStillConnect = new("a clone waits for a leader whose followers still connect", 5, s =>
    {
        s.MakeController(s[2]);
        var branch = ScriptedBranch.PreparedOn(s, s[0]);
        s.AllBut(0, 3).ToList().ForEach(n => s.CutData(s[0], n));
        var unacknowledged = s.Write(s[0]);
        s.Until("n3 has the commit", () => unacknowledged.IsOn(s[3]));
        s.CutData(s[1], s[4]);
        s[3].Freeze(SimProcess.Agent, TimeSpan.FromSeconds(0.6));
        Script.BreakMysqld(s[0]);
        s.Until("n1 is chosen", () => s[1].Core!.State.Current is { Number: 2 } open && open.Leader == s[1].Id);
        s[1].Freeze(SimProcess.Mysqld, TimeSpan.FromSeconds(1.7));
        s.For(1);
        s.World.Network.Cut(s[3], s[1], control: true, data: false);
        var told = branch.End(s[3]);
        s.Demand("Answered", told() == true, "MySQL lets XA COMMIT through on a read-only server");
        s.For(1);
        s.HealData(s[1], s[4]);
        s.For(2);
    });

    /// <summary>n4's applier fails, and a client ends an XA transaction there. The next leader is slow to become writable.</summary>
    public static readonly Scenario NotWritableYet = new("a clone waits for a leader that is being promoted", 5, s =>
    {
        s.MakeController(s[2]);
        var branch = ScriptedBranch.PreparedOn(s, s[0]);
        s[4].Mysqld.AddConflict(s.World.UpcomingContent);
        var commit = s.Write(s[0]);
        s.Until("the applier of n4 fails", () => commit.Ok == true && commit.IsOn(s[1]) && s[4].Mysqld.ApplierErrorNumber != 0);
        Script.BreakMysqld(s[0]);
        var told = branch.End(s[4]);
        s.Demand("Answered", told() == true, "MySQL lets XA COMMIT through on a read-only server");
        static bool IsChosen(SimNode node) => node.Core!.State.Current is { Number: 2 } open && open.Leader == node.Id;
        s.Until("a leader is chosen", () => s.AllBut(0, 4).Any(IsChosen));
        s.AllBut(0, 4).Single(IsChosen).Freeze(SimProcess.Mysqld, TimeSpan.FromSeconds(1.7));
        s.Until("n4 is cloned", () => s[4].Mysqld.Clones > 0, seconds: 20);
    });

    /// <summary>
    /// n1 has the highest priority. When it starts to lead, its latest report from n2 was made for n0, which already had the XA outcome.
    /// </summary>
    public static readonly Scenario ReportForEarlierLeader = new("the end of an XA transaction is never taken in as an empty one", 5, s =>
    {
        PreferenceScenarios.Tag(s, s[1], new NodeTags(Priority: 500));
        LoseLeaderAfterAbsorbingXa(s, commit: false);
        s.Until("n1 leads", () => s.Leads(s[1], 2), seconds: 10);
    });

    public static readonly Scenario TakenInAndKept = new("a node that received a taken-in XA commit leads before one that did not", 5, s =>
    {
        LoseLeaderAfterAbsorbingXa(s, commit: true);
        s.DemandLeader(seconds: 10, s[1], s[2], s[3], s[4]);
    });

    /// <summary>n0 absorbs an XA outcome from n2, and all nodes except n1 receive it. Then n0 fails, and n2's agent pauses.</summary>
    private static void LoseLeaderAfterAbsorbingXa(Script s, bool commit)
    {
        s.MakeController(s[3]);
        var branch = ScriptedBranch.PreparedOn(s, s[0]);
        s.CutData(s[0], s[1]);
        s.Demand("Answered", branch.End(s[2], commit)() == true, "MySQL lets an XA transaction end on a read-only server");
        s.Until("n0 has absorbed it", () => s[0].Mysqld.Branches.Prepared.Count == 0);
        s.For(0.4);
        s[2].Freeze(SimProcess.Agent, TimeSpan.FromSeconds(0.8));
        Script.BreakMysqld(s[0]);
    }

    private static void Report(SimNode on) => on.Mysqld.Analyze(_ => { });
}
