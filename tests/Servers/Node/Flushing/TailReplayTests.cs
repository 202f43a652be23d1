using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Servers.Flushing.LoggedWork;

namespace MySqlHa.Tests.Servers.Flushing;

/// <summary>R24: after a power loss with one flush, a server has the same data as before, or does not start.</summary>
public sealed class TailReplayTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private const string Rotation = "FLUSH BINARY LOGS";
    private const string Ids = "GROUP_CONCAT(id ORDER BY id) FROM shop.t";

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Statements_of_each_kind_are_replayed_after_the_anchor_and_not_before_it()
    {
        await using var server = await OneFlushServer.StartAsync(template);
        _ = await server.RunAsync(OfEachKind("shop_synced"));
        await server.SyncForTheLastTimeAsync();
        var lost = await server.RunAsync(
            ["DELETE FROM shop_synced.parent WHERE id = 2", Rotation, Insert(98), Rotation, Rotation, .. OfEachKind("shop_lost")]);
        var expected = await server.DescribeAsync();
        _ = await server.RunAsync(Insert(99));
        await server.LosePowerAsync();

        // The last commit is torn, and the folder of the lost schema has reached the disk.
        var log = await File.ReadAllBytesAsync(server.LastLog);
        await File.WriteAllBytesAsync(server.LastLog, log[..^10]);
        _ = Directory.CreateDirectory(Path.Combine(server.Data, "shop_lost"));

        await RequireRefusedStartAsync(server);
        Assert.Equal(lost.Count, await server.RecoverAndStartAsync());
        Assert.Equal(expected, await server.DescribeAsync());
        await RequireFlushesAsync(server, isOne: false);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task InnoDB_has_the_GTIDs_of_its_commits_but_not_of_statements_that_changed_nothing()
    {
        await using var server = await OneFlushServer.StartAsync(template);
        var idle = await server.RunAsync("DROP TABLE IF EXISTS shop.u", "FLUSH PRIVILEGES");
        _ = await server.RunAsync("CREATE TABLE shop.u (id INT, n INT)", "INSERT INTO shop.u VALUES (1, 1)");
        var commits = (await server.ExecutedAsync()).Minus(idle);
        _ = await server.RunAsync("DROP TABLE IF EXISTS shop.v");
        await server.SyncForTheLastTimeAsync();
        _ = await server.RunAsync(Insert(1), "CREATE TABLE IF NOT EXISTS shop.u (id INT)");
        var expected = await server.DescribeAsync();
        await server.LosePowerAsync();

        Assert.Equal(2, idle.Count);
        Assert.Equal(commits, await server.InEngineAsync());
        Assert.Equal(3, await server.RecoverAndStartAsync());
        Assert.Equal(expected, await server.DescribeAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task XA_transactions_keep_their_outcome_wherever_they_were_prepared()
    {
        await using var server = await OneFlushServer.StartAsync(template);
        _ = await server.RunAsync([.. Branches(1), "FLUSH BINARY LOGS", .. Branches(2)]);
        await server.SyncForTheLastTimeAsync();
        _ = await server.RunAsync([.. Branches(3), .. Ends(1), .. Ends(2), .. Ends(3), Prepare("kept2", Insert(40))]);
        var expected = await server.DescribeAsync();
        await server.LosePowerAsync();

        Assert.Equal(10, await server.RecoverAndStartAsync());
        Assert.Equal(expected, await server.DescribeAsync());
        await server.Node.LeadAsync(acknowledgements: 0);
        _ = await server.RunAsync("XA COMMIT 'open1'", "XA COMMIT 'open2'", "XA COMMIT 'open3'", "XA COMMIT 'kept2'");
        Assert.Equal("1,2,3,21,22,23,40", await server.ReadAsync(Ids));

        static string[] Branches(int n) =>
            [Prepare($"kept{n}", Insert(n)), Prepare($"undone{n}", Insert(10 + n)), Prepare($"open{n}", Insert(20 + n))];

        static string[] Ends(int n) => [$"XA COMMIT 'kept{n}'", $"XA ROLLBACK 'undone{n}'"];
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task XA_transactions_without_rows_do_not_stop_the_replay()
    {
        string[] works = ["DO 1", "UPDATE shop.t SET n = n WHERE id < 0", $"SAVEPOINT early; {Insert(9)}; ROLLBACK TO early"];
        await using var server = await OneFlushServer.StartAsync(template);
        _ = await server.RunAsync("SET GLOBAL transaction_isolation = 'READ-COMMITTED'"); // the branches keep no gap locks
        _ = await server.RunAsync([.. Branches("a"), .. Ends("COMMIT", "a"), .. Branches("b"), .. Branches("c"), Insert(1)]);
        await server.SyncForTheLastTimeAsync();
        _ = await server.RunAsync([.. Ends("COMMIT", "b"), .. Ends("ROLLBACK", "c"), .. Branches("d"), .. Ends("COMMIT", "d"), Insert(2)]);
        var expected = await server.DescribeAsync();
        await server.LosePowerAsync();

        Assert.NotNull(await server.RecoverAndStartAsync());
        Assert.Equal(expected, await server.DescribeAsync());

        IEnumerable<string> Branches(string name) => works.Select((work, i) => Prepare($"{name}{i}", work));

        IEnumerable<string> Ends(string end, string name) => works.Select((_, i) => $"XA {end} '{name}{i}'");
    }

    /// <summary>InnoDB learns that XA PREPARE is logged only after the later commits of its group. Otherwise it is undone.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task An_XA_PREPARE_that_InnoDB_lost_before_the_anchor_is_prepared_again(bool isCommitted)
    {
        await using var server = await OneFlushServer.StartAsync(template);
        _ = await server.RunAsync(Insert(1));
        await server.Node.LeadAsync(acknowledgements: 1);
        var prepare = server.RunAsync(Prepare("late", $"UPDATE shop.t SET id = 2; {Insert(3)}"));
        _ = await server.Node.UntilAsync("a commit waits", status => status.SemiSync.WaitSessions == 1, seconds: 30);
        await server.SyncOnlyTheWaitingGtidAsync();
        await server.Node.AgentDoesAsync("SET GLOBAL rpl_semi_sync_source_enabled = OFF");
        _ = await prepare;
        _ = await server.RunAsync("FLUSH BINARY LOGS", isCommitted ? "XA COMMIT 'late'" : "DO 1");
        var expected = await server.DescribeAsync();
        await server.LosePowerAsync();

        Assert.Equal(isCommitted ? 1 : 0, await server.RecoverAndStartAsync());
        Assert.Equal(expected, await server.DescribeAsync());
        await server.Node.LeadAsync(acknowledgements: 0);
        _ = await server.RunAsync(isCommitted ? "DO 1" : "XA COMMIT 'late'");
        Assert.Equal("2,3", await server.ReadAsync(Ids));
    }

    /// <summary>The head of the last log has the XA PREPARE, but not the end. Whatever InnoDB has of them, the row exists once.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task An_overtaken_XA_COMMIT_is_applied_once(bool losesPrepare)
    {
        await using var server = await OneFlushServer.StartAsync(template);
        await WhileWaitingAsync(Prepare("late", Insert(1)), losesPrepare ? server.SyncOnlyTheWaitingGtidAsync : () => Task.CompletedTask);
        await WhileWaitingAsync("XA COMMIT 'late'", () => server.Node.AgentDoesAsync(Rotation));
        if (!losesPrepare)
        {
            await server.SyncForTheLastTimeAsync();
        }

        var expected = await server.DescribeAsync();
        await server.LosePowerAsync();

        Assert.Equal(0, await server.RecoverAndStartAsync());
        Assert.Equal(expected, await server.DescribeAsync());

        async Task WhileWaitingAsync(string statement, Func<Task> meanwhile)
        {
            await server.Node.AgentDoesAsync("SET GLOBAL rpl_semi_sync_source_enabled = ON");
            var waits = server.RunAsync(statement);
            _ = await server.Node.UntilAsync("a commit waits", status => status.SemiSync.WaitSessions == 1, seconds: 30);
            await meanwhile().WaitAsync(TestNode.Within(60));
            await server.Node.AgentDoesAsync("SET GLOBAL rpl_semi_sync_source_enabled = OFF");
            _ = await waits;
        }
    }

    /// <summary>If a rotation overtakes a commit, InnoDB can lack a transaction that is not in the last log.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task An_XA_COMMIT_that_waits_during_a_rotation_is_not_lost()
    {
        await using var server = await OneFlushServer.StartAsync(template);
        _ = await server.RunAsync(Prepare("late", Insert(1)));
        await server.Node.LeadAsync(acknowledgements: 1);
        var commit = server.RunAsync("XA COMMIT 'late'");
        _ = await server.Node.UntilAsync("a commit waits", status => status.SemiSync.WaitSessions == 1, seconds: 30);
        var rotation = RotateAsync();
        _ = await rotation.EndsWithinAsync(TimeSpan.FromSeconds(10));
        await server.Node.AgentDoesAsync("SET GLOBAL rpl_semi_sync_source_enabled = OFF");
        await Task.WhenAll(commit, rotation).WaitAsync(TestNode.Within(60));
        _ = await server.RunAsync(Insert(2));
        var expected = await server.DescribeAsync();
        await server.LosePowerAsync();

        Assert.NotNull(await server.RecoverAndStartAsync());
        Assert.Equal(expected, await server.DescribeAsync());

        async Task RotateAsync()
        {
            await server.Node.AgentDoesAsync("FLUSH BINARY LOGS");
            await server.SyncForTheLastTimeAsync();
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Concurrent_XA_transactions_and_rotations_survive_a_power_loss_at_any_moment()
    {
        var random = new Random(Scale.Seed);
        var lastId = 0;
        await using var server = await OneFlushServer.StartAsync(template);
        _ = await server.RunAsync(
            "CREATE TABLE shop.chained (id INT PRIMARY KEY, n INT)", "INSERT shop.chained VALUES (0, 1), (1, 1), (2, 1), (3, 1)");
        for (var cut = 0; cut < (Scale.Number("TEST_CUTS") ?? Scale.Of(nightly: 12, soak: 200)); cut++)
        {
            _ = await server.RunAsync("SET GLOBAL max_binlog_size = 4096");
            using var stop = new CancellationTokenSource();
            var before = lastId;
            var writers = Enumerable.Range(0, 4).Select(n => server.RunAsync(Work(n, new Random(random.Next()), stop.Token))).ToList();
            await Eventually.HoldsAsync("the writers work", () => lastId > before + 40);
            await server.CopyAsync(stop.Cancel);
            _ = await Task.WhenAll(writers);
            var expected = await server.DescribeAsync();
            await server.LosePowerAsync();
            if (cut % 2 == 1)
            {
                _ = await server.InEngineAsync();
            }

            Assert.NotNull(await server.RecoverAndStartAsync());
            Assert.Equal(expected, await server.DescribeAsync());
            await server.Node.LeadAsync(acknowledgements: 0);
            await RequireSwitchedOnAsync(server);
        }

        IEnumerable<string> Work(int writer, Random own, CancellationToken stop)
        {
            while (!stop.IsCancellationRequested)
            {
                var id = Interlocked.Increment(ref lastId);
                var work = $"UPDATE shop.chained SET n = (n * 31 + {id}) % 1000003 WHERE id = {writer}; {Insert(id)}";
                yield return own.Next(4) switch
                {
                    0 => Insert(id),
                    1 => $"XA START 'x{id}'; {work}; XA END 'x{id}'; XA COMMIT 'x{id}' ONE PHASE",
                    2 => $"{Prepare($"x{id}", work)}; XA ROLLBACK 'x{id}'",
                    _ => $"{Prepare($"x{id}", work)}; XA COMMIT 'x{id}'",
                };
            }
        }
    }

    /// <summary>A refused start must not get as far as committing the prepared transaction, or the replay would repeat it.</summary>
    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_commit_that_waited_for_its_acknowledgement_is_applied_once_after_a_refused_start()
    {
        await using var server = await OneFlushServer.StartAsync(template);
        await server.Node.LeadAsync(acknowledgements: 1);
        var waits = server.Node.ClientDoesAsync(Insert(1));
        _ = await server.Node.UntilAsync("a commit waits", status => status.SemiSync.WaitSessions == 1, seconds: 30);
        await server.KillWithAgentAsync();
        _ = await Assert.ThrowsAnyAsync<DbException>(() => waits);
        var promised = BinlogHeld.Read(server.Data);

        await RequireRefusedStartAsync(server);
        Assert.Equal(1, await server.RecoverAndStartAsync());
        Assert.Equal("1", await server.ReadAsync(Ids));
        Assert.Equal(promised.Transactions, await server.ExecutedAsync());
        Assert.Equal(promised.ServerUuid, await server.ReadAsync("@@global.server_uuid"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_damaged_log_and_a_removed_block_fail_the_replay()
    {
        await using var server = await OneFlushServer.StartAsync(template);
        _ = await server.RunAsync(Insert(1));
        await server.SyncForTheLastTimeAsync();
        _ = await server.RunAsync(Insert(2));
        var endOfCommit = new FileInfo(server.LastLog).Length;
        _ = await server.RunAsync(Insert(3));
        var executed = await server.ExecutedAsync();
        await server.LosePowerAsync();

        var intact = await File.ReadAllBytesAsync(server.LastLog);
        var damaged = intact.ToArray();
        damaged[endOfCommit - 1] ^= 1;
        await File.WriteAllBytesAsync(server.LastLog, damaged);
        await RequireFailedReplayAsync(server, "is damaged at byte");
        Assert.Equal(damaged, await File.ReadAllBytesAsync(server.LastLog));
        await RequireRefusedStartAsync(server);

        await File.WriteAllBytesAsync(server.LastLog, intact);
        File.Delete(Path.Combine(server.Data, "auto.cnf"));
        await RequireFailedReplayAsync(server, "auto.cnf");

        // This is what the block prevents: a normal start claims all transactions, and lacks their rows.
        await server.Node.StartAgainAsync();
        Assert.Equal(executed, await server.ExecutedAsync());
        Assert.Equal("1", await server.ReadAsync(Ids));
        await server.KillWithAgentAsync();
        await RequireFailedReplayAsync(server, "auto.cnf");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_replay_fails_if_a_log_that_it_needs_is_purged()
    {
        await using var server = await OneFlushServer.StartAsync(template);
        await server.SyncForTheLastTimeAsync();
        _ = await server.RunAsync(Insert(1), Rotation, Insert(2));
        var executed = await server.ExecutedAsync();
        await server.LosePowerAsync();
        _ = BinlogPurge.Run(server.Data, executed);

        await RequireFailedReplayAsync(server, "the oldest log");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task An_agent_that_outlives_its_server_needs_no_replay()
    {
        await using var server = await OneFlushServer.StartAsync(template);
        _ = await server.RunAsync(Insert(1));
        var expected = await server.DescribeAsync();
        await server.Node.KillAsync();

        Assert.Null(await server.RecoverAndStartAsync());
        Assert.Equal(expected, await server.DescribeAsync());
        await RequireFlushesAsync(server, isOne: false);
        await RequireSwitchedOnAsync(server);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Obstacles_and_unlogged_work_get_two_flushes()
    {
        await using var server = await OneFlushServer.StartAsync(template);
        Assert.Equal(new OneFlushState(InForce: false, "it is switched off"), await server.Flushes.SetAsync("it is switched off"));
        await RequireFlushesAsync(server, isOne: false);
        (string Name, string Wrong, string Right)[] settings =
        [
            ("sync_binlog", "0", "1"), ("binlog_order_commits", "0", "1"), ("binlog_checksum", "NONE", "CRC32"),
            ("binlog_transaction_compression", "1", "0"),
        ];
        foreach (var (name, wrong, right) in settings)
        {
            await RequireSwitchedOnAsync(server);
            _ = await server.RunAsync($"SET GLOBAL {name} = {wrong}");
            Assert.Equal(new OneFlushState(InForce: false, $"it needs {name} = {right}"), await server.Flushes.SetAsync(null));
            await RequireFlushesAsync(server, isOne: false);
            _ = await server.RunAsync($"SET GLOBAL {name} = {right}");
        }

        await RequireSwitchedOnAsync(server);
        var meanwhile = await server.Flushes.WithTwoFlushesAsync(async () =>
        {
            await RequireFlushesAsync(server, isOne: false);
            return await server.Flushes.SetAsync(null);
        }, why => throw new InvalidOperationException(why));
        Assert.False(meanwhile.InForce);
        await RequireFlushesAsync(server, isOne: false);

        _ = await Assert.ThrowsAsync<IOException>(
            () => server.Flushes.WithTwoFlushesAsync(() => Task.FromException<string>(new IOException("it failed")), Task.FromResult));
        await RequireSwitchedOnAsync(server);

        await server.Node.KillAsync();
        Assert.False(await server.Flushes.WithTwoFlushesAsync(() => Task.FromResult(true), _ => Task.FromResult(false)));
    }

    private static async Task RequireSwitchedOnAsync(OneFlushServer server)
    {
        Assert.Equal(new OneFlushState(InForce: true, ""), await server.Flushes.SetAsync(null));
        await RequireFlushesAsync(server, isOne: true);
    }

    private static async Task RequireFlushesAsync(OneFlushServer server, bool isOne)
    {
        Assert.Equal(isOne ? "2" : "1", await server.ReadAsync("@@global.innodb_flush_log_at_trx_commit"));
        Assert.Equal(isOne, server.Flushes.MayBeInForce);
        Assert.Equal(isOne, UuidFile.IsBlocked(server.Data));
    }

    private static async Task RequireRefusedStartAsync(OneFlushServer server)
    {
        var log = await File.ReadAllBytesAsync(server.LastLog);

        // If a server does start, the node has to know it in order to kill it.
        var refusal = await Assert.ThrowsAsync<SupervisionException>(
            async () => server.Node.Mysqld = await MysqldProcess.StartAsync(server.Node.Options, TestNode.Within(90)));
        Assert.Equal(SupervisionError.ExitedDuringStart, refusal.Error);
        Assert.Contains("uuid", refusal.Message, StringComparison.OrdinalIgnoreCase);
        Assert.Equal(log, await File.ReadAllBytesAsync(server.LastLog));
    }

    private static async Task RequireFailedReplayAsync(OneFlushServer server, string why)
    {
        var failure = await Assert.ThrowsAsync<SupervisionException>(server.RecoverAndStartAsync);
        Assert.Equal(SupervisionError.ReplayFailed, failure.Error);
        Assert.Contains(why, failure.Message, StringComparison.Ordinal);
        Assert.True(server.Flushes.MayBeInForce);
    }
}
