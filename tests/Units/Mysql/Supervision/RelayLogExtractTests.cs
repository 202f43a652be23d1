using MySqlHa.Binlogs;
using MySqlHa.Model;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.Fuzz;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Supervision;

public sealed class RelayLogExtractTests
{
    private const int MostBytes = 2000;
    private static readonly Guid Source = Guid.Parse("11111111-1111-1111-1111-111111111111");

    /// <summary>Each seed spreads transactions over files, and cuts some off in one file to repeat them in the next.</summary>
    [Fact]
    public void Repeated_reads_give_each_wanted_transaction_once_whole_and_in_order()
    {
        for (var seed = 1; seed <= 200; seed++)
        {
            using var home = new TemporaryDirectory();
            var random = new Random(seed);
            var sizes = WriteRelayLogs(home, random, transactions: 30);
            var first = random.Next(1, 31);
            var wanted = GtidSet.Of($"{Source}", first, 30);
            var found = new List<(long Number, long Bytes)>();
            while (!wanted.IsEmpty)
            {
                var extract = RelayLogExtract.Read(home.Path, wanted, MostBytes);
                var part = TransactionsIn(extract.Events);
                Assert.Equal(GtidSet.Of($"{Source}", part[0].Number, part[^1].Number), extract.Set);
                Assert.InRange(part.Sum(transaction => transaction.Bytes), 1, MostBytes);
                found.AddRange(part);
                wanted = wanted.Minus(extract.Set);
            }

            Assert.True(sizes.Skip(first - 1).SequenceEqual(found), $"seed {seed}");
        }
    }

    [Theory]
    [InlineData(1, "a transaction has over 1 MiB")]
    [InlineData(2, "the relay log lacks")]
    public void A_transaction_that_is_too_large_or_missing_is_refused(long number, string expected)
    {
        using var home = new TemporaryDirectory();
        File.WriteAllBytes(home.File("relay.000001"), new LogWriter().Head(Source, 0).Rows(Source, 1, size: 1 << 20).ToBytes());
        var refusal = Assert.Throws<IOException>(() => RelayLogExtract.Read(home.Path, GtidSet.Of($"{Source}", number), 1 << 20));
        Assert.StartsWith(expected, refusal.Message, StringComparison.Ordinal);
    }

    private static List<(long Number, long Bytes)> WriteRelayLogs(TemporaryDirectory home, Random random, int transactions)
    {
        var whole = new List<(long Number, long Bytes)>();
        for (var file = 1; whole.Count < transactions; file++)
        {
            var log = new LogWriter().Head(Source, whole.Count);
            for (var left = random.Next(6); left > 0 && whole.Count < transactions; left--)
            {
                var start = log.Length;
                _ = log.Rows(Source, whole.Count + 1, size: random.Next(1, 900));
                whole.Add((whole.Count + 1, log.Length - start));
            }

            var end = random.Next(3) == 0 ? log.Rows(Source, whole.Count + 1).Starts[^1] : log.Length;
            File.WriteAllBytes(home.File($"relay.{file:D6}"), log.ToBytes()[..end]);
        }

        return whole;
    }

    private static List<(long Number, long Bytes)> TransactionsIn(byte[] events)
    {
        using var log = BinlogReader.Open(new MemoryStream(events))!;
        Assert.True(log.Next() && log.Type == BinlogEvent.FormatDescription);
        var found = new List<(long Number, long Bytes)>();
        while (log.Next())
        {
            Assert.True(log.IsIntact());
            if (BinlogGtids.Read(log) is var (_, number))
            {
                found.Add((number, 0));
            }

            found[^1] = (found[^1].Number, found[^1].Bytes + log.End - log.Start);
        }

        return found;
    }
}
