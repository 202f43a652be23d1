using MySqlHa.Backups;
using MySqlHa.Binlogs;
using MySqlHa.Model;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.Backups;
using Xunit;

namespace MySqlHa.Tests.Units.Backups.Following;

/// <summary>Builds the log objects of a primary. Its transactions have ascending numbers, and each leader encodes them its way.</summary>
internal sealed class PrimaryLog
{
    public const string Source = "11111111-1111-1111-1111-111111111111";
    public const int Parts = 3;
    private const int RowBytes = 300;
    private const int PartBytes = 150;

    public static readonly ArchivePosition Start = new(0, 0, GtidSet.Empty, DateTimeOffset.UnixEpoch);
    private static readonly byte[] Header = MadeUpBackups.Events([]);

    private long _epoch = 1;
    private long _number;

    public List<LogObject> Objects { get; } = [];

    /// <summary>What the present leader takes for archived.</summary>
    public GtidSet Archived { get; private set; } = GtidSet.Empty;

    public static GtidSet SetOf(IEnumerable<long> numbers) =>
        numbers.Aggregate(GtidSet.Empty, (set, number) => set.Union(GtidSet.Of(Source, number)));

    public static List<long> NumbersOf(GtidSet set) => [.. set.Each().Select(one => one.Number)];

    public static string NameOf(LogObject log) => ObjectNames.Log(log.Head.Epoch, log.Head.Number);

    public static Task WriteAsync(BackupVault vault, LogObject log) =>
        vault.WriteAsync(NameOf(log), LogObjectFormat.Write(log), CancellationToken.None);

    /// <summary>Returns the transactions in a batch's files, and asserts that each is whole and from one leader.</summary>
    public static List<long> Read(ArchiveBatch batch)
    {
        var numbers = new List<long>();
        foreach (var file in batch.Files)
        {
            var bytes = File.ReadAllBytes(file);
            using var log = BinlogReader.Open(file)!;
            Assert.True(log.Next());
            var format = bytes[(int)log.Start..(int)log.End];
            while (BinlogTransaction.Next(log) is { } one)
            {
                // A format description follows where the numbers of the leader's log begin again.
                var events = bytes.AsSpan((int)one.Start..(int)one.End);
                var own = events.EndsWith(format) ? events[..^format.Length] : events;
                Assert.Equal(EventsOf(one.Number, batch.Head.Epoch), own.ToArray());
                numbers.Add(one.Number);
            }
        }

        Assert.Equal(NumbersOf(batch.Transactions), numbers);
        return numbers;
    }

    /// <summary>Without numbers, the object says that the primary is idle.</summary>
    public void Add(params long[] numbers)
    {
        byte[] events = numbers.Length == 0 ? [] : [.. Header, .. numbers.SelectMany(number => EventsOf(number, _epoch))];
        Append(NextHead() with { Holds = SetOf(numbers) }, events);
    }

    /// <param name="parts">With fewer than <see cref="Parts"/>, the leader is interrupted.</param>
    public void AddLarge(long number, int parts = Parts)
    {
        foreach (var (index, bytes) in EventsOf(number, _epoch).Chunk(PartBytes).Take(parts).Index())
        {
            var gtid = GtidSet.Of(Source, number);
            var holds = index == Parts - 1 ? gtid : GtidSet.Empty;
            Append(NextHead() with { Holds = holds, Part = gtid.ToString(), PartAt = index * PartBytes }, [.. Header, .. bytes]);
        }
    }

    public void Undo(long number) => Append(NextHead() with { Undone = GtidSet.Of(Source, number) }, []);

    /// <param name="missesLast">The last object arrives after the new leader has looked for the archive's end.</param>
    public void ChangeLeader(bool missesLast = false, int epochs = 1)
    {
        _epoch += epochs;
        _number = 0;
        if (missesLast)
        {
            Archived = Archived.Minus(Objects[^1].Head.Holds);
        }
    }

    private static byte[] EventsOf(long number, long epoch) =>
    [
        .. MadeUpBackups.Events([new LoggedTransaction(Source, number, Start.Until.AddSeconds(number))]).Skip(Header.Length),
        .. MadeUpBackups.Event(30, [.. Enumerable.Repeat((byte)epoch, RowBytes)]),
    ];

    private LogHead NextHead() => new()
    {
        Epoch = _epoch,
        Number = _number + 1,
        Previous = "",
        Before = Archived,
        Holds = GtidSet.Empty,
        Until = Start.Until.AddSeconds(Objects.Count - (2 * _epoch)), // each leader's clock is behind that of the last one
        Server = "8.4.7",
    };

    private void Append(LogHead head, byte[] events)
    {
        Objects.Add(new LogObject(head, events));
        Archived = head.After;
        _number = head.Number;
    }
}
