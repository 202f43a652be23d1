using System.Globalization;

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

        var io = LinuxProcess.Text($"/proc/{pid}/io").Split('\n').Select(line => line.Split(": ")).ToList();
        long? Io(string name) => io.Find(line => line[0] == name) is [_, var value] ? Number(value) : null;
        return new ProcessUsage(
            (Number(stat[UserTicks]) + Number(stat[SystemTicks])) / TicksPerSecond,
            Number(stat[ResidentPages]) * Environment.SystemPageSize, Io("read_bytes"), Io("write_bytes"));
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
