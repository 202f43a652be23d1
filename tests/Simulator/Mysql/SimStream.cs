using MySqlHa.Model;

namespace MySqlHa.Tests.Simulator;

/// <summary>
/// One direction of a lossy TCP connection. A lost packet is retransmitted after 200 ms, and the delay doubles each time. Data written
/// meanwhile is queued and follows in one packet. After the timeout the connection is dropped with all queued data.
/// </summary>
/// <param name="random">Decides what is lost.</param>
/// <param name="timeout">How long a packet may stay unacknowledged.</param>
internal sealed class SimStream(Random random, TimeSpan timeout)
{
    private static readonly TimeSpan FirstWait = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan NextAttempt = TimeSpan.FromSeconds(1);
    private Packet _sent = new(Instant.Zero, Lost: false);
    private Packet? _queued;

    /// <summary>The arrival time of data written now, or null if it is lost with the connection.</summary>
    /// <param name="now">The instant.</param>
    /// <param name="loss">The share of packets that is lost, each way.</param>
    public Instant? Carry(Instant now, double loss)
    {
        while (now >= _sent.Until && _queued is { } next)
        {
            (_sent, _queued) = (next, null);
        }

        if (now >= _sent.Until)
        {
            _sent = Send(now, loss);
            return _sent.Arrives;
        }

        if (_sent.Lost)
        {
            return null;
        }

        _queued ??= Send(_sent.Until, loss);
        return _queued.Arrives;
    }

    /// <summary>
    /// The time to connect. The first two packets are retransmitted after a second if lost, the next four with the usual backoff.
    /// </summary>
    public TimeSpan Connect(double loss)
    {
        var time = TimeSpan.Zero;
        while (random.NextDouble() < loss || random.NextDouble() < loss)
        {
            time += NextAttempt;
        }

        for (var packet = 0; packet < 4; packet++)
        {
            time += Send(Instant.Zero, loss).Until - Instant.Zero;
        }

        return time;
    }

    private Packet Send(Instant now, double loss)
    {
        var (time, wait) = (TimeSpan.Zero, FirstWait);
        while (random.NextDouble() < loss)
        {
            (time, wait) = (time + wait, wait * 2);
            if (time >= timeout)
            {
                return new Packet(now + timeout + NextAttempt, Lost: true);
            }
        }

        return new Packet(now + time, Lost: false);
    }

    /// <param name="Until">When the packet arrives or, if it is lost, when a new connection is ready.</param>
    private sealed record Packet(Instant Until, bool Lost)
    {
        public Instant? Arrives => Lost ? null : Until;
    }
}
