using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>
/// Keeps the last events of this node, and wakes readers that wait for the next one. Ids start at the wall clock's microseconds when the
/// agent starts, so a reader can continue after a restart.
/// </summary>
/// <param name="firstId">The first id; positive.</param>
/// <param name="capacity">How many events are kept.</param>
internal sealed class EventHistory(long firstId, int capacity = 1000) : IEventSource
{
    private readonly Lock _gate = new();
    private readonly Queue<ClusterEvent> _kept = new(capacity);
    private long _nextId = firstId;
    private TaskCompletionSource _next = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public long FirstId { get; } = firstId;

    /// <summary>False: the id is beyond all that were given out.</summary>
    public bool Knows(long id) => id < Volatile.Read(ref _nextId);

    public void Add(DateTimeOffset at, IEnumerable<ClusterEvent> events)
    {
        TaskCompletionSource woken;
        lock (_gate)
        {
            foreach (var one in events)
            {
                if (_kept.Count == capacity)
                {
                    _ = _kept.Dequeue();
                }

                _kept.Enqueue(one with { Id = _nextId++, At = at });
            }

            woken = _next;
            _next = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }

        woken.SetResult();
    }

    /// <summary>
    /// An id that was never used here belongs to another node, or is from before the clock was set back. Its reader gets all events,
    /// because otherwise it would never get any.
    /// </summary>
    public IReadOnlyList<ClusterEvent> After(long id)
    {
        lock (_gate)
        {
            return [.. _kept.SkipWhile(e => e.Id <= id && id < _nextId)];
        }
    }

    public async Task<IReadOnlyList<ClusterEvent>> WaitAsync(long id, CancellationToken cancellation)
    {
        while (true)
        {
            Task next;
            lock (_gate)
            {
                next = _next.Task;
            }

            // Checked after the wait has begun, so that no event is missed in between.
            if (After(id) is { Count: > 0 } events)
            {
                return events;
            }

            await next.WaitAsync(cancellation);
        }
    }
}
