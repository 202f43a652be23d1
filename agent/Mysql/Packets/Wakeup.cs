using System.Threading.Tasks.Sources;

namespace MySqlHa.Packets;

/// <summary>
/// Wakes the one task that waits for any of several things, without allocating. A wake-up before the wait is kept. The task checks for
/// itself what has happened.
/// </summary>
public sealed class Wakeup : IValueTaskSource, IThreadPoolWorkItem
{
    private const int Running = 0;
    private const int Waiting = 1;
    private const int Woken = 2;
    private ManualResetValueTaskSourceCore<bool> _source;
    private int _state;

    public ValueTask WaitAsync()
    {
        _source.Reset();
        if (Interlocked.CompareExchange(ref _state, Waiting, Running) == Running)
        {
            return new ValueTask(this, _source.Version);
        }

        _ = Interlocked.Exchange(ref _state, Running);
        return default;
    }

    /// <summary>The waiting task continues on this thread.</summary>
    public void Set()
    {
        if (Interlocked.Exchange(ref _state, Woken) == Waiting)
        {
            _ = Interlocked.Exchange(ref _state, Running);
            _source.SetResult(true);
        }
    }

    /// <summary>The waiting task continues in the thread pool.</summary>
    public void SetSoon() => ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);

    void IThreadPoolWorkItem.Execute() => Set();

    void IValueTaskSource.GetResult(short token) => _source.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource.GetStatus(short token) => _source.GetStatus(token);

    void IValueTaskSource.OnCompleted(Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _source.OnCompleted(continuation, state, token, flags);
}
