using System.Diagnostics;
using System.Globalization;
using MySqlHa.Sandbox;

namespace MySqlHa.Tests.Clusters.Benchmarks;

/// <summary>The number of runnable threads of a process that waited for a core, averaged over a second.</summary>
internal static class CoreQueue
{
    private static readonly TimeSpan Span = TimeSpan.FromSeconds(1);

    /// <summary>Waits a second for the load to ramp up, then measures for a second.</summary>
    public static async Task<double> MeasureAsync(LiveProcess process)
    {
        await Task.Delay(Span);
        var (began, before) = (Stopwatch.GetTimestamp(), Waits(process));
        await Task.Delay(Span);
        var (seconds, after) = (Stopwatch.GetElapsedTime(began).TotalSeconds, Waits(process));
        return after.Sum(thread => thread.Value - before.GetValueOrDefault(thread.Key)) / seconds;
    }

    /// <summary>
    /// The seconds that each thread has waited: the second field of its schedstat, which is in nanoseconds (see the kernel's
    /// Documentation/scheduler/sched-stats).
    /// </summary>
    private static Dictionary<string, double> Waits(LiveProcess process)
    {
        var waits = new Dictionary<string, double>();
        foreach (var thread in Directory.GetDirectories($"/proc/{process.Pid}/task"))
        {
            try
            {
                var numbers = File.ReadAllText(Path.Combine(thread, "schedstat")).Split(' ');
                waits[thread] = double.Parse(numbers[1], CultureInfo.InvariantCulture) / 1e9;
            }
            catch (IOException)
            {
                // The thread has exited since it was listed.
            }
        }

        return waits;
    }
}
