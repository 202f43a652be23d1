using System.Buffers.Binary;

namespace MySqlHa.Binlogs;

/// <summary>
/// Where the fields of an event are, in bytes. The header has: time 4, type 1, server 4, length 4, next position 4, flags 2. The length
/// includes the header, and the checksum that follows the body.
/// </summary>
internal static class EventLayout
{
    public const int TypeAt = 4;
    public const int ServerAt = 5;
    public const int LengthAt = 9;
    public const int NextAt = 13;
    public const int FlagsAt = 17;
    public const int HeaderLength = 19;
    public const int ChecksumLength = 4;

    public static BinlogEvent TypeOf(ReadOnlySpan<byte> header) => (BinlogEvent)header[TypeAt];

    public static uint LengthOf(ReadOnlySpan<byte> header) =>
        BinaryPrimitives.ReadUInt32LittleEndian(header[LengthAt..]);
}
