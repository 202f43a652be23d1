using System.Collections.Immutable;
using MySqlHa.Backups;
using MySqlHa.Binlogs;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups;

/// <summary>Tests which commits of a real leader are archived.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class ArchivingTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    private readonly MemoryStorage _storage = MemoryStorage.Make();
    private readonly BackupKeys _keys = new([BackupKey.Make()]);

    private BackupVault Vault => new(_storage, _keys, "cluster");

    [Fact]
    public async Task Every_executed_transaction_is_archived_once_and_in_order()
    {
        await using var nodes = await TestNodes.StartAsync(template, 1);
        var leader = nodes[0];
        await leader.LeadAsync(0);
        await leader.ClientDoesAsync("CREATE DATABASE t", "CREATE TABLE t.a (id INT PRIMARY KEY, v LONGBLOB)");
        var archiver = Archiver(leader, 4);
        var began = await ArchiveAsync(leader, archiver);
        await leader.ClientDoesAsync(
            "INSERT INTO t.a VALUES (1, 'x')",
            "SET gtid_next = 'AUTOMATIC'",
            "INSERT INTO t.a VALUES (2, 'y')",
            "SET binlog_transaction_compression = ON",
            "INSERT INTO t.a VALUES (3, REPEAT('z', 10000))");
        _ = await ArchiveAsync(leader, archiver);
        await leader.AgentDoesAsync("FLUSH BINARY LOGS");
        await leader.ClientDoesAsync("DELETE FROM t.a WHERE id = 1", "ALTER TABLE t.a ADD COLUMN w INT", "FLUSH TABLES");
        var all = await ArchiveAsync(leader, archiver);

        var objects = Read();
        Assert.Equal(all.Minus(began), Union(objects));
        Assert.Equal(all.Minus(began).Count, objects.Sum(o => o.Head.Holds.Count)); // none twice
        Assert.All(objects.Zip(objects.Skip(1)), two => Assert.Equal(
            two.First.Head.Before.Union(two.First.Head.Holds), two.Second.Head.Before));
        Assert.Equal(all.Minus(began), TransactionsIn(objects, out var times));
        Assert.Equal(times.Order(), times);
        Assert.All(times, time => Assert.InRange(time, DateTimeOffset.UtcNow.AddMinutes(-5), DateTimeOffset.UtcNow.AddMinutes(1)));
    }

    [Fact]
    public async Task A_commit_that_waits_for_its_acknowledgement_is_not_archived()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        await nodes[0].LeadAsync(0);
        await nodes[0].ClientDoesAsync("CREATE DATABASE t", "CREATE TABLE t.a (id INT PRIMARY KEY)");
        var archiver = Archiver(nodes[0], 4);
        var acknowledged = await ArchiveAsync(nodes[0], archiver);
        await nodes[0].AgentDoesAsync(
            "SET GLOBAL rpl_semi_sync_source_wait_for_replica_count = 2, GLOBAL rpl_semi_sync_source_enabled = ON");
        _ = await nodes[1].FollowAsync(nodes[0]);
        await using var client = await nodes[0].ClientAsync();
        await using var insert = client.CreateCommand();
        insert.CommandText = "INSERT INTO t.a VALUES (1)";
        var committing = insert.ExecuteNonQueryAsync();
        // The follower has executed and logged it, and the leader has logged it too.
        _ = await nodes[1].UntilAsync("the follower has it", s => s.Executed.Count > acknowledged.Count);
        Assert.Equal(acknowledged, await ArchiveAsync(nodes[0], archiver));
        Assert.True(Union(Read()).IsEmpty);
        Assert.False(committing.IsCompleted);
        await nodes[0].AgentDoesAsync("SET GLOBAL rpl_semi_sync_source_wait_for_replica_count = 1");
        _ = await committing;
        Assert.Equal(1, (await ArchiveAsync(nodes[0], archiver)).Minus(acknowledged).Count);
        Assert.Equal(1, Union(Read()).Count);
    }

    [Fact]
    public async Task A_large_transaction_is_cut_into_parts_and_a_lost_answer_or_a_new_agent_repeats_nothing()
    {
        await using var nodes = await TestNodes.StartAsync(template, 1);
        var leader = nodes[0];
        await leader.LeadAsync(0);
        await leader.ClientDoesAsync("CREATE DATABASE t", "CREATE TABLE t.a (id INT PRIMARY KEY, v LONGBLOB)");
        var archiver = Archiver(leader, 4, longest: 100_000);
        var began = await ArchiveAsync(leader, archiver);
        await leader.ClientDoesAsync("INSERT INTO t.a VALUES (1, 'small')", "INSERT INTO t.a VALUES (2, REPEAT('large', 50000))");
        _storage.LostAnswers = 1;
        _ = await Assert.ThrowsAsync<BackupStorageException>(() => ArchiveAsync(leader, archiver));
        var all = await ArchiveAsync(leader, archiver);

        var parts = Read().Where(o => o.Head.Part is not null).ToList();
        Assert.Equal(3, parts.Count);
        Assert.Equal([0, 100_000, 200_000], parts.Select(p => p.Head.PartAt));
        Assert.Equal([0, 0, 1], parts.Select(p => (int)p.Head.Holds.Count));
        Assert.Equal(all.Minus(began), Union(Read()));

        await leader.ClientDoesAsync("INSERT INTO t.a VALUES (3, 'behind')");
        var next = await ArchiveAsync(leader, Archiver(leader, 4));
        Assert.Equal(next.Minus(began), Union(Read()));
        Assert.Equal(next.Minus(began).Count, Read().Sum(o => o.Head.Holds.Count));
    }

    [Fact]
    public async Task After_a_failed_write_nothing_later_is_archived_first_and_no_part_is_left_out()
    {
        await using var nodes = await TestNodes.StartAsync(template, 1);
        var leader = nodes[0];
        await leader.LeadAsync(0);
        await leader.ClientDoesAsync(
            "CREATE DATABASE t", "CREATE TABLE t.a (id INT PRIMARY KEY, v LONGBLOB)", "INSERT INTO t.a VALUES (1, '')");
        var archiver = Archiver(leader, 4, longest: 100_000);
        var began = await ArchiveAsync(leader, archiver);
        await leader.ClientDoesAsync("UPDATE t.a SET v = 1");
        await FailsAsync(0);
        await leader.ClientDoesAsync("UPDATE t.a SET v = 2");
        var all = await ArchiveAsync(leader, archiver);
        Assert.Equal(all.Minus(began), TransactionsIn(Read(), out var times));
        Assert.Equal(2, times.Count);
        Assert.Equal(times.Order(), times);

        await leader.ClientDoesAsync("INSERT INTO t.a VALUES (2, REPEAT('large', 50000))");
        await FailsAsync(1);
        await leader.ClientDoesAsync("UPDATE t.a SET v = 3 WHERE id = 1");
        all = await ArchiveAsync(leader, archiver);
        Assert.Equal([0, 100_000, 200_000], Read().Where(o => o.Head.Part is not null).Select(p => p.Head.PartAt));
        Assert.Equal(all.Minus(began), Union(Read()));
        Assert.Null(Read()[^1].Head.Part);

        async Task FailsAsync(int written)
        {
            _storage.Writable = written;
            _ = await Assert.ThrowsAsync<BackupStorageException>(() => ArchiveAsync(leader, archiver));
            _storage.Writable = null;
        }
    }

    [Fact]
    public async Task Purged_transactions_are_reported_and_those_the_leader_lacks_are_marked_undone()
    {
        await using var nodes = await TestNodes.StartAsync(template, 1);
        var leader = nodes[0];
        await leader.LeadAsync(0);
        await leader.ClientDoesAsync("CREATE DATABASE t", "CREATE TABLE t.a (id INT PRIMARY KEY)");
        var before = await ArchiveAsync(leader, Archiver(leader, 4));
        await leader.ClientDoesAsync("INSERT INTO t.a VALUES (1)");
        await leader.AgentDoesAsync("FLUSH BINARY LOGS");
        var newest = Directory.GetFiles(leader.Options.DataDirectory, "binlog.0*").Max();
        await leader.AgentDoesAsync($"PURGE BINARY LOGS TO '{Path.GetFileName(newest)}'");
        var later = Archiver(leader, 5, timeout: TimeSpan.Zero);
        var lost = (await ArchiveAsync(leader, later)).Minus(before);
        Assert.Equal(1, lost.Count);
        Assert.Equal(lost, later.Missing);

        // The next leader also reports them, until a base copy contains them.
        var next = Archiver(leader, 6);
        _ = await ArchiveAsync(leader, next);
        Assert.Equal(lost, next.Missing);
        next.MarkCopied(lost);
        _ = await ArchiveAsync(leader, next);
        await leader.ClientDoesAsync("CREATE DATABASE u", "DROP DATABASE u");
        _ = await ArchiveAsync(leader, next);
        Assert.True(next.Missing.IsEmpty && Read()[^1].Head.Lost.IsEmpty);

        // An operator promoted a node that lacks a transaction, which is therefore no longer part of the cluster's data.
        await later.ArchiveAsync(new Executed(before, GtidSet.Empty), DateTimeOffset.UtcNow, CancellationToken.None);
        var lossy = Archiver(leader, 7);
        await lossy.ArchiveAsync(new Executed(before, GtidSet.Empty), DateTimeOffset.UtcNow, CancellationToken.None);
        Assert.True(Read()[^1].Head.Undone.Contains(lost));
        Assert.Equal(before, lossy.Archived);
    }

    [Fact]
    public async Task A_gap_in_a_cloned_leaders_log_is_filled_from_another_member()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, other) = (nodes[0], nodes[1]);
        await leader.LeadAsync(0);
        _ = await other.FollowAsync(leader);
        await leader.ClientDoesAsync("CREATE DATABASE t", "CREATE TABLE t.a (id INT PRIMARY KEY, v LONGBLOB)");
        var began = await ArchiveAsync(leader, Archiver(leader, 4));
        await leader.ClientDoesAsync("INSERT INTO t.a VALUES (1, 'x')", "INSERT INTO t.a VALUES (2, REPEAT('large', 50000))");

        // As after a clone, the log starts with the next transaction.
        await leader.AgentDoesAsync("FLUSH BINARY LOGS");
        var newest = Directory.GetFiles(leader.Options.DataDirectory, "binlog.0*").Max();
        await leader.AgentDoesAsync($"PURGE BINARY LOGS TO '{Path.GetFileName(newest)}'");
        await leader.ClientDoesAsync("UPDATE t.a SET v = 'z' WHERE id = 1");
        var archiver = Archiver(leader, 5);
        var all = await ArchiveAsync(leader, archiver);
        Assert.Equal(2, archiver.Wanted.Count);
        Assert.True(Union(Read()).IsEmpty, "nothing may be archived before the missing transactions");

        var follower = await other.UntilAsync("the follower has it", s => s.Executed.Contains(all));
        await LogFill.WriteAsync(
            Vault, new LogCutter(other.Options.DataDirectory, 100_000), 5, archiver.Wanted, follower.Executed, CancellationToken.None);
        _ = await ArchiveAsync(leader, archiver);
        Assert.True(archiver.Missing.IsEmpty && archiver.Wanted.IsEmpty);
        var objects = Read();
        Assert.Equal(all.Minus(began), TransactionsIn(objects, out var times));
        Assert.Equal(times.Order(), times);
        Assert.Equal([0, 100_000, 200_000], objects.Where(o => o.Head.Part is not null).Select(p => p.Head.PartAt));
    }

    private LogArchiver Archiver(TestNode leader, long epoch, long longest = LogObjectFormat.MaxBytes, TimeSpan? timeout = null) =>
        new(Vault, new LogCutter(leader.Options.DataDirectory, longest), epoch, "9.7.4", TimeProvider.System)
        {
            Timeout = timeout ?? TimeSpan.FromMinutes(1),
        };

    private static async Task<GtidSet> ArchiveAsync(TestNode leader, LogArchiver archiver)
    {
        await using var reader = new ExecutedTransactions(TestNode.Access(leader.Options));
        var executed = (await reader.ReadAsync(TestNode.Within(40))).OrThrow();
        await archiver.ArchiveAsync(executed, DateTimeOffset.UtcNow, TestNode.Within(40));
        return executed.All;
    }

    private ImmutableArray<LogObject> Read() =>
    [
        .. _storage.Objects.Where(o => o.Key.StartsWith("cluster/log/", StringComparison.Ordinal))
            .Select(o => LogObjectFormat.Read(o.Key, SealedObject.Open(_keys, o.Key, o.Value))),
    ];

    private static GtidSet Union(IEnumerable<LogObject> objects) => objects.Aggregate(GtidSet.Empty, (all, o) => all.Union(o.Head.Holds));

    /// <summary>Reads the GTIDs and commit times from the events, not from the headers.</summary>
    private static GtidSet TransactionsIn(IEnumerable<LogObject> objects, out List<DateTimeOffset> times)
    {
        var found = new GtidCollector();
        times = [];
        foreach (var one in objects.Where(o => o.Events.Length > 0))
        {
            using var log = BinlogReader.Open(new MemoryStream(one.Events))!;
            while (BinlogTransaction.Next(log) is { } transaction)
            {
                found.Add(transaction.Source, transaction.Number);
                times.Add(DateTimeOffset.UnixEpoch.AddMicroseconds(transaction.Committed!.Value));
            }
        }

        return found.ToSet();
    }
}
