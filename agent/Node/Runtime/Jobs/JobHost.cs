using System.Collections.Immutable;
using Microsoft.Extensions.Logging;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>
/// Runs the agent's background jobs in the thread pool. A failure is logged once for each new cause. A job that keeps failing becomes a
/// problem of the node until its next success.
/// </summary>
/// <param name="reportProblem">Gets the problems of all jobs that report none by themselves, at each change; empty: none is left.</param>
internal sealed class JobHost(Action<string> reportProblem, TimeProvider clock, ILogger logger, CancellationToken stopping)
{
    private const int ToleratedFailures = 2;

    /// <summary>Longer than a failover, which makes many jobs fail for a moment.</summary>
    internal static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    /// <summary>Agents that share a machine wake up at different moments.</summary>
    private static readonly long Origin = Random.Shared.Next(1000);

    private readonly Lock _reporting = new();
    private readonly Lock _pausing = new();
    private readonly List<(long End, Task Elapses)> _timers = [];
    private readonly List<Task> _loops = [];
    private ImmutableArray<Running> _jobs = [];

    /// <summary>Thread-safe.</summary>
    public ImmutableArray<JobHealth> Health => ImmutableArray.CreateRange(_jobs, running => running.Health);

    /// <summary>Completes when the jobs that were started have stopped.</summary>
    public Task Stopped => Task.WhenAll(_loops);

    public void Start(params IEnumerable<BackgroundJob> jobs)
    {
        foreach (var job in jobs)
        {
            if (_jobs.Any(other => other.Job.Name == job.Name))
            {
                throw new ArgumentException($"two background jobs are named {job.Name}; rename one");
            }

            var running = new Running(job);
            _jobs = _jobs.Add(running);
            _loops.Add(Task.Run(() => RepeatAsync(running), CancellationToken.None));
        }
    }

    /// <summary>Rounds the end of a pause to a multiple of its length, or of a second if it is longer.</summary>
    internal static TimeSpan Aligned(TimeSpan every, long nowMilliseconds)
    {
        var grid = Math.Clamp(every.TotalMilliseconds, 1, 1000);
        var end = Math.Round((nowMilliseconds + every.TotalMilliseconds) / grid) * grid;
        return TimeSpan.FromMilliseconds(Math.Max(0, end - nowMilliseconds));
    }

    private async Task RepeatAsync(Running running)
    {
        var job = running.Job;
        await Task.Delay(job.FirstDelay, clock, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (!stopping.IsCancellationRequested)
        {
            var begun = clock.GetTimestamp();
            var round = TryAsync(job.Round);
            while (job.HasLongRounds && !round.IsCompleted)
            {
                await ((Task)round).WaitAsync(Patience, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (!round.IsCompleted && clock.GetElapsedTime(begun) > running.FailedAfter * 2)
                {
                    Recovered(running, running.Health.SucceededAt);
                }
            }

            var why = await round;
            if (stopping.IsCancellationRequested)
            {
                break;
            }

            if (why is "")
            {
                Recovered(running, clock.GetUtcNow());
            }
            else if (why is not null)
            {
                running.FailedAfter = clock.GetElapsedTime(begun);
                Failed(running, why);
            }

            var pause = (why is "" ? null : job.AfterFailure) ?? job.Pause();
            await (job.Wake?.WaitAsync(pause, stopping) ?? PauseAsync(pause)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await (job.Stop?.Invoke() ?? Task.CompletedTask);
    }

    /// <summary>Returns what went wrong. Empty: the round has succeeded. Null: it was postponed.</summary>
    private async Task<string?> TryAsync(Func<CancellationToken, Task<string>> round)
    {
        try
        {
            return await round(stopping);
        }
        catch (RoundPostponedException)
        {
            return null;
        }
        catch (Exception e)
        {
            return e.Message;
        }
    }

    /// <summary>
    /// Pauses end at common moments, each with one timer, because a wake-up costs more than most rounds. Rounds that run together also
    /// share one view of the cluster.
    /// </summary>
    private Task PauseAsync(TimeSpan pause)
    {
        if (pause == Timeout.InfiniteTimeSpan)
        {
            return Task.Delay(pause, stopping);
        }

        var now = Environment.TickCount64 - Origin;
        var aligned = Aligned(pause, now);
        var end = now + (long)aligned.TotalMilliseconds;
        lock (_pausing)
        {
            _ = _timers.RemoveAll(timer => timer.Elapses.IsCompleted);
            if (_timers.Find(timer => timer.End == end).Elapses is not { } elapses)
            {
                elapses = Task.Delay(aligned, clock, stopping);
                _timers.Add((end, elapses));
            }

            return elapses;
        }
    }

    private void Recovered(Running running, DateTimeOffset? succeededAt)
    {
        var hadProblem = running.Health.Problem.Length > 0;
        running.Failures = 0;
        running.FailedAfter = TimeSpan.Zero;
        running.Logged = "";
        running.Health = new JobHealth(running.Job.Name, succeededAt);
        if (hadProblem)
        {
            Report(running);
        }
    }

    private void Failed(Running running, string why)
    {
        if (why != running.Logged)
        {
            running.Logged = why;
            NodeLog.JobFailed(logger, running.Job.Purpose, why);
        }

        running.FailsSince = running.Failures++ == 0 ? clock.GetTimestamp() : running.FailsSince;
        var keepsFailing = running.Failures > ToleratedFailures && clock.GetElapsedTime(running.FailsSince) >= Patience;

        // The problem keeps its first text, because each change is an event, and a cause may contain a time or a counter.
        if (keepsFailing && running.Health.Problem.Length == 0)
        {
            var cause = PlainText.OneLine(MysqlWords.WithoutRows(why));
            running.Health = running.Health with { Problem = $"the agent cannot {running.Job.Purpose}: {cause}" };
            Report(running);
        }
    }

    private void Report(Running changed)
    {
        if (changed.Job.ReportProblem is { } report)
        {
            report(changed.Health.Problem);
            return;
        }

        lock (_reporting)
        {
            var problems = _jobs.Where(running => running.Job.ReportProblem is null).Select(running => running.Health.Problem);
            reportProblem(string.Join("; ", problems.Where(problem => problem.Length > 0)));
        }
    }

    private sealed class Running(BackgroundJob job)
    {
        public BackgroundJob Job => job;

        public JobHealth Health { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); } = new(job.Name);

        /// <summary>Since the last success.</summary>
        public int Failures { get; set; }

        public long FailsSince { get; set; }

        /// <summary>How long the last round took, if it has failed. The next one may be about to fail at the same point.</summary>
        public TimeSpan FailedAfter { get; set; }

        public string Logged { get; set; } = "";
    }
}
