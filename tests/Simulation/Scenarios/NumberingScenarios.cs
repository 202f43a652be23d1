using MySqlHa.Core;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;

namespace MySqlHa.Tests.Simulation.Scenarios;

/// <summary>R29: n0 has numbered the rows of a table, and the others have not proved their ids. The scripts stand for the checks.</summary>
internal static class NumberingScenarios
{
    private static readonly TableName Aside = UnprovedTable.AsideNames(SimMysqld.Table).First();

    public static readonly Scenario Announced = new("readers leave before the followers apply a numbering", 3, s =>
    {
        var numbering = s[0].Core!.View(s[0].LocalNow).Member(s[0].Id)!.Executed;
        s.AllBut(0).ToList().ForEach(n => n.Step(new ChecksNoted(new DataChecks { Numbered = GtidSet.Empty })));
        s[0].Step(new ChecksNoted(new DataChecks { Numbered = numbering }));
        s.For(0.1);
        s.Demand(
            "RoutesToTheOpen", s.AllBut(0).All(n => n.Core!.Routes.Readers.IsEmpty), "readers are sent to a node that will number rows");
        s[1].Step(new ChecksNoted(new DataChecks { Numbered = numbering }));
        s.Until("n1 alone is read", () => s[2].Core!.Routes.Readers is [var one] && one.Node == s[1].Id);
        s[2].Step(new ChecksNoted(DataChecks.None));
        s.Until("a node that does not say is read too", () => s[0].Core!.Routes.Readers.Length == 2);
    });

    public static readonly Scenario Failover = new("followers with other ids serve no reader, but take over", 3, s =>
    {
        Note(s.AllBut(0), new UnprovedTable(SimMysqld.Table));
        s.For(0.1);
        s.Demand("RoutesToTheOpen", s[0].Core!.Routes.Readers.IsEmpty, "readers are sent to a node whose ids are not proved");
        s.AllBut(0).ToList().ForEach(n => n.Step(new DefectFound(DataDefect.OfTable(SimMysqld.Table, "a row has another id"))));
        s[0].LosePower();
        s.Demand("MajorityLeads", s.Within("a follower leads", () => s.AllBut(0).Any(Script.Writable), 10), "one table stops all writes");
        s.AllBut(0).ToList().ForEach(n => n.Step(new ChecksNoted(DataChecks.None)));
    });

    public static readonly Scenario HandBack = new("the node with the right ids leads again", 3, s =>
    {
        s.AskSwitchover(to: s[1]);
        s.Until("n1 leads", () => s.Leads(s[1], 2));
        Note(s.AllBut(0), new UnprovedTable(Aside));
        s[0].Step(new ChecksNoted(new DataChecks { Held = [new HeldTable(Aside, SimMysqld.Table)] }));
        s.Demand("Answered", s.Within("n0 leads", () => s.Leads(s[0], 3), 10), "the table stays set aside");
    });

    public static readonly Scenario OnlyCopy = new("the node with the right ids is not cloned", 3, s =>
    {
        var numbering = s[0].Core!.View(s[0].LocalNow).Member(s[0].Id)!.Executed;
        s.AskSwitchover(to: s[1]);
        s.Until("n1 leads", () => s.Leads(s[1], 2));
        Note(s.AllBut(0), new UnprovedTable(Aside, numbering));
        s.For(0.5);
        s[0].Step(new DefectFound(new DataDefect("a schema is missing") { Differs = true, NeedsClone = true }));
        s.For(5);
        s.Demand("NothingLost", s[0].Mysqld.Clones == 0, "a clone has replaced the only right ids");
        s.AllBut(0).ToList().ForEach(n => n.Step(new ChecksNoted(DataChecks.None)));
        s.Until("n0 is cloned", () => s[0].Mysqld.Clones > 0);
    });

    private static void Note(IEnumerable<SimNode> nodes, UnprovedTable table) =>
        nodes.ToList().ForEach(node => node.Step(new ChecksNoted(new DataChecks { Unproved = [table] })));
}
