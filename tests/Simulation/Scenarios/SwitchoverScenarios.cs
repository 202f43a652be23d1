using MySqlHa.Model;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R8, late effects, and operator requests.</summary>
internal static class SwitchoverScenarios
{
    /// <summary>
    /// n0 has handed over to n1. n2 does not know that and still receives from n0. A delayed statement of n0's former agent would make n0
    /// writable, but has no effect because another agent holds the effects lock.
    /// </summary>
    public static readonly Scenario LateStatement = new("a late statement of an agent that is gone opens nothing", 3, s =>
    {
        s.MakeController(s[1]);
        var former = s[0].AgentLife;
        s.CutControl(s[2]);
        s.AskSwitchover(to: s[1]);
        s.Until("n1 leads in the log", () => Script.EpochOn(s[1]) == 2);
        s.RestartAgent(s[0]);
        s.Until("n0's new agent took the lock", () => s[0].Mysqld.EffectsLock > former);
        s.Step("the late statement runs", () => s[0].Mysqld.OpenForWrites(former));
        s.Write(s[0]);
        s.For(0.1);
        s.Until("n1 leads", () => s.Leads(s[1], 2));
    });

    /// <summary>
    /// T is waiting on n0 when a switchover makes n0 read-only. The variable reads 1, but the statement hangs, because T may still be
    /// confirmed. The demotion must not count as done: n1 would lead without T, and n2 could then acknowledge T.
    /// </summary>
    public static readonly Scenario HangingDemotion = new("read-only is done when the statement returned", 3, s =>
    {
        s.MakeController(s[1]);
        s.CutData(s[0], s[1]);
        s.CutData(s[0], s[2]);
        s.Write(s[0]);
        s.CutControl(s[2]);
        s.AskSwitchover(to: s[1]);
        s.Until("n0 closes", () => s[0].Mysqld.ReadOnly);
        _ = s.Within("n1 leads in the log", () => Script.EpochOn(s[1]) == 2, 1);
        s.HealData(s[0], s[2]);
        s.For(1);
        s.Until("n1 leads, or n0 leads on", () => s.Leads(s[1], 2) || s.Leads(s[0], 1));
    });

    /// <summary>
    /// The same, and n0's agent dies while the statement hangs. The next one finds mysqld read-only, and cannot know that T's client
    /// waits for an OK that n2 may yet cause: it kills mysqld.
    /// </summary>
    public static readonly Scenario UnseenDemotion = new("who did not see a demotion return does not trust it", 3, s =>
    {
        s.MakeController(s[1]);
        s.CutData(s[0], s[1]);
        s.CutData(s[0], s[2]);
        s.AskSwitchover(to: s[1]);
        s.Write(s[0]);
        s.Until("n0 closes", () => s[0].Mysqld.ReadOnly);
        s.CutControl(s[2]);
        s.RestartAgent(s[0]);
        s.Until("n1 leads in the log", () => s.Opened(2));
        s.HealData(s[0], s[2]);
        s.For(1);
        s.Until("one of them leads", () => s.Leads(s[1], 2) || s.Leads(s[0], 2));
    });

    /// <summary>
    /// n2 follows n1, and epoch 2 is open for n1. n0 does not learn of it and keeps serving within its lease, with n1 acknowledging. n1
    /// waits for n0's final set, which never arrives, so epoch 2 is abandoned.
    /// </summary>
    public static readonly Scenario MissingFinalSet = new("who takes over waits for the old leader's last word", 3, s =>
    {
        s.MakeController(s[2]);
        s.AskSwitchover(to: s[1]);
        s.Until("n2 follows n1, and n0 is ready", () => Script.Announces(s[2]));
        s.CutControl(s[0]);
        s.Until("epoch 2 is open", () => Script.EpochOn(s[1]) == 2);
        var commit = s.Write(s[0]);
        s.Until("n0 serves on", () => commit.Ok == true, 0.5);
        s.Until("one of the others leads", () => Script.Writable(s[1]) || Script.Writable(s[2]));
        s.Demand("Undisturbed", s.World.Checkers.EpochOf(s[1]) != 2, "n1 led epoch 2, though n0 had not reported its final set");
    });

    /// <summary>n1 has acknowledged T, but its applier is stalled when n0 reports its final set. n1 leads only after applying T.</summary>
    public static readonly Scenario LastTransactions = new("who takes over applies the old leader's last transactions first", 3, s =>
    {
        s.MakeController(s[2]);
        s.AskSwitchover(to: s[1]);
        s.Until("n2 follows n1, and n0 is ready", () => Script.Announces(s[2]));
        s.CutControl(s[0]);
        s.Until("epoch 2 is open", () => Script.EpochOn(s[1]) == 2);
        s[1].Mysqld.ApplierStalled = true;
        var commit = s.Write(s[0]);
        s.Until("T is acknowledged", () => commit.Ok == true);
        s.HealControl(s[0]);
        s.For(0.2);
        s.Step("n1 applies again", () => s[1].Mysqld.ApplierStalled = false, s[1].Mysqld.Apply);
        s.Until("n1 leads", () => s.Leads(s[1], 2));
    });

    /// <summary>
    /// n2 has acknowledged T, which is still in transit to n1. Then n2 follows n1, epoch 2 opens for n1, and n0 fails before reporting its
    /// final set. n1's promise covers only epoch 2, which has no commits, so n2, which holds T, leads epoch 3.
    /// </summary>
    public static readonly Scenario LostBeforeFinalSet = new("an epoch that was handed over proves nothing about the one before", 3, s =>
    {
        s.MakeController(s[2]);
        s[1].Mysqld.ReceiveDelay = TimeSpan.FromSeconds(3);
        var commit = s.Write(s[0]);
        s.Until("T is acknowledged", () => commit.Ok == true);
        s.AskSwitchover(to: s[1]);
        s.Until("epoch 2 is open", () => s.Opened(2));
        Script.BreakMysqld(s[0]);
        s.DemandLeader(seconds: 10, s[1], s[2]);
    });

    /// <summary>As above, and n0's mysqld restarts. The first set of epoch 2 is unknown, so no rewind is based on it.</summary>
    public static readonly Scenario BackInAHandOver = new("nothing is cut by an epoch whose first set is not known", 3, s =>
    {
        s.MakeController(s[2]);
        var commit = s.Write(s[0]);
        s.Until("T is acknowledged", () => commit.Ok == true);
        s.AskSwitchover(to: s[1]);
        s.Until("epoch 2 is open", () => s.Opened(2));
        s[0].KillMysqld("killed");
        s.DemandLeader(seconds: 10, s[1], s[2]);
    });

    /// <summary>
    /// n1, a former follower, leads epoch 2. All hosts lose power after epoch 3 opens for n0 but before n1 reports its final set. Every
    /// acknowledgement history is now in doubt. n1's binary log proves what was acknowledged in epoch 2, although the last closed epoch is
    /// n0's.
    /// </summary>
    public static readonly Scenario DarkInAHandOver = new(
        "behind a hand-over that came to nothing the leader before is the witness", 3, s =>
        {
            s.MakeController(s[2]);
            s.AskSwitchover(to: s[1]);
            s.Until("n1 leads, and all follow", () => s.Leads(s[1], 2) && s.AllBut(1).All(n => Script.Follows(n, s[1])));
            s.For(3);
            var commit = s.Write(s[1]);
            s.Until("T is acknowledged", () => commit.Ok == true);
            s.AskSwitchover(to: s[0]);
            s.Until("epoch 3 is open", () => s.Opened(3));
            s.Step("the power fails", s.World.Nodes.Select(n => (Action)n.LosePower));
            s.Step("the power is back", s.World.Nodes.Select(n => (Action)n.StartAgent));
            s.DemandLeader(seconds: 15, [.. s.World.Nodes]);
        });

    /// <summary>n0 has handed over to n1, and n2, which was to acknowledge, is lost: n1's commits wait for n0.</summary>
    public static readonly Scenario NeededAtOnce = new("who handed over follows at once where its acknowledgement is needed", 3, s =>
    {
        s.MakeController(s[2]);
        s.AskSwitchover(to: s[1]);
        s.Until("epoch 2 is open", () => s.Opened(2));
        Script.BreakMysqld(s[2]);
        s.Until("n1 leads", () => s.Leads(s[1], 2));
        var commit = s.Write(s[1]);
        _ = s.Within("a commit is acknowledged", () => commit.Ok is not null, 1);
        s.Demand("Answered", commit.Ok == true, "a commit waits for a node that is up");
    });

    /// <summary>n0 has handed over to n1; n2 is attached, and none of its acknowledgements arrives: n1's commits need n0's.</summary>
    public static readonly Scenario AttachedOnly = new("who handed over does not wait for one that only counts as attached", 3, s =>
    {
        s.MakeController(s[2]);
        s.AskSwitchover(to: s[1]);
        s.Until("epoch 2 is open", () => s.Opened(2));
        s[2].Mysqld.AcksLost = true;
        s.Until("n1 leads", () => s.Leads(s[1], 2));
        var commit = s.Write(s[1]);
        _ = s.Within("a commit is acknowledged", () => commit.Ok is not null, 2);
        s.Demand("Answered", commit.Ok == true, "a commit waits for a node that is up");
    });

    /// <summary>The other follower cannot attach to n1 in advance. The switchover takes the slow path, and n1 still leads.</summary>
    public static readonly Scenario OutOfPlace = new("a follower that cannot get behind the next leader does not stop a switchover", 3, s =>
    {
        s.MakeController(s[2]);
        s[1].Mysqld.SetAccess([], [s[2].Id]);
        s.AskSwitchover(to: s[1]);
        s.Demand("Answered", s.Within("n1 leads", () => s.Leads(s[1], 2), 10), "the switchover waits for a follower that cannot attach");
        s.Until("n2 follows n1", () => Script.Follows(s[2], s[1]));
    });

    /// <summary>An operator requests a failover of epoch 1, but one has already happened. The request refers to a former leader.</summary>
    public static readonly Scenario StaleRequest = new("a request made under an older epoch is refused", 3, s =>
    {
        Script.BreakMysqld(s[0]);
        s.Until("another leads", () => s.World.Nodes.Any(n => s.Leads(n, 2) && Script.Writable(n)));
        s.Ask(s[2], new FailoverRequest(1, s[2].Id, AcceptDataLoss: false));
        s.For(3);
        s.Demand("Undisturbed", !s.Opened(3) && !Script.KnowsClosed(s[2], 2), "a request for a failover of epoch 1 ended epoch 2");
    });

    /// <summary>
    /// n2 learns of the hand-over two milliseconds after n0, and routes clients to n0 until then. If n0 were already read-only, it would
    /// refuse their statements, and they would not know that their connection is stale.
    /// </summary>
    public static readonly Scenario LastToHear = new("who hands over stops when nobody sends it clients any more", 3, s =>
    {
        s.MakeController(s[1]);
        s.World.Network.Delay(s[2], TimeSpan.FromMilliseconds(2));
        s.AskSwitchover(to: s[1]);
        s.Until("n0 stops", () => s[0].Mysqld.ReadOnly);
        s.Demand("Undisturbed", s[2].Core!.Routes.Writer?.Node != s[0].Id, "n0 stopped, and n2 sent it clients");
        s.Until("n1 leads", () => s.Leads(s[1], 2));
    });

    /// <summary>n1 has just resigned once, so it stays the controller for a while as the leader.</summary>
    public static readonly Scenario ControllerOnLeader = new("the controller is about to move when a request comes", 3, s =>
    {
        s.MakeController(s[1]);
        s.MakeController(s[2]);
        s.MakeController(s[1]);
        s.AskSwitchover(to: s[1]);
        s.Until("n1 leads", () => s.Leads(s[1], 2));
        s.For(0.2);
        var before = s[1].Answers.Count;
        s.Ask(s[1], new AddRequest(0, "10.0.0.99", 9638, null)); // no agent answers there, which takes seconds to show
        var isOver = s.Within("it answers or moves", () => s.Controller != s[1] || s[1].Answers.Count > before, seconds: 40);
        s.Demand("Answered", isOver && s[1].Answers.Count > before, "the controller has left a request without an answer");
    });

    public static readonly Scenario ControllerLost = new("the controller is lost during a switchover", 3, s =>
    {
        s.MakeController(s[2]);
        var before = s[0].Answers.Count;
        s.Ask(s[0], new SwitchoverRequest(0, s[1].Id));
        s.Until("the switchover has begun", () => s[0].Core!.State.Switchover is not null);
        s.RestartAgent(s[2]);
        s.Until("the operator is answered", () => s[0].Answers.Count > before, seconds: 40);
        s.Demand("Answered", s[0].Answers[^1].Outcome != OperatorOutcome.Unknown, "the operator does not learn the outcome");
    });
}
