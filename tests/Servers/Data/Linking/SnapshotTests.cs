using MySqlHa.Connections;
using MySqlHa.Linking;
using MySqlHa.Model;
using MySqlHa.Tables;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Linking;

/// <summary>Each commit raises the one number of a table, so the source's binary log tells what a snapshot has to show.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class SnapshotTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>, IAsyncLifetime
{
    private const int Writers = 8;

    private static readonly List<TableName> Parents = [.. Enumerable.Range(0, 60).Select(n => new TableName("s", $"t{n}"))];
    private static readonly List<ForeignKey> Keys =
        [.. Parents.Take(20).Select(parent => new ForeignKey(new TableName("s", $"{parent.Name}_child"), parent, Cascades: true))];

    private readonly OldServer _source = new() { BindAddress = template.NodeOptions(157).Host };
    private readonly CancellationToken _limit = TestNode.Within(300);

    private ServerAccess Access => new(_source.Socket, "admin", OldServer.Password);

    public async ValueTask InitializeAsync()
    {
        // Groups of commits then follow each other without a gap, as on a busy server with a real disk.
        await _source.StartAsync(MysqldOnThisMachine.Mysqld, isRds: false, gtids: true, "--binlog-group-commit-sync-delay=3000");
        await _source.DoAsync(
        [
            "CREATE SCHEMA s",
            .. Parents.Select(table => $"CREATE TABLE {table} (n INT PRIMARY KEY); INSERT {table} VALUES (0)"),
            .. Keys.Select(key => $"CREATE TABLE {key.Child} (n INT, FOREIGN KEY (n) REFERENCES {key.Parent} (n) ON UPDATE CASCADE)"),
            .. Keys.Select(key => $"INSERT {key.Child} VALUES (0)"),
        ]);
    }

    public ValueTask DisposeAsync() => _source.DisposeAsync();

    [Fact]
    public async Task Snapshots_of_a_busy_source_are_exact_and_lock_only_its_busiest_tables_for_a_limited_time()
    {
        var withoutLocks = await TakeUnderWritesAsync(Parents, attemptsWithoutLock: 50, snapshots: 25);
        Assert.Empty(withoutLocks);

        var hot = Parents[^Writers..];
        var locked = await TakeUnderWritesAsync(hot, attemptsWithoutLock: 1, snapshots: 1);
        Assert.NotEmpty(locked);
        Assert.Empty(locked.Except(hot));

        await AssertWaitsForSingleLocksDoNotAddUpAsync();
        await AssertTheServersTimeoutIsALockOutAsync();
    }

    private async Task AssertTheServersTimeoutIsALockOutAsync()
    {
        await using var holder = await _source.ConnectAsync();
        await holder.ExecuteAsync($"BEGIN; UPDATE {Parents[0]} SET n = n + 1");
        _ = await Assert.ThrowsAsync<LockedOutException>(() => LeaderLock.HoldAsync(
            Access, LeaderLock.Tables([Parents[0]], urgent: true), _ => Task.FromResult(0), _limit, acrossLink: true));
    }

    /// <summary>Each table becomes free before the wait for it times out.</summary>
    private async Task AssertWaitsForSingleLocksDoNotAddUpAsync()
    {
        var tables = Parents[^6..];
        var holders = await Task.WhenAll(tables.Select(async table =>
        {
            var holder = await _source.ConnectAsync();
            await holder.ExecuteAsync($"BEGIN; UPDATE {table} SET n = n + 1");
            return holder;
        }));
        var locking = LeaderLock.HoldAsync(
            Access, LeaderLock.Tables(tables, urgent: true), _ => Task.FromResult(0), _limit, acrossLink: true);
        foreach (var holder in holders)
        {
            _ = await locking.EndsWithinAsync(TimeSpan.FromMilliseconds(600));
            await holder.DisposeAsync();
        }

        _ = await Assert.ThrowsAsync<LockedOutException>(() => locking);
    }

    /// <summary>Returns the tables that were locked.</summary>
    private async Task<HashSet<TableName>> TakeUnderWritesAsync(List<TableName> written, int attemptsWithoutLock, int snapshots)
    {
        await using var aside = new TableReader(Access, _limit);
        var log = new LogCursor(await SourceLog.EndAsync(aside));
        var expected = await NumbersAsync(Parents, _ => aside);
        List<TableName> all = [.. Parents, .. Keys.Select(key => key.Child)];
        using var enough = new CancellationTokenSource();
        var writing = Task.WhenAll(Enumerable.Range(0, Writers).Select(seed => WriteAsync(written, seed, enough.Token)));
        var locked = new HashSet<TableName>();
        for (var taken = 0; taken < snapshots || (attemptsWithoutLock == 1 && locked.Count == 0); taken++)
        {
            await using var snapshot = new Snapshot(aside, Access, all, Keys, _limit) { AttemptsWithoutLock = attemptsWithoutLock };
            var position = await snapshot.TryBeginAsync();
            Assert.NotNull(position);
            await log.AdvanceAsync(aside, position, Count);
            Keys.ForEach(key => expected[key.Child] = expected[key.Parent]);
            Assert.Equal(expected, await NumbersAsync(all, snapshot.ReaderOf));
            locked.UnionWith(snapshot.Locked);
        }

        await enough.CancelAsync();
        await writing;
        return locked;

        void Count(Row found)
        {
            if (Parents.Find(parent => found.Text("Info").EndsWith($"({parent})", StringComparison.Ordinal)) is { } table)
            {
                expected[table]++;
            }
        }
    }

    private static async Task<Dictionary<TableName, long>> NumbersAsync(List<TableName> tables, Func<TableName, TableReader> readerOf)
    {
        var numbers = new Dictionary<TableName, long>();
        foreach (var table in tables)
        {
            numbers[table] = (await readerOf(table).RowAsync($"SELECT n FROM {table}")).Number("n");
        }

        return numbers;
    }

    private async Task WriteAsync(List<TableName> tables, int seed, CancellationToken enough)
    {
        await using var client = await _source.ConnectAsync();
        var random = new Random(seed);
        while (!enough.IsCancellationRequested)
        {
            await client.ExecuteAsync($"UPDATE {tables[random.Next(tables.Count)]} SET n = n + 1");
        }
    }
}
