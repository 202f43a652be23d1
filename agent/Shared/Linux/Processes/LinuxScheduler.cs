using System.Diagnostics;
using System.Globalization;

namespace MySqlHa.Linux;

/// <summary>Distinguishes a process that waits for a processor from one that is stopped, blocked or in an endless loop.</summary>
public static class LinuxScheduler
{
    /// <summary>The oldest threads of a server do background work, and may be runnable only for a moment.</summary>
    private const int Sampled = 64;

    // Fields of /proc/PID/stat, counted from the state. Times are in hundredths of a second on all architectures that .NET supports.
    private const int UserTimeField = 11;
    private const int SystemTimeField = 12;
    private const int TickMilliseconds = 10;

    /// <summary>
    /// Whether a thread of the process was runnable at the start and at the end of the period, and ran for less than half of it.
    /// </summary>
    public static async Task<bool> IsStarvedAsync(int pid, TimeSpan period, CancellationToken cancellation)
    {
        // With thousands of threads, the search takes too long for a thread of the pool.
        var before = await Task.Factory.StartNew(() => Runnable(pid), cancellation, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        var started = Stopwatch.GetTimestamp();
        await Task.Delay(period, cancellation);
        var elapsed = Stopwatch.GetElapsedTime(started);
        return before.Any(first => WaitedMostly(first.Time, TimeIfRunnable(pid, first.Thread), elapsed));
    }

    /// <summary>Whether a thread of the process is runnable or waits for a disk now.</summary>
    public static bool IsBusy(int pid)
    {
        try
        {
            return LinuxThreads.Of(pid).Any(thread => LinuxThreads.IsBusy(pid, thread));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Compares two samples of a thread's processor time; a sample is null if the thread was not runnable.</summary>
    internal static bool WaitedMostly(TimeSpan? first, TimeSpan? last, TimeSpan between) => last - first < between / 2;

    private static List<(int Thread, TimeSpan? Time)> Runnable(int pid)
    {
        try
        {
            var threads = LinuxThreads.Of(pid).Select(thread => (Thread: thread, Time: TimeIfRunnable(pid, thread)));
            return [.. threads.Where(t => t.Time is not null).Take(Sampled)];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    /// <summary>The processor time that the thread has used; null: it sleeps, is stopped, or has ended.</summary>
    private static TimeSpan? TimeIfRunnable(int pid, int thread) =>
        LinuxThreads.Stat(pid, thread) is ["R", ..] fields
            ? TimeSpan.FromMilliseconds((Ticks(fields[UserTimeField]) + Ticks(fields[SystemTimeField])) * TickMilliseconds)
            : null;

    private static long Ticks(string field) => long.Parse(field, CultureInfo.InvariantCulture);
}
