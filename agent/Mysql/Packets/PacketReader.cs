using System.Text;

namespace MySqlHa.Packets;

/// <summary>Reads the fields of a packet. Throws <see cref="InvalidDataException"/> if the packet is too short.</summary>
public ref struct PacketReader(ReadOnlySpan<byte> payload)
{
    private readonly int _length = payload.Length;

    public ReadOnlySpan<byte> Rest { get; private set; } = payload;

    public ReadOnlySpan<byte> Bytes(ulong count)
    {
        if (count > (ulong)Rest.Length)
        {
            throw EndsWithin(count);
        }

        var bytes = Rest[..(int)count];
        Rest = Rest[(int)count..];
        return bytes;
    }

    public byte Byte() => Bytes(1)[0];

    /// <summary>A little-endian integer of this many bytes.</summary>
    public ulong Fixed(int size)
    {
        var bytes = Bytes((ulong)size);
        var value = 0UL;
        for (var i = size - 1; i >= 0; i--)
        {
            value = (value << 8) | bytes[i];
        }

        return value;
    }

    /// <summary>A length-encoded integer.</summary>
    public ulong Number() => Byte() switch
    {
        0xfc => Fixed(2),
        0xfd => Fixed(3),
        0xfe => Fixed(8),
        < 0xfb and var small => small,
        var other => throw InvalidNumber(other),
    };

    /// <summary>Bytes after their length.</summary>
    public ReadOnlySpan<byte> Counted() => Bytes(Number());

    public string Text() => Encoding.UTF8.GetString(Counted());

    /// <summary>Bytes up to a zero, or to the end.</summary>
    public ReadOnlySpan<byte> Terminated() => Rest.IndexOf((byte)0) is >= 0 and var end
        ? Bytes((ulong)end + 1)[..end]
        : Bytes((ulong)Rest.Length);

    private readonly InvalidDataException EndsWithin(ulong count) =>
        new($"a packet of {_length} bytes ends within a field of {count} bytes at byte {_length - Rest.Length}");

    private readonly InvalidDataException InvalidNumber(byte first) =>
        new($"a packet has a length that begins with 0x{first:x2}, at byte {_length - Rest.Length - 1}");
}
