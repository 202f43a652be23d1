using System.Globalization;
using System.Runtime.InteropServices;

namespace MySqlHa.Supervision;

/// <summary>
/// System calls that .NET does not offer: starting a child in its own session without a pipe to the agent, and pidfds, which report the end
/// of a process at once and never refer to another process.
/// </summary>
public static partial class LinuxProcess
{
    private const int SpawnSetSigDef = 0x04;
    private const int SpawnSetSigMask = 0x08;
    private const int SpawnSetSid = 0x80;
    private const int WriteOnly = 1;
    private const int Create = 64;
    private const int Append = 1024;
    private const int PidfdSendSignal = 424; // the same number on x86-64 and arm64
    private const int PidfdOpen = 434;
    private const int PidfdThread = 0x80;
    private const int SigKill = 9;
    private const int SigTerm = 15;
    private const int Interrupted = 4;
    private const short PollIn = 1;

    /// <summary>Starts a program that outlives us. Its output is appended to a file. Returns its process id.</summary>
    /// <param name="ours">One of our own programs, which inherits the runtime's environment variables.</param>
    /// <param name="grants">The only files that it may use; null: all.</param>
    public static unsafe int Spawn(
        string path, IReadOnlyList<string> arguments, string outputFile, bool ours = false, IEnumerable<PathGrant>? grants = null,
        IEnumerable<string>? variables = null)
    {
        // Larger than any C library's own types (glibc: 80 and 336 bytes; a signal set has 128).
        var actions = stackalloc byte[1024];
        var attributes = stackalloc byte[1024];
        var signals = stackalloc byte[256];
        Check(posix_spawn_file_actions_init(actions), "posix_spawn");
        Check(posix_spawnattr_init(attributes), "posix_spawn");
        try
        {
            Check(posix_spawn_file_actions_addopen(actions, 0, "/dev/null", 0, 0), "posix_spawn");
            Check(posix_spawn_file_actions_addopen(actions, 1, outputFile, WriteOnly | Create | Append, 0x180), "posix_spawn");
            Check(posix_spawn_file_actions_adddup2(actions, 1, 2), "posix_spawn");
            new Span<byte>(signals, 256).Clear();
            Check(posix_spawnattr_setsigmask(attributes, signals), "posix_spawn");
            new Span<byte>(signals, 128).Fill(0xff); // .NET ignores SIGPIPE; a server must not inherit that
            Check(posix_spawnattr_setsigdefault(attributes, signals), "posix_spawn");
            Check(posix_spawnattr_setflags(attributes, SpawnSetSid | SpawnSetSigDef | SpawnSetSigMask), "posix_spawn");
            using var argv = new NativeStrings([path, .. arguments]);
            using var envp = new NativeStrings([.. ChildEnvironment(ours), .. variables ?? []]);
            var pid = stackalloc int[1];
            int Start() => posix_spawn(pid, path, actions, attributes, argv.Pointer, envp.Pointer);
            Check(grants is null ? Start() : Landlock.Run(grants, Start), $"starting '{path}'");
            return *pid;
        }
        finally
        {
            _ = posix_spawn_file_actions_destroy(actions);
            _ = posix_spawnattr_destroy(attributes);
        }
    }

    /// <summary>The command of this program: its own executable, or dotnet with its dll.</summary>
    public static string[] OwnProgram()
    {
        var program = Environment.ProcessPath
            ?? throw new SupervisionException(SupervisionError.SystemCall, "The agent cannot determine the path of its executable.");
        return Path.GetFileNameWithoutExtension(program) == "dotnet"
            ? [program, Path.Combine(AppContext.BaseDirectory, "mysqlha.dll")]
            : [program];
    }

    /// <summary>A handle on a live process, or -1 if no process has that id.</summary>
    public static int Open(int pid) => (int)syscall(PidfdOpen, pid, 0, 0, 0);

    /// <summary>A handle on one thread, or -1 if it has ended or the kernel has no such handles.</summary>
    public static int OpenThread(int thread) => (int)syscall(PidfdOpen, thread, PidfdThread, 0, 0);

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
        var waited = Array.ConvertAll(pidfds, pidfd => new PollFd { Descriptor = pidfd, Events = PollIn });
        fixed (PollFd* first = waited)
        {
            while (poll(first, (ulong)waited.Length, milliseconds) < 0 && Marshal.GetLastPInvokeError() == Interrupted)
            {
            }
        }

        return Array.FindIndex(waited, one => one.Returned != 0);
    }

    /// <summary>SIGKILL. Harmless if the process has ended already.</summary>
    public static void Kill(int pidfd) => _ = syscall(PidfdSendSignal, pidfd, SigKill, 0, 0);

    /// <summary>SIGTERM: mysqld shuts down cleanly. Never use it on a cluster's mysqld, which would confirm waiting commits.</summary>
    public static void Terminate(int pidfd) => _ = syscall(PidfdSendSignal, pidfd, SigTerm, 0, 0);

    public static void Close(int descriptor) => _ = close(descriptor);

    /// <summary>Takes a dead child out of the process table. Null for a process that is not our child.</summary>
    public static unsafe (int? ExitCode, int? Signal)? Reap(int pid)
    {
        int status;
        int result;
        do
        {
            result = waitpid(pid, &status, 0);
        }
        while (result < 0 && Marshal.GetLastPInvokeError() == Interrupted);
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

    public static string BootId() => File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();

    private static List<string> ChildEnvironment(bool ours)
    {
        // The child inherits no variables that refer to the agent (systemd's sockets) or would change mysqld's behaviour.
        string[] dropped = ours ? ["NOTIFY_SOCKET", "WATCHDOG_", "LISTEN_"] : ["NOTIFY_SOCKET", "WATCHDOG_", "LISTEN_", "MYSQL", "DOTNET_"];
        var variables = Environment.GetEnvironmentVariables().Cast<System.Collections.DictionaryEntry>()
            .Where(e => !dropped.Any(o => $"{e.Key}".StartsWith(o, StringComparison.Ordinal)))
            .ToDictionary(e => $"{e.Key}", e => $"{e.Value}");
        if (!ours)
        {
            AuthorityBundle.Skip(variables, AuthorityBundle.HashedDirectories);
        }

        return [.. variables.Select(e => $"{e.Key}={e.Value}")];
    }

    private static void Check(int error, string what)
    {
        if (error != 0)
        {
            throw new SupervisionException(
                SupervisionError.SystemCall, $"The system refused {what}: {Marshal.GetPInvokeErrorMessage(error)}.");
        }
    }

    [StructLayout(LayoutKind.Sequential)]
    private struct PollFd
    {
        public int Descriptor;
        public short Events;
        public short Returned;
    }

    /// <summary>A null-terminated array of C strings, freed with its owner.</summary>
    private sealed unsafe class NativeStrings : IDisposable
    {
        private readonly nint[] _strings;
        private readonly GCHandle _pin;

        public NativeStrings(IReadOnlyList<string> strings)
        {
            _strings = new nint[strings.Count + 1];
            for (var i = 0; i < strings.Count; i++)
            {
                _strings[i] = Marshal.StringToCoTaskMemUTF8(strings[i]);
            }

            _pin = GCHandle.Alloc(_strings, GCHandleType.Pinned);
        }

        public byte** Pointer => (byte**)_pin.AddrOfPinnedObject();

        public void Dispose()
        {
            _pin.Free();
            foreach (var text in _strings)
            {
                Marshal.FreeCoTaskMem(text);
            }
        }
    }

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static unsafe partial int posix_spawn(int* pid, string path, byte* actions, byte* attributes, byte** argv, byte** envp);

    [LibraryImport("libc")]
    private static unsafe partial int posix_spawn_file_actions_init(byte* actions);

    [LibraryImport("libc")]
    private static unsafe partial int posix_spawn_file_actions_destroy(byte* actions);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    private static unsafe partial int posix_spawn_file_actions_addopen(byte* actions, int descriptor, string path, int flags, uint mode);

    [LibraryImport("libc")]
    private static unsafe partial int posix_spawn_file_actions_adddup2(byte* actions, int from, int to);

    [LibraryImport("libc")]
    private static unsafe partial int posix_spawnattr_init(byte* attributes);

    [LibraryImport("libc")]
    private static unsafe partial int posix_spawnattr_destroy(byte* attributes);

    [LibraryImport("libc")]
    private static unsafe partial int posix_spawnattr_setflags(byte* attributes, short flags);

    [LibraryImport("libc")]
    private static unsafe partial int posix_spawnattr_setsigmask(byte* attributes, byte* signals);

    [LibraryImport("libc")]
    private static unsafe partial int posix_spawnattr_setsigdefault(byte* attributes, byte* signals);

    [LibraryImport("libc", SetLastError = true)]
    private static unsafe partial int waitpid(int pid, int* status, int options);

    [LibraryImport("libc", SetLastError = true)]
    private static unsafe partial int poll(PollFd* descriptors, ulong count, int milliseconds);

    [LibraryImport("libc", SetLastError = true)]
    private static partial long syscall(long number, long first, long second, long third, long fourth);

    [LibraryImport("libc")]
    private static partial int close(int descriptor);
}
