using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>Account statements that arrive while no follower is connected.</summary>
internal static class AccountScenarios
{
    public static readonly Scenario FollowersReturn = new("an account statement waits until a follower is back", 3, s =>
    {
        var life = s[0].Mysqld.Life;
        s.Step("the followers' servers are down", () => s.AllBut(0).ToList().ForEach(Script.BreakMysqld));
        s.For(0.1);
        var statement = s.ChangeAccount(s[0]);
        s.For(2);
        s.Step("they can start again", () => s.AllBut(0).ToList().ForEach(n => n.Mysqld.CannotStart = false));
        _ = s.Within("the client has its answer", () => statement.Ok is not null, seconds: 40);
        s.Demand("TheHealthyLive", statement.Ok == true && s[0].Mysqld.Life == life, "the leader was killed for an account statement");
    });

    /// <summary>n2 has moved to n1, so only n1 can acknowledge. It loses its connection just when the statement begins.</summary>
    public static readonly Scenario DuringSwitchover = new("a commit that keeps the next leader out does not stop all writes", 3, s =>
    {
        s[0].Mysqld.BeginStatement();
        s.For(1);
        s.AskSwitchover(to: s[1]);
        s.Until("n2 follows n1", () => Script.Follows(s[2], s[1]));
        s.For(0.5);
        s.CutData(s[0], s[1]);
        _ = s.ChangeAccount(s[0]);
        s.Until("nobody is attached", () => s[0].Mysqld.Dumps.Count == 0);
        s.HealData(s[0], s[1]);
        _ = s.Within("the next epoch is open", () => s.Opened(2), seconds: 4);
        s.Demand("MajorityLeads", s.Opened(2), "no follower can log in, and n0 still leads");
        s.DemandLeader(10, s[0], s[1], s[2]);
    });

    /// <summary>The client sends its statement again whenever it fails, as a deployment does.</summary>
    public static readonly Scenario FollowerReplaced = new("a waiting account statement does not keep a new machine from counting", 3, s =>
    {
        s.Ask(s.Controller!, new MaintenanceRequest(0, s[2].Id, 600_000, "a new disk"));
        s.Until("all know it", () => s.World.Nodes.All(n => n.Core!.State.Maintenance.ContainsKey(s[2].Id)));
        s[2].KillMysqld("shut down", byShutdown: true);
        s.Step("n1's machine is destroyed", s[1].Retire);
        s.Until("account statements wait", () => s[0].Mysqld.AccountGate.Mode == AccountStatementMode.Wait, seconds: 20);
        var statement = s.ChangeAccount(s[0]);
        s.World.AddNode(inPlaceOf: s[1]).StartAgent();
        _ = s.Within("the statement is acknowledged", Acknowledged, seconds: 40);
        s.Demand("MajorityLeads", statement.Ok == true, "a new machine is there, and never acknowledges a commit");
        s.Ask(s.Controller!, new MaintenanceRequest(0, s[2].Id, null, null));

        bool Acknowledged()
        {
            if (statement.Ok == false)
            {
                s.For(0.2);
                statement = s.ChangeAccount(s[0]);
            }

            return statement.Ok == true;
        }
    });
}
