using MySqlHa.Administration;
using MySqlHa.Failover;

namespace MySqlHa.Runtime;

/// <summary>
/// Finds the statements that write to files at a high rate, by the kernel's counters. A fast disk is full before such a statement is
/// long, and MySQL shows neither the files of a sort nor how wide changed rows are.
/// </summary>
internal static class FastWriters
{
    /// <summary>A slower writer needs over a second for the last 64 MiB, so its statement becomes long in time.</summary>
    private const long LeastBytes = DiskSpace.MiB;

    private static readonly TimeSpan Sample = TimeSpan.FromMilliseconds(20);

    /// <summary>Returns the ids of their sessions.</summary>
    /// <param name="writtenBy">Reads the counter of a thread; null: it is gone.</param>
    public static async Task<HashSet<long>> AmongAsync(IEnumerable<DiskUser> users, Func<long, long?> writtenBy, CancellationToken life)
    {
        var first = users.Where(CanBeMeasured).Select(user => (User: user, Bytes: writtenBy(user.Thread))).ToList();
        if (first.Count == 0)
        {
            return [];
        }

        await Task.Delay(Sample, life);
        var fast = first.Where(reading => writtenBy(reading.User.Thread) - reading.Bytes >= LeastBytes);
        return [.. fast.Select(reading => reading.User.Session.Id)];
    }

    /// <summary>The counter cannot tell the rows for a client from a file, or one short statement from the next.</summary>
    private static bool CanBeMeasured(DiskUser user) =>
        user is { HasStatement: true, SendsRows: false, Thread: > 0 } && user.Session.Milliseconds >= Sample.TotalMilliseconds;
}
