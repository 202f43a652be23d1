using System.Data.Common;
using System.Globalization;
using System.Text.Json;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Administration;

/// <summary>The commands that show a server's load and its blocking sessions, on a real cluster.</summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class QueriesStoryTests(SandboxCluster cluster)
{
    [Fact]
    public async Task Queries_shows_the_costliest_statements_and_the_blocking_session_and_kill_ends_it()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        foreach (var sql in (string[])["CREATE DATABASE IF NOT EXISTS load_story",
            "CREATE TABLE IF NOT EXISTS load_story.stock (id INT PRIMARY KEY, n INT)",
            "REPLACE INTO load_story.stock VALUES (1, 1), (2, 2)"])
        {
            _ = await cluster.DoAsync(leader, sql, within: 20);
        }

        var (holder, waiter) = (await cluster.ConnectAsync(leader, within: 10), await cluster.ConnectAsync(leader, within: 10));
        try
        {
            _ = await SqlClient.DoAsync(waiter, "USE load_story", within: 10);
            _ = await SqlClient.DoAsync(waiter, "DO (SELECT SUM(n + SLEEP(1.5)) FROM stock WHERE n <> 4711)", within: 20);
            _ = await SqlClient.DoAsync(holder, "START TRANSACTION", within: 10);
            _ = await SqlClient.DoAsync(holder, "UPDATE load_story.stock SET n = 4712 WHERE id = 1", within: 10);
            var waits = SqlClient.DoAsync(waiter, "UPDATE stock SET n = 4713 WHERE id = 1", within: 60);

            var load = await WaitForLoadAsync(seen => seen.GetProperty("blocked").GetArrayLength() > 0, "--by", "mean");
            var all = load.GetProperty("statements").EnumerateArray().ToList();
            Assert.Equal(all.OrderByDescending(s => s.GetProperty("meanMilliseconds").GetDouble()), all);
            var slowest = all.Single(s => s.GetProperty("text").GetString()!.Contains("SLEEP", StringComparison.OrdinalIgnoreCase));
            Assert.Equal("load_story", slowest.GetProperty("schema").GetString());
            Assert.True(slowest.GetProperty("meanMilliseconds").GetDouble() > 2000, slowest.ToString());
            Assert.All(all, s => Assert.DoesNotContain("471", s.GetProperty("text").GetString(), StringComparison.Ordinal));
            var blocked = load.GetProperty("blocked").EnumerateArray().Single(b => b.GetProperty("on").GetString() == "load_story.stock");
            var blocker = blocked.GetProperty("blocks").GetProperty("id").GetInt64();
            Assert.Equal(await IdOfAsync(holder), blocker);

            var shown = await MysqlhaProgram.RunAsync("queries");
            Assert.Equal(0, shown.Exit);
            Assert.Contains(string.Create(CultureInfo.InvariantCulture, $"session {blocker}/"), shown.Output, StringComparison.Ordinal);
            var killed = await MysqlhaProgram.RunAsync("kill-session", blocker.ToString(CultureInfo.InvariantCulture));
            Assert.True(killed.Exit == 0, killed.Errors);
            _ = await waits;
            Assert.Equal([4713], await cluster.ReadAsync(leader, "SELECT n FROM load_story.stock WHERE id = 1"));
        }
        finally
        {
            SqlClient.Abandon(holder);
            SqlClient.Abandon(waiter);
            _ = await cluster.DoAsync(leader, "DROP DATABASE load_story", within: 20);
        }
    }

    [Fact]
    public async Task The_clusters_own_sessions_and_statements_are_excluded()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var own = (await cluster.ReadAsync(
            leader, "SELECT ID FROM performance_schema.processlist WHERE COMMAND LIKE 'Binlog Dump%' LIMIT 1"))[0];
        var refused = await MysqlhaProgram.RunAsync("kill-session", own.ToString(CultureInfo.InvariantCulture));
        Assert.Equal(4, refused.Exit);
        Assert.Contains("not-a-client", refused.Errors, StringComparison.Ordinal);
        Assert.Contains("no-session", (await MysqlhaProgram.RunAsync("kill-session", "987654321")).Errors, StringComparison.Ordinal);

        foreach (var node in SandboxCluster.Numbers)
        {
            var load = Read(await MysqlhaProgram.RunAsync("queries", $"{node}", "--top", "100", "--json"));
            Assert.All(load.GetProperty("statements").EnumerateArray(), s => Assert.True(
                s.GetProperty("schema").ValueKind == JsonValueKind.String
                    || s.GetProperty("text").GetString()!.Contains("` . `", StringComparison.Ordinal),
                s.GetRawText()));
        }
    }

    private static Task<JsonElement> WaitForLoadAsync(Func<JsonElement, bool> wanted, params string[] options) => Eventually.ReadAsync(
        "the server reports the expected load", async () => Read(await MysqlhaProgram.RunAsync(["queries", "--json", .. options])), wanted);

    private static JsonElement Read((int Exit, string Output, string Errors) run)
    {
        Assert.True(run.Exit == 0, run.Errors);
        return JsonElement.Parse(run.Output).GetProperty("load");
    }

    private static async Task<long> IdOfAsync(DbConnection connection) =>
        (await Column.ReadAsync(connection, "SELECT CONNECTION_ID()", value => Convert.ToInt64(value, CultureInfo.InvariantCulture)))[0];
}
