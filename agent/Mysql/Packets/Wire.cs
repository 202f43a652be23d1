using System.Buffers;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Security.Authentication;

namespace MySqlHa.Packets;

/// <summary>
/// One connection with its buffers. A read can stay pending while its owner waits for something else, and wakes the owner when it ends.
/// Other threads may call only <see cref="Abort"/>.
/// </summary>
public sealed class Wire : IDisposable
{
    /// <summary>Long messages are passed on in pieces of this size.</summary>
    public const int Piece = 32 * 1024;

    private readonly Socket _socket;
    private readonly Stream _plain;
    private readonly Action _onRead;
    private readonly byte[] _small = new byte[1024];
    private Stream _stream;
    private byte[] _buffer;
    private int _start;
    private int _end;
    private ConfiguredValueTaskAwaitable<int>.ConfiguredValueTaskAwaiter _read;
    private bool _reading;
    private volatile bool _readEnded;

    public Wire(Socket socket)
        : this(socket, new NetworkStream(socket))
    {
    }

    /// <param name="stream">Reads and writes the socket.</param>
    public Wire(Socket socket, Stream stream)
    {
        _socket = socket;
        _plain = stream;
        _stream = stream;
        _buffer = _small;
        _onRead = () =>
        {
            _readEnded = true;
            Wakeup.Set();
        };
        if (socket is { LocalEndPoint: IPEndPoint local, RemoteEndPoint: IPEndPoint remote })
        {
            Local = Plain(local.Address);
            Remote = Plain(remote.Address);
            socket.NoDelay = true;
            socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, 30);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, 10);
            socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, 3);
        }
    }

    /// <summary>Replace it only while no read is pending.</summary>
    public Wakeup Wakeup { get; set; } = new();

    /// <summary>Both addresses are null for a Unix socket.</summary>
    public IPAddress? Local { get; }

    public IPAddress? Remote { get; }

    public bool IsSecure => _stream is SslStream || Remote is null;

    public PacketWriter Output { get; } = new();

    public ReadOnlySpan<byte> Buffered => _buffer.AsSpan(_start, _end - _start);

    /// <summary>Nothing more will arrive.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Whether this many bytes are buffered. If not, a read is pending afterwards, or the connection has ended.</summary>
    public bool Has(int count)
    {
        try
        {
            while (_end - _start < count && !HasEnded && (!_reading || _readEnded))
            {
                if (_reading)
                {
                    _reading = false;
                    var received = _read.GetResult();
                    _end += received;
                    HasEnded = received == 0;
                }
                else
                {
                    BeginRead(count);
                }
            }
        }
        catch (Exception e) when (IsBroken(e))
        {
            HasEnded = true;
        }

        return _end - _start >= count;
    }

    /// <summary>The bytes stay valid until the next read.</summary>
    public ReadOnlySpan<byte> Take(int count)
    {
        _start += count;
        return _buffer.AsSpan(_start - count, count);
    }

    public async ValueTask NeedAsync(int count)
    {
        while (!Has(count))
        {
            if (HasEnded)
            {
                throw new WireEndedException(this);
            }

            await Wakeup.WaitAsync();
        }
    }

    /// <summary>Reads one message of any number of packets. False: it is longer than the limit, and was not read to its end.</summary>
    public async ValueTask<bool> ReadAsync(PacketWriter into, long limit)
    {
        for (var length = Packet.Longest; length == Packet.Longest;)
        {
            await NeedAsync(Packet.Header);
            Output.Sequence = (byte)(Buffered[3] + 1);
            length = Packet.LengthIn(Take(Packet.Header));
            if (into.Count + (long)length > limit)
            {
                return false;
            }

            for (var end = into.Count + length; into.Count < end;)
            {
                await NeedAsync(1);
                into.Bytes(Take(Math.Min(end - into.Count, Buffered.Length)));
            }
        }

        return true;
    }

    public async ValueTask<byte[]> ReadAsync(int limit)
    {
        var message = new PacketWriter();
        var fits = await ReadAsync(message, limit);
        if (!fits)
        {
            throw new InvalidDataException($"a packet is too long: only {limit} bytes are allowed here");
        }

        var bytes = message.Written.ToArray();
        message.Clear();
        return bytes;
    }

    /// <summary>Sends one message of any length.</summary>
    public async ValueTask SendAsync(ReadOnlyMemory<byte> message)
    {
        for (var length = Packet.Longest; length == Packet.Longest; message = message[length..])
        {
            length = Math.Min(message.Length, Packet.Longest);
            Output.Header(length);
            for (var at = 0; at == 0 || at < length; at += Piece)
            {
                Output.Bytes(message.Span.Slice(at, Math.Min(Piece, length - at)));
                await FlushAsync();
            }
        }
    }

    public async ValueTask FlushAsync()
    {
        try
        {
            if (Output.Count > 0)
            {
                await _stream.WriteAsync(Output.Written);
                Output.Clear();
            }
        }
        catch (Exception e) when (IsBroken(e))
        {
            HasEnded = true;
            throw new WireEndedException(this);
        }
    }

    /// <summary>Throws <see cref="AuthenticationException"/> if the handshake is refused.</summary>
    public async Task StartTlsAsync(Func<SslStream, Task> authenticate)
    {
        try
        {
            var tls = new SslStream(new ResumedStream(_plain, Take(Buffered.Length).ToArray()));
            _stream = tls;
            await authenticate(tls);
        }
        catch (Exception e) when (e is not AuthenticationException && IsBroken(e))
        {
            throw new WireEndedException(this);
        }
    }

    /// <summary>Ends pending reads and writes. What was sent before is still delivered.</summary>
    public void Abort()
    {
        try
        {
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (IsBroken(e))
        {
            // It has ended already.
        }
    }

    public void Dispose()
    {
        Abort();
        _socket.Dispose();
        _stream.Dispose();
        _plain.Dispose();
    }

    private static bool IsBroken(Exception e) => e is IOException or SocketException or ObjectDisposedException or AuthenticationException;

    private static IPAddress Plain(IPAddress address) => address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address;

    private void BeginRead(int count)
    {
        // Only a connection that has just filled its buffer gets a large one, so an idle connection has none.
        var size = Math.Max(count, _end == _buffer.Length ? Piece : 0);
        var next = size <= _small.Length ? _small : size <= _buffer.Length ? _buffer : ArrayPool<byte>.Shared.Rent(size);
        Buffered.CopyTo(next);
        if (_buffer != next && _buffer != _small)
        {
            ArrayPool<byte>.Shared.Return(_buffer);
        }

        _buffer = next;
        _end -= _start;
        _start = 0;
#pragma warning disable CA2012 // Has takes the result exactly once
        _read = _stream.ReadAsync(_buffer.AsMemory(_end)).ConfigureAwait(false).GetAwaiter();
#pragma warning restore CA2012
        _reading = true;
        _readEnded = _read.IsCompleted;
        if (!_readEnded)
        {
            _read.UnsafeOnCompleted(_onRead);
        }
    }
}

public sealed class WireEndedException(Wire wire) : IOException("the connection has ended")
{
    public Wire Wire => wire;
}
