using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R2: which node may lead next, and when. I4: some node eventually does.</summary>
internal static class LeaderSelectionScenarios
{
    /// <summary>T is on n0 and n1. n2's promise alone does not show that it holds everything.</summary>
    public static readonly Scenario EnoughPromises = new("one promise too few opens nothing", 3, s =>
    {
        s.MakeController(s[2]);
        s.WriteReceivedBy(s[0], s[1]);
        s.CutControl(s[1]);
        Script.BreakMysqld(s[0]);
        s.Until("n2 promised", () => Script.Promised(s[2], 1));
        s.For(3);
        s.Demand("WaitsForProof", !s.Opened(2), "an epoch was opened by the promise of n2 alone");
        s.HealControl(s[1]);
        s.DemandLeader(10, s[1], s[2]);
    });

    /// <summary>
    /// T is on n0 and n1 when n1 opens epoch 2 and dies before n2 fetched T. Epoch 2 was never established: n2 by itself may not
    /// lead, whatever epoch 2 says of its ackers.
    /// </summary>
    public static readonly Scenario SecondFailover = new("a second failover before the first is established", 3, s =>
    {
        s.CutData(s[1], s[2]);
        var t = s.WriteReceivedBy(s[0], s[1]);
        Script.BreakMysqld(s[0]);
        s.Until("n1 leads", () => s.Leads(s[1], 2));
        s.Step("n1's host loses its power", () => s[1].LosePower());
        s.For(5);
        s.Demand("WaitsForProof", !s.Opened(3), "an epoch was opened by the promise of n2 alone");
        s[1].StartAgent();
        s.For(3);
        s.Demand("WaitsForProof", !s.Leads(s[2], 3) || t.IsOn(s[2]), "n2 leads without T");
    });

    /// <summary>
    /// n0 hands over to n1, the only node that acknowledged T. n0 is tagged nosync, so the acker of epoch 2 is n2, which is slow. n1's
    /// agent restarts and finds its server open to clients. That does not establish epoch 2: n2 alone may not lead after n1 fails.
    /// </summary>
    public static readonly Scenario TakenOverAtOnce = new("an agent that takes a leader over has seen no commit acknowledged", 3, s =>
    {
        s[0].Tags = new NodeTags(NoSync: true);
        s.RestartAgent(s[0]);
        s.Until("all know the tags", () => s.World.Nodes.All(n => n.Core!.State.Members[s[0].Id].Tags.NoSync));
        s.MakeController(s[2]);
        s.AskSwitchover(to: s[1]);
        s.Until("n2 follows n1", () => Script.Follows(s[2], s[1]));
        s.CutControl(s[0]);
        s.Until("epoch 2 is open", () => Script.EpochOn(s[1]) == 2);
        s[2].Mysqld.ReceiveDelay = TimeSpan.FromSeconds(20);
        var t = s.Write(s[0]);
        s.Until("T is acknowledged", () => t.Ok == true);
        s.HealControl(s[0]);
        s.Until("n1 leads", () => s.Leads(s[1], 2));
        s.Step("n1's agent is told to stop", () => s[1].Step(StopAsked.Instance));
        s.Until("n1 may stop", () => s[1].Core!.MayStop);
        s.RestartAgent(s[1]);
        s.For(1);
        s.Demand("Undisturbed", s.Leads(s[1], 2), "a restart of its agent cost n1 its epoch");
        s.Step("n0's host loses its power", s[0].LosePower);
        Script.BreakMysqld(s[1]);
        s.For(5);
        s.Demand("WaitsForProof", !s.Opened(3), "an epoch was opened by the promise of n2 alone");
        s[2].Mysqld.ReceiveDelay = TimeSpan.Zero;
        s[0].StartAgent();
        s.DemandLeader(10, s[0], s[2]);
    });

    /// <summary>
    /// n2 acknowledges T and a later marker, but n0's agent gets the result late. By then n2 is tagged nosync, and n0 leads epoch 2 with n1
    /// as acker. The marker does not establish epoch 2: n1, which is slow, may not lead by itself after n0 fails.
    /// </summary>
    public static readonly Scenario LateMarker = new("a marker of an earlier epoch establishes nothing", 3, s =>
    {
        s.MakeController(s[1]);
        s[1].Mysqld.ReceiveDelay = TimeSpan.FromSeconds(30);
        s[2].Mysqld.AckDelay = TimeSpan.FromSeconds(0.5);
        s[0].Mysqld.MarkerDelay = TimeSpan.FromSeconds(4);
        var t = s.Write(s[0]);
        s.Until("T is acknowledged", () => t.Ok == true);
        s[2].Mysqld.AckDelay = TimeSpan.Zero;
        s[2].Tags = new NodeTags(NoSync: true);
        s.RestartAgent(s[2]);
        s.Until("n0 leads epoch 2", () => s.Leads(s[0], 2));
        s.For(4);
        s.Step("n0's host loses its power", s[0].LosePower);
        s.Until("another leads", () => s.Leads(s[1], 3) || s.Leads(s[2], 3));
    });

    /// <summary>
    /// T is on n0 and n1. n1 loses its data after epoch 2 is opened for it. It must not lead without data, which would force n2 to discard
    /// its own. n0, which has T, leads when it returns.
    /// </summary>
    public static readonly Scenario DataLostAtOnce = new("who lost its data before it began does not lead", 3, s =>
    {
        s.MakeController(s[2]);
        s.WriteReceivedBy(s[0], s[1]);
        Script.BreakMysqld(s[0]);
        s.Until("epoch 2 is open", () => s.Opened(2));
        s.Step("n1's data is lost", s[1].StopAgent, s[1].Mysqld.DropData, s[1].StartAgent);
        s.For(5);
        s[0].Mysqld.CannotStart = false;
        s.DemandLeader(20, s[0], s[2]);
    });

    /// <summary>T is in n1's relay log, not applied. n1 is the only candidate, and leads when it has applied T, not before.</summary>
    public static readonly Scenario AppliedFirst = new("a leader has applied what it received", 3, s =>
    {
        s[1].Mysqld.ApplierStalled = true;
        s.WriteReceivedBy(s[0], s[1]);
        s[0].LosePower();
        s.Until("n1 and n2 promised", () => Script.Promised(s[1], 1) && Script.Promised(s[2], 1));
        s.For(2);
        s[1].Mysqld.ApplierStalled = false;
        s[1].Mysqld.Apply();
        s.DemandLeader(10, s[1], s[2]);
    });

    /// <summary>As above, and n1's mysqld dies with T unapplied. A restarted mysqld does not start its applier by itself.</summary>
    public static readonly Scenario AppliedAnew = new("a restarted mysqld applies what its node promised", 3, s =>
    {
        s[1].Mysqld.ApplierStalled = true;
        s.WriteReceivedBy(s[0], s[1]);
        s[0].LosePower();
        s.Until("n1 and n2 promised", () => Script.Promised(s[1], 1) && Script.Promised(s[2], 1));
        s[1].KillMysqld("killed");
        s[1].Mysqld.ApplierStalled = false;
        s.DemandLeader(10, s[1], s[2]);
    });

    /// <summary>
    /// W is half of the voters, rounded down, so any surviving majority has enough promises. With W = 1 of five it would not.
    /// </summary>
    public static readonly Scenario MajorityLeads = new("three of five nodes lead on", 5, s =>
    {
        var t = s.Write(s[0]);
        s.Until("T is acknowledged", () => t.Ok == true);
        s[0].LosePower();
        s[1].LosePower();
        s.DemandLeader(10, s[2], s[3], s[4]);
    });

    /// <summary>n1 was cloned, so it has no binary log from before. n2 lacks T, which n1 cannot send: it is cloned too.</summary>
    public static readonly Scenario PurgedLogs = new("a leader without the logs that a follower needs", 3, s =>
    {
        Script.BreakMysqld(s[2]);
        s.WriteReceivedBy(s[0], s[1]);
        s.Ask(s[2], new ReinitRequest(0, s[1].Id));
        s.Until("n1 is being cloned", () => !Script.Follows(s[1], s[0]));
        s.Until("n1 is back, and whole", () => Script.Follows(s[1], s[0]) && Script.IsWhole(s[1]));
        s[0].LosePower();
        s[2].Mysqld.CannotStart = false;
        s.DemandLeader(20, s[1], s[2]);
    });
}
