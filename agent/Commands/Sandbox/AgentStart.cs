using System.Diagnostics;
using MySqlHa.ApiClient;
using MySqlHa.Supervision;

namespace MySqlHa.Sandbox;

/// <summary>
/// Starts agents that keep running after the command has ended. Each has its own session and no stdin, and appends its output to agent.log.
/// </summary>
internal static class AgentStart
{
    // The time for processes that are just ending, such as a mysqld that the guard kills because its agent died. Its threads may first
    // have to return from a busy disk.
    private static readonly TimeSpan Ending = TimeSpan.FromSeconds(15);

    /// <summary>
    /// Starts the nodes that do not run, and resumes frozen ones. Returns the started nodes. If another process uses a port, this throws
    /// and starts none.
    /// </summary>
    public static async Task<IReadOnlyList<SandboxNode>> StartMissingAsync(
        IReadOnlyCollection<SandboxNode> nodes, CancellationToken cancellation)
    {
        foreach (var node in nodes)
        {
            SandboxOwner.RequireOwn(node.Directory);
        }

        var taken = await TakenPort.SettleAsync(nodes, DateTime.UtcNow + Ending, cancellation);
        if (taken.Count > 0)
        {
            throw new SandboxException(ExitCodes.Error, string.Join("\n         ", taken.DistinctBy(t => t.ToString())));
        }

        var processes = NodeProcesses.Of(nodes);
        var dead = nodes.Where(node => processes[node].Agents.Count == 0).ToList();
        foreach (var frozen in processes.Values.SelectMany(p => p.All).Where(p => p.Stopped))
        {
            _ = Signal.Send(frozen, Signal.Continue);
        }

        foreach (var node in dead)
        {
            Detached(node);
        }

        return dead;
    }

    /// <summary>Creates the exception for an agent that ended unexpectedly, with the end of its log.</summary>
    public static SandboxException Ended(SandboxNode node)
    {
        var lastWords = File.Exists(node.LogFile) ? string.Join("\n  ", File.ReadLines(node.LogFile).TakeLast(5)) : "";
        return new SandboxException(
            ExitCodes.Error, $"the agent of {node.Name} has ended; the end of its log ({node.LogFile}):\n  {lastWords}");
    }

    private static void Detached(SandboxNode node)
    {
        // Linux can share the cores among sessions first. On a busy machine, one share for all threads of an agent is too little to renew
        // a lease in time. Only root may ask for more. mysqld has its own session, and keeps one share.
        const string RaisePriority = "{ echo -5 >/proc/self/autogroup; } 2>/dev/null";

        // Several processes write to the log, and .NET opens no file with O_APPEND.
        const string Script = $"{RaisePriority}; log=$1; shift; exec \"$@\" >>\"$log\" 2>&1";
        string[] words = ["-c", Script, "sh", node.LogFile, .. ChildProcess.OwnProgram(), "agent", "--config", node.ConfigFile];
        var start = new ProcessStartInfo("/bin/sh", words) { WorkingDirectory = node.Directory, StartDetached = true };
        _ = Process.StartAndForget(start);
    }
}
