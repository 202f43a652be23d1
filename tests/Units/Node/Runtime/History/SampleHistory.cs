using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Tests.Fixtures.Api;

namespace MySqlHa.Tests.Units.Runtime;

/// <summary>Slices for tests.</summary>
internal static class SampleHistory
{
    public static readonly DateTimeOffset Night = new(2026, 3, 1, 3, 0, 0, TimeSpan.Zero);

    /// <summary>As db2 sees it.</summary>
    public static readonly ClusterView Cluster = SampleCluster.SeenByFollower with
    {
        Members = [.. SampleCluster.SeenByFollower.Members.Select(member => member with { Standing = MemberStanding.Voter })],
    };

    public static HistorySlice Slice(string name, bool led = false, params PastStatement[] statements) =>
        new(name, led, 0, statements.Sum(one => one.Milliseconds), statements.Sum(one => one.Count), [], statements, [], [], [], 0, [], []);

    public static PastStatement Statement(string text, double milliseconds, long count = 10) =>
        new("shop", text, milliseconds, ["app"], [], []) { Count = count, CountedMilliseconds = milliseconds };

    /// <summary>Adds a slice for each period.</summary>
    public static void Record(this HistoryStore store, NodeId node, DateTimeOffset from, double minutes, HistorySlice slice)
    {
        for (var at = from; at < from.AddMinutes(minutes); at += HistorySlice.Period)
        {
            store.AddOwn(node, at, at + HistorySlice.Period, slice);
        }
    }

    /// <summary>A report with an entry in each list, and with texts that would be commands of a terminal or a browser.</summary>
    public static PastLoad Busy(DateTimeOffset since)
    {
        var holder = new PastSession(34, "report@10.0.0.6", "UPDATE `orders` SET `note` = ? <b>\u001b[2J", Idle: true);
        var waiter = new PastSession(12, "shop@10.0.0.5", "DELETE FROM `orders`", Idle: false);
        TimeIn[] waits = [new(TimeIn.RowLock, 9000), new(TimeIn.Work, 3000)];
        var scan = new PastStatement("shop", "SELECT * FROM orders WHERE note = ?", 60_000, ["shop"], ["db1", "db2"], waits)
        {
            Prepared = true, Count = 100, CountedMilliseconds = 60_000, RowsExamined = 5_000_000, WithoutIndex = 100,
        };
        var usual = scan with { Milliseconds = 50, CountedMilliseconds = 50, RowsExamined = 100, WithoutIndex = 0 };
        var (middle, until) = (since.AddMinutes(1), since.AddMinutes(2));
        return new PastLoad(
            since,
            until,
            [new(since, middle, 2.5, 1200, waits), new(middle, until, null, 0, [])],
            [scan],
            new DayBefore([new(scan, usual)], null),
            [new("db1", since, middle, "rows of shop.orders", holder, waiter, 14, 420_000)],
            [new("db1", 7, since, middle, holder)],
            [new("db1", middle, [new(waiter, "shop.orders, index PRIMARY", true), new(holder with { Idle = false }, "", false)])],
            [new(since.AddSeconds(20), PastChange.Schema, "in shop: ALTER TABLE orders DROP INDEX note", null, 0)],
            [new("db1", middle, until, "it is not heard")])
        {
            Milliseconds = 150_000, OtherMilliseconds = 90_000,
            DeadlockCount = 3, LockWaitCount = 1, LongTransactionCount = 1, ChangeCount = 1,
        };
    }
}
