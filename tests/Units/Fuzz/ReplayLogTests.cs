using System.Buffers.Binary;
using MySqlHa.Model;
using MySqlHa.Supervision;
using MySqlHa.Tests.Fixtures.Fuzz;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Fuzz;

/// <summary>R24: a torn or damaged log yields a prefix of its transactions, or fails the replay.</summary>
public sealed class ReplayLogTests : IDisposable
{
    private static readonly Guid Server = Guid.Parse("11111111-aaaa-11ef-8000-000000000001");

    private readonly TemporaryDirectory _data = new();
    private readonly LogWriter _log = new LogWriter().Head(Server, 1);
    private readonly List<LoggedCommit> _commits = [];

    /// <summary>Where the head and each transaction end.</summary>
    private readonly List<int> _ends = [];

    public ReplayLogTests()
    {
        File.WriteAllText(_data.File("binlog.index"), "./binlog.000001\n");
        _ends.Add(_log.Length);
        Expect(_log.Rows(Server, 2, size: new Random(FuzzTests.Seed).Next(1, 80)), $"{Server}", 2, CommitKind.Rows);
        Expect(_log.Definition(Server, 3, "CREATE TABLE t.a (id INT)"), $"{Server}", 3, CommitKind.Definition);
        Expect(_log.Rows(Server, 1, tag: "shop"), $"{Server}:shop", 1, CommitKind.Rows);
    }

    private string LogFile => _data.File("binlog.000001");

    public void Dispose() => _data.Dispose();

    [Fact]
    public void Each_truncation_yields_the_complete_transactions_before_it()
    {
        var whole = _log.ToBytes();
        for (var length = 0; length <= whole.Length; length++)
        {
            var complete = _ends.FindLastIndex(end => end <= length);
            Assert.Equal(complete < 0 ? null : _commits[..complete], TryRead(whole[..length]));
        }
    }

    [Theory]
    [InlineData(0, 0, 3)]
    [InlineData(0, 4096, 3)]
    [InlineData(1, 0, 2)]
    [InlineData(31, 0, 2)] // the whole Xid event
    [InlineData(31, 4096, 2)]
    public void Only_a_torn_end_is_cut(int missing, int zeros, int complete)
    {
        var whole = _log.ToBytes();
        byte[] torn = [.. whole[..^missing], .. new byte[zeros]];
        File.WriteAllBytes(LogFile, torn);
        var log = new ReplayLog(_data.Path);
        Assert.Equal(_commits[..complete], log.Read().ToList());
        log.CutTornEnd();
        Assert.Equal(whole[.._ends[complete]], File.ReadAllBytes(LogFile));
    }

    [Fact]
    public void Unwritten_sectors_are_cut_unless_data_follows_them()
    {
        const int Sector = 512;
        var random = new Random(FuzzTests.Seed);
        for (var number = 4; number < 200; number++)
        {
            Expect(_log.Rows(Server, number, size: random.Next(1, 300)), $"{Server}", number, CommitKind.Rows);
        }

        var whole = _log.ToBytes();
        for (var written = Sector; written < whole.Length - Sector; written += Sector)
        {
            byte[] torn = [.. whole[..written], .. new byte[whole.Length - written]];
            Assert.Null(TryRead([.. torn, 1]));

            var equal = torn.AsSpan().CommonPrefixLength(whole);
            var complete = _ends.FindLastIndex(end => end <= equal);
            File.WriteAllBytes(LogFile, torn);
            var log = new ReplayLog(_data.Path);
            Assert.Equal(_commits[..complete], log.Read().ToList());
            log.CutTornEnd();
            Assert.Equal(_ends[complete], new FileInfo(LogFile).Length);
        }
    }

    [Fact]
    public void A_changed_byte_fails_the_replay_at_any_offset()
    {
        var random = new Random(FuzzTests.Seed);
        for (var at = 0; at < _log.Length; at++)
        {
            var bytes = _log.ToBytes();
            bytes[at] ^= (byte)random.Next(2, 256); // the lowest bit alone may be the in-use flag, which has no checksum
            Assert.True(TryRead(bytes) is null, $"byte {at} was changed to {bytes[at]}, and the log was accepted");
        }
    }

    [Fact]
    public void Nonsense_never_yields_other_transactions()
    {
        var mutator = new Mutator(FuzzTests.Seed, [_log.ToBytes()]);
        for (var run = 0; run < FuzzTests.Runs / 8; run++)
        {
            var read = TryRead(mutator.Next()) ?? [];
            Assert.Equal(_commits.Take(read.Count), read);
        }
    }

    [Fact]
    public void Nonsense_with_a_valid_checksum_fails_the_replay_or_leaves_earlier_transactions_alone()
    {
        const int TypeAt = 4;
        var random = new Random(FuzzTests.Seed);
        int[] borders = [.. _log.Starts, _log.Length];
        for (var run = 0; run < FuzzTests.Runs / 8; run++)
        {
            var bytes = _log.ToBytes();
            var chosen = random.Next(2, _log.Starts.Count);
            var start = borders[chosen];
            var checksumAt = borders[chosen + 1] - LogWriter.ChecksumLength;
            var at = random.Next(4) == 0 ? start + TypeAt : random.Next(start + LogWriter.HeaderLength, checksumAt);
            bytes[at] = (byte)random.Next(256);
            BinaryPrimitives.WriteUInt32LittleEndian(bytes.AsSpan(checksumAt), LogWriter.Sum(bytes.AsSpan(start..checksumAt)));
            if (TryRead(bytes) is { } read)
            {
                var earlier = _ends.FindLastIndex(end => end <= start);
                Assert.Equal(_commits.Take(earlier), read.Take(earlier));
            }
        }
    }

    private void Expect(LogWriter written, string source, long number, CommitKind kind)
    {
        _commits.Add(new LoggedCommit(source, number, kind) { File = LogFile, Start = _ends[^1], End = written.Length });
        _ends.Add(written.Length);
    }

    /// <summary>Null: the replay fails. Any other exception fails the test.</summary>
    private List<LoggedCommit>? TryRead(byte[] bytes)
    {
        File.WriteAllBytes(LogFile, bytes);
        try
        {
            return [.. new ReplayLog(_data.Path).Read()];
        }
        catch (SupervisionException e) when (e.Error == SupervisionError.ReplayFailed)
        {
            return null;
        }
    }
}
