using System.Buffers;
using System.Text;

namespace MySqlHa.Packets;

/// <summary>Collects bytes and numbered packets. It holds no buffer while it is empty.</summary>
public sealed class PacketWriter
{
    private const int Smallest = 1024;
    private byte[] _buffer = [];
    private int _packet;

    public int Count { get; private set; }

    /// <summary>The number of the next packet.</summary>
    public byte Sequence { get; set; }

    public Memory<byte> Written => _buffer.AsMemory(0, Count);

    public void Clear()
    {
        Release(_buffer);
        _buffer = [];
        Count = 0;
    }

    /// <summary>Begins a packet of unknown length, which <see cref="End"/> completes.</summary>
    public PacketWriter Begin()
    {
        _packet = Count;
        return Header(0);
    }

    public void End()
    {
        var length = Count - _packet - Packet.Header;
        if (length >= Packet.Longest)
        {
            throw new InvalidDataException($"a message of {length} bytes is too long for one packet");
        }

        _buffer[_packet] = (byte)length;
        _buffer[_packet + 1] = (byte)(length >> 8);
        _buffer[_packet + 2] = (byte)(length >> 16);
    }

    public PacketWriter Header(int length) => Fixed((uint)length | ((uint)Sequence++ << 24), Packet.Header);

    public void Whole(ReadOnlySpan<byte> payload) => Header(payload.Length).Bytes(payload);

    public PacketWriter Byte(byte value) => Fixed(value, 1);

    public PacketWriter Fixed(ulong value, int size)
    {
        foreach (ref var one in Append(size))
        {
            one = (byte)value;
            value >>= 8;
        }

        return this;
    }

    public PacketWriter Number(ulong value) => value switch
    {
        < 0xfb => Fixed(value, 1),
        <= 0xffff => Byte(0xfc).Fixed(value, 2),
        <= 0xffffff => Byte(0xfd).Fixed(value, 3),
        _ => Byte(0xfe).Fixed(value, 8),
    };

    public PacketWriter Bytes(ReadOnlySpan<byte> bytes)
    {
        bytes.CopyTo(Append(bytes.Length));
        return this;
    }

    public PacketWriter Counted(ReadOnlySpan<byte> bytes) => Number((ulong)bytes.Length).Bytes(bytes);

    public PacketWriter Terminated(ReadOnlySpan<byte> bytes) => Bytes(bytes).Byte(0);

    public PacketWriter Text(string text) => Bytes(Encoding.UTF8.GetBytes(text));

    /// <summary>The pool would keep the buffers of large statements for a long time.</summary>
    private static void Release(byte[] buffer)
    {
        if (buffer.Length is > 0 and <= 1 << 20)
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    private Span<byte> Append(int size)
    {
        if (Count + size > _buffer.Length)
        {
            var larger = ArrayPool<byte>.Shared.Rent(Math.Max(Smallest, Count + size));
            Written.CopyTo(larger);
            Release(_buffer);
            _buffer = larger;
        }

        Count += size;
        return _buffer.AsSpan(Count - size, size);
    }
}
