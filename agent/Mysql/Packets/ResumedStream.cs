namespace MySqlHa.Packets;

/// <summary>The connection below TLS. It begins with the bytes of the handshake that were read together with the request for TLS.</summary>
internal sealed class ResumedStream(Stream connection, byte[] received) : AsyncStream
{
    private ReadOnlyMemory<byte> _ahead = received;

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_ahead.IsEmpty)
        {
            return connection.ReadAsync(buffer, cancellationToken);
        }

        var count = Math.Min(buffer.Length, _ahead.Length);
        _ahead[..count].CopyTo(buffer);
        _ahead = _ahead[count..];
        return new ValueTask<int>(count);
    }

    public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
        connection.WriteAsync(buffer, cancellationToken);
}
