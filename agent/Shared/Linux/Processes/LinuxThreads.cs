using System.Globalization;

namespace MySqlHa.Linux;

/// <summary>
/// Detects that a process is dead before the kernel reports its end. The last thread of a dying process first frees all its memory, which
/// takes long for a large buffer pool. The other threads end at once, and a pidfd of a thread reports that (Linux 6.9 and later).
/// </summary>
public static class LinuxThreads
{
    /// <summary>PF_EXITING: the thread has left its last system call, and never runs the program again.</summary>
    private const long Exiting = 4;

    /// <summary>Only one thread frees the memory, so one of two ends at once.</summary>
    private const int Watched = 2;

    /// <summary>The longest pause between two checks while there are too few threads to watch.</summary>
    private const int LongestMilliseconds = 100;

    // Fields of /proc/PID/stat, counted from the state.
    private const int FlagsField = 6;
    private const int ThreadsField = 17;
    private const int StatusField = 49;

    /// <summary>
    /// Blocks until no thread of the process can run any more, and returns its wait status. Null: only the end of the process shows that,
    /// because it came first, its status is 0 or hidden, or the kernel has no pidfds for threads.
    /// </summary>
    public static int? WaitForDeath(int pid, int pidfd)
    {
        if (!CanBeWatched)
        {
            return null;
        }

        try
        {
            var milliseconds = LongestMilliseconds;
            while (true)
            {
                if (StatusIfDead(pid) is { } status)
                {
                    // The id names this process only as long as it has not ended.
                    return status == 0 || LinuxProcess.WaitForAny([pidfd], 0) == 0 ? null : status;
                }

                var threads = OpenOldest(pid);
                var ended = LinuxProcess.WaitForAny([pidfd, .. threads], threads.Count == Watched ? Timeout.Infinite : milliseconds);
                threads.ForEach(LinuxProcess.Close);
                if (ended == 0)
                {
                    return null;
                }

                milliseconds = ended > 0 ? 1 : Math.Min(milliseconds * 2, LongestMilliseconds);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    internal static bool CanBeWatched { get; } = Probe();

    /// <summary>The main thread first, then the others from the oldest. Threads may be missing while some are ending.</summary>
    public static IEnumerable<int> Of(int pid) =>
        Directory.EnumerateDirectories($"/proc/{pid}/task").Select(path => int.Parse(Path.GetFileName(path), CultureInfo.InvariantCulture));

    /// <inheritdoc cref="LinuxProcess.Stat"/>
    public static string[]? Stat(int pid, int thread) => LinuxProcess.Stat($"/proc/{pid}/task/{thread}/stat");

    /// <summary>Whether the thread is runnable or waits for a disk now.</summary>
    public static bool IsBusy(int pid, int thread) => Stat(pid, thread) is ["R" or "D", ..];

    /// <summary>
    /// A listing may miss threads. So the kernel's count has to equal the number of threads that were exiting before it was read, and
    /// still exist after it.
    /// </summary>
    private static int? StatusIfDead(int pid)
    {
        var exiting = Of(pid).TakeWhile(thread => !Runs(pid, thread)).ToHashSet();
        return Field(pid, pid, ThreadsField) == exiting.Count && exiting.All(thread => (Field(pid, thread, FlagsField) & Exiting) > 0)
            ? (int?)Field(pid, pid, StatusField)
            : null;
    }

    /// <summary>The main thread is left out, because its pidfd reports only the end of the whole process.</summary>
    private static List<int> OpenOldest(int pid)
    {
        var oldest = Of(pid).Where(thread => thread != pid && Runs(pid, thread)).Take(Watched).ToList();
        return [.. oldest.Select(LinuxProcess.OpenThread).Where(handle => handle >= 0)];
    }

    private static bool Runs(int pid, int thread) => (Field(pid, thread, FlagsField) & Exiting) == 0;

    /// <summary>Null: the thread has ended.</summary>
    private static long? Field(int pid, int thread, int field) =>
        Stat(pid, thread) is { } fields && field < fields.Length
            ? long.Parse(fields[field], CultureInfo.InvariantCulture)
            : null;

    private static bool Probe()
    {
        var handle = LinuxProcess.OpenThread(Environment.ProcessId);
        if (handle >= 0)
        {
            LinuxProcess.Close(handle);
        }

        return handle >= 0;
    }
}
