using System.Net.Sockets;
using System.Runtime.CompilerServices;

namespace MySqlHa.Packets;

/// <summary>
/// The socket below TLS. SslStream waits with an empty read before it takes a buffer. This stream receives the first bytes then, which
/// saves a system call for each message.
/// </summary>
/// <param name="received">Bytes of the handshake that were read together with the request for TLS.</param>
internal sealed class ReadAheadStream(Socket socket, byte[] received) : NetworkStream(socket)
{
    private readonly byte[] _buffer = new byte[1024];
    private ReadOnlyMemory<byte> _ahead = received;

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_ahead.IsEmpty)
        {
            return buffer.IsEmpty ? ReadAheadAsync(cancellationToken) : base.ReadAsync(buffer, cancellationToken);
        }

        var count = Math.Min(buffer.Length, _ahead.Length);
        _ahead[..count].CopyTo(buffer);
        _ahead = _ahead[count..];
        return new ValueTask<int>(count);
    }

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> ReadAheadAsync(CancellationToken cancellation)
    {
        var count = await base.ReadAsync(_buffer.AsMemory(), cancellation);
        _ahead = _buffer.AsMemory(0, count);
        return 0;
    }
}
