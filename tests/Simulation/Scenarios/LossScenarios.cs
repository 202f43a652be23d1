using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>A degraded network that loses packets and thereby delays the following ones.</summary>
internal static class LossScenarios
{
    /// <summary>
    /// n0 is down, and the other nodes' receivers are slow to stop because they are trying to connect. These nodes are healthy.
    /// </summary>
    public static readonly Scenario SlowToStop = new("a receiver that stops late is no reason to kill a mysqld", 3, s =>
    {
        var lives = s.AllBut(0).ToDictionary(n => n, n => n.Mysqld.Life);
        s.AllBut(0).ToList().ForEach(n => n.Mysqld.StopTimeouts = 2);
        Script.BreakMysqld(s[0]);
        s.DemandLeader(10, s[1], s[2]);
        s.Demand("TheHealthyLive", lives.All(l => l.Key.Mysqld.Life == l.Value), "a healthy mysqld was killed");
    });

    /// <summary>
    /// One packet in ten is lost between any two nodes, each way. All nodes are alive and reachable, so the leader stays.
    /// </summary>
    public static readonly Scenario OneInTen = new("one packet in ten lost changes no leader", 3, s =>
    {
        s.World.LosePackets(0.1);
        for (var second = 0; second < 30; second++)
        {
            _ = s.Write(s[0]);
            s.For(1);
            s.Demand("Undisturbed", s.Leads(s[0], 1), "n0 lost the lead though all nodes live and reach each other");
        }
    });
}
