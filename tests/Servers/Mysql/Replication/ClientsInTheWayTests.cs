using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Replication;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Replication;

/// <summary>
/// Clients whose locks block the agent's work: MySQL identifies them, reports omit the values in their statements, and they can be killed.
/// </summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class ClientsInTheWayTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const double Patience = 40;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private const string Table = "CREATE TABLE shop.orders (id INT PRIMARY KEY, n INT)";

    /// <summary>A reader's statements on the follower, and the leader's statement that they block.</summary>
    private static readonly (string[] Reader, string Leader)[] Kinds =
    [
        (["START TRANSACTION", "SELECT COUNT(*) FROM shop.orders WHERE n <> 4711"], "ALTER TABLE shop.orders ADD note TEXT"),
        (["LOCK TABLES shop.orders READ"], "INSERT INTO shop.orders (id, n) VALUES (2, 1)"),
        (["LOCK TABLES shop.orders READ LOCAL", "SELECT * FROM shop.orders"], "INSERT INTO shop.orders (id, n) VALUES (4, 1)"),
        (["START TRANSACTION", "SELECT * FROM shop.orders WHERE id = 1 AND n <> 4711 FOR SHARE"],
            "UPDATE shop.orders SET n = 2 WHERE id = 1"),

        // In the other order, the export can deadlock for five minutes with MySQL's thread that reopens mysql.gtid_executed.
        (["FLUSH TABLES shop.orders FOR EXPORT"], "INSERT INTO shop.orders (id, n) VALUES (5, 1)"),
        (["FLUSH TABLES WITH READ LOCK"], "INSERT INTO shop.orders (id, n) VALUES (3, 1)"),
        (["LOCK INSTANCE FOR BACKUP"], "CREATE TABLE shop.late (id INT PRIMARY KEY)"),
    ];

    [Fact]
    public async Task Only_sessions_that_block_the_applier_are_reported_and_killed()
    {
        await using var nodes = await PairAsync();
        var (leader, follower) = (nodes[0], nodes[1]);
        await using var bystander = await follower.ClientAsync();
        await bystander.ExecuteAsync("SELECT GET_LOCK('report', 1)");
        foreach (var (statements, write) in Kinds)
        {
            await using var reader = await follower.ClientAsync();
            foreach (var statement in statements)
            {
                await reader.ExecuteAsync(statement);
            }

            await leader.ClientDoesAsync(write);
            var named = (await AwaitHoldersAsync(write, follower, ends: false, found => found.Sessions.Length == 1)).Sessions[0];
            Assert.StartsWith("app@", named.Account, StringComparison.Ordinal);
            Assert.DoesNotContain("4711", named.Doing, StringComparison.Ordinal);
            var ended = await FreeAsync(follower, ends: true);
            Assert.Equal([named.Id], ended.Sessions.Select(s => s.Id));
            var all = (await leader.StatusAsync()).Executed;
            _ = await follower.UntilAsync($"'{write}' is applied", s => s.Executed.Contains(all));
            var gone = await Record.ExceptionAsync(() => reader.ExecuteAsync("SELECT 1"));
            Assert.True(gone is DbException or IOException, $"the reader was not killed: {gone}");
        }

        await bystander.ExecuteAsync("SELECT 1");
    }

    /// <summary>
    /// Dump tools flush tables. While a session uses a table's old version, the next one waits, and MySQL reports no blocker.
    /// </summary>
    [Fact]
    public async Task A_reader_of_a_flushed_table_is_reported_too()
    {
        await using var nodes = await PairAsync();
        var (leader, follower) = (nodes[0], nodes[1]);
        await using var reader = await follower.ClientAsync();
        var reads = reader.ExecuteAsync("SELECT COUNT(*) FROM shop.orders WHERE SLEEP(600) = 0");
        _ = await AwaitSessionAsync(follower, "User sleep");
        await using var dump = await follower.ClientAsync();
        var flushes = dump.ExecuteAsync("FLUSH LOCAL TABLES");
        _ = await AwaitSessionAsync(follower, "Waiting for table flush");
        await leader.ClientDoesAsync("INSERT INTO shop.orders (id, n) VALUES (2, 1)");
        _ = await AwaitHoldersAsync("the reader is reported", follower, ends: false, found => found.Sessions.Length > 0);
        _ = await FreeAsync(follower, ends: true);
        var all = (await leader.StatusAsync()).Executed;
        _ = await follower.UntilAsync("it is applied", s => s.Executed.Contains(all));
        _ = await Record.ExceptionAsync(() => reads);
        _ = await Record.ExceptionAsync(() => flushes);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_prepared_transaction_of_a_reader_is_rolled_back_and_one_that_wrote_is_kept(bool isLogPurged)
    {
        await using var nodes = await PairAsync();
        var (leader, follower) = (nodes[0], nodes[1]);
        await leader.ClientDoesAsync("CREATE TABLE shop.bills (id INT PRIMARY KEY)");
        await leader.ClientDoesAsync("XA START 'z'", "INSERT INTO shop.bills VALUES (1)", "XA END 'z'", "XA PREPARE 'z'", "XA COMMIT 'z'");
        await leader.ClientDoesAsync("XA START 'w'", "INSERT INTO shop.bills VALUES (2)", "XA END 'w'", "XA PREPARE 'w'");
        await AppliedAsync();
        if (isLogPurged)
        {
            await follower.AgentDoesAsync("FLUSH LOCAL BINARY LOGS");
            await follower.AgentDoesAsync("PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY");
        }

        await follower.ClientDoesAsync("XA START 'z'", "SELECT COUNT(*) FROM shop.orders", "XA END 'z'", "XA PREPARE 'z'");
        await leader.ClientDoesAsync("ALTER TABLE shop.orders ADD note TEXT");
        _ = await AwaitHoldersAsync("MySQL reports no blocker", follower, ends: false, found => found.Unknown);
        if (isLogPurged)
        {
            // Without the log it is unknown which of the two transactions wrote, so only a restart helps.
            Assert.True(await FreeAsync(follower, ends: true) is { Unknown: true, Branches: [] });
            await follower.KillAsync();
            await follower.StartAgainAsync();
            _ = await follower.FollowAsync(leader);
        }
        else
        {
            var ended = await AwaitHoldersAsync("the transaction is rolled back", follower, ends: true, found => !found.Unknown);
            Assert.Equal("X'7A',X'',1", Assert.Single(ended.Branches), ignoreCase: true);
        }

        Assert.False((await follower.StatusAsync()).OfflineMode, "readers are locked out, which releases no lock");
        await leader.ClientDoesAsync("XA COMMIT 'w'");
        await AppliedAsync();
        Assert.Equal("2", await follower.ClientReadsAsync("(SELECT COUNT(*) FROM shop.bills)"));

        async Task AppliedAsync()
        {
            var all = (await leader.StatusAsync()).Executed;
            _ = await follower.UntilAsync("all is applied, and nothing else", s => s.Executed.Equals(all));
        }
    }

    [Fact]
    public async Task A_failed_applier_fails_again_while_its_follower_keeps_acknowledging()
    {
        await using var nodes = await PairAsync(acknowledgements: 1);
        var (leader, follower) = (nodes[0], nodes[1]);
        await follower.AgentDoesAsync("SET GLOBAL read_only = OFF");
        await follower.ClientDoesAsync("SET SESSION sql_log_bin = 0", "INSERT INTO shop.orders (id, n) VALUES (9, 1)");
        await follower.AgentDoesAsync(Statements.CloseToWrites);
        var busy = await follower.UntilAsync("all is applied", s => s.AllApplied);
        for (var time = 0; time < 3; time++)
        {
            // From the third equal answer on, the probe asks less.
            var atRest = await follower.StatusAsync();
            Assert.Equal((busy.Applier, busy.Receiver, busy.Executed), (atRest.Applier, atRest.Receiver, atRest.Executed));
        }

        await leader.ClientDoesAsync("INSERT INTO shop.orders (id, n) VALUES (9, 2)");
        for (var time = 0; time < 2; time++)
        {
            var status = await follower.UntilAsync("the applier ended", s => s.Applier.State == ReplicationState.Off);
            Assert.Equal(1062, status.Applier.ErrorNumber);
            Assert.StartsWith(
                "MySQL's error 1062 (a row with this key exists already) on table shop.orders, in transaction ",
                status.Applier.ErrorText, StringComparison.Ordinal);
            await leader.ClientDoesAsync($"INSERT INTO shop.orders (id, n) VALUES ({10 + time}, 2)");
            _ = (await follower.Server.StartApplierAsync(TestNode.Within(40))).OrThrow();
        }
    }

    [Fact]
    public async Task An_applier_error_reveals_neither_an_account_nor_its_password_hash()
    {
        await using var nodes = await PairAsync();
        var (leader, follower) = (nodes[0], nodes[1]);
        const string Make = "CREATE USER anna@'%' IDENTIFIED BY 'Xy-47110815'";
        await follower.AgentDoesAsync("SET GLOBAL read_only = OFF");
        await follower.ClientDoesAsync("SET SESSION sql_log_bin = 0", Make);
        await follower.AgentDoesAsync(Statements.CloseToWrites);
        await leader.ClientDoesAsync(Make);
        var error = (await follower.UntilAsync("the applier ended", s => s.Applier.State == ReplicationState.Off)).Applier.ErrorText;

        Assert.Matches(@"\AMySQL's error 1396 \(an account is there [^)]*\), in transaction [0-9a-f-]{36}:[0-9]+\z", error);
    }

    [Theory]
    [InlineData("UPDATE shop.orders SET n = 4711 WHERE SLEEP(60) = 0")]
    [InlineData("LOCK TABLES shop.orders WRITE")]
    public async Task A_statement_that_blocks_a_demotion_is_reported_and_killed(string statement)
    {
        await using var node = await TestNode.StartAsync(template, 1);
        await node.LeadAsync(acknowledgements: 0);
        await node.ClientDoesAsync("CREATE DATABASE shop", Table, "INSERT INTO shop.orders VALUES (1, 1)");
        await using var idle = await node.ClientAsync();
        await idle.ExecuteAsync("START TRANSACTION");
        await idle.ExecuteAsync("INSERT INTO shop.orders VALUES (2, 1)");
        await using var writer = await node.ClientAsync();
        var running = writer.ExecuteAsync(statement);
        var (found, _, _) = await Eventually.ReadAsync(
            "both are named", () => AtWorkAsync(node, TimeSpan.FromMilliseconds(100)), all => all.Sessions.Length == 2, Patience, Pause);
        Assert.Equal([false, true], found.Select(s => s.KeepsWritable).Order());
        Assert.All(found, s => Assert.DoesNotContain("4711", s.Doing, StringComparison.Ordinal));

        var demoted = (await node.Server.DemoteAsync(
            TimeSpan.FromSeconds(20), TimeSpan.FromMilliseconds(200), CancellationToken.None)).OrThrow();
        Assert.Equal(found.Where(s => s.KeepsWritable).Select(s => s.Id), demoted.Ended.Select(s => s.Id));
        _ = await Record.ExceptionAsync(() => running);
        Assert.Equal("1", await node.ClientReadsAsync("n FROM shop.orders WHERE id = 1"));
    }

    [Fact]
    public async Task Readers_that_a_restart_would_interrupt_are_reported_but_idle_sessions_and_followers_are_not()
    {
        await using var nodes = await PairAsync();
        var all = (await nodes[0].StatusAsync()).Executed;
        _ = await nodes[1].UntilAsync("the follower has the table", s => s.Executed.Contains(all));
        await using var idle = await nodes[0].ClientAsync();
        await idle.ExecuteAsync("XA START 'x'; INSERT INTO shop.orders VALUES (2, 1); XA END 'x'; XA PREPARE 'x'; XA COMMIT 'x'");
        await using var reader = await nodes[1].ClientAsync();
        var id = (await reader.RowAsync("SELECT CONNECTION_ID() AS id")).Number("id");
        (string Begins, string Ends)[] dumps =
        [
            ("START TRANSACTION WITH CONSISTENT SNAPSHOT", "COMMIT"), ("LOCK TABLES shop.orders READ LOCAL", "UNLOCK TABLES"),
            ("FLUSH TABLES WITH READ LOCK", "UNLOCK TABLES"), ("FLUSH TABLES shop.orders WITH READ LOCK", "UNLOCK TABLES"),
            ("FLUSH TABLES shop.orders FOR EXPORT", "UNLOCK TABLES"),
        ];
        foreach (var (begins, ends) in dumps)
        {
            await reader.ExecuteAsync(begins);
            var found = await Eventually.ReadAsync(begins, async () =>
            {
                _ = await reader.QueryAsync("SELECT * FROM shop.orders"); // keeps the session's last statement recent
                return await BusyAsync(nodes[1]);
            }, busy => busy is not null, Patience, Pause);
            Assert.Equal(id, found!.Id);
            await reader.ExecuteAsync(ends);
            Assert.Null(await BusyAsync(nodes[1]));
        }

        var running = reader.QueryAsync("SELECT SLEEP(4711)");
        var slow = await Eventually.ReadAsync(
            "the statement is named", () => BusyAsync(nodes[1]), busy => busy is not null, Patience, Pause);
        Assert.Equal("SELECT `SLEEP` (?)", slow!.Doing.Trim());
        Assert.InRange(slow.Milliseconds, 1000, 60_000);
        Assert.Null(await BusyAsync(nodes[0]));
        await nodes[1].AgentDoesAsync($"KILL QUERY {id}");
        _ = await Record.ExceptionAsync(() => running);

        static async Task<ServerSession?> BusyAsync(TestNode node) =>
            (await node.Server.BusyClientsAsync(TestNode.Within(40))).OrThrow().SingleOrDefault();
    }

    [Fact]
    public async Task A_reader_with_many_short_statements_is_not_mistaken_for_a_table_lock_holder()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        await node.LeadAsync(acknowledgements: 0);
        await node.ClientDoesAsync("CREATE DATABASE shop", Table, "INSERT INTO shop.orders VALUES (1, 1)");
        await using var reader = await node.ClientAsync();
        var probes = Task.Run(async () =>
        {
            for (var probe = 0; probe < 200; probe++)
            {
                var found = await node.Server.ClientsAtWorkAsync(TimeSpan.Zero, _ => false, TestNode.Within(40));
                Assert.Empty(found.OrThrow().Sessions);
            }
        });
        while (!probes.IsCompleted)
        {
            _ = await reader.QueryAsync("SELECT SLEEP(0.0001) FROM shop.orders");
        }

        await probes;
    }

    [Fact]
    public async Task A_large_waiting_commit_is_reported_with_its_row_count()
    {
        await using var nodes = await PairAsync(acknowledgements: 1);
        var (leader, follower) = (nodes[0], nodes[1]);
        await using var writer = await leader.ClientAsync();
        await writer.ExecuteAsync("START TRANSACTION");
        await writer.ExecuteAsync("INSERT INTO shop.orders SELECT 1 + a.n + 400 * b.n, 4711 FROM "
            + "(WITH RECURSIVE s AS (SELECT 1 AS n UNION ALL SELECT n + 1 FROM s WHERE n < 400) SELECT n FROM s) a, "
            + "(WITH RECURSIVE s AS (SELECT 1 AS n UNION ALL SELECT n + 1 FROM s WHERE n < 400) SELECT n FROM s) b");
        _ = (await follower.Server.PromiseAsync(TestNode.Within(40))).OrThrow();
        var commits = writer.ExecuteAsync("COMMIT");
        var found = await Eventually.ReadAsync(
            "the commit is named", () => AtWorkAsync(leader, TimeSpan.Zero), all => all.Commit is not null, Patience, Pause);
        Assert.Equal(160_000, found.Commit!.Value.Rows);
        Assert.StartsWith("app@", found.Commit.Value.Session.Account, StringComparison.Ordinal);
        _ = await follower.FollowAsync(leader);
        await commits;
    }

    private static async Task<LockHolders> FreeAsync(TestNode node, bool ends) =>
        (await node.Server.FreeApplierAsync(ends, node.LoggedBranches, TestNode.Within(40))).OrThrow();

    private static Task<LockHolders> AwaitHoldersAsync(string what, TestNode node, bool ends, Func<LockHolders, bool> accepts) =>
        Eventually.ReadAsync(what, () => FreeAsync(node, ends), accepts, Patience, Pause);

    private static async Task<ClientsAtWork> AtWorkAsync(TestNode node, TimeSpan atLeast) =>
        (await node.Server.ClientsAtWorkAsync(atLeast, _ => false, TestNode.Within(40))).OrThrow();

    private static Task<string> AwaitSessionAsync(TestNode node, string state) => Eventually.ReadAsync(
        $"one session is in the state '{state}'",
        () => node.ClientReadsAsync($"COUNT(*) FROM information_schema.PROCESSLIST WHERE STATE = '{state}'"),
        count => count == "1", Patience, Pause);

    /// <summary>A leader with a table, and its follower.</summary>
    private async Task<TestNodes> PairAsync(int acknowledgements = 0)
    {
        var nodes = await TestNodes.StartAsync(template, 2);
        await nodes[0].LeadAsync(acknowledgements: 0);
        await nodes[0].ClientDoesAsync("CREATE DATABASE shop", Table, "INSERT INTO shop.orders VALUES (1, 1)");
        _ = await nodes[1].FollowAsync(nodes[0]);
        if (acknowledgements > 0)
        {
            _ = (await nodes[0].Server.SetAcknowledgementsAsync(acknowledgements, TestNode.Within(40))).OrThrow();
        }

        var all = (await nodes[0].StatusAsync()).Executed;
        _ = await nodes[1].UntilAsync("the follower has the table", s => s.Executed.Contains(all));
        return nodes;
    }
}
