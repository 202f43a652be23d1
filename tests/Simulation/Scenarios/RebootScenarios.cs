using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>An orderly reboot of the leader's host.</summary>
internal static class RebootScenarios
{
    private static readonly TimeSpan Away = TimeSpan.FromSeconds(10);

    /// <summary>Without a hand-over the others would wait for the long lease that n0's agent takes when it is stopped.</summary>
    public static readonly Scenario HandedOver = new("a leader hands over before its host is rebooted", 3, s =>
    {
        new SimReboot(s.World, s[0], Away).Begin();
        s.DemandLeader(2, s[1], s[2]);
        s.Until("n0 is down", () => !s[0].HostUp);
    });

    /// <summary>No follower is attached, so n0 cannot hand over. T is on n0 alone, and its client waits.</summary>
    public static readonly Scenario CommitWaits = new("a reboot tells no waiting client OK", 3, s =>
    {
        s.AllBut(0).ToList().ForEach(n => s.CutData(s[0], n));
        _ = s.Write(s[0]);
        s.For(0.6);
        new SimReboot(s.World, s[0], Away).Begin();
        s.Until("n0 is down", () => !s[0].HostUp, seconds: 30);
        s.DemandLeader(9, s[1], s[2]);
    });
}
