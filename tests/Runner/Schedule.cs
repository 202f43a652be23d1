using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Runner;

/// <summary>Runs jobs side by side, as far as their lanes allow. The longest ones begin first, so that the lanes end together.</summary>
internal sealed class Schedule(int lanes, JobTimes times)
{
    /// <summary>
    /// Jobs that mostly wait get one more lane, if all together use at most this share of the cores. The rest is for their peaks.
    /// </summary>
    private const double Load = 0.75;

    public async Task RunAsync(IEnumerable<Job> jobs, Func<Job, Task> run)
    {
        var waiting = jobs.OrderBy(Rank).ThenByDescending(times.ExpectedSeconds).ToList();
        var running = new Dictionary<Task, Job>();
        while (waiting.Count > 0 || running.Count > 0)
        {
            if (waiting.Find(job => MayStart(job, running.Values)) is { } next)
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

    internal bool MayStart(Job job, IReadOnlyCollection<Job> running)
    {
        var isFirstOfItsLane = running.All(other => other.Lane != job.Lane);
        var timed = running.Where(other => other.Lane != Lane.Idle).ToList();
        var hasRoom = timed.Count < lanes;
        var areAllLight = lanes > 1 && timed.Count == lanes && timed.Append(job).Sum(times.ExpectedCores) <= lanes * Load;
        var isOrdinaryPhase = timed.All(other => other.Lane is null or Lane.Host);
        return job.Lane switch
        {
            Lane.Idle => isFirstOfItsLane && isOrdinaryPhase,
            Lane.Alone => running.Count == 0,
            Lane.Busy => hasRoom && running.All(other => other.Lane == Lane.Busy),
            Lane.Host => hasRoom && isOrdinaryPhase && isFirstOfItsLane,
            _ => (hasRoom || areAllLight) && isOrdinaryPhase,
        };
    }

    /// <summary>The jobs on the host's network begin first, because they can only follow each other.</summary>
    private static int Rank(Job job) => Array.IndexOf([Lane.Host, Lane.Idle, null, Lane.Alone, Lane.Busy], job.Lane);
}
