using System.Globalization;
using MySqlHa.Model;

namespace MySqlHa.Linux;

/// <summary>What a process has used since its start, by the kernel's counters.</summary>
/// <param name="Memory">Its resident bytes now.</param>
/// <param name="Read">Bytes from disks; null: the kernel does not tell. The same for <paramref name="Written"/>.</param>
public sealed record ProcessUsage(double CpuSeconds, long Memory, long? Read, long? Written)
{
    // Fields of /proc/PID/stat, counted from the state.
    private const int UserTicks = 11;
    private const int SystemTicks = 12;
    private const int ResidentPages = 21;
    private const double TicksPerSecond = 100;

    /// <summary>
    /// MySQL's names of the threads that apply transactions, build indexes and roll back after a crash. The coordinator and the receiver
    /// are left out, because they also work while the applier is blocked.
    /// </summary>
    private static readonly string[] ApplyingThreads =
        ["rpl_rca_wkr", "ib_ddl", "ib_par_rd", "ib_fts_merge", "ib_fts_token", "ib_tx_recov"];

    /// <summary>Null: the process is gone.</summary>
    public static ProcessUsage? Of(int pid)
    {
        if (LinuxProcess.Stat($"/proc/{pid}/stat") is not { } stat)
        {
            return null;
        }

        var io = IoCounters($"/proc/{pid}");
        return new ProcessUsage(
            (Number(stat[UserTicks]) + Number(stat[SystemTicks])) / TicksPerSecond,
            Number(stat[ResidentPages]) * Environment.SystemPageSize, io("read_bytes"), io("write_bytes"));
    }

    public static ProcessWork WorkOf(int pid) => new(FileBytes($"/proc/{pid}"), LinuxScheduler.IsBusy(pid));

    /// <summary>The work of a mysqld's applier, without that of its clients. Throws <see cref="IOException"/> if it is gone.</summary>
    public static ProcessWork WorkOfApplier(int pid)
    {
        var threads = LinuxThreads.Of(pid).Where(Applies).ToList();
        var bytes = threads.Select(thread => FileBytes($"/proc/{pid}/task/{thread}")).OfType<long>().ToList();
        return new ProcessWork(bytes.Count > 0 ? bytes.Sum() : null, threads.Exists(thread => LinuxThreads.IsBusy(pid, thread)));

        bool Applies(int thread)
        {
            var name = LinuxProcess.Text($"/proc/{pid}/task/{thread}/comm");
            return Array.Exists(ApplyingThreads, start => name.StartsWith(start, StringComparison.Ordinal));
        }
    }

    /// <summary>The bytes that a thread has passed to write(), on any file system. With TLS, that includes its sockets.</summary>
    public static long? WrittenBy(int pid, long thread) => IoCounters($"/proc/{pid}/task/{thread}")("wchar");

    /// <summary>The first two counters include the page cache, and the last two include asynchronous requests.</summary>
    private static long? FileBytes(string folder)
    {
        var io = IoCounters(folder);
        return io("rchar") + io("wchar") + io("read_bytes") + io("write_bytes");
    }

    private static Func<string, long?> IoCounters(string folder)
    {
        var lines = LinuxProcess.Text($"{folder}/io").Split('\n').Select(line => line.Split(": ")).ToList();
        return name => lines.Find(line => line[0] == name) is [_, var value] ? Number(value) : null;
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
