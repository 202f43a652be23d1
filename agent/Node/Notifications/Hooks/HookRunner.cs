using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Microsoft.Extensions.Logging;
using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Notifications;

/// <summary>The last result of the suitability hook on this node.</summary>
/// <param name="Suitable">The hook ended with exit code 0, or there is none.</param>
/// <param name="Priority">0 to 1000, from its last line; null: it printed none.</param>
/// <param name="Problem">Why the node is not suitable, as text for the operator.</param>
public sealed record Suitability(bool Suitable, int? Priority, string Problem = "")
{
    public static readonly Suitability Unknown = new(true, null);
}

/// <summary>
/// Runs an operator's hooks one after the other, in the order of the events. The cluster never waits for them, whatever they do.
/// </summary>
public sealed class HookRunner(HookOptions options, IEventSource events, Func<ClusterView> view, ILogger logger)
{
    /// <summary>If more new events than this are waiting, the oldest are skipped, because current events matter more.</summary>
    private const int MaxBacklog = 200;

    private static readonly TimeSpan LongestIdleRound = TimeSpan.FromSeconds(30);

    /// <summary>For each hook, why it is not run. The same problem is logged only once.</summary>
    private readonly ConcurrentDictionary<string, string> _problems = new();

    /// <summary>Runs the suitability hook at regular intervals, and reports each result that differs from the last one.</summary>
    public BackgroundJob SuitabilityJob(Action<Suitability> changed)
    {
        var known = Suitability.Unknown;
        return new BackgroundJob("suitability-hook", "run the suitability hook", () => options.SuitabilityEvery, async stopping =>
        {
            var now = await AskSuitabilityAsync(stopping);
            if (now != known)
            {
                known = now;
                if (now.Problem.Length > 0)
                {
                    HookLog.Failed(logger, HookEvents.Suitability, now.Problem);
                }

                changed(now);
            }
        });
    }

    /// <summary>Runs the hook of each event, if it has one, and the hook named <c>event</c>. A round waits for the next events.</summary>
    public BackgroundJob EventsJob()
    {
        var last = events.After(0) is [.., var newest] ? newest.Id : 0;
        return new("event-hooks", "run the hooks of events", () => TimeSpan.Zero, RoundAsync)
        {
            AfterFailure = TimeSpan.FromSeconds(1),
            HasLongRounds = true,
        };

        async Task RoundAsync(CancellationToken stopping)
        {
            using var idle = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            idle.CancelAfter(LongestIdleRound);
            await ((Task)events.WaitAsync(last, idle.Token)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var happened = events.After(last);
            if (happened.Count > MaxBacklog)
            {
                HookLog.EventsSkipped(logger, happened.Count - MaxBacklog);
            }

            foreach (var one in happened.Skip(happened.Count - MaxBacklog))
            {
                last = one.Id;
                await DispatchAsync(one, stopping);
            }
        }
    }

    /// <summary>
    /// If the hook fails, is killed or prints something invalid, the node must not lead, because its suitability is unknown.
    /// </summary>
    internal async Task<Suitability> AskSuitabilityAsync(CancellationToken stopping)
    {
        if (Find(HookEvents.Suitability) is not { } path)
        {
            return Suitability.Unknown;
        }

        var environment = HookEvents.EnvironmentOf(HookEvents.Suitability, view());
        var outcome = await HookProcess.RunAsync(path, environment, options.Limit, options.Time, stopping);
        // A hook that was removed before it could start, or while it ran, is ignored.
        if (outcome is { ExitCode: 0, LastLine: "" } || !File.Exists(path))
        {
            return Suitability.Unknown;
        }

        if (outcome.ExitCode == 0
            && int.TryParse(outcome.LastLine, NumberStyles.None, CultureInfo.InvariantCulture, out var priority) && priority <= 1000)
        {
            return new Suitability(true, priority);
        }

        return new Suitability(false, null, outcome switch
        {
            { ExitCode: null } => outcome.Problem,
            { ExitCode: 0 } => $"its last line is {Quoted.Of(outcome.LastLine)}; print a number from 0 to 1000, or nothing",
            _ => $"it ended with {outcome.ExitCode}{(outcome.LastLine.Length > 0 ? $": {Quoted.Of(outcome.LastLine)}" : "")}",
        });
    }

    private async Task DispatchAsync(ClusterEvent happened, CancellationToken stopping)
    {
        var seen = view();
        if (HookEvents.HookOf(happened, seen) is { } named)
        {
            await RunAsync(named, happened, seen, stopping);
        }

        await RunAsync("event", happened, seen, stopping);
    }

    private async Task RunAsync(string hook, ClusterEvent happened, ClusterView seen, CancellationToken stopping)
    {
        if (Find(hook) is not { } path)
        {
            return;
        }

        var began = Stopwatch.GetTimestamp();
        var environment = HookEvents.EnvironmentOf(happened, hook, seen);
        var outcome = await HookProcess.RunAsync(path, environment, options.Limit, options.Time, stopping);
        if (outcome.ExitCode is { } exit)
        {
            HookLog.Ended(logger, hook, exit, (long)Stopwatch.GetElapsedTime(began).TotalMilliseconds, Quoted.Of(outcome.LastLine));
        }
        else
        {
            HookLog.Failed(logger, hook, outcome.Problem);
        }
    }

    private string? Find(string hook)
    {
        try
        {
            var path = HookFolder.Find(options.Directory, hook, out var problem);
            NoteProblem(hook, problem);
            return path;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            NoteProblem(hook, e.Message);
            return null;
        }
    }

    private void NoteProblem(string hook, string problem)
    {
        if (_problems.GetValueOrDefault(hook, "") != problem)
        {
            _problems[hook] = problem;
            if (problem.Length > 0)
            {
                HookLog.Failed(logger, hook, problem);
            }
        }
    }
}
