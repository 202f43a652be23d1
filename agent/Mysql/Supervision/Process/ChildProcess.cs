using System.Runtime.InteropServices;
using MySqlHa.Linux;

namespace MySqlHa.Supervision;

/// <summary>Starts a child in its own session, without a pipe to the agent. .NET cannot do that.</summary>
public static class ChildProcess
{
    private const int SpawnSetSigDef = 0x04;
    private const int SpawnSetSigMask = 0x08;
    private const int SpawnSetSid = 0x80;
    private const int WriteOnly = 1;
    private const int Create = 64;
    private const int Append = 1024;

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
        Check(Libc.posix_spawn_file_actions_init(actions), "posix_spawn");
        Check(Libc.posix_spawnattr_init(attributes), "posix_spawn");
        try
        {
            Check(Libc.posix_spawn_file_actions_addopen(actions, 0, "/dev/null", 0, 0), "posix_spawn");
            Check(Libc.posix_spawn_file_actions_addopen(actions, 1, outputFile, WriteOnly | Create | Append, 0x180), "posix_spawn");
            Check(Libc.posix_spawn_file_actions_adddup2(actions, 1, 2), "posix_spawn");
            new Span<byte>(signals, 256).Clear();
            Check(Libc.posix_spawnattr_setsigmask(attributes, signals), "posix_spawn");
            new Span<byte>(signals, 128).Fill(0xff); // .NET ignores SIGPIPE; a server must not inherit that
            Check(Libc.posix_spawnattr_setsigdefault(attributes, signals), "posix_spawn");
            Check(Libc.posix_spawnattr_setflags(attributes, SpawnSetSid | SpawnSetSigDef | SpawnSetSigMask), "posix_spawn");
            using var argv = new NativeStrings([path, .. arguments]);
            using var envp = new NativeStrings([.. (variables ?? []).Concat(ChildEnvironment(ours)).DistinctBy(one => one.Split('=')[0])]);
            var pid = stackalloc int[1];
            int Start() => Libc.posix_spawn(pid, path, actions, attributes, argv.Pointer, envp.Pointer);
            Check(grants is null ? Start() : Landlock.Run(grants, Start), $"starting '{path}'");
            return *pid;
        }
        finally
        {
            _ = Libc.posix_spawn_file_actions_destroy(actions);
            _ = Libc.posix_spawnattr_destroy(attributes);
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
}
