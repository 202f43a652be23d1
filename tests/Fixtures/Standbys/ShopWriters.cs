using System.Collections.Concurrent;
using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.Acceptance;
using Xunit;

namespace MySqlHa.Tests.Fixtures.Standbys;

internal enum EntryOutcome
{
    Acknowledged,
    Refused,
    Unknown,
}

/// <summary>One attempt to write an entry, and what its client was told.</summary>
internal sealed record EntryAttempt(long Id, int Writer, DateTimeOffset Begun, DateTimeOffset Ended, EntryOutcome Outcome);

/// <summary>Clients that each try 20 entries a second on one side, whether or not it is the primary. None repeats an entry.</summary>
internal sealed class ShopWriters : WriterGroup
{
    private static readonly TimeSpan EntryEvery = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan DdlEvery = TimeSpan.FromSeconds(2);
    private static long _lastId;

    private readonly ConcurrentQueue<EntryAttempt> _attempts = new();
    private readonly Region _region;

    /// <param name="count">At most <see cref="Shop.Chains"/>.</param>
    /// <param name="withDdl">One more client creates, alters and drops tables.</param>
    public ShopWriters(Region region, int count = 2, bool withDdl = false)
    {
        _region = region;
        StartWriters(withDdl ? count + 1 : count, writer => WriteAsync(writer, isDdl: writer == count));
    }

    public IEnumerable<EntryAttempt> Attempts => _attempts;

    public IEnumerable<EntryAttempt> Acknowledged => _attempts.Where(entry => entry.Outcome == EntryOutcome.Acknowledged);

    /// <summary>Waits until so many entries that begin from now on have this outcome.</summary>
    public Task UntilMoreAsync(int count, EntryOutcome outcome = EntryOutcome.Acknowledged)
    {
        var now = DateTimeOffset.UtcNow;
        return _region.UntilAsync(
            $"{count} more entries are {outcome}",
            () => Task.FromResult(_attempts.Count(entry => entry.Begun > now && entry.Outcome == outcome) >= count));
    }

    /// <summary>Checks that a side has each acknowledged entry and no refused one, and that no chain has a gap.</summary>
    public async Task AssertKeptAsync(Region region)
    {
        var found = await region.NumbersAsync(Shop.Entries);
        Assert.DoesNotContain(Acknowledged, entry => !found.Contains(entry.Id));
        Assert.DoesNotContain(Attempts, entry => entry.Outcome == EntryOutcome.Refused && found.Contains(entry.Id));
        Assert.Empty(await region.ReadAsync(
            "SELECT writer FROM shop.totals t WHERE t.n <> (SELECT COUNT(*) FROM shop.entries e WHERE e.writer = t.writer)"));
    }

    /// <summary>Checks that this side has taken no entry after the other side's first one.</summary>
    public void AssertEndedBefore(ShopWriters successors)
    {
        var opened = successors.Acknowledged.Min(entry => entry.Ended);
        Assert.DoesNotContain(Acknowledged, entry => entry.Begun > opened);
    }

    private static async Task<EntryOutcome> TryAsync(DbConnection connection, string sql)
    {
        try
        {
            _ = await SandboxCluster.DoAsync(connection, sql, within: 120);
            return EntryOutcome.Acknowledged;
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == Region.ReadOnlyError)
        {
            return EntryOutcome.Refused;
        }
        catch (Exception e) when (Region.IsFailure(e) || e is InvalidOperationException)
        {
            return EntryOutcome.Unknown;
        }
    }

    private async Task WriteAsync(int writer, bool isDdl)
    {
        var nodes = _region.Nodes;
        using var pace = new PeriodicTimer(isDdl ? DdlEvery : EntryEvery);
        for (var turn = writer; !IsStopped; turn++)
        {
            DbConnection connection;
            try
            {
                connection = await _region.ConnectAsync(nodes[turn % nodes.Count], Region.LeaderPort);
            }
            catch (Exception e) when (Region.IsFailure(e))
            {
                await Task.Delay(EntryEvery);
                continue;
            }

            var isUsable = true;
            while (isUsable && !IsStopped)
            {
                _ = await pace.WaitForNextTickAsync();
                isUsable = await WriteOnceAsync(connection, writer, isDdl);
            }

            SandboxCluster.Abandon(connection);
        }
    }

    /// <summary>Returns whether the connection can be used again.</summary>
    private async Task<bool> WriteOnceAsync(DbConnection connection, int writer, bool isDdl)
    {
        var id = Interlocked.Increment(ref _lastId);
        var begun = DateTimeOffset.UtcNow;
        var outcome = await TryAsync(connection, isDdl ? Shop.Ddl(id) : Shop.Entry(writer, id));
        if (!isDdl)
        {
            _attempts.Enqueue(new EntryAttempt(id, writer, begun, DateTimeOffset.UtcNow, outcome));
        }

        if (outcome == EntryOutcome.Refused)
        {
            outcome = await TryAsync(connection, "ROLLBACK");
        }

        return outcome == EntryOutcome.Acknowledged;
    }
}
