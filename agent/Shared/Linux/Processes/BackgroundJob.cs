namespace MySqlHa.Linux;

/// <summary>Work that an agent repeats for as long as it runs. No failure of a round ends it.</summary>
/// <param name="Name">Its label in metrics, such as "disk-space".</param>
/// <param name="Purpose">Continues "the agent could not".</param>
/// <param name="Pause">The time between two rounds. It is asked after each.</param>
/// <param name="Round">Returns what went wrong, or throws. Empty: the round has succeeded, or had nothing to do.</param>
public sealed record BackgroundJob(string Name, string Purpose, Func<TimeSpan> Pause, Func<CancellationToken, Task<string>> Round)
{
    /// <summary>For a round that fails only by an exception.</summary>
    public BackgroundJob(string name, string purpose, Func<TimeSpan> pause, Func<CancellationToken, Task> round)
        : this(name, purpose, pause, async Task<string> (stopping) =>
        {
            await round(stopping);
            return "";
        })
    {
    }

    /// <summary>For a round that does not wait.</summary>
    public BackgroundJob(string name, string purpose, Func<TimeSpan> pause, Action round)
        : this(name, purpose, pause, _ =>
        {
            round();
            return Task.FromResult("");
        })
    {
    }

    public TimeSpan FirstDelay { get; init; }

    /// <summary>The pause after a round that failed or was postponed; null: the usual one.</summary>
    public TimeSpan? AfterFailure { get; init; }

    /// <summary>Each release ends a pause early.</summary>
    public SemaphoreSlim? Wake { get; init; }

    /// <summary>A round lasts as long as there is work, so one that goes on ends the job's problem. Only its end is a success.</summary>
    public bool HasLongRounds { get; init; }

    /// <summary>Gets the problem of a job that keeps failing, and an empty text at its end. Null: it is the problem job-fails.</summary>
    public Action<string>? ReportProblem { get; init; }

    /// <summary>Runs after the last round, when the agent stops.</summary>
    public Func<Task>? Stop { get; init; }

    /// <summary>A job with one round, at the agent's start.</summary>
    public static BackgroundJob Once(string name, string purpose, Action work) => new(name, purpose, () => Timeout.InfiniteTimeSpan, work);
}

/// <summary>The round of a <see cref="BackgroundJob"/> has to wait for something else. That is neither a success nor a failure.</summary>
public sealed class RoundPostponedException(Exception cause) : Exception(cause.Message, cause);
