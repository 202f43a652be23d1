using System.Buffers.Binary;
using System.IO.Hashing;

namespace MySqlHa.Binlogs;

/// <summary>
/// The event after a log's format description that lists the transactions of earlier logs. mysqld opens no relay log without it.
/// </summary>
public static class PreviousGtids
{
    private const int HeaderLength = 19;
    private const int ChecksumLength = 4;
    private const ushort Ignorable = 0x80;

    /// <summary>
    /// Returns an event with the empty set, to follow <paramref name="head"/>: a log's magic bytes and format description.
    /// </summary>
    public static byte[] None(ReadOnlySpan<byte> head)
    {
        var hasChecksum = HasChecksums(head);
        var body = HeaderLength + sizeof(ulong); // the number of sources: 0
        var bytes = new byte[body + (hasChecksum ? ChecksumLength : 0)];
        // time 4, type 1, server 4, length 4 (with the header), next position 4, flags 2
        bytes[4] = (byte)BinlogEvent.PreviousGtids;
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(5), 1);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(9), bytes.Length);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(13), head.Length + bytes.Length);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(17), Ignorable);
        if (hasChecksum)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(body), Crc32.HashToUInt32(bytes.AsSpan(0, body)));
        }

        return bytes;
    }

    /// <summary>Whether the events after this format description end with a CRC-32.</summary>
    public static bool HasChecksums(ReadOnlySpan<byte> head) => head[^(ChecksumLength + 1)] == 1;
}
