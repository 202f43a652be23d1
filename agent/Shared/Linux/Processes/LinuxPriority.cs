using System.Globalization;

namespace MySqlHa.Linux;

/// <summary>Lowers the priority of processes and threads.</summary>
public static class LinuxPriority
{
    private const int ProcessGroup = 1;

    // About a tenth of a busy processor. With the lowest priority, 19, a base copy stands still for minutes there.
    private const int Low = 10;

    private const int Normal = 0;
    private const int Batch = 3;

    /// <summary>
    /// Gives a child in its own session a low CPU priority, and makes it the first to be killed if memory runs out. Failures are
    /// ignored.
    /// </summary>
    public static void SetLow(int pid)
    {
        _ = Libc.setpriority(ProcessGroup, pid, Low); // the group covers all threads; the process id would cover only one
        Write("oom_score_adj", 1000);
        Write("autogroup", Low); // if the CPU is shared by session, this counts instead of the priority above

        void Write(string file, int value)
        {
            try
            {
                File.WriteAllText($"/proc/{pid}/{file}", value.ToString(CultureInfo.InvariantCulture));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The process has ended, or this kernel has no such file.
            }
        }
    }

    /// <summary>Sets the policy of a thread. A refusal is ignored.</summary>
    /// <param name="batch">SCHED_BATCH: when the thread wakes up, it waits for the end of the running thread's time slice.</param>
    public static void Schedule(int thread, bool batch)
    {
        var priority = 0;
        _ = Libc.sched_setscheduler(thread, batch ? Batch : Normal, ref priority);
    }
}
