using System.IO.Hashing;
using System.Text;
using MySqlHa.Backups;
using MySqlHa.Binlogs;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Backups.Following;

public sealed class LostWritesSearchTests : IDisposable
{
    private static readonly byte[] Marker = Insert("mysqlha", "marker");
    private static readonly byte[] Order = Insert("shop", "orders");
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Markers_and_what_the_successor_has_are_not_lost()
    {
        WriteLog(Order, Marker, Order, Marker, Order, Marker);

        Assert.Equal(new LostWrites(PrimaryLog.SetOf([3, 5]), At(3), At(5)), Search(2, 6));
        Assert.Equal(new LostWrites(GtidSet.Empty), Search(6, 6));
    }

    [Fact]
    public void Whatever_may_be_more_than_a_marker_is_lost()
    {
        byte[] mixed = [.. Marker, .. Order];
        var definition = Event(2, [.. new byte[14], .. "DROP TABLE shop.orders"u8]);
        var withoutTable = Event(30, new byte[20]);
        var large = Event(30, new byte[5000]);
        WriteLog(mixed, Insert("shop", "marker"), definition, withoutTable, large);

        Assert.Equal(new LostWrites(Range(1, 5), At(1), At(5)), Search(1, 5));
    }

    [Fact]
    public void A_transaction_that_no_log_has_is_lost_at_an_unknown_time()
    {
        Assert.Equal(new LostWrites(Range(1, 2)), Search(1, 2));

        WriteLog(Marker);
        Assert.Equal(new LostWrites(Range(2, 2)), Search(1, 2));
    }

    private static GtidSet Range(long first, long last) => GtidSet.Of(PrimaryLog.Source, first, last);

    private static DateTimeOffset At(long second) => DateTimeOffset.UnixEpoch.AddSeconds(second);

    private static byte[] Name(string name) => [(byte)name.Length, .. Encoding.ASCII.GetBytes(name), 0];

    /// <summary>The map of a table with one INT column, and one new row.</summary>
    private static byte[] Insert(string schema, string table) =>
    [
        .. Event(19, [.. new byte[8], .. Name(schema), .. Name(table), 1, 3, 0, 0]),
        .. Event(30, [.. new byte[8], 2, 0, 1, 1, 0, 7, 0, 0, 0]),
    ];

    private static byte[] Event(byte type, byte[] body)
    {
        var covered = MadeUpBackups.Event(type, [.. body, 0, 0, 0, 0])[..^4];
        return [.. covered, .. Crc32.Hash(covered)];
    }

    private LostWrites Search(long first, long last) =>
        LostWritesSearch.Run(_directory.Path, Range(1, last), Range(first, last), CancellationToken.None);

    /// <summary>Transaction N is committed in second N.</summary>
    private void WriteLog(params byte[][] transactions)
    {
        using var log = File.Create(_directory.File("binlog.000001"));
        byte[] head = [.. BinlogReader.Magic, .. Event(15, [.. new byte[99], 1])];
        log.Write(head);
        log.Write(PreviousGtids.None(head));
        var source = Guid.Parse(PrimaryLog.Source).ToByteArray(bigEndian: true);
        for (var number = 1L; number <= transactions.Length; number++)
        {
            var time = BitConverter.GetBytes(number * 1_000_000);
            log.Write(Event(33, [0, .. source, .. BitConverter.GetBytes(number), 2, .. new byte[16], .. time]));
            log.Write(transactions[number - 1]);
        }
    }
}
