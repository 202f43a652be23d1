using Microsoft.Extensions.Logging;
using MySqlHa.Core;

namespace MySqlHa.Runtime;

/// <summary>
/// Watches the free space of the disk with the node's data. On a full disk mysqld blocks in the middle of a commit, and its clients wait.
/// So the agent has to notice it early, and not only when a write of its own fails, which may be hours later.
/// </summary>
internal static class DiskWatch
{
    private const long MiB = 1 << 20;

    /// <summary>With less than this, the disk counts as full.</summary>
    private const long MinFree = 32 * MiB;

    /// <summary>
    /// Once full, the disk counts as full until it has this much free space, so that the leader does not change again with each purged log.
    /// </summary>
    private const long Enough = 64 * MiB;

    private const int NoSpace = 28;
    private const int QuotaExceeded = 122;
    private static readonly TimeSpan Every = TimeSpan.FromSeconds(1);

    /// <summary>Throws <see cref="IOException"/> if there is too little space to start a mysqld.</summary>
    public static void RequireRoom(string data)
    {
        var free = Free(data);
        if (free < MinFree)
        {
            throw new IOException($"{Sentence(data, free)}; a start needs {MinFree / MiB} MiB");
        }
    }

    /// <summary>Whether a write failed because the disk is full.</summary>
    public static bool IsFull(Exception failure)
    {
        for (var e = failure; e is not null; e = e.InnerException)
        {
            if (e is IOException && (e.HResult & 0xffff) is NoSpace or QuotaExceeded)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns when there is room again.</summary>
    public static async Task WaitForSpaceAsync(string data, CancellationToken cancellation)
    {
        do
        {
            await Task.Delay(Every, cancellation);
        }
        while (Free(data) < Enough);
    }

    /// <summary>Reports each change, until cancelled.</summary>
    /// <param name="free">Returns the free bytes of the data's disk.</param>
    public static Task WatchAsync(
        string data, Func<string, long> free, Action<DiskNoted> report, ILogger logger, CancellationToken cancellation)
    {
        var (full, least) = (false, long.MaxValue);
        return Watching.UntilCancelledAsync($"the free space on the disk of {data}", Every, Check, logger, cancellation);

        void Check()
        {
            var now = free(data);
            least = Math.Min(least, now);
            if (full ? now >= Enough : now < MinFree)
            {
                full = !full;
                report(new DiskNoted(full ? Sentence(data, now) : "", RanOut: least < MiB));
                least = full ? least : long.MaxValue;
            }
        }
    }

    /// <summary>The free bytes of the disk with this folder.</summary>
    public static long Free(string data) => new DriveInfo(data).AvailableFreeSpace;

    private static string Sentence(string data, long free) => $"the disk of {data} is full ({free / MiB} MiB free)";
}
