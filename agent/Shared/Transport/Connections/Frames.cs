using System.Buffers.Binary;

namespace MySqlHa.Transport;

/// <summary>The format of frames on a stream: the payload's length in four bytes (big-endian), then the payload, 0 to 8 MiB.</summary>
internal static class Frames
{
    internal const int HeaderBytes = 4;
    internal const int MaxPayload = 8 * 1024 * 1024;

    /// <summary>The result of reading one frame. The payload is null if the stream ended, or if the frame is too long.</summary>
    internal readonly record struct Read(byte[]? Payload, long Length)
    {
        internal bool IsTooLong => Length > MaxPayload;
    }

    internal static void WriteHeader(Span<byte> to, int length) => BinaryPrimitives.WriteInt32BigEndian(to, length);

    /// <summary>
    /// Reads the next frame. There is no payload if the stream ended, even within a frame, or if the length is not allowed.
    /// </summary>
    internal static async ValueTask<Read> ReadAsync(Stream stream, byte[] header, CancellationToken cancellation)
    {
        var received = await stream.ReadAtLeastAsync(header, HeaderBytes, throwOnEndOfStream: false, cancellation);
        if (received < HeaderBytes)
        {
            return new Read(null, 0);
        }

        var length = BinaryPrimitives.ReadUInt32BigEndian(header);
        if (length > MaxPayload)
        {
            return new Read(null, length);
        }

        var payload = new byte[length];
        var count = await stream.ReadAtLeastAsync(payload, payload.Length, throwOnEndOfStream: false, cancellation);
        return new Read(count == payload.Length ? payload : null, length);
    }
}
