using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Administration;

/// <summary>Tables for which an application requests an engine other than InnoDB.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class EngineTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    public async Task Tables_are_created_with_InnoDB_on_all_nodes_and_temporary_tables_work()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        await nodes[0].LeadAsync(acknowledgements: 0);
        _ = await nodes[1].FollowAsync(nodes[0]);
        await using var client = await nodes[0].ClientAsync();
        await client.ExecuteAsync("CREATE DATABASE shop");
        await client.ExecuteAsync("CREATE TABLE shop.old (id INT PRIMARY KEY) ENGINE=MyISAM");
        await client.ExecuteAsync("CREATE TABLE shop.cache (id INT PRIMARY KEY) ENGINE=MEMORY");
        await client.ExecuteAsync("ALTER TABLE shop.old ENGINE=ARCHIVE");
        await client.ExecuteAsync("CREATE TEMPORARY TABLE shop.scratch (id INT) ENGINE=MEMORY");
        await client.ExecuteAsync("INSERT INTO shop.scratch VALUES (1)");
        await client.ExecuteAsync("INSERT INTO shop.old SELECT id FROM shop.scratch");
        var all = (await nodes[0].StatusAsync()).Executed;
        _ = await nodes[1].UntilAsync("all is applied", s => s.Executed.Contains(all));
        foreach (var node in new[] { nodes[0], nodes[1] })
        {
            Assert.Equal("2", await node.ClientReadsAsync(
                "COUNT(*) FROM information_schema.tables WHERE table_schema = 'shop' AND engine = 'InnoDB'"));
            Assert.Equal("1", await node.ClientReadsAsync("id FROM shop.old"));
        }
    }
}
