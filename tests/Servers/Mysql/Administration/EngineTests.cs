using MySqlHa.Connections;
using MySqlHa.Supervision;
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
    public async Task Tables_become_InnoDB_on_all_nodes_unless_their_engine_has_its_own_meaning()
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

        // Tables of engines with a meaning of their own go, but no row.
        await client.ExecuteAsync("SET sql_mode = ''; CREATE TABLE shop.both (id INT PRIMARY KEY) ENGINE=MERGE UNION=(shop.old)");
        await client.ExecuteAsync("CREATE TABLE shop.sink (id INT PRIMARY KEY) ENGINE=BLACKHOLE; ALTER TABLE shop.old ENGINE=MERGE");
        await client.ExecuteAsync("CREATE TABLE shop.far (id INT PRIMARY KEY) ENGINE=FEDERATED; INSERT INTO shop.far VALUES (7)");
        await client.ExecuteAsync("CREATE TABLE IF NOT EXISTS shop.maybe (id INT PRIMARY KEY) ENGINE=BLACKHOLE");

        // These create nothing.
        await client.ExecuteAsync("CREATE TABLE IF NOT EXISTS shop.maybe (id INT PRIMARY KEY) ENGINE=BLACKHOLE");
        await client.ExecuteAsync("CREATE TABLE IF NOT EXISTS shop.old (id INT PRIMARY KEY) ENGINE=BLACKHOLE");
        await client.ExecuteAsync("CREATE TABLE IF NOT EXISTS shop.cache (id INT PRIMARY KEY) ENGINE=MERGE");
        var refused = new EngineLog(nodes[0].Options.DataDirectory).ReadNewest(TestNode.Within(40)).Where(one => one.IsRefused);
        var notes = await nodes[0].Server.RefuseTablesAsync(refused.Select(one => (one.Table, one.Engine)), TestNode.Within(40));
        Assert.Equal(["shop.both", "shop.sink", "shop.far", "shop.maybe"], notes.OrThrow().Select(note => note.Split(' ')[2]));
        var aside = await nodes[0].ClientReadsAsync("table_name FROM information_schema.tables WHERE table_name LIKE 'far_refused%'");
        Assert.Equal("7", await nodes[0].ClientReadsAsync($"id FROM shop.{aside}"));
        await client.ExecuteAsync($"DROP TABLE shop.{aside}");

        var all = (await nodes[0].StatusAsync()).Executed;
        _ = await nodes[1].UntilAsync("all is applied", s => s.Executed.Contains(all));
        foreach (var node in new[] { nodes[0], nodes[1] })
        {
            Assert.Equal("InnoDB,InnoDB", await node.ClientReadsAsync(
                "GROUP_CONCAT(engine) FROM information_schema.tables WHERE table_schema = 'shop'"));
            Assert.Equal("1", await node.ClientReadsAsync("id FROM shop.old"));
        }
    }
}
