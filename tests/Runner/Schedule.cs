using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Runner;

/// <summary>Runs jobs side by side, as far as their lanes allow.</summary>
internal static class Schedule
{
    public static async Task RunAsync(IEnumerable<Job> jobs, int lanes, Func<Job, Task> run)
    {
        var waiting = jobs.OrderBy(Rank).ToList();
        var running = new Dictionary<Task, Job>();
        while (waiting.Count > 0 || running.Count > 0)
        {
            if (waiting.Find(job => MayStart(job, running.Values, lanes)) is { } next)
            {
                _ = waiting.Remove(next);
                running.Add(Task.Run(() => run(next)), next);
                continue;
            }

            var ended = await Task.WhenAny(running.Keys);
            _ = running.Remove(ended);
            await ended;
        }
    }

    internal static bool MayStart(Job job, IReadOnlyCollection<Job> running, int lanes)
    {
        var isFirstOfItsLane = running.All(other => other.Lane != job.Lane);
        var timed = running.Where(other => other.Lane != Lane.Idle).ToList();
        var hasRoom = timed.Count < lanes;
        var isOrdinaryPhase = timed.All(other => other.Lane is null or Lane.Host);
        return job.Lane switch
        {
            Lane.Idle => isFirstOfItsLane && isOrdinaryPhase,
            Lane.Alone => running.Count == 0,
            Lane.Busy => hasRoom && running.All(other => other.Lane == Lane.Busy),
            Lane.Host => hasRoom && isOrdinaryPhase && isFirstOfItsLane,
            _ => hasRoom && isOrdinaryPhase,
        };
    }

    /// <summary>The jobs on the host's network begin first, because they can only follow each other.</summary>
    private static int Rank(Job job) => Array.IndexOf([Lane.Host, Lane.Idle, null, Lane.Alone, Lane.Busy], job.Lane);
}
