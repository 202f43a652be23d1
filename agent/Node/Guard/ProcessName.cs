using MySqlHa.Linux;

namespace MySqlHa.Guard;

/// <summary>
/// A process since the last boot, by its id and its start time in the kernel's ticks, so that a later process with the same id is not
/// confused with it.
/// </summary>
public readonly record struct ProcessName(int Pid, long StartTime)
{
    public static readonly ProcessName None = new(0, 0);

    public bool IsNone => Pid == 0;

    public bool IsAlive => Pid > 0 && LinuxProcess.StartTime(Pid) == StartTime;

    public static ProcessName Of(int pid) => LinuxProcess.StartTime(pid) is { } start ? new ProcessName(pid, start) : None;
}
