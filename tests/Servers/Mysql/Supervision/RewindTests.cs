using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Binlogs;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.Fuzz;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Supervision;

/// <summary>
/// How a real mysqld recovers after the unacknowledged tail of its binary log is cut, and what prevents a cut (R10). The tests create a
/// tail by kill -9 while commits wait for an acknowledgement.
/// </summary>
public sealed partial class RewindTests(MysqldTemplate template, ITestOutputHelper output) : IClassFixture<MysqldTemplate>
{
    private const long Epoch = 7;

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_tail_of_rows_and_tables_is_archived_readably_cut_and_undone()
    {
        await using var leader = await LeadAsync(
            "CREATE TABLE t.a (id INT PRIMARY KEY, word TEXT)", "INSERT INTO t.a VALUES (1, 'one'), (2, 'two')",
            "CREATE TABLE t.altered SELECT * FROM t.a", "CREATE TABLE t.rebuilt SELECT * FROM t.a",
            "CREATE TABLE t.dropped SELECT * FROM t.a", "CREATE TABLE t.emptied SELECT * FROM t.a",
            "CREATE TABLE t.renamed SELECT * FROM t.a", "CREATE TABLE t.indexed (id INT, n INT)", "INSERT INTO t.indexed VALUES (1, 1)",
            "CREATE DATABASE gone", "CREATE TABLE gone.t SELECT * FROM t.a", "CREATE VIEW t.v AS SELECT 1");
        var before = await SumsAsync(leader);
        var keep = await WaitingAsync(leader,
            ["BEGIN", "INSERT INTO t.a VALUES (3, 'never acknowledged')", "SAVEPOINT s", "UPDATE t.a SET word = '' WHERE id = 1", "COMMIT"],
            ["CREATE TABLE t.made (id INT PRIMARY KEY)"],
            ["ALTER TABLE t.altered ADD COLUMN late INT"],
            ["ALTER TABLE t.rebuilt MODIFY id BIGINT, ALGORITHM = COPY"],
            ["DROP TABLE t.dropped"],
            ["TRUNCATE TABLE t.emptied"],
            ["RENAME TABLE t.renamed TO t.elsewhere"],
            ["CREATE INDEX late ON t.indexed (n)"],
            ["DROP DATABASE gone"],
            ["CREATE DATABASE late"],
            ["DROP VIEW t.v"],
            ["SET gtid_next = 'AUTOMATIC:shop'", "INSERT INTO t.a VALUES (9, 'nine')"],
            ["CREATE PROCEDURE t.late() SELECT 1"]);
        var uuid = (await leader.StatusAsync()).ServerUuid;
        await leader.KillAsync();
        await RequireRefusedIfDamagedAsync(BinlogRewind.LastLog(leader.Options.DataDirectory, out _)!, keep);

        var started = Stopwatch.GetTimestamp();
        var cut = Assert.IsType<RewindOutcome.Cut>(await RewindAsync(leader, uuid, keep));
        var rewound = Stopwatch.GetElapsedTime(started).TotalSeconds;
        await leader.StartAgainAsync();
        var back = Stopwatch.GetElapsedTime(started).TotalSeconds;
        output.WriteLine($"cut {cut.Transactions} in {rewound:0.000} s, back after {back:0.000} s");

        Assert.Equal(13, cut.Transactions.Count);
        Assert.Contains(":shop:1", cut.Transactions.ToString(), StringComparison.Ordinal);
        var status = await leader.StatusAsync();
        Assert.Equal(keep, status.Executed);
        Assert.NotEqual(uuid, status.ServerUuid);
        await leader.LeadAsync(acknowledgements: 0);
        Assert.Equal(before, await SumsAsync(leader));
        Assert.Equal("0", await leader.ClientReadsAsync("COUNT(*) FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA = 't'"));
        Assert.Equal("1", await leader.ClientReadsAsync("COUNT(*) FROM information_schema.VIEWS WHERE TABLE_SCHEMA = 't'"));
        var text = await ReadArchiveAsync(cut);
        Assert.Contains("never acknowledged", text, StringComparison.Ordinal);
        Assert.Contains("DROP DATABASE gone", text, StringComparison.Ordinal);
        Assert.Equal(13, text.Split("GTID_NEXT= '").Length - text.Split("GTID_NEXT= 'AUTOMATIC'").Length);

        // The undone statements can be repeated: they leave nothing behind except a folder on MySQL 8.4.
        await RemoveFoldersAsync(leader);
        await leader.ClientDoesAsync("CREATE DATABASE late", "CREATE TABLE t.made (id INT)", "DROP TABLE t.dropped", "DROP DATABASE gone",
            "CREATE INDEX late ON t.indexed (n)", "RENAME TABLE t.renamed TO t.elsewhere", "INSERT INTO t.a VALUES (3, 'again')");
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Only_transactions_that_the_next_epoch_lacks_are_cut()
    {
        await using var leader = await LeadAsync("CREATE TABLE t.a (id INT PRIMARY KEY)");
        var keep = await WaitingAsync(
            leader, ["INSERT INTO t.a VALUES (1)"], ["INSERT INTO t.a VALUES (2)"], ["INSERT INTO t.a VALUES (3)"]);
        var uuid = (await leader.StatusAsync()).ServerUuid;
        await leader.KillAsync();
        var received = keep.Union(GtidSet.Of(uuid, keep.Count + 1));
        var cut = Assert.IsType<RewindOutcome.Cut>(await RewindAsync(leader, uuid, received));
        await leader.StartAgainAsync();
        Assert.Equal(2, cut.Transactions.Count);
        Assert.Equal(received, (await leader.StatusAsync()).Executed);
        await leader.LeadAsync(acknowledgements: 0);
        Assert.Equal("1", await leader.ClientReadsAsync("COUNT(*) FROM t.a"));
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Nothing_is_changed_if_the_next_epoch_has_all_transactions()
    {
        await using var leader = await LeadAsync("CREATE TABLE t.a (id INT PRIMARY KEY)");
        var keep = await WaitingAsync(leader, ["INSERT INTO t.a VALUES (1)"]);
        var uuid = (await leader.StatusAsync()).ServerUuid;
        await leader.KillAsync();
        _ = Assert.IsType<RewindOutcome.NothingToCut>(await RewindAsync(leader, uuid, keep.Union(GtidSet.Of(uuid, keep.Count + 1))));
        await leader.StartAgainAsync();
        Assert.Equal(uuid, (await leader.StatusAsync()).ServerUuid);
        Assert.Equal(keep.Count + 1, (await leader.StatusAsync()).Executed.Count);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task An_interrupted_rewind_is_done_again_with_the_same_archive()
    {
        await using var leader = await LeadAsync("CREATE TABLE t.a (id INT PRIMARY KEY)");
        var keep = await WaitingAsync(leader, ["INSERT INTO t.a VALUES (1)"]);
        var uuid = (await leader.StatusAsync()).ServerUuid;
        await leader.KillAsync();
        var log = BinlogRewind.LastLog(leader.Options.DataDirectory, out _)!;
        var length = new FileInfo(log).Length;
        var order = OrderOf(uuid, keep);
        var archive = Path.Combine(ArchivesOf(leader), $"epoch-{Epoch}-{uuid[..8]}");

        // The agent dies while archiving and leaves a partial archive under a temporary name.
        _ = Directory.CreateDirectory(archive + ".building");
        await File.WriteAllTextAsync(Path.Combine(archive + ".building", Path.GetFileName(log)), "half");

        // The agent dies between archiving and cutting.
        var tail = BinlogTail.Find(log, keep, keep);
        await BinlogRewind.ArchiveAsync(log, tail, order, archive, DateTimeOffset.UnixEpoch, TestNode.Within(40));
        Assert.Equal(length, new FileInfo(log).Length);
        var cut = Assert.IsType<RewindOutcome.Cut>(await RewindAsync(leader, uuid, keep));
        Assert.Equal(archive, cut.Archive);
        Assert.True(new FileInfo(log).Length < length);

        // The agent dies before it reports the cut.
        Assert.Equal(cut, await RewindAsync(leader, uuid, keep));
        Assert.Equal(archive, Assert.Single(Directory.GetDirectories(ArchivesOf(leader))));
        await leader.StartAgainAsync();
        Assert.Equal(keep, (await leader.StatusAsync()).Executed);

        // After a start the data has a new server_uuid, so the rewind leaves it alone.
        await leader.KillAsync();
        Assert.Contains("is not that of", await RefusedAsync(leader, uuid, keep), StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_torn_end_is_cut_with_the_tail_or_left_to_mysqld_if_there_is_nothing_else_to_cut()
    {
        await using var leader = await LeadAsync("CREATE TABLE t.a (id INT PRIMARY KEY)");
        var keep = await WaitingAsync(leader, ["INSERT INTO t.a VALUES (1)"], ["INSERT INTO t.a VALUES (2)"]);
        var uuid = (await leader.StatusAsync()).ServerUuid;
        await leader.KillAsync();
        var log = BinlogRewind.LastLog(leader.Options.DataDirectory, out _)!;
        using (var file = File.OpenWrite(log))
        {
            file.SetLength(file.Length - 40);
        }

        var cut = Assert.IsType<RewindOutcome.Cut>(await RewindAsync(leader, uuid, keep));
        Assert.Equal(1, cut.Transactions.Count);
        _ = await ReadArchiveAsync(cut);
        await leader.StartAgainAsync();
        Assert.Equal(keep, (await leader.StatusAsync()).Executed);

        keep = await WaitingAsync(leader, ["INSERT INTO t.a VALUES (3)"]);
        uuid = (await leader.StatusAsync()).ServerUuid;
        await leader.KillAsync();
        log = BinlogRewind.LastLog(leader.Options.DataDirectory, out _)!;
        using (var file = File.OpenWrite(log))
        {
            file.SetLength(file.Length - 40);
        }

        _ = Assert.IsType<RewindOutcome.NothingToCut>(await RewindAsync(leader, uuid, keep));
        await leader.StartAgainAsync();
        Assert.Equal(keep, (await leader.StatusAsync()).Executed);
    }

    [Theory]
    [InlineData("an XA transaction", "XA START 'x'", "INSERT INTO t.a VALUES (5)", "XA END 'x'", "XA PREPARE 'x'")]
    [InlineData("InnoDB cannot roll back", "ANALYZE TABLE t.a")]
    [InlineData("compressed", "SET SESSION binlog_transaction_compression = ON", "INSERT INTO t.a VALUES (5)")]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Transactions_that_the_engine_may_not_undo_are_not_cut(string why, params string[] statements)
    {
        await using var leader = await LeadAsync("CREATE TABLE t.a (id INT PRIMARY KEY)");
        var keep = await WaitingAsync(leader, statements);
        var uuid = (await leader.StatusAsync()).ServerUuid;
        await leader.KillAsync();
        Assert.Contains(why, await RefusedAsync(leader, uuid, keep), StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_mysqld_that_was_shut_down_or_started_since_is_not_cut()
    {
        await using var leader = await LeadAsync("CREATE TABLE t.a (id INT PRIMARY KEY)");
        var keep = await WaitingAsync(leader, ["INSERT INTO t.a VALUES (1)"]);
        var uuid = (await leader.StatusAsync()).ServerUuid;
        await leader.KillAsync();
        await leader.StartAgainAsync();
        Assert.Equal(keep.Count + 1, (await leader.StatusAsync()).Executed.Count);
        var used = await Assert.ThrowsAsync<SupervisionException>(() => RewindAsync(leader, uuid, keep));
        Assert.Contains("in use by", used.Message, StringComparison.Ordinal);
        await leader.KillAsync();
        Assert.Contains("an earlier log also holds transactions that would have to be cut",
            await RefusedAsync(leader, uuid, keep), StringComparison.Ordinal);

        await leader.StartAgainAsync();
        leader.Mysqld.ShutDown();
        _ = await leader.Mysqld.Exited.WaitAsync(TestNode.Within(40));
        Assert.Contains("closed cleanly", await RefusedAsync(leader, uuid, keep), StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Data_that_does_not_match_the_rewind_order_is_not_cut()
    {
        await using var leader = await LeadAsync("CREATE TABLE t.a (id INT PRIMARY KEY)");
        var keep = await WaitingAsync(leader, ["INSERT INTO t.a VALUES (1)"], ["INSERT INTO t.a VALUES (2)"]);
        var uuid = (await leader.StatusAsync()).ServerUuid;
        var directory = leader.Options.DataDirectory;
        await leader.KillAsync();
        var (first, second) = (GtidSet.Of(uuid, keep.Count + 1), GtidSet.Of(uuid, keep.Count + 2));
        Assert.Contains("follows a transaction that is not",
            await RefusedAsync(leader, uuid, keep.Union(second)), StringComparison.Ordinal);
        var began = await RefusedAsync(leader, uuid, keep, began: keep.Union(first));
        Assert.Contains("before this server led", began, StringComparison.Ordinal);
        Assert.Contains("is not that of", await RefusedAsync(leader, Guid.Empty.ToString(), keep), StringComparison.Ordinal);

        // A non-InnoDB table has an .sdi file beside it.
        var stray = Path.Combine(directory, "t", "old_99.sdi");
        await File.WriteAllTextAsync(stray, """{"dd_object":{"name":"old","schema_ref":"t","engine":"MyISAM"}}""");
        Assert.Contains("t.old (MyISAM)", await RefusedAsync(leader, uuid, keep), StringComparison.Ordinal);
        File.Delete(stray);

        var log = BinlogRewind.LastLog(directory, out _)!;
        await File.WriteAllTextAsync(Path.Combine(directory, "binlog.999999"), "");
        Assert.Contains("later files", await RefusedAsync(leader, uuid, keep), StringComparison.Ordinal);
        File.Delete(Path.Combine(directory, "binlog.999999"));

        // Flip one bit in the tail.
        var bytes = await File.ReadAllBytesAsync(log);
        bytes[^50] ^= 1;
        await File.WriteAllBytesAsync(log, bytes);
        Assert.Contains("damaged", await RefusedAsync(leader, uuid, keep), StringComparison.Ordinal);
        bytes[0] = 0xfd;
        await File.WriteAllBytesAsync(log, bytes);
        Assert.Contains("encrypted", await RefusedAsync(leader, uuid, keep), StringComparison.Ordinal);
    }

    /// <summary>
    /// If semi-sync was off, gtid_executed shows after the start which commits the cut did not undo. A commit that had not reached the redo
    /// log file at the kill is still undone. A row never survives without its GTID.
    /// </summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_commit_that_survives_the_cut_is_reported_after_the_start(bool flushed)
    {
        await using var leader = await LeadAsync("CREATE TABLE t.a (id INT PRIMARY KEY)");
        var before = await leader.StatusAsync();
        await leader.ClientDoesAsync("INSERT INTO t.a VALUES (1)");
        if (flushed)
        {
            await leader.AgentDoesAsync("FLUSH NO_WRITE_TO_BINLOG ENGINE LOGS");
        }

        await leader.KillAsync();
        var cut = Assert.IsType<RewindOutcome.Cut>(await RewindAsync(leader, before.ServerUuid, before.Executed));
        await leader.StartAgainAsync();
        var reported = (await leader.StatusAsync()).Executed.Contains(cut.Transactions);
        await leader.LeadAsync(acknowledgements: 0);
        Assert.Equal(reported ? "1" : "0", await leader.ClientReadsAsync("COUNT(*) FROM t.a"));
        Assert.True(reported || !flushed);
        output.WriteLine(reported ? "kept and reported" : "undone");
    }

    /// <summary>
    /// Checks that a second parser finds the same cut position in a real log, and that a changed byte is detected anywhere.
    /// </summary>
    private static async Task RequireRefusedIfDamagedAsync(string log, GtidSet keep)
    {
        var bytes = await File.ReadAllBytesAsync(log);
        var (plain, tail) = (PlainLog.Read(bytes), BinlogTail.Find(log, keep, GtidSet.Empty));
        var surplus = plain.Transactions.Where(t => !keep.Contains(t.Source, t.Number)).ToList();
        Assert.Null(plain.Damage);
        Assert.Equal(surplus[0].Start, tail.From);
        Assert.Equal(tail.Transactions, surplus.Aggregate(GtidSet.Empty, (all, t) => all.Union(t.Gtid)));
        var (copy, random) = (log + ".damaged", new Random(1));
        for (var run = 0; run < 300; run++)
        {
            var damaged = bytes.ToArray();
            damaged[random.Next(bytes.Length)] ^= (byte)(1 << random.Next(8));
            await File.WriteAllBytesAsync(copy, damaged);
            Assert.NotNull(BinlogTail.Find(copy, keep, GtidSet.Empty).Refusal);
        }

        File.Delete(copy);
    }

    private static RewindOrder OrderOf(string uuid, GtidSet keep, GtidSet? began = null) => new(Epoch, uuid, began ?? GtidSet.Empty, keep);

    private static string ArchivesOf(TestNode node) => Path.Combine(Path.GetDirectoryName(node.Options.DataDirectory)!, "archive");

    private static Task<RewindOutcome> RewindAsync(TestNode node, string uuid, GtidSet keep, GtidSet? began = null) =>
        BinlogRewind.RunAsync(
            node.Options.DataDirectory, OrderOf(uuid, keep, began), ArchivesOf(node), DateTimeOffset.UtcNow, TestNode.Within(40));

    /// <summary>Asserts that the rewind is refused and changes no log, and returns the reason.</summary>
    private static async Task<string> RefusedAsync(TestNode node, string uuid, GtidSet keep, GtidSet? began = null)
    {
        var logs = Directory.GetFiles(node.Options.DataDirectory, "binlog.*").ToDictionary(f => f, f => new FileInfo(f).Length);
        var refused = Assert.IsType<RewindOutcome.Refused>(await RewindAsync(node, uuid, keep, began));
        Assert.Equal(logs, Directory.GetFiles(node.Options.DataDirectory, "binlog.*").ToDictionary(f => f, f => new FileInfo(f).Length));
        return refused.Sentence;
    }

    private async Task<TestNode> LeadAsync(params string[] statements)
    {
        var leader = await TestNode.StartAsync(template, 1);
        await leader.LeadAsync(acknowledgements: 0);
        await leader.ClientDoesAsync(["CREATE DATABASE t", .. statements]);
        return leader;
    }

    /// <summary>
    /// Runs each client's statements in turn. Each client's last statement is logged and then waits in its commit for ever. Returns the
    /// transactions executed before.
    /// </summary>
    private static async Task<GtidSet> WaitingAsync(TestNode leader, params string[][] clients)
    {
        await leader.LeadAsync(acknowledgements: 0);
        var keep = (await leader.StatusAsync()).Executed;
        _ = (await leader.Server.SetAcknowledgementsAsync(1, TestNode.Within(40))).OrThrow();
        var log = BinlogRewind.LastLog(leader.Options.DataDirectory, out _)!;
        long Logged() => BinlogFile.Read(log).Inside!.Minus(keep).Count;
        for (var i = 0; i < clients.Length; i++)
        {
            var commit = leader.ClientDoesAsync(clients[i]);
            await Eventually.HoldsAsync($"it is in the log: {clients[i][^1]}", () => Logged() > i || commit.IsFaulted, seconds: 40);
            Assert.False(commit.IsFaulted, $"{clients[i][^1]}: {commit.Exception?.InnerException?.Message}");
            Assert.False(commit.IsCompleted, clients[i][^1]);
            _ = commit.ContinueWith(c => c.Exception, TaskScheduler.Default);
        }

        return keep;
    }

    /// <summary>Returns the definition and checksum of every test table.</summary>
    private static async Task<string> SumsAsync(TestNode node)
    {
        await using var client = await node.ClientAsync();
        var tables = await client.QueryAsync(
            "SELECT CONCAT('`', TABLE_SCHEMA, '`.`', TABLE_NAME, '`') AS name FROM information_schema.TABLES"
            + " WHERE TABLE_TYPE = 'BASE TABLE' AND"
            + " TABLE_SCHEMA NOT IN ('mysql', 'sys', 'performance_schema', 'information_schema', 'mysqlha') ORDER BY 1");
        var sums = new List<string>();
        foreach (var name in tables.Select(t => t.Text("name")))
        {
            var sum = await client.RowAsync($"CHECKSUM TABLE {name} EXTENDED");
            var made = await client.RowAsync($"SHOW CREATE TABLE {name}");
            sums.Add($"{name} {sum.Text("Checksum")} {made.Text("Create Table")}");
        }

        Assert.NotEmpty(sums);
        return string.Join('\n', sums);
    }

    private static async Task<string> ReadArchiveAsync(RewindOutcome.Cut cut)
    {
        var log = Assert.Single(Directory.GetFiles(cut.Archive, "binlog.*"));
        string[] arguments = ["--no-defaults", "--verbose", "--base64-output=decode-rows", "--verify-binlog-checksum", log];
        return await new ProgramCall(MysqldOnThisMachine.Mysqlbinlog, arguments) { Within = TimeSpan.FromSeconds(40) }.RunAsync();
    }
}
