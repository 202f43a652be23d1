using MySqlHa.Model;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.Fuzz;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Supervision;

/// <summary>A binary log is cut only as it was read, and a refusal names the place.</summary>
public sealed class LogCuttingTests : IDisposable
{
    private const string Uuid = "11111111-aaaa-11ef-8000-000000000001";
    private static readonly Guid Source = Guid.Parse(Uuid);
    private readonly TemporaryDirectory _data = new();
    private readonly LogWriter _written = new LogWriter().Head(Source, 1).Rows(Source, 2).Rows(Source, 3);

    public LogCuttingTests()
    {
        File.WriteAllBytes(Log, _written.ToBytes());
        File.WriteAllText(_data.File("binlog.index"), "./binlog.000001\n");
    }

    private string Log => _data.File("binlog.000001");

    public void Dispose() => _data.Dispose();

    [Fact]
    public void A_tail_stays_if_mysqld_has_begun_another_log_since_it_was_found()
    {
        var tail = FindTail();
        Assert.Equal(GtidSet.Of(Uuid, 3), tail.Transactions);
        File.WriteAllBytes(_data.File("binlog.000002"), new LogWriter().Head(Source, 3).ToBytes());
        File.AppendAllText(_data.File("binlog.index"), "./binlog.000002\n");

        _ = Assert.Throws<IOException>(() => BinlogRewind.Cut(_data.Path, Log, tail, "an archive"));
        Assert.Equal(_written.ToBytes(), File.ReadAllBytes(Log));
    }

    [Fact]
    public void A_torn_end_stays_if_the_log_has_grown_since_it_was_read()
    {
        File.WriteAllBytes(Log, _written.ToBytes()[..^5]);
        var log = new ReplayLog(_data.Path);
        _ = Assert.Single(log.Read());
        File.WriteAllBytes(Log, _written.ToBytes());

        var error = Assert.Throws<IOException>(log.CutTornEnd);
        Assert.Contains($"has {_written.Length} bytes, but had {_written.Length - 5}", error.Message, StringComparison.Ordinal);
        Assert.Equal(_written.ToBytes(), File.ReadAllBytes(Log));
    }

    [Fact]
    public void A_second_reading_that_stops_early_does_not_move_the_cut()
    {
        File.WriteAllBytes(Log, _written.Rows(Source, 4).ToBytes()[..^5]);
        var log = new ReplayLog(_data.Path);
        Assert.Equal(2, log.Read().Count());
        _ = log.Read().First();

        log.CutTornEnd();
        Assert.Equal(2, log.Read().Count());
    }

    [Theory]
    [InlineData(1, "its header is damaged")]
    [InlineData(4, "an event of type 19 is damaged")]
    public void A_refusal_names_the_damaged_event(int index, string why)
    {
        var start = _written.Starts[index];
        var bytes = _written.ToBytes();
        bytes[start + LogWriter.HeaderLength] ^= 1;
        File.WriteAllBytes(Log, bytes);
        Assert.Equal($"at byte {start}: {why}", FindTail().Refusal);
    }

    private BinlogTail FindTail() => BinlogTail.Find(Log, keep: GtidSet.Of(Uuid, 1, 2), began: GtidSet.Of(Uuid, 1));
}
