using System.Buffers.Binary;
using System.Globalization;
using System.IO.Hashing;
using MySqlHa.Backups;
using MySqlHa.Binlogs;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Units.Backups;

[Collection(MeasuredAlone.Name)]
public sealed class LogCutterTests : IDisposable
{
    private const string Uuid = "3e11fa47-71ca-11e1-9e33-c80aa9429562";
    private readonly string _directory = Directory.CreateTempSubdirectory("ha-cutter").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void A_large_transaction_is_not_read_from_its_beginning_for_each_part()
    {
        const int events = 64 << 10;
        WriteLog(events);
        var (cutter, executed) = (new LogCutter(_directory, 1 << 20), GtidSet.Of(Uuid, 1));
        var (before, length, parts) = (BytesRead(), 0L, 0);
        for (var archived = GtidSet.Empty; cutter.Next(archived, executed, CancellationToken.None) is { } piece; parts++)
        {
            Assert.Equal((long)parts << 20, piece.PartAt);
            length = piece.PartAt + piece.Events.Length;
            archived = archived.Union(piece.Holds);
        }

        Assert.Equal(65, parts);
        Assert.InRange(BytesRead() - before, length, 4 * length);
    }

    private static long BytesRead() => long.Parse(
        File.ReadLines("/proc/self/io").First(l => l.StartsWith("rchar:", StringComparison.Ordinal))[6..], CultureInfo.InvariantCulture);

    /// <summary>Writes one transaction with the given number of row events of 1 KiB.</summary>
    private void WriteLog(int events)
    {
        using var log = File.Create(Path.Combine(_directory, "binlog.000001"));
        var format = new byte[100];
        format[^1] = 1; // with checksums
        byte[] head = [.. BinlogReader.Magic, .. Event(BinlogEvent.FormatDescription, format)];
        log.Write(head);
        log.Write(PreviousGtids.None(head));
        var gtid = new byte[60];
        Guid.Parse(Uuid).TryWriteBytes(gtid.AsSpan(1), bigEndian: true, out _);
        gtid[17] = 1;
        log.Write(Event(BinlogEvent.Gtid, gtid));
        var rows = Event((BinlogEvent)30, new byte[1024 - 23]);
        for (var i = 0; i < events; i++)
        {
            log.Write(rows);
        }
    }

    private static byte[] Event(BinlogEvent type, byte[] body)
    {
        var bytes = new byte[19 + body.Length + 4];
        bytes[4] = (byte)type;
        BinaryPrimitives.WriteInt32LittleEndian(bytes.AsSpan(9), bytes.Length);
        body.CopyTo(bytes, 19);
        var sum = Crc32.HashToUInt32(bytes.AsSpan(0, bytes.Length - 4));
        BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(bytes.Length - 4), sum);
        return bytes;
    }
}
