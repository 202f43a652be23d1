using System.Globalization;
using MySqlHa.Model;

namespace MySqlHa.Supervision;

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

    /// <summary>Null: the process is gone.</summary>
    public static ProcessUsage? Of(int pid)
    {
        if (LinuxProcess.Stat($"/proc/{pid}/stat") is not { } stat)
        {
            return null;
        }

        var io = IoCounters(pid);
        return new ProcessUsage(
            (Number(stat[UserTicks]) + Number(stat[SystemTicks])) / TicksPerSecond,
            Number(stat[ResidentPages]) * Environment.SystemPageSize, io("read_bytes"), io("write_bytes"));
    }

    /// <summary>The first two counters include the page cache, and the last two include asynchronous requests.</summary>
    public static ProcessWork WorkOf(int pid)
    {
        var io = IoCounters(pid);
        var bytes = io("rchar") + io("wchar") + io("read_bytes") + io("write_bytes");
        return new ProcessWork(bytes, LinuxScheduler.IsBusy(pid));
    }

    private static Func<string, long?> IoCounters(int pid)
    {
        var lines = LinuxProcess.Text($"/proc/{pid}/io").Split('\n').Select(line => line.Split(": ")).ToList();
        return name => lines.Find(line => line[0] == name) is [_, var value] ? Number(value) : null;
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
