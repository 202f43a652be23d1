using System.Diagnostics;
using System.Globalization;
using MySqlHa.Sandbox;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>The resource usage of a cluster's processes so far, summed by kind.</summary>
internal sealed class ProcessCost
{
    private const double TicksPerSecond = 100; // USER_HZ, the same on all machines that .NET knows
    private readonly Dictionary<string, (double Seconds, double Mebibytes)> _used = [];
    private readonly long _at = Stopwatch.GetTimestamp();

    /// <param name="leader">This node's processes are summed separately; those of the other nodes are averaged.</param>
    public static async Task<ProcessCost> ReadAsync(BenchmarkNetwork network, IReadOnlyList<int> nodes, int leader)
    {
        var cost = new ProcessCost();
        foreach (var node in nodes)
        {
            foreach (var process in await network.ProcessesAsync(node))
            {
                cost.Add(process, node == leader ? "leader" : "follower", node == leader ? 1 : nodes.Count - 1);
            }
        }

        using var client = Process.GetCurrentProcess();
        cost._used["client"] = (client.TotalProcessorTime.TotalSeconds, client.WorkingSet64 / 1048576.0);
        return cost;
    }

    /// <summary>The CPU seconds and resident MiB of a process. Throws <see cref="IOException"/> if it has exited.</summary>
    public static (double Seconds, double Mebibytes) Of(LiveProcess process)
    {
        var stat = File.ReadAllText($"/proc/{process.Pid}/stat");
        var fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
        var seconds = (Number(fields[11]) + Number(fields[12])) / TicksPerSecond;
        return (seconds, Number(fields[21]) * Environment.SystemPageSize / 1048576);
    }

    /// <summary>Percent of a core since an earlier reading, and resident memory now, of each kind of process.</summary>
    public IEnumerable<(string Of, double Percent, double Mebibytes)> Since(ProcessCost before)
    {
        var seconds = Stopwatch.GetElapsedTime(before._at, _at).TotalSeconds;
        double Used(string of) => _used[of].Seconds - before._used.GetValueOrDefault(of).Seconds;
        return _used.Select(u => (u.Key, 100 * Used(u.Key) / seconds, u.Value.Mebibytes));
    }

    private void Add(LiveProcess process, string role, int nodes)
    {
        var kind = process.Name == "mysqld" ? "mysqld"
            : process.Arguments.Contains("guard") ? "guard"
            : process.Arguments.Contains("proxy") ? "session proxy"
            : "agent";
        try
        {
            var (seconds, mebibytes) = Of(process);
            var so = _used.GetValueOrDefault($"{kind} of {role}");
            _used[$"{kind} of {role}"] = (so.Seconds + (seconds / nodes), so.Mebibytes + (mebibytes / nodes));
        }
        catch (IOException)
        {
            // The process has exited since it was listed.
        }
    }

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);
}
