namespace MySqlHa.Forwarding;

/// <summary>
/// Passes bytes from one end to the other unchanged. What an end does not accept at once is buffered, and nothing more is read for it until
/// the buffer is empty. So a slow client slows down only its own server, through the kernel's buffers.
/// </summary>
/// <param name="mostHeld">The buffer limit of all sessions together; above it, pieces are small.</param>
internal sealed class Relay(long mostHeld)
{
    private const int Piece = 64 * 1024;
    private const int SmallPiece = 4 * 1024;
    private readonly byte[] _piece = GC.AllocateArray<byte>(Piece, pinned: true);
    private long _uncounted;

    /// <summary>How many bytes are buffered now.</summary>
    public long Held { get; private set; }

    /// <summary>Adds the bytes that were passed on since the last call.</summary>
    public void CountIn(ProxyCounters counters)
    {
        if (_uncounted > 0)
        {
            counters.Add(ProxyCount.Bytes, _uncounted);
            _uncounted = 0;
        }
    }

    /// <summary>Reads one piece from an end, if nothing is buffered for the other one. False: the connection is broken.</summary>
    /// <param name="taken">The bytes; valid until the next call.</param>
    public bool Take(SocketEnd from, SocketEnd to, out ReadOnlySpan<byte> taken)
    {
        taken = default;
        if (!to.Held.IsEmpty || from.Ended)
        {
            return true;
        }

        var piece = _piece.AsSpan(0, Held < mostHeld ? Piece : SmallPiece);
        var received = SocketCalls.Receive(from.Socket, piece);
        if (received <= 0)
        {
            from.Ended = received == 0;
            return received is 0 or -SocketCalls.WouldBlock;
        }

        taken = piece[..received];
        return true;
    }

    /// <summary>
    /// Sends bytes to an end, after those that are buffered for it; the rest is buffered. False: the connection is broken.
    /// </summary>
    public bool Give(SocketEnd to, ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty)
        {
            return true;
        }

        var sent = to.Held.IsEmpty ? SocketCalls.Send(to.Socket, bytes) : -SocketCalls.WouldBlock;
        if (sent < 0 && sent != -SocketCalls.WouldBlock)
        {
            return false;
        }

        var taken = Math.Max(sent, 0);
        _uncounted += taken;
        if (taken < bytes.Length)
        {
            to.Hold(bytes[taken..]);
            Held += bytes.Length - taken;
        }

        return true;
    }

    /// <summary>Sends the buffered bytes to an end, as far as it accepts them. False: the connection is broken.</summary>
    public bool Flush(SocketEnd to)
    {
        if (to.Held.IsEmpty)
        {
            return true;
        }

        var sent = SocketCalls.Send(to.Socket, to.Held);
        if (sent < 0)
        {
            return sent == -SocketCalls.WouldBlock;
        }

        to.Took(sent);
        Held -= sent;
        _uncounted += sent;
        return true;
    }

    /// <summary>Discards what is buffered for an end.</summary>
    public void Forget(SocketEnd end) => Held -= end.Held.Length;
}
