using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;

namespace MySqlHa.Binlogs;

/// <summary>Events that a source sends to its replica, and that are in no log. They have checksums.</summary>
public static class SourceEvents
{
    private const int HeaderLength = 19;
    private const int ChecksumLength = 4;
    private const ushort Artificial = 0x20;

    /// <summary>Says that the following events are from the beginning of this log.</summary>
    public static byte[] Rotate(string log) =>
        Event(BinlogEvent.Rotate, 0, Artificial, [(byte)BinlogReader.Magic.Length, 0, 0, 0, 0, 0, 0, 0, .. Encoding.ASCII.GetBytes(log)]);

    /// <param name="position">A replica stops if this is before the end of what it has received.</param>
    public static byte[] Heartbeat(string log, uint position) => Event(BinlogEvent.Heartbeat, position, 0, Encoding.ASCII.GetBytes(log));

    private static byte[] Event(BinlogEvent type, uint position, ushort flags, ReadOnlySpan<byte> body)
    {
        var bytes = new byte[HeaderLength + body.Length + ChecksumLength];
        // time 4, type 1, server 4, length 4 (with the header), next position 4, flags 2
        bytes[4] = (byte)type;
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(5), 1);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(9), bytes.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(13), position);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(BinlogReader.FlagsAt), flags);
        body.CopyTo(bytes.AsSpan(HeaderLength));
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(^ChecksumLength), Crc32.HashToUInt32(bytes.AsSpan(..^ChecksumLength)));
        return bytes;
    }
}
