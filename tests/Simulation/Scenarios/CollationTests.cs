using MySqlHa.Tests.Simulator;
using Xunit;

namespace MySqlHa.Tests.Simulation.Scenarios;

public sealed class CollationTests
{
    [Fact]
    public void Every_node_keeps_the_default_collation_of_the_first_leader()
    {
        var s = new Script(3, 1, null, verbose: false);
        s[0].Mysqld.Clone = s[0].Mysqld.Clone with { CharacterSet = "utf8mb3", Collation = "utf8mb3_general_ci" };
        s.Found();
        s.AskSwitchover(to: s[1]);
        s.Until("n1 leads", () => s.Leads(s[1], 2));
        s.World.AddNode().StartAgent();
        s.For(8);
        Assert.All(s.World.Nodes, node => Assert.Equal("utf8mb3_general_ci", node.Disk.Local.Collation));
    }
}
