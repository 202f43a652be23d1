using System.Buffers.Binary;

namespace MySqlHa.Binlogs;

/// <summary>Reads the fields of an event. Throws <see cref="InvalidDataException"/> at its end.</summary>
public sealed class ByteCursor(ReadOnlyMemory<byte> bytes)
{
    private readonly int _length = bytes.Length;

    public ReadOnlyMemory<byte> Rest { get; private set; } = bytes;

    public static bool Bit(ReadOnlyMemory<byte> map, int index) => (map.Span[index / 8] & (1 << (index % 8))) != 0;

    public ReadOnlyMemory<byte> Take(long length)
    {
        if (length < 0 || length > Rest.Length)
        {
            throw new InvalidDataException(
                $"a field of {length} bytes at byte {_length - Rest.Length} does not fit into {_length} bytes");
        }

        var taken = Rest[..(int)length];
        Rest = Rest[(int)length..];
        return taken;
    }

    /// <summary>Reads a number whose lowest byte comes first.</summary>
    public long Little(int length) => length == 0 ? 0
        : (long)(BinaryPrimitives.ReverseEndianness((ulong)Big(length)) >> (64 - (8 * length)));

    /// <summary>Reads a number whose highest byte comes first.</summary>
    public long Big(int length)
    {
        var value = 0L;
        foreach (var next in Take(length).Span)
        {
            value = (value << 8) | next;
        }

        return value;
    }

    /// <summary>Reads a number whose first byte says how long it is.</summary>
    public long Packed() => Little(1) switch { 252 => Little(2), 253 => Little(3), 254 => Little(8), var small => small };

    public ReadOnlyMemory<byte> Bitmap(long bits) => Take((bits + 7) / 8);
}
