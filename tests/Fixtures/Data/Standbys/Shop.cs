using System.Data.Common;
using System.Text.Json.Nodes;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using Xunit;

namespace MySqlHa.Tests.Fixtures.Standbys;

/// <summary>The data of a <see cref="RegionPair"/>, and the checks of it by SQL.</summary>
internal static class Shop
{
    public const int Chains = 10;

    public const string Entries = "SELECT id FROM shop.entries";

    /// <summary>The answer changes when a server's data is replaced by a copy.</summary>
    public const string Origin = "SELECT @@server_uuid, @@global.gtid_purged";

    public static readonly string Tables = $"""
        CREATE DATABASE shop;
        CREATE TABLE shop.totals (writer INT PRIMARY KEY, n BIGINT NOT NULL DEFAULT 0, newest BIGINT NOT NULL DEFAULT 0);
        CREATE TABLE shop.entries (id BIGINT PRIMARY KEY, writer INT, n BIGINT, earlier BIGINT, UNIQUE (writer, n));
        CREATE TABLE shop.notes (name VARCHAR(64) PRIMARY KEY);
        CREATE TABLE shop.files (id BIGINT AUTO_INCREMENT PRIMARY KEY, content VARBINARY(1000));
        INSERT shop.totals (writer) VALUES {string.Join(", ", Enumerable.Range(0, Chains).Select(writer => $"({writer})"))}
        """;

    /// <summary>A transaction that depends on the writer's previous one. Two writable sides would give two entries one number.</summary>
    public static string Entry(int writer, long id) =>
        $"BEGIN; UPDATE shop.totals SET n = n + 1 WHERE writer = {writer};"
        + $" INSERT shop.entries SELECT {id}, writer, n, newest FROM shop.totals WHERE writer = {writer};"
        + $" UPDATE shop.totals SET newest = {id} WHERE writer = {writer}; COMMIT";

    /// <summary>Statements that fail in any other order.</summary>
    public static string Ddl(long id) =>
        $"CREATE TABLE shop.t{id} (a INT PRIMARY KEY); INSERT shop.t{id} VALUES (1); ALTER TABLE shop.t{id} ADD b BIGINT;"
        + $" UPDATE shop.t{id} SET b = {id}; INSERT shop.notes SELECT CONCAT('ddl ', b) FROM shop.t{id}; DROP TABLE shop.t{id}";

    /// <summary>One transaction that cannot be compressed.</summary>
    public static string Files(int megabytes) =>
        "INSERT shop.files (content) WITH RECURSIVE s (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s WHERE n < 500)"
        + $" SELECT RANDOM_BYTES(1000) FROM s a, s b WHERE a.n <= {megabytes * 2}";

    public static string Note(string name) => $"INSERT shop.notes VALUES ('{name}')";

    public static string CountOf(string note) => $"SELECT COUNT(*) FROM shop.notes WHERE name = '{note}'";

    public static async Task UntilEqualAsync(Region primary, Region standby, double seconds = 300)
    {
        var mark = $"{Guid.NewGuid():N}";
        await primary.DoAsync(Note(mark));
        await primary.UntilRowAsync(CountOf(mark), "1", seconds);
        await standby.UntilRowAsync(CountOf(mark), "1", seconds);
        var expected = await ChecksumsAsync(primary, primary.Nodes[0]);
        foreach (var region in new[] { primary, standby })
        {
            foreach (var node in region.Nodes)
            {
                List<string> found = [];
                await region.UntilAsync($"{node.Name} can be read", async () =>
                {
                    found = await ChecksumsAsync(region, node);
                    return true;
                });
                Assert.Equal(expected, found);
            }
        }
    }

    /// <param name="port">Null: that of mysqld.</param>
    public static async Task AssertReadOnlyAsync(Region region, int? port = null)
    {
        foreach (var node in region.Nodes)
        {
            await using var connection = await region.ConnectAsync(node, port ?? node.MysqlPort);
            var refusal = await Assert.ThrowsAnyAsync<DbException>(() => SqlClient.DoAsync(connection, Note("refused"), within: 60));
            Assert.Equal(WriterGroup.ReadOnlyError, MysqlDriver.ErrorNumber(refusal));
        }
    }

    /// <summary>Checks that a former primary lists one transaction for each entry that only it has. Returns their number.</summary>
    public static async Task<int> AssertListsLostAsync(Region former, Region successor)
    {
        await former.UntilViewAsync("it lists the lost transactions", view => view.Standby?.Lost is not null);
        await former.UntilRowAsync("SELECT @@global.read_only", "1");
        var status = await former.TryAsync("status", "--json");
        var listed = GtidSet.Parse((string)JsonNode.Parse(status.Output)!["standby"]!["lost"]!["transactions"]!);
        var rest = await former.NumbersAsync(Entries);
        rest.ExceptWith(await successor.NumbersAsync(Entries));

        Assert.Equal(rest.Count, listed.Count);
        Assert.Equal(["1"], await former.ReadAsync($"SELECT GTID_SUBSET('{listed}', @@global.gtid_executed)"));
        Assert.Equal(
            ["1"], await successor.ReadAsync($"SELECT GTID_SUBSET('{listed}', GTID_SUBTRACT('{listed}', @@global.gtid_executed))"));
        await AssertReadOnlyAsync(former);
        return rest.Count;
    }

    private static async Task<List<string>> ChecksumsAsync(Region region, ClusterNode node)
    {
        var tables = await region.ReadAsync(
            "SELECT CONCAT('shop.', TABLE_NAME) FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'shop' ORDER BY 1", node);
        return await region.ReadAsync($"CHECKSUM TABLE {string.Join(", ", tables)}", node);
    }
}
