using System.Collections.Concurrent;
using MySqlHa.Administration;
using MySqlHa.Backups;
using MySqlHa.Connections;
using MySqlHa.Linux;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Sandbox;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.Repairs;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups;

/// <summary>Creates, restores and opens base copies of a real follower, and tests copies that fail.</summary>
[Trait(Tier.Name, Tier.Nightly)]
public sealed class CopyingTests(MysqldTemplate template) : IDisposable, IClassFixture<MysqldTemplate>
{
    private readonly string _root = Directory.CreateTempSubdirectory("ha-copy").FullName;
    private readonly BackupKeys _keys = new([BackupKey.Make()]);

    private string Store => Directory.CreateDirectory(Path.Combine(_root, "store")).FullName;

    private string Scratch => Path.Combine(_root, "scratch");

    /// <summary>Long, because the private servers are slow on a busy machine.</summary>
    private static CancellationToken Timeout => TestNode.Within(600);

    private BackupVault Vault => new(new FolderStorage(Store), _keys, "c1");

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task A_copy_made_under_writes_and_DDL_holds_exactly_its_transactions()
    {
        await using var nodes = await StartPairAsync();
        var (leader, follower) = (nodes[0], nodes[1]);
        var before = (await leader.StatusAsync()).Executed;
        var rows = new ConcurrentDictionary<long, int> { [0] = 0 };
        using var ends = new CancellationTokenSource();
        var writing = Task.Run(() => WriteAsync(leader, rows, ends.Token));
        await follower.UntilAsync("writes arrive", s => s.Executed.Minus(before).Count > 50);

        var copy = await BaseCopier.RunAsync(Order(leader, follower), Vault, new Reports(), Timeout);
        await ends.CancelAsync();
        await writing;
        Assert.Equal("db2", copy.Node);
        Assert.True(copy.PagesChecked > 1000, $"{copy.PagesChecked} pages");
        Assert.Empty(copy.NotChecked);
        Assert.False(Directory.Exists(Scratch));

        await RestoreAndCheckAsync(copy, async connection =>
        {
            Assert.Equal(copy.Transactions, (await connection.RowAsync("SELECT @@global.gtid_executed AS held")).Gtids("held"));
            Assert.Equal(
                rows[copy.Transactions.Minus(before).Count], (await connection.RowAsync("SELECT COUNT(*) AS n FROM shop.log")).Number("n"));
            Assert.Equal(await SumAsync(leader, "shop.orders"), (await connection.RowAsync("CHECKSUM TABLE shop.orders")).Text("Checksum"));
            Assert.Equal(0, (await connection.RowAsync("SELECT COUNT(*) AS n FROM mysql.slave_master_info")).Number("n"));
            await connection.ExecuteAsync("CREATE TABLE `empty-1`.t (id INT PRIMARY KEY)");
        });
    }

    /// <summary>The table's file size is not a multiple of the other tables' page size.</summary>
    [Fact]
    public async Task A_small_table_with_compressed_rows_does_not_make_pages_of_others_look_broken()
    {
        await using var nodes = await StartPairAsync();
        await nodes[0].ClientDoesAsync("CREATE TABLE shop.compressed (id INT PRIMARY KEY) ROW_FORMAT = COMPRESSED KEY_BLOCK_SIZE = 8");
        _ = (await nodes[1].Server.WaitForAsync((await nodes[0].StatusAsync()).Executed, TestNode.Within(30))).OrThrow();
        var copy = await BaseCopier.RunAsync(Order(nodes[0], nodes[1]) with { PartLength = 1 << 20 }, Vault, new Reports(), Timeout);
        Assert.Equal(["shop.compressed"], copy.NotChecked.AsEnumerable());
        Assert.Contains(copy.Files, f => f.Path == "shop/compressed.ibd" && f.Length % 16384 != 0);
    }

    /// <summary>In the second case, mysqld cannot start on the copy.</summary>
    [Theory]
    [InlineData("shop/orders.ibd", 40, "shop.orders ")]
    [InlineData("mysql.ibd", 4, "mysql.ibd ")]
    public async Task A_corrupt_page_is_reported_and_the_copy_is_removed(string path, int page, string name)
    {
        await using var nodes = await StartPairAsync();
        var (leader, follower) = (nodes[0], nodes[1]);
        var file = Path.Combine(follower.Options.DataDirectory, path);
        await follower.AgentDoesAsync("SET GLOBAL innodb_max_dirty_pages_pct_lwm = 0, GLOBAL innodb_max_dirty_pages_pct = 0");
        await WaitUntilUnchangedAsync(file);
        using (var handle = File.OpenHandle(file, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite))
        {
            var one = new byte[1];
            _ = RandomAccess.Read(handle, one, (page * 16384) + 5000);
            one[0] ^= 1;
            RandomAccess.Write(handle, one, (page * 16384) + 5000);
        }

        var refused = await RefusedAsync(CopyProblem.BrokenPage, Order(leader, follower));
        Assert.Contains($"page {page} of {name}", refused, StringComparison.Ordinal);
        Assert.Contains("mysqlha reinit db2", refused, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(CopyStep.Clone)]
    [InlineData(CopyStep.Open)]
    [InlineData(CopyStep.Send)]
    public async Task A_cancelled_copy_leaves_nothing(CopyStep step)
    {
        // A fast disk clones small data before MySQL looks at the limit, and before the first report.
        await using var nodes = await StartPairAsync(ballastMegabytes: step == CopyStep.Clone ? 400 : 0);
        using var ends = new CancellationTokenSource();
        var reports = new Reports
        {
            OnReport = p => { if (p.Step == step && (step != CopyStep.Clone || p.Done > 0)) { ends.Cancel(); } },
        };
        var order = Order(nodes[0], nodes[1]) with { PartLength = 1 << 20, Rate = step == CopyStep.Clone ? 5 : 0 };
        _ = await Assert.ThrowsAnyAsync<OperationCanceledException>(() => BaseCopier.RunAsync(order, Vault, reports, ends.Token));
        await AssertCleanedUpAsync(nodes[1]);
    }

    [Fact]
    public async Task A_slow_clone_follows_its_changing_limit_and_one_on_a_frozen_server_is_reported()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        await node.LeadAsync(acknowledgements: 0);

        // MySQL copies for a tenth of a second before it looks at the limit, and then at least a buffer each second.
        await node.ClientDoesAsync("CREATE SCHEMA s; USE s", $"CREATE TABLE t (v LONGBLOB); INSERT t {PlantedDifference.Ballast(400)}");
        await node.AgentDoesAsync("SET GLOBAL clone_buffer_size = 1048576, GLOBAL clone_max_concurrency = 1");
        var access = TestNode.Access(node.Options);
        await using var copying = new DataCopying(access, MysqldTemplate.Accounts.Cloning) { Patience = TimeSpan.FromSeconds(8) };
        var speeds = new List<int>();
        _ = (await copying.RunAsync(Path.Combine(_root, "slow"), SlowAtFirst, Timeout)).OrThrow();
        Assert.True(speeds.Count is > 6 and < 30 && speeds[6] is > 0 and < 20, $"the speeds were {string.Join(", ", speeds)}");

        var frozen = copying.RunAsync(Path.Combine(_root, "frozen"), (_, _) => 1, Timeout);
        await Eventually.HoldsAsync("the clone has begun", () => Directory.Exists(Path.Combine(_root, "frozen")));
        var pid = LinuxProcess.All().Single(one => LinuxProcess.CommandLine(one).Contains($"--datadir={node.Options.DataDirectory}"));
        _ = Signal.Send(LiveProcess.Read(pid)!, Signal.Stop);
        Assert.Contains("The clone stands still", ServerCalls.Sentence(await frozen), StringComparison.Ordinal);

        int SlowAtFirst(int limit, int speed)
        {
            speeds.Add(speed);
            return speeds.Count <= 6 ? 3 : CopyRate.Unlimited;
        }
    }

    [Fact]
    public async Task A_temporary_server_that_does_no_work_is_killed_with_the_phase_in_which_it_stood()
    {
        await using var node = await TestNode.StartAsync(template, 1);
        await node.KillAsync();
        var options = new ScratchOptions
        {
            Command = MysqldOnThisMachine.Mysqld, DataDirectory = node.Options.DataDirectory, RunDirectory = Path.Combine(_root, "run"),
        };
        var mysqld = await PrivateMysqld.StartAsync(options, Timeout);

        var stalled = await Assert.ThrowsAsync<SupervisionException>(() =>
            PrivateMysqld.WhileWorkingAsync(mysqld, mysqld.Exited.WaitAsync(TestNode.Within(90)), "waiting", TimeSpan.FromSeconds(4)));

        Assert.Contains("stood still while waiting", stalled.Message, StringComparison.Ordinal);
        Assert.True(mysqld.Exited.IsCompleted);
    }

    [Fact]
    public async Task Leftovers_of_a_killed_agent_are_removed()
    {
        await using var nodes = await StartPairAsync();
        var (order, account) = (Order(nodes[0], nodes[1]), MysqldTemplate.Accounts.Cloning);
        _ = Directory.CreateDirectory(Scratch);
        await File.WriteAllTextAsync(Path.Combine(Scratch, "copy-id"), "20260301T000000Z-c0ffee");
        await Vault.WriteAsync(ObjectNames.Part("20260301T000000Z-c0ffee", 0), new byte[9], CancellationToken.None);
        await using var killed = new DataCopying(order.Agent, account);
        var copying = killed.RunAsync(Path.Combine(Scratch, "data"), pace: (_, _) => 1, CancellationToken.None);
        await Eventually.HoldsAsync("the clone has begun", () => Directory.Exists(Path.Combine(Scratch, "data")), 40);

        await BaseCopier.ClearAsync(order, Vault, TestNode.Within(40));
        Assert.IsNotType<Outcome<Nothing>.Done>(await copying);
        await AssertCleanedUpAsync(nodes[1]);
    }

    [Fact]
    public async Task A_copy_is_aborted_if_disk_space_or_memory_runs_low()
    {
        await using var nodes = await StartPairAsync();
        var order = Order(nodes[0], nodes[1]) with { Rate = 5 };
        var refused = await RefusedAsync(CopyProblem.NoRoom, order with { Free = _ => 2L << 30 });
        Assert.Contains("was started", refused, StringComparison.Ordinal);
        var asked = 0;
        refused = await RefusedAsync(CopyProblem.NoRoom, order with { Free = _ => ++asked > 2 ? (1L << 30) - 1 : 1L << 40 });
        Assert.Contains("had only 1023 MiB left", refused, StringComparison.Ordinal);
        refused = await RefusedAsync(CopyProblem.NoRoom, order with { Memory = () => 383L << 20 });
        Assert.Contains("383 MiB of memory are available", refused, StringComparison.Ordinal);
        asked = 0;
        refused = await RefusedAsync(CopyProblem.NoRoom, order with { Memory = () => ++asked > 2 ? 47L << 20 : 1L << 30 });
        Assert.Contains("only 47 MiB of memory were left", refused, StringComparison.Ordinal);
        await AssertCleanedUpAsync(nodes[1]);
    }

    [Fact]
    public async Task Transactions_that_no_leader_has_and_a_hole_before_the_log_are_refused()
    {
        await using var nodes = await StartPairAsync();
        var order = Order(nodes[0], nodes[1]) with { Timeout = TimeSpan.FromSeconds(0.2) };
        var held = (await nodes[1].StatusAsync()).Executed;
        var later = GtidSet.Parse("11111111-1111-1111-1111-111111111111:1-3");
        await ExpectErrorAsync($"lacks {later}", order with { ArchivedFrom = later });
        await ExpectErrorAsync($"holds {held}", order with { Acknowledged = _ => Task.FromResult<GtidSet?>(later) });
        await ExpectErrorAsync("no leader reported", order with { Acknowledged = _ => Task.FromResult<GtidSet?>(null) });
        await AssertCleanedUpAsync(nodes[1]);

        async Task ExpectErrorAsync(string words, CopyOrder wrong) =>
            Assert.Contains(words, await RefusedAsync(CopyProblem.WrongTransactions, wrong), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Tables_outside_the_data_directory_are_refused_by_name()
    {
        var elsewhere = Directory.CreateDirectory(Path.Combine(_root, "else")).FullName;
        var options = template.NodeOptions(1);
        options = options with { Settings = options.Settings.Add("innodb_directories", elsewhere) };
        template.CopyTo(options);
        var owners = await PrivateMysqld.StartAsync(options, TestNode.Within(60));
        await using (var connection = MysqlDriver.Local(PrivateMysqld.SocketOf(options), "root", ""))
        {
            await MysqlDriver.OpenAsync(connection);
            await connection.ExecuteAsync("CREATE DATABASE far");
            await connection.ExecuteAsync($"CREATE TABLE far.away (id INT PRIMARY KEY) DATA DIRECTORY = '{elsewhere}'");
        }

        owners.ShutDown();
        _ = await owners.Exited;
        await using var node = await TestNode.StartAsync(options);
        Assert.Contains("far/away", await RefusedAsync(CopyProblem.Unfit, Order(node, node)), StringComparison.Ordinal);
    }

    private static async Task WaitUntilUnchangedAsync(string file)
    {
        var last = DateTime.MinValue;
        var same = 0;
        await Eventually.HoldsAsync($"{file} is no longer written", IsQuietAsync, 30, every: TimeSpan.FromMilliseconds(50));

        Task<bool> IsQuietAsync()
        {
            var now = File.GetLastWriteTimeUtc(file);
            same = now == last ? same + 1 : 0;
            last = now;
            return Task.FromResult(same >= 20);
        }
    }

    /// <summary>Commits transactions sequentially and records the row count after each.</summary>
    private static async Task WriteAsync(TestNode leader, ConcurrentDictionary<long, int> rows, CancellationToken cancellation)
    {
        await using var client = await leader.ClientAsync();
        var (count, transactions) = (0, 0L);
        for (var round = 0; !cancellation.IsCancellationRequested; round++)
        {
            string[] statements = (round % 20) switch
            {
                5 => [$"ALTER TABLE shop.log ADD COLUMN c{round} INT"],
                10 =>
                [
                    $"CREATE TABLE shop.t{round} (id INT PRIMARY KEY) SELECT 7 AS id",
                    $"ALTER TABLE shop.log DROP COLUMN c{round - 5}, ALGORITHM = COPY",
                ],
                15 => [$"DROP TABLE shop.t{round - 5}"],
                _ => [],
            };
            foreach (var statement in statements)
            {
                rows[transactions + 1] = count;
                await client.ExecuteAsync(statement);
                transactions++;
            }

            rows[transactions + 1] = count + 2;
            await client.ExecuteAsync($"INSERT INTO shop.log (id, text) VALUES ({2 * round}, REPEAT('a', 500)), ({(2 * round) + 1}, 'b')");
            (transactions, count) = (transactions + 1, count + 2);
        }
    }

    private static async Task<string> SumAsync(TestNode node, string table)
    {
        await using var client = await node.ClientAsync();
        return (await client.RowAsync($"CHECKSUM TABLE {table}")).Text("Checksum");
    }

    private async Task<TestNodes> StartPairAsync(int ballastMegabytes = 0)
    {
        var nodes = await TestNodes.StartAsync(template, 2);
        await nodes[0].LeadAsync(acknowledgements: 0);
        await nodes[0].ClientDoesAsync(
            "CREATE DATABASE shop", "CREATE DATABASE `empty-1`", "CREATE TABLE shop.log (id INT PRIMARY KEY, text TEXT)",
            "CREATE TABLE shop.orders (id INT PRIMARY KEY AUTO_INCREMENT, text VARCHAR(500))",
            "INSERT INTO shop.orders (text) VALUES (REPEAT('x', 400)), (REPEAT('y', 400))");
        for (var i = 0; i < 11; i++)
        {
            await nodes[0].ClientDoesAsync("INSERT INTO shop.orders (text) SELECT CONCAT(LEFT(text, 390), RAND()) FROM shop.orders");
        }

        if (ballastMegabytes > 0)
        {
            await nodes[0].ClientDoesAsync(
                "CREATE TABLE shop.ballast (v LONGBLOB)", $"INSERT shop.ballast {PlantedDifference.Ballast(ballastMegabytes)}");
        }

        _ = await nodes[1].FollowAsync(nodes[0]);
        _ = (await nodes[1].Server.WaitForAsync((await nodes[0].StatusAsync()).Executed, TestNode.Within(30))).OrThrow();
        return nodes;
    }

    private CopyOrder Order(TestNode leader, TestNode follower) => new()
    {
        Node = "db2", Mysqld = follower.Options, Agent = TestNode.Access(follower.Options), Cloning = MysqldTemplate.Accounts.Cloning,
        Scratch = Scratch, Acknowledged = async _ => (await leader.StatusAsync()).Executed,
    };

    private async Task<string> RefusedAsync(CopyProblem problem, CopyOrder order)
    {
        var refused = await Assert.ThrowsAsync<CopyException>(() => BaseCopier.RunAsync(order, Vault, new Reports(), Timeout));
        Assert.True(refused.Problem == problem, refused.Message);
        Assert.False(Directory.Exists(Scratch));
        Assert.Empty(Objects());
        return refused.Message;
    }

    private string[] Objects() => Directory.GetFiles(Store, "*", SearchOption.AllDirectories);

    private async Task AssertCleanedUpAsync(TestNode follower)
    {
        Assert.False(Directory.Exists(Scratch));
        Assert.Empty(Objects());
        Assert.DoesNotContain(LinuxProcess.All(), p => LinuxProcess.CommandLine(p).Any(a => a.Contains(Scratch, StringComparison.Ordinal)));
        await using var agent = await follower.AgentAsync();
        Assert.Equal(0, (await agent.RowAsync("SELECT @@global.clone_max_data_bandwidth AS rate")).Number("rate"));
    }

    /// <summary>Restores the copy into a new folder and starts a server on it.</summary>
    private async Task RestoreAndCheckAsync(BaseCopy copy, Func<System.Data.Common.DbConnection, Task> check)
    {
        var id = Assert.Single(Objects(), o => o.EndsWith("/manifest", StringComparison.Ordinal)).Split('/')[^2];
        Assert.Equal(copy.Transactions, (await BaseCopies.ReadAsync(Vault, id, CancellationToken.None))!.Transactions);
        var back = new ScratchOptions
        {
            Command = MysqldOnThisMachine.Mysqld, DataDirectory = Path.Combine(_root, "back"), RunDirectory = Path.Combine(_root, "run"),
            Settings = copy.Settings,
        };
        await CopyWriter.RestoreAsync(Vault, id, copy, back.DataDirectory, Pace.Of(0), new Reports(), TestNode.Within(60));
        var mysqld = await PrivateMysqld.StartAsync(back, Timeout);
        try
        {
            await using var connection = MysqlDriver.Local(PrivateMysqld.SocketOf(back), PrivateMysqld.User, "");
            await MysqlDriver.OpenAsync(connection);
            await check(connection);
        }
        finally
        {
            mysqld.Kill();
            _ = await mysqld.Exited;
        }
    }

    private sealed class Reports : IProgress<CopyProgress>
    {
        public Action<CopyProgress> OnReport { get; init; } = _ => { };

        public void Report(CopyProgress value) => OnReport(value);
    }
}
