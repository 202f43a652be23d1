using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R6 and R7: a node keeps the transactions that it acknowledged, or reports that it may have lost them.</summary>
internal static class ReceiptScenarios
{
    /// <summary>
    /// n1 has acknowledged T but not applied it. Its agent reconfigures the receiver while n0 is unreachable. T must survive.
    /// </summary>
    public static readonly Scenario KeptRelayLog = new("a receiver that is set up anew keeps what is not applied", 3, s =>
    {
        s[1].Mysqld.ApplierStalled = true;
        s.WriteReceivedBy(s[0], s[1]);
        s.CutData(s[0], s[1]);
        s.RestartAgent(s[1]);
        s.Until("n1's receiver was set up", () => s[1].Mysqld.Receiver is { Attached: false });
        s.For(0.1);
        s[0].LosePower();
        s[1].Mysqld.ApplierStalled = false;
        s[1].Mysqld.Apply();
        s.DemandLeader(10, s[1], s[2]);
    });

    /// <summary>
    /// n1 has acknowledged T but not applied it. n0 fails during a pause, so it is not replaced yet. n1's mysqld restarts with both
    /// replication threads off, and its agent configures replication. T must survive.
    /// </summary>
    public static readonly Scenario StartedAnew = new("a follower that is started anew keeps what is not applied", 3, s =>
    {
        s[1].Mysqld.ApplierStalled = true;
        s.WriteReceivedBy(s[0], s[1]);
        s.Pause(true);
        s[0].LosePower();
        s[1].KillMysqld("killed");
        s.For(5);
        s[1].Mysqld.ApplierStalled = false;
        s[1].Mysqld.Apply();
        s.Pause(false);
        s.DemandLeader(10, s[1], s[2]);
    });

    /// <summary>
    /// n1 loses power and the last file of its relay log. It must still apply n0's later commits.
    /// </summary>
    public static readonly Scenario TornRelayLog = new("a relay log that cannot be read is dropped", 3, s =>
    {
        s[1].Mysqld.ApplierStalled = true;
        s.WriteReceivedBy(s[0], s[1]);
        s[1].LosePower();
        s[1].Mysqld.TearRelayLog();
        s[1].Mysqld.ApplierStalled = false;
        s[1].StartAgent();
        s.Until("n1 follows", () => Script.Follows(s[1], s[0]));
        _ = s.Write(s[0]);
    });

    /// <summary>
    /// T is on n0 and in n1's relay log, whose last file is deleted while mysqld is down. The cluster waits for n0, which alone has T.
    /// </summary>
    public static readonly Scenario DroppedRelayLog = new("what was in a dropped relay log proves nothing", 3, s =>
    {
        s[1].Mysqld.ApplierStalled = true;
        s.WriteReceivedBy(s[0], s[1]);
        s[0].LosePower();
        s[1].KillMysqld("killed");
        s[1].Mysqld.TearRelayLog();
        s[1].Mysqld.ApplierStalled = false;
        s.Until("n1 and n2 promised", () => Script.Promised(s[1], 1) && Script.Promised(s[2], 1));
        s.For(3);
        s.Demand("WaitsForProof", !s.Opened(2), "an epoch was opened though n1 lost what it acknowledged");
        s[0].StartAgent();
        s.DemandLeader(10, s[0], s[1], s[2]);
    });

    /// <summary>T is in n1's page cache when n0 and n1 lose power. n1 may return without T, so the cluster waits for n0.</summary>
    public static readonly Scenario DoubtfulReceipts = new("receipts from before a power loss prove nothing", 3, s =>
    {
        s[1].Mysqld.ApplierStalled = true;
        s.WriteReceivedBy(s[0], s[1]);
        s[0].LosePower();
        s[1].LosePower();
        s[1].Mysqld.ApplierStalled = false;
        s[1].StartAgent();
        s.Until("n1 and n2 promised", () => Script.Promised(s[1], 1) && Script.Promised(s[2], 1));
        s.For(3);
        s.Demand("WaitsForProof", !s.Opened(2), "an epoch was opened though n1 may have lost what it acknowledged");
        s[0].StartAgent();
        s.DemandLeader(10, s[0], s[1], s[2]);
    });

    /// <summary>After n1 reboots, a marker from n0 proves that n1 has everything again, so its promise counts when n0 fails.</summary>
    public static readonly Scenario WholeAgain = new("a marker makes receipts whole again", 3, s =>
    {
        s[1].LosePower();
        s.For(1);
        s[1].StartAgent();
        s.Until("n1 follows", () => Script.Follows(s[1], s[0]));
        s.For(2);
        s[0].LosePower();
        s.DemandLeader(10, s[1], s[2]);
    });

    /// <summary>All hosts lose their power with T on n0 and n1. n1 and n2 come back first: they wait for n0's binary log.</summary>
    public static readonly Scenario AllLostLeaderLast = new("all nodes lost, the leader back last", 3, s =>
    {
        s[1].Mysqld.ApplierStalled = true;
        s.WriteReceivedBy(s[0], s[1]);
        s.Step("all hosts lose their power", () => s.World.Nodes.ToList().ForEach(n => n.LosePower()));
        s[1].Mysqld.ApplierStalled = false;
        s.World.Network.Heal();
        s[2].StartAgent();
        s.For(0.5);
        s[1].StartAgent();
        s.For(5);
        s.Demand("WaitsForProof", !s.Opened(2), "an epoch was opened though n1 and n2 may have lost what they acknowledged");
        s[0].StartAgent();
        s.DemandLeader(10, s[0], s[1], s[2]);
    });

    /// <summary>
    /// As above, but the leader was n1, a former follower. It returns with one other node. Its own commits are in its synced binary log,
    /// even if its acknowledgement history is in doubt.
    /// </summary>
    public static readonly Scenario AllLostLeaderFirst = new("all nodes lost, the leader and one more back", 3, s =>
    {
        s.AskSwitchover(to: s[1]);
        s.Until("n1 leads and all follow", () => s.Leads(s[1], 2) && s.World.Checkers.WhyNotConverged() is null);
        s.WriteReceivedBy(s[1], s[2]);
        s.Step("all hosts lose their power", () => s.World.Nodes.ToList().ForEach(n => n.LosePower()));
        s.World.Network.Heal();
        s[1].StartAgent();
        s.For(1);
        s[0].StartAgent();
        s.DemandLeader(15, s[0], s[1]);
    });
}
