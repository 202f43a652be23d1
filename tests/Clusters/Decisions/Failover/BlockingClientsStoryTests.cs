using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Applications;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Failover;

/// <summary>
/// Clients that forget their transactions, and clients whose statements take hours, while the leader of a real cluster changes.
/// </summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class BlockingClientsStoryTests(SandboxCluster cluster)
{
    [Fact]
    public async Task Forgotten_transactions_on_both_followers_do_not_block_a_failover()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        await MakeTableAsync(leader, "forgotten");
        var followers = SandboxCluster.Numbers.Where(n => n != leader).ToList();
        var readers = new List<DbConnection>();
        try
        {
            foreach (var follower in followers)
            {
                var reader = await cluster.ConnectAsync(follower, within: 10);
                readers.Add(reader);
                await UntilAsync("the follower has the table", async () => (await cluster.ReadAsync(
                    follower,
                    "SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = 'forgotten' AND table_name = 'orders'"))[0] == 1);
                _ = await SqlClient.DoAsync(reader, "START TRANSACTION", within: 10);
                _ = await Column.ReadAsync(reader, "SELECT COUNT(*) FROM forgotten.orders", value => value);
            }

            _ = await cluster.DoAsync(leader, "ALTER TABLE forgotten.orders ADD note TEXT", within: 30);
            await UntilAsync("explain names the blocking session", async () =>
                (await MysqlhaProgram.RunAsync("explain")).Output.Contains("blocked by session", StringComparison.Ordinal));
            await SandboxProgram.RunAsync("kill-node", $"{leader}");
            var next = (await cluster.OtherServingLeaderAsync(than: leader, within: 25)).LeaderNumber;
            Assert.Equal([1], await cluster.ReadAsync(next, "SELECT COUNT(*) FROM information_schema.columns"
                + " WHERE table_schema = 'forgotten' AND column_name = 'note'"));
        }
        finally
        {
            readers.ForEach(r => SqlClient.Abandon(r));
            await SandboxProgram.RunAsync("start", $"{leader}", "--no-wait");
        }

        _ = await cluster.HealthyAsync(within: 60);
    }

    [Fact]
    public async Task Stalled_runs_of_mysqldump_on_both_followers_do_not_block_a_failover()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        await MakeTableAsync(leader, "dumped");
        _ = await cluster.DoAsync(
            leader, "CREATE TABLE dumped.notes (id INT PRIMARY KEY) SELECT 1 AS id, REPEAT('x', 500000) AS note", within: 20);
        using var terminal = ClusterTerminal.Of(cluster);
        var dumps = new List<StalledDump>();
        try
        {
            foreach (var follower in SandboxCluster.Numbers.Where(n => n != leader))
            {
                await UntilAsync("the follower has the table", async () => (await cluster.ReadAsync(
                    follower, "SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = 'dumped'"))[0] == 3);
                dumps.Add(await StalledDump.StartAsync(terminal, follower, "dumped"));
            }

            _ = await cluster.DoAsync(leader, "INSERT INTO dumped.orders VALUES (2, 1)", within: 20);
            await UntilAsync("explain names the blocking session", async () =>
                (await MysqlhaProgram.RunAsync("explain")).Output.Contains("blocked by session", StringComparison.Ordinal));
            await SandboxProgram.RunAsync("kill-node", $"{leader}");
            var next = (await cluster.OtherServingLeaderAsync(than: leader, within: 25)).LeaderNumber;
            Assert.Equal([2], await cluster.ReadAsync(next, "SELECT COUNT(*) FROM dumped.orders"));

            // The dump on the new leader is incomplete, and its exit code must show that.
            Assert.NotEqual(0, await dumps.Single(d => d.Node == next).FinishAsync());
        }
        finally
        {
            dumps.ForEach(d => d.Dispose());
            await SandboxProgram.RunAsync("start", $"{leader}", "--no-wait");
        }

        _ = await cluster.HealthyAsync(within: 60);
    }

    [Fact]
    public async Task An_account_statement_waits_for_followers_that_restart_and_the_leader_is_not_killed()
    {
        const string Held = "SELECT COUNT(*) FROM performance_schema.metadata_locks WHERE OBJECT_NAME = 'columns_priv'";
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var epoch = await cluster[leader].EpochAsync();
        await using var client = await cluster.ConnectAsync(leader, within: 10);
        var followers = SandboxCluster.Numbers.Where(n => n != leader);
        var kills = Task.WhenAll(followers.Select(n => SandboxProgram.RunAsync("kill-node", $"{n}", "--mysqld")));
        await UntilAsync("account statements wait", async () => await Column.ReadAsync(client, Held, value => value) is [> 0L]);

        _ = await SqlClient.DoAsync(client, "CREATE USER patient", within: 90);
        _ = await kills;
        _ = await cluster.HealthyAsync(within: 60);
        _ = await SqlClient.DoAsync(client, "DROP USER patient", within: 20);
        Assert.Equal(epoch, await cluster[leader].EpochAsync());
    }

    [Fact]
    public async Task A_switchover_leaves_a_long_statement_alone_unless_it_is_forced()
    {
        var began = Stopwatch.GetTimestamp();
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        await MakeTableAsync(leader, "busy");
        var writer = await cluster.ConnectAsync(leader, within: 10);
        var running = SqlClient.DoAsync(writer, "UPDATE busy.orders SET n = 4711 WHERE SLEEP(600) = 0", within: 600);
        await UntilAsync("a dry run names the statement", async () => await MysqlhaProgram.RunAsync("switchover", "--dry-run") is var asked
            && asked.Exit == 4 && asked.Errors.Contains("UPDATE", StringComparison.Ordinal)
            && !asked.Errors.Contains("4711", StringComparison.Ordinal));

        var refused = MysqlhaProgram.RunAsync("switchover");
        while (!refused.IsCompleted)
        {
            _ = await cluster.DoAsync(leader, "INSERT INTO busy.others (n) VALUES (1)", within: 5);
            await Task.Delay(100);
        }

        var (exit, _, errors) = await refused;
        await cluster.AssertAsync(exit == 4 && errors.Contains("UPDATE", StringComparison.Ordinal), $"ended with {exit}: {errors}");
        await cluster.AssertAsync(!running.IsCompleted, "the statement was ended");
        Assert.Equal(leader, (await cluster.StatusAsync()).LeaderNumber);

        var forced = await MysqlhaProgram.RunAsync("switchover", "--force");
        await cluster.AssertAsync(forced.Exit == 0, $"forced, it ended with {forced.Exit}: {forced.Errors}");
        _ = await Record.ExceptionAsync(() => running);
        SqlClient.Abandon(writer);
        Assert.NotEqual(leader, (await cluster.HealthyAsync(within: 40)).LeaderNumber);
        var uptime = (await cluster.ReadAsync(
            leader, "SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Uptime'"))[0];
        await cluster.AssertAsync(
            uptime >= Stopwatch.GetElapsedTime(began).TotalSeconds - 5, $"the old leader's mysqld was restarted {uptime} s ago");
    }

    [Fact]
    public async Task A_prepared_XA_transaction_is_named_and_waited_for_and_outlives_a_forced_switchover()
    {
        const string Named = "the prepared XA transaction ‹X'7431'";
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        await MakeTableAsync(leader, "branches");
        await using (var manager = await cluster.ConnectAsync(leader, within: 10))
        {
            foreach (var statement in (string[])["XA START 't1'", "UPDATE branches.orders SET n = 2", "XA END 't1'", "XA PREPARE 't1'"])
            {
                _ = await SqlClient.DoAsync(manager, statement, within: 10);
            }
        }

        await UntilAsync("a dry run names it", async () => await MysqlhaProgram.RunAsync("switchover", "--dry-run") is (0, var said, _)
            && said.Contains($"would take over {Named}", StringComparison.Ordinal));
        await AssertOutputAsync(4, Named, "switchover", "--grace", "1s");
        _ = await cluster.HealthyAsync(within: 40);
        await AssertOutputAsync(0, "leads epoch", "switchover", "--grace", "1s", "--force");

        var next = (await cluster.OtherServingLeaderAsync(than: leader, within: 25)).LeaderNumber;
        _ = await cluster.DoAsync(next, "XA COMMIT 't1'", within: 20);
        Assert.Equal([2], await cluster.ReadAsync(next, "SELECT n FROM branches.orders"));
    }

    [Fact]
    public async Task Restart_and_reinit_report_a_dump_on_a_follower_and_spare_it_with_the_wait_option()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var follower = SandboxCluster.Numbers.First(n => n != leader);
        var address = SandboxCluster.AddressOf(follower);
        var reader = await cluster.ConnectAsync(follower, within: 10);
        _ = await SqlClient.DoAsync(reader, "START TRANSACTION WITH CONSISTENT SNAPSHOT", within: 10);
        var named = $"session {(await Column.ReadAsync(reader, "SELECT CONNECTION_ID()", value => value))[0]} of";
        await UntilAsync("a dry run names it", async () =>
            (await MysqlhaProgram.RunAsync("restart-mysqld", "--rolling", "--all", "--dry-run"))
                .Output.Contains(named, StringComparison.Ordinal));

        await AssertOutputAsync(4, named, "restart-mysqld", address, "--grace", "0s");
        await AssertOutputAsync(4, named, "reinit", address, "--grace", "1s", "--yes");
        await AssertOutputAsync(4, $"the restart waits for {named}", "restart-mysqld", "--rolling", "--all", "--grace", "1s");
        _ = await SqlClient.DoAsync(reader, "DO 1", within: 10);

        await AssertOutputAsync(0, $"The restart ended {named}", "restart-mysqld", address);
        SqlClient.Abandon(reader);
        _ = await cluster.HealthyAsync(within: 60);
    }

    private async Task AssertOutputAsync(int code, string words, params string[] command)
    {
        var (exit, output, errors) = await MysqlhaProgram.RunAsync(command);
        await cluster.AssertAsync(
            exit == code && (output + errors).Contains(words, StringComparison.Ordinal),
            $"'{string.Join(' ', command)}' ended with {exit}: {output}{errors}");
    }

    private async Task MakeTableAsync(int leader, string schema)
    {
        _ = await cluster.DoAsync(leader, $"DROP DATABASE IF EXISTS {schema}", within: 20);
        _ = await cluster.DoAsync(leader, $"CREATE DATABASE {schema}", within: 20);
        _ = await cluster.DoAsync(leader, $"CREATE TABLE {schema}.orders (id INT PRIMARY KEY, n INT)", within: 20);
        _ = await cluster.DoAsync(leader, $"INSERT INTO {schema}.orders VALUES (1, 1)", within: 20);
        _ = await cluster.DoAsync(leader, $"CREATE TABLE {schema}.others (id INT AUTO_INCREMENT PRIMARY KEY, n INT)", within: 20);
    }

    private Task UntilAsync(string what, Func<Task<bool>> holds) => cluster.ExpectAsync(what, within: 40, holds);
}
