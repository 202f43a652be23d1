namespace MySqlHa.Transport;

/// <summary>
/// The frames that wait for one peer's connection, oldest first: at most 1,024 frames and 16 MiB. If the queue is full, the oldest frames
/// are dropped. Any thread may add frames, and never waits. Only one thread may take them.
/// </summary>
internal sealed class FrameQueue(TimeProvider time)
{
    internal const int MaxFrames = 1024;
    internal const long MaxBytes = 16 * 1024 * 1024;

    private readonly Lock _lock = new();
    private readonly Queue<(ReadOnlyMemory<byte> Payload, long At)> _frames = [];
    private TaskCompletionSource? _added;
    private long _bytes;
    private bool _closed;

    /// <summary>Adds a frame, and returns how many were dropped: older ones to make room, or this one if the queue is closed.</summary>
    internal int Add(ReadOnlyMemory<byte> payload)
    {
        var dropped = 0;
        TaskCompletionSource? added;
        lock (_lock)
        {
            if (_closed)
            {
                return 1;
            }

            while (_frames.Count >= MaxFrames || (_frames.Count > 0 && _bytes + payload.Length > MaxBytes))
            {
                _bytes -= _frames.Dequeue().Payload.Length;
                dropped++;
            }

            _frames.Enqueue((payload, time.GetTimestamp()));
            _bytes += payload.Length;
            added = _added;
            _added = null;
        }

        added?.SetResult();
        return dropped;
    }

    /// <summary>Takes the oldest frame if it is not longer than <paramref name="maxBytes"/>.</summary>
    internal bool TryTake(int maxBytes, out ReadOnlyMemory<byte> payload)
    {
        lock (_lock)
        {
            payload = default;
            if (!_frames.TryPeek(out var oldest) || oldest.Payload.Length > maxBytes)
            {
                return false;
            }

            payload = _frames.Dequeue().Payload;
            _bytes -= payload.Length;
            return true;
        }
    }

    /// <summary>Drops the frames that waited longer than this, and returns how many.</summary>
    internal int DropOlderThan(TimeSpan age)
    {
        var dropped = 0;
        lock (_lock)
        {
            var now = time.GetTimestamp();
            while (_frames.TryPeek(out var oldest) && time.GetElapsedTime(oldest.At, now) >= age)
            {
                _bytes -= _frames.Dequeue().Payload.Length;
                dropped++;
            }
        }

        return dropped;
    }

    /// <summary>
    /// Waits until there is a frame to take. The caller continues in the thread that adds it, so no other thread has to be woken.
    /// </summary>
    internal Task WaitAsync(CancellationToken cancellation)
    {
        lock (_lock)
        {
            return _frames.Count > 0 ? Task.CompletedTask : (_added ??= new TaskCompletionSource()).Task.WaitAsync(cancellation);
        }
    }

    /// <summary>Drops the waiting frames and all later ones. Returns how many were waiting.</summary>
    internal int Close()
    {
        lock (_lock)
        {
            _closed = true;
            var dropped = _frames.Count;
            _frames.Clear();
            _bytes = 0;
            return dropped;
        }
    }
}
