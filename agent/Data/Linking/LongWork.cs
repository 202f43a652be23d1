using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Linking;

/// <summary>The work goes on, and the same request can get its result later.</summary>
internal sealed class UnfinishedException(JobProgress job)
    : RefusedException(RefusalReason.Busy, $"the leader is still {job.Phase}; repeat the request now")
{
    public JobProgress Job => job;
}

/// <summary>
/// Work for each table, which may take longer than a request. It runs in the background while its request is repeated, and ends when
/// nobody asks any more. A result is given out once, so that a later request never gets an old one.
/// </summary>
/// <param name="answerAfter">How long one request waits.</param>
internal sealed class LongWork<T>(TimeSpan answerAfter, CancellationToken life)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<object, Run> _runs = [];

    /// <summary>The work ends this long after the last answer. The HTTP API gives its callers this time to repeat a request.</summary>
    public TimeSpan Forgotten { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Throws <see cref="UnfinishedException"/>, or what the work has thrown.</summary>
    /// <param name="key">Equal for the repetitions of a request.</param>
    /// <param name="work">Names each step that it begins, like "reading counters".</param>
    public async Task<T> JoinAsync(object key, Func<Action<string>, CancellationToken, Task<T>> work)
    {
        var run = FindOrBegin(key, work);
        await ((Task)run.Result).WaitAsync(answerAfter, life).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!run.Result.IsCompleted)
        {
            throw new UnfinishedException(run.Job);
        }

        Remove(key, run);
        return await run.Result;
    }

    private Run FindOrBegin(object key, Func<Action<string>, CancellationToken, Task<T>> work)
    {
        lock (_gate)
        {
            if (!_runs.TryGetValue(key, out var run))
            {
                run = new Run(work, life);
                _runs.Add(key, run);
                _ = run.Unasked.Token.Register(() => Remove(key, run));
            }

            run.Unasked.CancelAfter(answerAfter + Forgotten);
            return run;
        }
    }

    private void Remove(object key, Run run)
    {
        lock (_gate)
        {
            if (_runs.GetValueOrDefault(key) == run)
            {
                _ = _runs.Remove(key);
            }
        }
    }

    private sealed class Run
    {
        public Run(Func<Action<string>, CancellationToken, Task<T>> work, CancellationToken life)
        {
            Result = Task.Run(async () =>
            {
                using var stop = CancellationTokenSource.CreateLinkedTokenSource(Unasked.Token, life);
                return await work(phase => Job = new JobProgress(phase, Job.Counter + 1), stop.Token);
            });
        }

        public CancellationTokenSource Unasked { get; } = new();

        public Task<T> Result { get; }

        public JobProgress Job { get; private set; } = new("beginning the work", 0);
    }
}
