using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R27: one node's trouble stays on that node. <see cref="HarmfulStatementTests"/> has the rule's other mutants.</summary>
internal static class RemedyScenarios
{
    public static readonly Scenario Laggard = new("a follower that is far behind fills no other disk", 3, s =>
    {
        s.CutData(s[0], s[2]);
        var commit = s.Write(s[0]);
        s.Until("T is acknowledged", () => commit.Ok == true);
        var logged = s[0].Mysqld.Executed;
        s.Step("room is scarce", () => s[0].Step(new RoomNoted(DiskRoom.Scarce, "little room")));
        s.Demand("RoomReturns", s.Within("n0 purges T", () => s[0].Mysqld.Purged.Contains(logged), 30), "n0 keeps its logs for n2");
        s.HealData(s[0], s[2]);
        s.Until("n2 is cloned", () => s[2].Mysqld.Clones == 1, seconds: 30);
    });
}
