using System.Globalization;
using System.Runtime.InteropServices;

namespace MySqlHa.Linux;

/// <summary>
/// Processes of this machine: what /proc says about them, and pidfds, which report the end of a process at once and never refer to another
/// process.
/// </summary>
public static class LinuxProcess
{
    private const int PidfdThread = 0x80;

    /// <summary>A handle on a live process, or -1 if no process has that id.</summary>
    public static int Open(int pid) => (int)Libc.syscall(Libc.PidfdOpen, pid, 0, 0, 0);

    /// <summary>A handle on one thread, or -1 if it has ended or the kernel has no such handles.</summary>
    public static int OpenThread(int thread) => (int)Libc.syscall(Libc.PidfdOpen, thread, PidfdThread, 0, 0);

    /// <summary>Signals each process that has this argument, and waits for its end.</summary>
    public static void EndAllWith(string argument, Action<int> signal)
    {
        foreach (var handle in All().Where(pid => CommandLine(pid).Contains(argument)).Select(Open).Where(handle => handle >= 0))
        {
            signal(handle);
            WaitForEnd(handle);
            Close(handle);
        }
    }

    /// <summary>Blocks until the process of the handle has ended.</summary>
    public static void WaitForEnd(int pidfd) => _ = WaitForAny([pidfd], Timeout.Infinite);

    /// <summary>Blocks until the process or thread of a handle has ended, and returns its index; -1: none did in time.</summary>
    public static unsafe int WaitForAny(int[] pidfds, int milliseconds)
    {
        var waited = Array.ConvertAll(pidfds, pidfd => new Libc.PollFd { Descriptor = pidfd, Events = Libc.PollIn });
        fixed (Libc.PollFd* first = waited)
        {
            while (Libc.poll(first, (ulong)waited.Length, milliseconds) < 0 && Marshal.GetLastPInvokeError() == Libc.Interrupted)
            {
            }
        }

        return Array.FindIndex(waited, one => one.Returned != 0);
    }

    /// <summary>SIGKILL. Harmless if the process has ended already.</summary>
    public static void Kill(int pidfd) => _ = Libc.syscall(Libc.PidfdSendSignal, pidfd, Libc.SigKill, 0, 0);

    /// <summary>SIGTERM: mysqld shuts down cleanly. Never use it on a cluster's mysqld, which would confirm waiting commits.</summary>
    public static void Terminate(int pidfd) => _ = Libc.syscall(Libc.PidfdSendSignal, pidfd, Libc.SigTerm, 0, 0);

    public static void Close(int descriptor) => _ = Libc.close(descriptor);

    /// <summary>Takes a dead child out of the process table. Null for a process that is not our child.</summary>
    public static unsafe (int? ExitCode, int? Signal)? Reap(int pid)
    {
        int status;
        int result;
        do
        {
            result = Libc.waitpid(pid, &status, 0);
        }
        while (result < 0 && Marshal.GetLastPInvokeError() == Libc.Interrupted);
        return result != pid ? null : Cause(status);
    }

    /// <summary>Decodes a wait status.</summary>
    public static (int? ExitCode, int? Signal) Cause(int status) =>
        (status & 0x7f) == 0 ? ((status >> 8) & 0xff, null) : (null, status & 0x7f);

    /// <summary>
    /// When the kernel started the process, in its ticks since boot; null if there is no such process (or only a dead one).
    /// </summary>
    public static long? StartTime(int pid) =>
        Stat($"/proc/{pid}/stat") is [not ("Z" or "X"), ..] fields ? long.Parse(fields[19], CultureInfo.InvariantCulture) : null;

    /// <summary>The fields of the stat file of a process or thread, beginning with its state; null: it is gone.</summary>
    public static string[]? Stat(string path) =>
        Text(path) is { Length: > 0 } stat ? stat[(stat.LastIndexOf(')') + 2)..].TrimEnd().Split(' ') : null; // a name may hold anything

    /// <summary>The name for messages; empty if there is no such process. A server started through its loader keeps its own name.</summary>
    public static string Name(int pid) =>
        CommandLine(pid).Select(Path.GetFileName).FirstOrDefault(a => a is "mysqld" or "mysqld-debug" or "mariadbd")
        ?? Text($"/proc/{pid}/comm").Trim();

    public static IReadOnlyList<string> CommandLine(int pid) =>
        Text($"/proc/{pid}/cmdline").Split('\0', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>The content of a file of a process or thread; empty: it is gone, or not ours.</summary>
    public static string Text(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    public static IEnumerable<int> All() =>
        Directory.EnumerateDirectories("/proc")
            .Select(d => int.TryParse(Path.GetFileName(d), CultureInfo.InvariantCulture, out var pid) ? pid : 0).Where(pid => pid > 0);
}
