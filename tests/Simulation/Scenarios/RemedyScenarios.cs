using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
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

    public static readonly Scenario LastCommitsOnLaggard = new("a follower that is far behind alone has the last commits", 3, s =>
    {
        LoseLeaderAfterCommitsOnLaggard(s);
        s.Demand("WritesReturn", s.Within("n1 leads", () => s.Leads(s[1], 2), 4), "the failover waits for the backlog of n2");
        s[2].Mysqld.ApplierStalled = false;
        s[2].Mysqld.Apply();
    });

    public static readonly Scenario LossAcceptedDuringFetch = new("a loss is accepted while the last commits are fetched", 3, s =>
    {
        s.MakeController(s[2]);
        LoseLeaderAfterCommitsOnLaggard(s, commits: 1);
        s.Until("n1 has promised", () => Script.Promised(s[1], 1));
        s[1].Mysqld.SlowStatements = TimeSpan.FromSeconds(0.3);
        s.Until("n1 fetches", () => s[1].Core!.MysqldWork.Role == MysqldRole.None);
        s.Ask(s[2], new FailoverRequest(0, s[1].Id, AcceptDataLoss: true));
        s.Until("an epoch is opened", () => s.Opened(2));
        s[1].Mysqld.SlowStatements = TimeSpan.Zero;
        s[2].Mysqld.ApplierStalled = false;
        s[2].Mysqld.Apply();
        var writes = s.Writes(15);
        s.Demand("Undisturbed", s[2].Mysqld.Clones == 0, "n2 takes the fetched commit for an extra one");
        s.Demand("WritesReturn", writes, "nobody can write");
    });

    public static void LoseLeaderAfterCommitsOnLaggard(Script s, int commits = 5)
    {
        s.Step("n2 falls behind", () => s[2].Mysqld.ApplierStalled = true);
        var backlog = s.Write(s[0]);
        s.Until("n1 has applied the backlog", () => backlog.Ok == true && s[1].Mysqld.Executed.Contains(s[0].Mysqld.Executed));
        for (var i = 0; i < commits; i++)
        {
            _ = s.WriteReceivedBy(s[0], s[2]);
        }

        s.Step("n0 is lost", s[0].LosePower);
    }
}
