using System.Diagnostics;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Applications;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Applications;

/// <summary>
/// The ways of docs/applications/schema-changes.md. pt-online-schema-change runs as <c>dsn</c> prints it, on the table of a
/// <see cref="WritersProbe"/>, whose acknowledged rows are the judge.
/// </summary>
[Collection(ClusterCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class SchemaChangeTests(SandboxCluster cluster, ITestOutputHelper output)
{
    private const string Kind = "schema-change";

    /// <summary>The copy takes at least 15 s, so that a fault meets it.</summary>
    private const string Slowly = "--chunk-size=20 --sleep=0.2 --progress=time,1";

    /// <summary>The tests' lease of 3 s, and time for a busy machine. The test prints the measured pause.</summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(10);

    [Theory(Skip = "needs tools/fetch-applications", SkipUnless = nameof(Has.Applications), SkipType = typeof(Has))]
    [InlineData("switchover")]
    [InlineData("crash")]
    [InlineData("partition")]
    public async Task Pt_online_schema_change_loses_no_row_and_delays_no_change_of_leader(string fault)
    {
        Assert.SkipWhen(fault == "partition" && !Has.Partitions, "needs root and nft");
        var leader = await LeaderBesidesHostAsync();
        using var terminal = ClusterTerminal.Of(cluster);
        await using var probe = await StartWritersAsync(leader);
        var command = await CommandAsync(terminal, verifies: fault == "switchover");
        try
        {
            var tool = terminal.TryAsync($"{command} {Slowly} >tool.log 2>&1", within: 240);
            await UntilLoggedAsync(terminal, "Copying `t`.`probe`", tool);
            var began = Stopwatch.GetTimestamp();
            await SandboxProgram.RunAsync(fault switch
            {
                "switchover" => ["switchover", "1"], // the follower whose lag the tool watches
                "crash" => ["kill-node", $"{leader}", "--mysqld"],
                _ => ["partition", $"{leader}"],
            });
            Assert.False(tool.IsCompleted && (await tool).Exit == 0, "the tool was done before the fault");
            _ = await cluster.OtherServingLeaderAsync(leader, within: 60);
            await probe.ProgressAsync(Stopwatch.GetTimestamp(), within: 60, notBy: leader);
            var pause = probe.LargestGap(began);
            _ = await cluster.ReadyAsync(within: 120);
            var exit = (await tool).Exit;
            var log = await terminal.RunAsync("tail -n 15 tool.log");
            output.WriteLine($"{fault}: writes paused for {pause.TotalSeconds:0.00} s; the tool ended with {exit}\n{log}");
            Assert.True(exit == 0 || fault != "switchover", log);
            if (exit != 0)
            {
                _ = await terminal.SqlAsync($"{Kind}-own.cnf", DocumentedCleanUp("t", "probe"));
                _ = await terminal.RunAsync(command);
            }

            await probe.ProgressAsync(Stopwatch.GetTimestamp(), within: 60);
            await probe.EveryRowIsEverywhereAsync(cluster);
            await terminal.ExpectAsync("SELECT MIN(note) AS n FROM t.probe; SHOW TABLES FROM t", "n\n7\nTables_in_t\nprobe\n");
            Assert.InRange(pause, TimeSpan.Zero, LongestPause);
        }
        finally
        {
            _ = await cluster.ReadyAsync(within: 120);
            await ClusterTerminal.RemoveAsync(Kind);
        }
    }

    [Fact(Skip = "needs tools/fetch-applications", SkipUnless = nameof(Has.Applications), SkipType = typeof(Has))]
    public async Task Pt_online_schema_change_waits_while_its_follower_lags_also_after_a_change_of_leader()
    {
        var leader = await LeaderBesidesHostAsync();
        using var terminal = ClusterTerminal.Of(cluster);
        await using var probe = await StartWritersAsync(leader);
        var command = await CommandAsync(terminal, verifies: false);
        try
        {
            var tool = terminal.TryAsync($"{command} {Slowly} >tool.log 2>&1", within: 240);
            await UntilLoggedAsync(terminal, "Copying `t`.`probe`", tool);
            await SandboxProgram.RunAsync("switchover", "1");
            _ = await cluster.HealthyAsync(within: 60);
            await using (var second = await cluster.ConnectAsync(2, within: 10))
            await using (var third = await cluster.ConnectAsync(3, within: 10))
            {
                _ = await SqlClient.DoAsync(second, "LOCK TABLES t.probe READ", within: 20);
                _ = await SqlClient.DoAsync(third, "LOCK TABLES t.probe READ", within: 20);
                await UntilLoggedAsync(terminal, "Replica lag is", tool);
                _ = await SqlClient.DoAsync(second, "UNLOCK TABLES", within: 20);
                _ = await SqlClient.DoAsync(third, "UNLOCK TABLES", within: 20);
            }

            Assert.True((await tool).Exit == 0, await terminal.RunAsync("cat tool.log"));
            await probe.EveryRowIsEverywhereAsync(cluster);
        }
        finally
        {
            await ClusterTerminal.RemoveAsync(Kind);
        }
    }

    [Fact]
    public async Task An_idle_transaction_that_blocks_an_alter_and_all_writers_is_named_and_can_be_ended()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        using var terminal = ClusterTerminal.Of(cluster);
        _ = await terminal.SqlAsync("app.cnf", "DROP DATABASE IF EXISTS t; CREATE DATABASE t; CREATE TABLE t.orders (id INT PRIMARY KEY)");
        await using var idle = await cluster.ConnectAsync(leader, within: 10);
        var session = (await Column.ReadAsync(idle, "SELECT CONNECTION_ID()", Convert.ToInt64)).Single();
        _ = await SqlClient.DoAsync(idle, "START TRANSACTION; SELECT * FROM t.orders", within: 10);
        const string Alter = "ALTER TABLE t.orders ADD COLUMN note INT, ALGORITHM=INSTANT";
        var impatient = await terminal.TryAsync($"mysql --defaults-file=app.cnf -e 'SET SESSION lock_wait_timeout = 2; {Alter}'");
        Assert.Contains("ERROR 1205", impatient.Errors, StringComparison.Ordinal);

        var altering = terminal.SqlAsync("app.cnf", Alter);
        const string Waits = "SELECT COUNT(*) FROM information_schema.PROCESSLIST WHERE STATE = 'Waiting for table metadata lock'";
        await Eventually.HoldsAsync("the ALTER waits", async () => (await cluster.ReadAsync(leader, Waits))[0] == 1, seconds: 30);
        var writing = terminal.SqlAsync("app.cnf", "INSERT INTO t.orders (id) VALUES (1)");
        var notice = $"2 sessions wait for the table t.orders, which session {session} of ";
        await Eventually.HoldsAsync("status names the holder", () => StatusHasAsync(notice), seconds: 30);
        Assert.Contains(await cluster[leader].EventsAsync("table-blocked"), text => text.StartsWith(notice, StringComparison.Ordinal));

        Assert.Equal(0, (await MysqlhaProgram.RunAsync("kill-session", $"{session}")).Exit);
        _ = await Task.WhenAll(altering, writing);
        await Eventually.HoldsAsync("the notice is gone", async () => !await StatusHasAsync("locks: "), seconds: 30);
        await terminal.ExpectAsync("SELECT @@innodb_online_alter_log_max_size AS n", $"n\n{1 << 30}\n");
    }

    /// <summary>The manual's statements for the remains of an interrupted pt-online-schema-change.</summary>
    internal static string DocumentedCleanUp(string schema, string table)
    {
        var lines = Repository.Lines("docs/applications/schema-changes.md").Where(l => l.StartsWith("DROP T", StringComparison.Ordinal));
        return string.Join('\n', lines)
            .Replace("orders", table, StringComparison.Ordinal)
            .Replace("shop", schema, StringComparison.Ordinal);
    }

    private static async Task<bool> StatusHasAsync(string text) =>
        (await MysqlhaProgram.RunAsync("status")).Output.Contains(text, StringComparison.Ordinal);

    private static async Task UntilLoggedAsync(Terminal terminal, string text, Task tool)
    {
        var path = Path.Combine(terminal.Folder, "tool.log");
        string Log() => File.Exists(path) ? File.ReadAllText(path) : "";
        await Eventually.HoldsAsync($"the tool says: {text}", () => tool.IsCompleted || Log().Contains(text, StringComparison.Ordinal), 60);
        Assert.False(tool.IsCompleted, Log());
    }

    /// <summary>Makes the tool's account, and fills in the placeholders.</summary>
    private static async Task<string> CommandAsync(Terminal terminal, bool verifies)
    {
        var user = ClusterTerminal.Named(Kind);
        var password = await terminal.AccountAsync(Kind, ClusterTerminal.Host, ClusterTerminal.ToTheLeader);
        terminal.Options($"{Kind}-own.cnf", user, password, ClusterTerminal.Host, ClusterTerminal.ToTheLeader);
        await terminal.ExpectAsync($"SELECT 1 FROM mysql.user WHERE User = '{user}'", "1\n1\n");
        _ = await terminal.SqlAsync($"{Kind}-own.cnf", "ANALYZE TABLE t.probe");
        string[] authority = verifies ? ["--write-ca", Path.Combine(terminal.Folder, "ca.pem")] : ["--unverified"];
        var (exit, printed, errors) = await MysqlhaProgram.RunAsync(
            ["dsn", "--driver", "pt-online-schema-change", "--user", user, "--database", "t", .. authority]);
        Assert.True(exit == 0, errors);
        Assert.Contains($"h={ClusterTerminal.Host},", printed, StringComparison.Ordinal);
        return printed.TrimEnd()
            .Replace("t=TABLE", "t=probe", StringComparison.Ordinal)
            .Replace("CHANGE", "ADD COLUMN note INT DEFAULT 7", StringComparison.Ordinal)
            .Replace("PASSWORD", password, StringComparison.Ordinal);
    }

    /// <summary>The tool connects to the first node, which therefore suffers no fault.</summary>
    private async Task<int> LeaderBesidesHostAsync()
    {
        if ((await cluster.ReadyAsync()).LeaderNumber == 1)
        {
            await SandboxProgram.RunAsync("switchover", "2");
        }

        return (await cluster.HealthyAsync(within: 60)).LeaderNumber;
    }

    private async Task<WritersProbe> StartWritersAsync(int leader)
    {
        var probe = await WritersProbe.StartAsync(cluster, leader);
        await Eventually.HoldsAsync("the table has rows to copy", () => probe.Count > 1500, seconds: 120);
        probe.Slow(TimeSpan.FromMilliseconds(100));
        return probe;
    }
}
