using System.Net.Sockets;
using System.Runtime.CompilerServices;
using MySqlHa.Linux;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>
/// A socket of a <see cref="SessionThread"/>, for one reader and one writer at a time. It is read only when the kernel has announced bytes,
/// so a message costs one system call. Its calls ignore cancellation tokens: shutting the socket down ends them.
/// </summary>
/// <param name="ended">Called when it is disposed.</param>
internal sealed class PolledStream(Socket socket, Action ended) : AsyncStream
{
    private const Readiness Ends = Readiness.PeerEnded | Readiness.Over | Readiness.Error;

    private readonly Wakeup _input = new();
    private readonly Wakeup _output = new();

    /// <summary>How often the kernel has announced input. Another announcement during a read must not be lost.</summary>
    private long _announced;

    /// <summary>The value of <see cref="_announced"/> before the last read that emptied the socket.</summary>
    private long _taken;

    /// <summary>The end is announced only once, perhaps together with the last bytes.</summary>
    private volatile bool _hasEnded;

    private volatile bool _isDisposed;
    private volatile bool _wasWritable;

    /// <summary>Waiting calls continue on this thread.</summary>
    public void Wake(Readiness events)
    {
        var ends = (events & Ends) != 0;
        if (ends)
        {
            _hasEnded = true;
        }

        if (ends || (events & Readiness.Input) != 0)
        {
            _ = Interlocked.Increment(ref _announced);
            _input.Set();
        }

        if (ends || (events & Readiness.Output) != 0)
        {
            _wasWritable = true;
            _output.Set();
        }
    }

    /// <summary>Waits for the end of an attempt to connect. Throws <see cref="SocketException"/> if it has failed.</summary>
    public async Task ConnectedAsync(CancellationToken cancellation)
    {
        await using var cancel = cancellation.Register(_output.SetSoon);
        while (!_wasWritable)
        {
            cancellation.ThrowIfCancellationRequested();
            await _output.WaitAsync();
        }

        var error = (SocketError)(int)socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.Error)!;
        if (error != SocketError.Success || !socket.Connected)
        {
            throw new SocketException((int)(error == SocketError.Success ? SocketError.NotConnected : error));
        }
    }

    /// <summary>With an empty buffer it only waits for bytes, as SslStream asks before it takes a buffer.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            if (TryReceive(buffer.Span) is { } count)
            {
                return count;
            }

            await _input.WaitAsync();
        }
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var rest = buffer[Send(buffer.Span)..];
        return rest.IsEmpty ? default : new ValueTask(WriteRestAsync(rest));
    }

    protected override void Dispose(bool disposing)
    {
        if (!_isDisposed)
        {
            _isDisposed = true;
            ended();
            _input.SetSoon();
            _output.SetSoon();
        }

        base.Dispose(disposing);
    }

    private static IOException Broken(SocketError error)
    {
        var cause = new SocketException((int)error);
        return new IOException(cause.Message, cause);
    }

    /// <summary>Null: there are no bytes now.</summary>
    private int? TryReceive(Span<byte> buffer)
    {
        if (_isDisposed)
        {
            return 0;
        }

        var announced = Volatile.Read(ref _announced);
        if (announced == _taken && !_hasEnded)
        {
            return null;
        }

        if (buffer.IsEmpty)
        {
            return 0;
        }

        var count = socket.Receive(buffer, SocketFlags.None, out var error);
        if (count < buffer.Length)
        {
            _taken = announced;
        }

        return error switch
        {
            SocketError.Success => count,
            SocketError.WouldBlock => null,
            _ => throw Broken(error),
        };
    }

    /// <summary>Returns how many bytes the kernel has taken.</summary>
    private int Send(ReadOnlySpan<byte> bytes)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        var count = socket.Send(bytes, SocketFlags.None, out var error);
        return error is SocketError.Success or SocketError.WouldBlock ? count : throw Broken(error);
    }

    private async Task WriteRestAsync(ReadOnlyMemory<byte> rest)
    {
        while (!rest.IsEmpty)
        {
            await _output.WaitAsync();
            rest = rest[Send(rest.Span)..];
        }
    }
}
