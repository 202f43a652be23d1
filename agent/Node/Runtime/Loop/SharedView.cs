using MySqlHa.Linux;
using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>
/// Hands the state of the cluster from the loop to other threads. The loop builds it when it is read, and it is reused for 50 ms. If the
/// loop is busy for longer than 100 ms, the last one is returned.
/// </summary>
internal sealed class SharedView(ClusterView first, Action wakeLoop)
{
    private static readonly TimeSpan Reused = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan Timeout = TimeSpan.FromMilliseconds(100);
    private readonly object _gate = new(); // not a Lock: those have no Wait
    private Instant _builtAt = BootClock.Now;
    private volatile bool _isWanted;

    /// <summary>For the loop, which must not wait for itself.</summary>
    public ClusterView Last { get; private set; } = first;

    /// <summary>A reader has asked for a new view. The loop resets this before it builds one.</summary>
    public bool IsWanted
    {
        get => _isWanted;
        set => _isWanted = value;
    }

    public ClusterView Read()
    {
        lock (_gate)
        {
            var asked = BootClock.Now;
            if (asked - _builtAt < Reused)
            {
                return Last;
            }

            IsWanted = true;
            wakeLoop();
            WaitForNewer(asked);
            return Last;
        }
    }

    public void Publish(ClusterView view, Instant builtAt)
    {
        lock (_gate)
        {
            Last = view;
            _builtAt = builtAt;
            Monitor.PulseAll(_gate);
        }
    }

    /// <summary>Ends the reuse of the last view, so that a reader that was notified of a change sees it.</summary>
    public void Invalidate()
    {
        lock (_gate)
        {
            _builtAt = Instant.Zero;
        }
    }

    private void WaitForNewer(Instant asked)
    {
        var isWoken = true;
        while (isWoken && _builtAt < asked)
        {
            var left = asked + Timeout - BootClock.Now;
            if (left.TotalMilliseconds < 1)
            {
                return;
            }

            isWoken = Monitor.Wait(_gate, left);
        }
    }
}
