using System.Runtime.InteropServices;
using MySqlHa.Linux;

namespace MySqlHa.Supervision;

/// <summary>
/// Linux' Landlock, with which a process without privileges gives up access to files, for itself and its children. A rule belongs to a
/// file, not to its path: a file that is replaced keeps only the rights of its folders.
/// </summary>
public static class Landlock
{
    // The same numbers on x86-64 and arm64.
    private const int CreateRuleset = 444;
    private const int AddRule = 445;
    private const int RestrictSelf = 446;
    private const int AskVersion = 1;
    private const int PathBeneath = 1;
    private const int NoNewPrivileges = 38;

    private const ulong WriteFile = 1 << 1;
    private const ulong ReadFile = 1 << 2;
    private const ulong ChangeFolder = 0x3ff0; // remove, make and move entries of each type
    private const ulong Truncate = 1 << 14;
    private const ulong ScopeSignals = 1 << 1;

    private static readonly long Version = Libc.syscall(CreateRuleset, 0, 0, AskVersion, 0);

    /// <summary>Since Linux 5.19. The first version forbids moving a file to another folder, which RENAME TABLE does.</summary>
    public static bool IsAvailable => Version >= 2;

    private static ulong AllRights => ReadFile | WriteFile | ChangeFolder | (Version >= 3 ? Truncate : 0);

    /// <summary>Makes a call that starts a process, on a thread that has only these rights and ends afterwards.</summary>
    /// <param name="spawn">Returns an error number, or 0.</param>
    public static unsafe int Run(IEnumerable<PathGrant> grants, Func<int> spawn)
    {
        var handled = stackalloc ulong[] { AllRights, 0, Version >= 6 ? ScopeSignals : 0 };
        var ruleset = Checked(Libc.syscall(CreateRuleset, (long)handled, 3 * sizeof(ulong), 0, 0));
        try
        {
            foreach (var grant in grants)
            {
                Add(ruleset, grant);
            }

            var error = 0;
            var thread = new Thread(() => error = TryRestrictThread(ruleset) ? spawn() : Marshal.GetLastPInvokeError());
            thread.Start();
            thread.Join();
            return error;
        }
        finally
        {
            LinuxProcess.Close(ruleset);
        }
    }

    private static bool TryRestrictThread(int ruleset) =>
        Libc.prctl(NoNewPrivileges, 1, 0, 0, 0) == 0 && Libc.syscall(RestrictSelf, ruleset, 0, 0, 0) == 0;

    /// <summary>A path that is missing, closed to this user, or on a file system without rules gets no rights.</summary>
    private static unsafe void Add(int ruleset, PathGrant grant)
    {
        var handle = Libc.open(grant.Path, Libc.HandleOnly | Libc.CloseOnExec);
        if (handle < 0)
        {
            return;
        }

        var writing = Directory.Exists(grant.Path) ? AllRights : AllRights & ~ChangeFolder;
        var rule = new Rule(grant.Writable ? writing : ReadFile, handle);
        _ = Libc.syscall(AddRule, ruleset, PathBeneath, (long)&rule, 0);
        LinuxProcess.Close(handle);
    }

    private static int Checked(long result) => result >= 0
        ? (int)result
        : throw new SupervisionException(
            SupervisionError.SystemCall,
            $"The system refused to confine mysqld: {Marshal.GetLastPInvokeErrorMessage()}. Fix that, or set {Confinement.Variable}=no.");

    [StructLayout(LayoutKind.Sequential, Pack = 1)]
    private readonly record struct Rule(ulong Rights, int Handle);
}
