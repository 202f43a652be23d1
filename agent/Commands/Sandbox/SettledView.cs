using System.Diagnostics;
using MySqlHa.Model;

namespace MySqlHa.Sandbox;

/// <summary>
/// Reads the view of a sandbox. The nodes name a killed leader until its lease ends, but this machine shows at once that its mysqld is
/// gone. Such a view is outdated, so it is read again until the failover is over.
/// </summary>
internal static class SettledView
{
    private static readonly TimeSpan Again = TimeSpan.FromMilliseconds(100);

    /// <param name="read">Reads the view, and the processes of the nodes at that moment.</param>
    /// <param name="timeout">After it the last view is returned as it is.</param>
    /// <param name="cancellation">Ends the wait.</param>
    public static async Task<(ClusterView? View, IReadOnlyDictionary<SandboxNode, NodeProcesses> Processes)> ReadAsync(
        Func<Task<(ClusterView? View, IReadOnlyDictionary<SandboxNode, NodeProcesses> Processes)>> read, TimeSpan timeout,
        CancellationToken cancellation)
    {
        var began = Stopwatch.GetTimestamp();
        var seen = await read();
        if (!NamesDeadWriter(seen.View, seen.Processes))
        {
            return seen;
        }

        while (seen.View is { Paused: false, Election: not ElectionStatus.NoQuorum } view
            && (!view.LeaderServes || NamesDeadWriter(view, seen.Processes)) && Stopwatch.GetElapsedTime(began) < timeout)
        {
            await Task.Delay(Again, cancellation);
            seen = await read();
        }

        return seen;
    }

    private static bool NamesDeadWriter(ClusterView? view, IReadOnlyDictionary<SandboxNode, NodeProcesses> processes) =>
        view is { LeaderServes: true } && StatusDocument.LeaderOf(view) is { } leader
        && processes.Any(p => p.Key.Ip == leader.Address.Host && p.Value.Mysqlds.Count == 0);
}
