using System.IO.Hashing;

namespace MySqlHa.Importing;

/// <summary>A stream whose first bytes can be inspected before it is read.</summary>
internal sealed class PeekedStream(Stream inner) : FilterStream(inner)
{
    /// <summary>A block of tar, whose mark at byte 257 is the last that a format is recognised by.</summary>
    private const int HeadBytes = 512;

    private readonly Crc32 _crc = new();
    private ReadOnlyMemory<byte> _head;

    /// <summary>Gets the size of each read.</summary>
    public Action<int>? Counter { get; init; }

    /// <summary>The expected checksum. The runtime does not verify that of a zip entry.</summary>
    public uint? Crc { get; init; }

    /// <summary>Ends the wait for a silent pipe.</summary>
    public CancellationToken Cancellation { get; init; }

    public ReadOnlySpan<byte> Peek()
    {
        var head = new byte[HeadBytes];
        _head = head.AsMemory(0, ReadAtLeast(head, head.Length, throwOnEndOfStream: false));
        return _head.Span;
    }

    public override int Read(byte[] buffer, int offset, int count)
    {
        if (!_head.IsEmpty || count == 0)
        {
            count = Math.Min(count, _head.Length);
            _head[..count].CopyTo(buffer.AsMemory(offset));
            _head = _head[count..];
            return count;
        }

        var read = Cancellation.CanBeCanceled && !Inner.CanSeek
            ? Inner.ReadAsync(buffer, offset, count, Cancellation)
                .WaitAsync(Cancellation)
                .GetAwaiter()
                .GetResult()
            : Inner.Read(buffer, offset, count);
        Counter?.Invoke(read);
        if (Crc is null)
        {
            return read;
        }

        _crc.Append(buffer.AsSpan(offset, read));
        if (read == 0 && _crc.GetCurrentHashAsUInt32() != Crc)
        {
            throw new InvalidDataException("the checksum is wrong");
        }

        return read;
    }
}
