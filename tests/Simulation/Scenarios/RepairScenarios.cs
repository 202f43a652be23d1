using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R17: nodes whose data differs or is damaged.</summary>
internal static class RepairScenarios
{
    /// <summary>Both followers lack the same row. They do not outvote the leader.</summary>
    public static readonly Scenario BothDiffer = new("followers that differ are repaired one at a time while writes go on", 3, s =>
    {
        LoseRow(s, s[1], s[2]);
        s.For(0.1);
        s.Demand("RoutesToTheOpen", s[0].Core!.Routes.Readers.IsEmpty, "readers are sent to a node that differs");
        DemandRepairsInTurn(s);
    });

    /// <summary>One statement stops both appliers at the same table.</summary>
    public static readonly Scenario BadStatement = new("a table at which all appliers stop costs no clone", 3, s =>
    {
        StopAppliers(s, namesTable: true, s[1], s[2]);
        DemandRepairsInTurn(s);
        s.Demand("Undisturbed", s.World.Nodes.All(n => n.Mysqld.Clones == 0), "a node was cloned for one table");
    });

    public static readonly Scenario OnlyDiffering = new("nodes that differ do not lead without an operator's word", 3, s =>
    {
        LoseRow(s, s[1], s[2]);
        s[0].LosePower();
        s.Demand("WaitsForProof", !s.Writes(seconds: 5), "a node leads although it differs");
        s.Demand("Answered", s[1].Core!.View(s[1].LocalNow).Reasons.Any(r => r.Code == "only-differing"), "the loss is not named");
    });

    /// <summary>n1 would be the preferred donor.</summary>
    public static readonly Scenario DamagedDonor = new("a clone does not spread a damaged page", 3, s =>
    {
        s[1].Mysqld.PageDamaged = true;
        SimChecks.Start(s.World);
        s.For(0.05);
        s.Ask(s[2], new ReinitRequest(0, s[2].Id));
        s.Until("n2 is cloned", () => s[2].Mysqld.Clones > 0);
        s.Demand("DamageStays", !s[2].Mysqld.PageDamaged, "n2 got the damaged page");
        s.Until("n1 is repaired", () => !s[1].Mysqld.PageDamaged);
    });

    public static readonly Scenario DamagedLeader = new("a damaged leader hands over and is cloned", 3, s =>
    {
        s[0].Mysqld.PageDamaged = true;
        SimChecks.Start(s.World);
        s.Demand("Answered", s.Within("n0 is repaired", () => !s[0].Mysqld.PageDamaged, 10), "the damaged leader stays");
    });

    /// <summary>An ALTER TABLE has given n1 other rows, and a switchover is requested before n1 has compared the table.</summary>
    public static readonly Scenario AlteredTable = new("a switchover waits for the comparison of an altered table", 3, s =>
    {
        var row = s.Write(s[0]).Content;
        s.For(0.5);
        s[1].Mysqld.LoseRow(row);
        s[1].Step(new ChecksNoted(DataChecks.None));
        s[0].Step(new ChecksNoted(new DataChecks { Altered = [new AlteredTable(1, SimMysqld.Table)] }));
        s.AskSwitchover(to: s[1]);
        s.For(3);
        SimChecks.Start(s.World);
        s.Until("n1 is repaired", () => s[1].Mysqld.LostRows.Count == 0);
        s[1].Step(new ChecksNoted(new DataChecks { Confirmed = [1] }));
        s.For(1);
        s.AskSwitchover(to: s[1]);
        s.Until("n1 leads", () => s.Leads(s[1], 2));
    });

    /// <summary>Commits a transaction that these nodes cannot apply.</summary>
    public static void StopAppliers(Script s, bool namesTable, params SimNode[] nodes)
    {
        foreach (var node in nodes)
        {
            node.Mysqld.ErrorsNameTable = namesTable;
            node.Mysqld.AddConflict(s.World.UpcomingContent);
        }

        _ = s.Write(s[0]);
    }

    private static void LoseRow(Script s, params SimNode[] nodes)
    {
        var row = s.Write(s[0]).Content;
        s.For(0.5);
        Array.ForEach(nodes, n => n.Mysqld.LoseRow(row));
        SimChecks.Start(s.World);
    }

    private static void DemandRepairsInTurn(Script s)
    {
        for (var step = 0; step < 60; step++)
        {
            s.Demand("RepairsInTurn", s.World.Nodes.Count(n => n.Mysqld.IsBeingRepaired) < 2, "two nodes are repaired at once");
            s.Demand("Undisturbed", s.Writes(seconds: 0.5), "writes stop for a repair");
            s.For(0.08);
        }
    }
}
