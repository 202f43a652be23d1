using System.Globalization;
using System.Runtime.InteropServices;

namespace MySqlHa.Supervision;

/// <summary>Processes and threads that give way to others.</summary>
internal static partial class LinuxPriority
{
    private const int ProcessGroup = 1;
    private const int Lowest = 19;
    private const int Normal = 0;
    private const int Batch = 3;

    /// <summary>
    /// For a child in a session of its own: the first that is ended when memory is short, and served when nobody else wants the processor.
    /// What the system refuses is left as it is.
    /// </summary>
    public static void GiveWay(int pid)
    {
        _ = setpriority(ProcessGroup, pid, Lowest); // of all its threads; by the process' own number it would be one thread's
        Write("oom_score_adj", 1000);
        Write("autogroup", Lowest); // where sessions share the processor among them, this counts, and not the above

        void Write(string file, int value)
        {
            try
            {
                File.WriteAllText($"/proc/{pid}/{file}", value.ToString(CultureInfo.InvariantCulture));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // It has ended, or this kernel has no such file.
            }
        }
    }

    /// <summary>Sets the policy of a thread. A refusal is ignored.</summary>
    /// <param name="batch">SCHED_BATCH: when the thread wakes up, it waits for the end of the running thread's time slice.</param>
    public static void Schedule(int thread, bool batch)
    {
        var priority = 0;
        _ = sched_setscheduler(thread, batch ? Batch : Normal, ref priority);
    }

    [LibraryImport("libc")]
    private static partial int sched_setscheduler(int thread, int policy, ref int priority);

    [LibraryImport("libc")]
    private static partial int setpriority(int which, int who, int value);
}
