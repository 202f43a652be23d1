using System.Globalization;
using MySqlHa.Linux;

namespace MySqlHa.Sandbox;

/// <summary>
/// A process as /proc showed it. Its id and its start time together always identify the same process, so a signal can never reach another
/// one that was given the same id.
/// </summary>
/// <param name="StartTime">In the kernel's ticks since boot.</param>
/// <param name="Stopped">Frozen by SIGSTOP.</param>
public sealed record LiveProcess(int Pid, long StartTime, bool Stopped, IReadOnlyList<string> Arguments)
{
    private const long KernelThread = 0x00200000; // PF_KTHREAD, in the flags of /proc/PID/stat
    private static readonly string[] ServerNames = ["mysqld", "mysqld-debug"];

    /// <summary>The name for messages. If the dynamic loader was called to run a program, this is the program's name.</summary>
    public string Name => ServerName ?? Path.GetFileName(Arguments[0]);

    private string? ServerName => Arguments.Select(Path.GetFileName).FirstOrDefault(ServerNames.Contains);

    /// <summary>Returns all processes that this user may see, without zombies.</summary>
    public static IEnumerable<LiveProcess> All() => LinuxProcess.All().Select(Read).OfType<LiveProcess>();

    /// <summary>Returns null if there is no such process, or only a zombie.</summary>
    public static LiveProcess? Read(int pid)
    {
        if (LinuxProcess.Stat($"/proc/{pid}/stat") is not [not ("Z" or "X") and var state, ..] fields)
        {
            return null;
        }

        var ofTheKernel = (long.Parse(fields[6], CultureInfo.InvariantCulture) & KernelThread) != 0;
        var startTime = long.Parse(fields[19], CultureInfo.InvariantCulture);
        try
        {
            return new LiveProcess(pid, startTime, state is "T" or "t", CommandLine(pid, ofTheKernel).Split('\0'));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>
    /// Reads a process's arguments. During an exec they are empty for a moment, so this tries again. Only kernel threads never have any.
    /// <see cref="LinuxProcess.CommandLine"/> would not tell that moment from the end of the process.
    /// </summary>
    private static string CommandLine(int pid, bool ofTheKernel)
    {
        var text = File.ReadAllText($"/proc/{pid}/cmdline");
        for (var tries = 0; text.Length == 0 && !ofTheKernel && tries < 200; tries++)
        {
            Thread.Sleep(1);
            text = File.ReadAllText($"/proc/{pid}/cmdline");
        }

        return text;
    }

    /// <summary>Whether this process still runs.</summary>
    public bool Alive => Read(Pid) is { } now && now.StartTime == StartTime;

    /// <summary>Whether this is an agent with this node's configuration file, or the shell that is about to become the agent.</summary>
    public bool IsAgentOf(SandboxNode node) => IsAgentWith(node.ConfigFile);

    internal bool IsAgentWith(string configFile) => Runs("agent", "--config", configFile);

    /// <summary>Whether this is a guard that an agent of this node started.</summary>
    public bool IsGuardOf(SandboxNode node) => Runs("guard", "--data", node.DataDirectory);

    public bool IsProxyOf(string data) => Runs("proxy", "--data", data);

    /// <summary>
    /// Whether this is a mysqld, also one that another program runs, with a path in this node's data directory in its arguments.
    /// </summary>
    public bool IsMysqldOf(SandboxNode node) => IsMysqldBelow(node.DataDirectory);

    /// <summary>A path has to begin with the directory: /srv/data belongs to another server than /data does.</summary>
    public bool IsMysqldBelow(string data)
    {
        return ServerName is not null && Arguments.Any(IsBelow);

        bool IsBelow(string argument) =>
            argument.StartsWith($"{data}/", StringComparison.Ordinal) || argument.Contains($"={data}/", StringComparison.Ordinal);
    }

    private bool Runs(string command, string option, string value)
    {
        var at = Arguments.ToList().IndexOf(option);
        return at > 0 && Arguments[at - 1] == command && at + 1 < Arguments.Count && Arguments[at + 1] == value;
    }
}
