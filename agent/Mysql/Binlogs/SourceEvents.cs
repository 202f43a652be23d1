using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;
using static MySqlHa.Binlogs.EventLayout;

namespace MySqlHa.Binlogs;

/// <summary>Builds the events that a replica expects from its source, and that no log provides.</summary>
public static class SourceEvents
{
    private const ushort Artificial = 0x20;

    /// <summary>Says that the following events are from the beginning of this log.</summary>
    public static byte[] Rotate(string log) =>
        Event(BinlogEvent.Rotate, 0, Artificial, [(byte)BinlogReader.Magic.Length, 0, 0, 0, 0, 0, 0, 0, .. Encoding.ASCII.GetBytes(log)]);

    /// <param name="position">A replica stops if this is before the end of what it has received.</param>
    public static byte[] Heartbeat(string log, uint position) => Event(BinlogEvent.Heartbeat, position, 0, Encoding.ASCII.GetBytes(log));

    internal static int LengthOf(int body, bool hasChecksum) => HeaderLength + body + (hasChecksum ? ChecksumLength : 0);

    internal static byte[] Event(BinlogEvent type, uint position, ushort flags, ReadOnlySpan<byte> body, bool hasChecksum = true)
    {
        var bytes = new byte[LengthOf(body.Length, hasChecksum)];
        bytes[TypeAt] = (byte)type;
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(ServerAt), 1);
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(LengthAt), bytes.Length);
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(NextAt), position);
        BinaryPrimitives.WriteUInt16LittleEndian(bytes.AsSpan(FlagsAt), flags);
        body.CopyTo(bytes.AsSpan(HeaderLength));
        if (hasChecksum)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(^ChecksumLength), Crc32.HashToUInt32(bytes.AsSpan(..^ChecksumLength)));
        }

        return bytes;
    }
}
