using System.Data.Common;
using System.Globalization;
using MySqlHa.Connections;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Failover;

/// <summary>Writes that MySQL allows on read-only nodes, as made by transaction managers and reporting jobs.</summary>
[Collection(AgentCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class ErrantStoryTests : OwnCluster
{
    private const double Timeout = 120; // on a busy machine
    private static readonly int[] Lasts = [181, 182, 183];
    private AgentNode _leader = null!;

    public override async ValueTask InitializeAsync()
    {
        AddNodes(Lasts);
        _leader = await StartAllAsync();
        await DoAsync(_leader, "CREATE DATABASE t", "CREATE TABLE t.xa (n INT PRIMARY KEY)", "INSERT INTO t.xa VALUES (0)");
    }

    [Fact]
    public async Task Errant_transactions_on_followers_block_no_failover_force_no_clone_and_lose_no_row()
    {
        var followers = Nodes.Where(n => n != _leader).ToArray();
        await PrepareAsync(1, 2, 3, 4);
        var files = Nodes.Select(FileOf).ToList();

        await DoAsync(followers[0], "XA COMMIT '1'", "XA COMMIT '3'");
        await DoAsync(followers[1], "XA ROLLBACK '2'", "XA COMMIT '4'");
        _ = await TryAsync(_leader, "XA COMMIT '3'"); // what a transaction manager does next
        await Task.WhenAll(followers.Select(f => DoAsync(f, "CREATE TEMPORARY TABLE t.report (i INT)", "ANALYZE TABLE t.report")));
        await _leader.KillAsync();

        await followers[0].UntilAsync(
            "another leads", async () => await followers[0].LeaderAsync() is { Length: > 0 } host && host != _leader.Host, Timeout);
        var next = Nodes.Single(n => n.Host == followers[0].LeaderAsync().GetAwaiter().GetResult());
        // MySQL 8.4 leaves this folder after rolling back a CREATE DATABASE.
        _ = Directory.CreateDirectory(Path.Combine(_leader.MysqlDirectory, "late"));
        _leader.Start();
        await next.UntilAsync("all follow", FollowAsync, Timeout);
        await DoAsync(next, "CREATE DATABASE late");
        await ExpectRowsAsync("0 1 3 4");
        foreach (var node in Nodes)
        {
            await node.UntilAsync(
                "it has the new schema", async () => (await node.ReadAsync("SHOW DATABASES LIKE 'late'")).Count == 1, Timeout);
        }

        Assert.Equal(files, Nodes.Select(FileOf));
    }

    [Fact]
    public async Task Each_XA_transaction_that_was_committed_around_a_switchover_is_committed()
    {
        const int many = 60;
        await PrepareAsync([.. Enumerable.Range(1, many)]);
        var next = Nodes.First(n => n != _leader);
        var switchover = next.TryCliAsync("switchover", "--to", next.Host);
        var confirmed = 0;
        foreach (var number in Enumerable.Range(1, many))
        {
            // A transaction manager commits on the host it knows. Without a reply it retries on the next leader, which may already have the
            // commit.
            confirmed += await TryAsync(_leader, $"XA COMMIT '{number}'") ? 1 : 0;
        }

        // On a busy machine another node may end up as leader. Confirmed commits must survive in any case.
        _ = await switchover;
        Assert.InRange(confirmed, 1, many);
        await next.UntilAsync(
            "there is a leader",
            async () => await next.LeaderAsync() is { Length: > 0 } host && (next = Nodes.Single(n => n.Host == host)) is not null,
            Timeout);
        await next.UntilAsync("all follow", FollowAsync, Timeout);
        foreach (var number in Enumerable.Range(1, many))
        {
            _ = await TryAsync(next, $"XA COMMIT '{number}'");
        }

        await ExpectRowsAsync(string.Join(' ', Enumerable.Range(0, many + 1)));
    }

    [Fact]
    public async Task A_failover_with_prepared_transactions_of_readers_kills_no_mysqld_and_starts_a_new_log()
    {
        var followers = Nodes.Where(n => n != _leader).ToArray();
        await DoAsync(_leader, "CREATE TABLE t.read (note LONGTEXT)", "INSERT INTO t.read VALUES (REPEAT('x', 2000000))");
        await PrepareAsync(1);
        foreach (var follower in followers)
        {
            await DoAsync(follower, "XA START 'r'", "SELECT COUNT(*) FROM t.read", "XA END 'r'", "XA PREPARE 'r'");
        }

        await DoAsync(_leader, "ALTER TABLE t.read ADD n INT");
        var logs = followers.Select(LogsOf).ToList();
        await _leader.KillAsync();
        var host = "";
        await followers[0].UntilAsync(
            "another leads", async () => (host = await followers[0].LeaderAsync()) != "" && host != _leader.Host, Timeout);
        var next = Array.FindIndex(followers, n => n.Host == host);
        await followers[next].UntilAsync(
            "the writer's transaction is committed", () => TryAsync(followers[next], "XA COMMIT '1'"), Timeout);
        Assert.Contains("the prepared XA transaction ‹X'72'", followers[next].Printed, StringComparison.Ordinal);
        Assert.All(followers, n => Assert.DoesNotContain("killing mysqld", n.Printed, StringComparison.Ordinal));
        await followers[next].UntilAsync("it has a new log", () => Task.FromResult(LogsOf(followers[next]) > logs[next]), Timeout);
        _leader.Start();
        await ExpectRowsAsync("0 1");

        static int LogsOf(AgentNode node) => Directory.GetFiles(node.MysqlDirectory, "binlog.0*").Length;
    }

    [Fact]
    public async Task Followers_that_cannot_apply_a_row_are_repaired_from_the_leader()
    {
        var followers = Nodes.Where(n => n != _leader).ToArray();
        await ExpectRowsAsync("0");
        await Task.WhenAll(followers.Select(n => PlantAsync(n, "INSERT INTO t.xa VALUES (1), (99)")));

        await DoAsync(_leader, "INSERT INTO t.xa VALUES (1)");
        await Task.WhenAll(followers.Select(n => n.UntilPrintedAsync("tables are repaired from the leader: t.xa", Timeout)));
        await _leader.UntilAsync("writes work again", () => TryAsync(_leader, "REPLACE INTO t.xa VALUES (2)"), Timeout);
        await ExpectRowsAsync("0 1 2");
    }

    [Fact]
    public async Task Followers_that_cannot_apply_a_statement_stop_acknowledging_and_are_cloned()
    {
        const string acknowledges =
            "SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Rpl_semi_sync_replica_status'";
        var followers = Nodes.Where(n => n != _leader).ToArray();
        await ExpectRowsAsync("0");
        await _leader.RunCliAsync("pause"); // a clone would end the state before the test sees it
        foreach (var follower in followers)
        {
            await PlantAsync(follower, "CREATE DATABASE twice; INSERT INTO t.xa VALUES (99)");
            Assert.Equal(["ON"], await follower.ReadAsync(acknowledges));
        }

        await DoAsync(_leader, "CREATE DATABASE twice");
        foreach (var follower in followers)
        {
            await follower.UntilPrintedAsync("this node acknowledges nothing", Timeout);
            await follower.UntilAsync("it does not acknowledge", async () => await follower.ReadAsync(acknowledges) is ["OFF"], Timeout);
        }

        await _leader.RunCliAsync("resume");
        await _leader.UntilAsync("writes work again", () => TryAsync(_leader, "REPLACE INTO t.xa VALUES (2)"), Timeout);
        await ExpectRowsAsync("0 2");
    }

    /// <summary>Changes a follower's data without its binary log.</summary>
    private static async Task PlantAsync(AgentNode node, string sql)
    {
        await using var connection = (await RewindStoryTests.ConnectAsAgentAsync(node.MysqlDirectory)).Connection;
        await connection.ExecuteAsync($"SET GLOBAL super_read_only = OFF; SET sql_log_bin = 0; {sql}; SET GLOBAL super_read_only = ON");
    }

    private static async Task DoAsync(AgentNode node, params string[] statements)
    {
        await using var connection = await node.ConnectAsync(3306, within: 10);
        foreach (var sql in statements)
        {
            await connection.ExecuteAsync(sql).WaitAsync(TimeSpan.FromSeconds(20));
        }
    }

    /// <summary>Returns false if the statement was refused or got no reply.</summary>
    private static async Task<bool> TryAsync(AgentNode node, string sql)
    {
        try
        {
            await DoAsync(node, sql);
            return true;
        }
        catch (Exception e) when (e is DbException or TimeoutException or IOException)
        {
            return false;
        }
    }

    /// <summary>Prepares XA transactions on the leader and waits until all nodes have them.</summary>
    private async Task PrepareAsync(params int[] numbers)
    {
        foreach (var n in numbers)
        {
            await DoAsync(_leader, $"XA START '{n}'", $"INSERT INTO t.xa VALUES ({n})", $"XA END '{n}'", $"XA PREPARE '{n}'");
        }

        await DoAsync(_leader, "CREATE TABLE t.prepared (i INT)");
        foreach (var node in Nodes)
        {
            await node.UntilAsync(
                "it has all", async () => (await node.ReadAsync("SHOW TABLES FROM t LIKE 'prepared'")).Count == 1, Timeout);
        }
    }

    private async Task ExpectRowsAsync(string rows)
    {
        foreach (var node in Nodes)
        {
            _ = await node.UntilAsync($"it has the rows {rows}", () => RowsAsync(node), held => held == rows, Timeout / 2);
        }

        static async Task<string> RowsAsync(AgentNode node) =>
            string.Join(' ', await node.ReadAsync("SELECT CAST(n AS CHAR) FROM t.xa ORDER BY n"));
    }

    private async Task<bool> FollowAsync() => await Nodes[1].FollowersAsync() == 2;

    /// <summary>Identifies a data file, to detect a clone, which replaces the files.</summary>
    private static string FileOf(AgentNode node) =>
        string.Create(CultureInfo.InvariantCulture, $"{node.Host} {RewindStoryTests.FileNumber(node.MysqlDirectory)}");
}
