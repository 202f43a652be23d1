using MySqlHa.Linux;

namespace MySqlHa.Forwarding;

/// <summary>One end of a session: a socket, and what waits to be sent to it.</summary>
internal sealed class SocketEnd
{
    private byte[] _held = [];
    private int _first;
    private int _count;

    /// <summary>-1: none.</summary>
    public int Socket { get; set; } = -1;

    /// <summary>The events that are registered for it in the poller; none: it is not registered.</summary>
    public Readiness Asked { get; set; }

    /// <summary>The peer has finished sending.</summary>
    public bool Ended { get; set; }

    /// <summary>The peer was told that nothing more will be sent.</summary>
    public bool ShutdownSent { get; set; }

    /// <summary>
    /// Bytes that it has not accepted yet. While there are any, nothing more is read for it, so at most one piece is buffered.
    /// </summary>
    public ReadOnlySpan<byte> Held => _held.AsSpan(_first, _count);

    /// <summary>Adds bytes to the buffer.</summary>
    public void Hold(ReadOnlySpan<byte> rest)
    {
        _held = [.. Held, .. rest];
        _first = 0;
        _count = _held.Length;
    }

    public void Took(int count)
    {
        _first += count;
        _count -= count;
        if (_count == 0)
        {
            _held = [];
            _first = 0;
        }
    }

    /// <summary>Removes the socket and everything that belonged to it.</summary>
    public void Clear()
    {
        Took(_count);
        Socket = -1;
        Asked = Readiness.None;
        Ended = false;
        ShutdownSent = false;
    }
}
