using System.Data.Common;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using Xunit;

namespace MySqlHa.Tests.Fixtures.Standbys;

/// <summary>Clients that each try 20 entries a second on one side, whether or not it is the primary. None repeats an entry.</summary>
internal sealed class ShopWriters : WriterGroup
{
    private static readonly TimeSpan EntryEvery = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan DdlEvery = TimeSpan.FromSeconds(2);

    private readonly Region _region;

    /// <param name="count">At most <see cref="Shop.Chains"/>.</param>
    /// <param name="withDdl">One more client creates, alters and drops tables.</param>
    public ShopWriters(Region region, int count = 2, bool withDdl = false)
    {
        _region = region;
        StartWriters(withDdl ? count + 1 : count, writer => WriterOf(writer, isDdl: writer == count));
    }

    /// <summary>Waits until so many entries that begin from now on have this outcome.</summary>
    public Task UntilMoreAsync(int count, WriteOutcome outcome = WriteOutcome.Acknowledged)
    {
        var now = DateTimeOffset.UtcNow;
        return _region.UntilAsync(
            $"{count} more entries are {outcome}",
            () => Task.FromResult(Writes.Count(entry => entry.SentAt > now && entry.Outcome == outcome) >= count));
    }

    /// <summary>Checks that a side has each acknowledged entry and no refused one, and that no chain has a gap.</summary>
    public async Task AssertKeptAsync(Region region)
    {
        var found = await region.NumbersAsync(Shop.Entries);
        Assert.DoesNotContain(Acknowledged, entry => !found.Contains(entry.Id));
        Assert.DoesNotContain(Writes, entry => entry.Outcome == WriteOutcome.Refused && found.Contains(entry.Id));
        Assert.Empty(await region.ReadAsync(
            "SELECT writer FROM shop.totals t WHERE t.n <> (SELECT COUNT(*) FROM shop.entries e WHERE e.writer = t.writer)"));
    }

    /// <summary>Checks that this side has taken no entry after the other side's first one.</summary>
    public void AssertEndedBefore(ShopWriters successors)
    {
        var opened = successors.Acknowledged.Min(entry => entry.EndedAt);
        Assert.DoesNotContain(Acknowledged, entry => entry.SentAt > opened);
    }

    private static Task<int> SendAsync(DbConnection connection, string sql) => SqlClient.DoAsync(connection, sql, within: 120);

    private Writer<DbConnection> WriterOf(int writer, bool isDdl)
    {
        var nodes = _region.Nodes;
        var turn = writer;
        return new()
        {
            Connect = () => _region.ConnectAsync(nodes[turn++ % nodes.Count], ClusterNode.LeaderPort),
            Every = isDdl ? DdlEvery : EntryEvery,
            Write = connection => WriteOnceAsync(connection, writer, isDdl),
            AfterFailure = failure => failure.WasConnected ? Task.CompletedTask : Task.Delay(EntryEvery),
        };
    }

    /// <summary>DDL is not recorded. A refusal leaves the connection usable.</summary>
    private async Task WriteOnceAsync(DbConnection connection, int writer, bool isDdl)
    {
        var write = NewWrite(writer);
        try
        {
            if (isDdl)
            {
                _ = await SendAsync(connection, Shop.Ddl(write.Id));
            }
            else
            {
                await AttemptAsync(write, () => SendAsync(connection, Shop.Entry(writer, write.Id)));
            }
        }
        catch (DbException e) when (IsRefusal(e))
        {
            _ = await SendAsync(connection, "ROLLBACK");
        }
    }
}
