using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Runtime;

/// <summary>What the kernel shows of a server that starts, of its applier, and of its clients.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class OwnJobTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const int Rows = 20_000;
    private const string Waits = "SELECT COUNT(*) AS n FROM information_schema.PROCESSLIST WHERE STATE LIKE '%table metadata lock'";

    [Fact]
    public async Task A_blocked_applier_shows_no_work_on_a_busy_server_and_an_index_and_a_start_show_theirs()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await leader.LeadAsync(acknowledgements: 0);
        await leader.ClientDoesAsync(
            "CREATE DATABASE t",
            "CREATE TABLE t.page (id INT PRIMARY KEY, url VARCHAR(200))",
            "CREATE TABLE t.other (url VARCHAR(200), id SERIAL)",
            $"SET SESSION cte_max_recursion_depth = {Rows}",
            $"INSERT t.page WITH RECURSIVE n AS (SELECT 1 AS i UNION ALL SELECT i + 1 FROM n WHERE i < {Rows})"
                + " SELECT i, SHA2(i, 512) FROM n");
        _ = await follower.FollowAsync(leader);
        await AppliesAllAsync(follower, leader);
        long? Applier() => ProcessUsage.WorkOfApplier(follower.Mysqld.Pid).AsJob("applying").Counter;

        await using var reader = await follower.ClientAsync();
        await using var agent = await follower.AgentAsync();
        await reader.ExecuteAsync("BEGIN; SELECT COUNT(*) FROM t.page WHERE id = 1");
        await leader.ClientDoesAsync("ALTER TABLE t.page ADD INDEX (url)");
        await Eventually.HoldsAsync("the applier waits", async () => (await agent.RowAsync(Waits)).Number("n") == 1, seconds: 60);
        var blocked = Applier();
        var process = ProcessUsage.WorkOf(follower.Mysqld.Pid).FileBytes;

        await leader.ClientDoesAsync("INSERT t.other (url) SELECT url FROM t.page");
        var sent = (await leader.StatusAsync()).Executed;
        _ = await follower.UntilAsync("the receiver has written the rows", status => status.Received.Contains(sent));
        await reader.ExecuteAsync("SELECT url FROM t.page ORDER BY REVERSE(url)");
        Assert.True(ProcessUsage.WorkOf(follower.Mysqld.Pid).FileBytes > process + (1 << 20));
        Assert.Equal(blocked, Applier());

        await reader.ExecuteAsync("COMMIT");
        await AppliesAllAsync(follower, leader);
        Assert.True(Applier() > blocked);

        await AssertAClientsThreadShowsItsFilesAsync(leader);

        await follower.KillAsync();
        Assert.Null(MysqldProcess.ProgressOfStart(follower.Options));
        await follower.StartAgainAsync();
        Assert.True(MysqldProcess.ProgressOfStart(follower.Options) is { Phase: "starting mysqld", Counter: > 0 });
    }

    private static async Task AssertAClientsThreadShowsItsFilesAsync(TestNode node)
    {
        await using var client = await node.ClientAsync();
        await using var agent = await node.AgentAsync();
        await client.ExecuteAsync("BEGIN; SELECT id FROM t.page LIMIT 1");
        var thread = Assert.Single(await DiskUser.AllAsync(agent)).Thread;
        var before = ProcessUsage.WrittenBy(node.Mysqld.Pid, thread);
        await client.ExecuteAsync("INSERT t.other (url) SELECT url FROM t.page");
        Assert.True(ProcessUsage.WrittenBy(node.Mysqld.Pid, thread) > before + (1 << 20));
        Assert.False(Assert.Single(await DiskUser.AllAsync(agent)).SendsRows);

        var reading = client.ExecuteAsync("SELECT id, SLEEP(IF(id = 3, 600, 0)) FROM t.page");
        async Task<bool> SleepsAsync() => await DiskUser.AllAsync(agent) is [{ State: "User sleep", SendsRows: true }];
        await Eventually.HoldsAsync("a running statement shows its rows", SleepsAsync, seconds: 60);
        await Kills.StatementAsync(agent, Assert.Single(await DiskUser.AllAsync(agent)).Session.Id);
        _ = await Assert.ThrowsAnyAsync<DbException>(() => reading);
    }

    private static async Task AppliesAllAsync(TestNode follower, TestNode leader)
    {
        var all = (await leader.StatusAsync()).Executed;
        _ = (await follower.Server.WaitForAsync(all, TestNode.Within(120))).OrThrow();
    }
}
