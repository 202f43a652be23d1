namespace MySqlHa.Transport;

/// <summary>The timeouts of a connection. All are much shorter than a lease, unless a slow but healthy network needs more.</summary>
internal static class LinkLimits
{
    /// <summary>
    /// The timeout for a TCP connect. It is short so that a repaired network is noticed at once, because the kernel sends a lost SYN again
    /// only after 1 s, then 3 s.
    /// </summary>
    internal static readonly TimeSpan Connect = TimeSpan.FromSeconds(1);

    /// <summary>The timeout from the TCP connection to the authenticated peer, on both sides.</summary>
    internal static readonly TimeSpan Handshake = TimeSpan.FromSeconds(3);

    /// <summary>A frame that waited longer for its connection is not sent.</summary>
    internal static readonly TimeSpan MaxAge = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long the peer may take to read everything that was sent, before a connection with another key replaces this one.
    /// </summary>
    internal static readonly TimeSpan Drain = TimeSpan.FromSeconds(1);

    internal static readonly TimeSpan BackoffMin = TimeSpan.FromMilliseconds(50);

    internal static readonly TimeSpan BackoffMax = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Returns the pause before the next attempt. It doubles from 50 ms to 1 s. Half of it is random, so that peers which lost their
    /// connections at the same time do not all reconnect at the same time.
    /// </summary>
    internal static TimeSpan Backoff(int failures)
    {
        if (failures == 0)
        {
            return TimeSpan.Zero;
        }

        var doubled = BackoffMin * (1 << Math.Min(failures - 1, 10));
        return (doubled < BackoffMax ? doubled : BackoffMax) * (0.5 + (Random.Shared.NextDouble() / 2));
    }
}
