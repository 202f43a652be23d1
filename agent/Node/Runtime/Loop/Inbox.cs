using MySqlHa.Core;

namespace MySqlHa.Runtime;

/// <summary>
/// The loop's queue of inputs. A waiting thread sleeps at once. A <c>BlockingCollection</c> spins first, and with a hundred short waits per
/// second that was most of an idle agent's processor time.
/// </summary>
/// <param name="limit">The maximum length of the queue.</param>
internal sealed class Inbox(int limit)
{
    private readonly object _gate = new(); // not a Lock: those have no Wait
    private readonly Queue<CoreInput> _inputs = [];
    private bool _closed;

    /// <summary>Adds an input. False: the queue is full. After <see cref="Close"/> inputs are discarded.</summary>
    public bool TryAdd(CoreInput input)
    {
        lock (_gate)
        {
            if (_closed)
            {
                return true;
            }

            if (_inputs.Count >= limit)
            {
                return false;
            }

            Put(input);
            return true;
        }
    }

    /// <summary>Adds an input, and waits for room if the queue is full. After <see cref="Close"/> inputs are discarded.</summary>
    public void Add(CoreInput input)
    {
        lock (_gate)
        {
            while (!_closed && _inputs.Count >= limit)
            {
                _ = Monitor.Wait(_gate);
            }

            if (!_closed)
            {
                Put(input);
            }
        }
    }

    /// <summary>
    /// The oldest input; null: none arrived in time. Throws <see cref="OperationCanceledException"/> if cancelled, even if inputs are
    /// waiting.
    /// </summary>
    /// <param name="milliseconds">The timeout; 0 or more.</param>
    public CoreInput? Take(int milliseconds, CancellationToken cancellation)
    {
        using var woken = cancellation.UnsafeRegister(static gate =>
        {
            lock (gate!)
            {
                Monitor.PulseAll(gate);
            }
        }, _gate);
        lock (_gate)
        {
            cancellation.ThrowIfCancellationRequested();
            if (_inputs.Count == 0 && milliseconds > 0)
            {
                // A spurious wake-up only causes an extra step of the loop.
                _ = Monitor.Wait(_gate, milliseconds);
                cancellation.ThrowIfCancellationRequested();
            }

            if (!_inputs.TryDequeue(out var input))
            {
                return null;
            }

            if (_inputs.Count == limit - 1)
            {
                Monitor.PulseAll(_gate);
            }

            return input;
        }
    }

    /// <summary>No more inputs are accepted. Those in the queue can still be taken.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _closed = true;
            Monitor.PulseAll(_gate);
        }
    }

    private void Put(CoreInput input)
    {
        _inputs.Enqueue(input);
        Monitor.PulseAll(_gate);
    }
}
