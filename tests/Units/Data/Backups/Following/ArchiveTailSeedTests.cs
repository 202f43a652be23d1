using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Backups.Following;

/// <summary>The tail reads a log while it grows. Requests fail, and the standby restarts at positions that it has reported.</summary>
public sealed class ArchiveTailSeedTests
{
    private const int Seeds = 100;

    [Fact]
    public async Task A_whole_archive_gives_each_transaction_once_and_in_order()
    {
        for (var seed = 1; seed <= Seeds; seed++)
        {
            var random = new Random(seed);
            var archive = new RandomArchive(random, hasLosses: false);
            using var standby = new Reader(random);

            var breaks = await standby.BreaksOnAsync(archive);

            Assert.Equal(Describe(seed, archive.Committed, breaks: false), Describe(seed, standby.Applied, breaks));
        }
    }

    [Fact]
    public async Task The_tail_breaks_exactly_where_a_transaction_is_missing_or_undone()
    {
        var broken = 0;
        for (var seed = 1; seed <= Seeds; seed++)
        {
            var random = new Random(seed);
            var archive = new RandomArchive(random, hasLosses: true);
            var (expected, mustBreak) = archive.Expected();
            using var standby = new Reader(random);

            var breaks = await standby.BreaksOnAsync(archive);

            Assert.Equal(Describe(seed, expected, mustBreak), Describe(seed, standby.Applied, breaks));
            broken += breaks ? 1 : 0;
        }

        Assert.InRange(broken, Seeds / 10, Seeds * 9 / 10);
    }

    private static (int Seed, bool Breaks, string Transactions) Describe(int seed, IEnumerable<long> numbers, bool breaks) =>
        (seed, breaks, string.Join(' ', numbers));

    private sealed class Reader : IDisposable
    {
        private readonly TemporaryDirectory _directory = new();
        private readonly MemoryStorage _storage = MemoryStorage.Make();
        private readonly List<ArchivePosition> _positions = [PrimaryLog.Start];
        private readonly Random _random;
        private readonly BackupVault _vault;
        private ArchiveTail _tail;

        public Reader(Random random)
        {
            _random = random;
            _vault = new BackupVault(_storage, new BackupKeys([BackupKey.Make()]), "primary");
            _tail = NewTail();
        }

        public List<long> Applied { get; } = [];

        public async Task<bool> BreaksOnAsync(RandomArchive archive)
        {
            try
            {
                for (var index = 0; index < archive.Objects.Count; index++)
                {
                    await PublishAsync(archive, index);
                    while (_random.Next(2) == 0)
                    {
                        _ = await ReadAsync(thorough: _random.Next(3) == 0);
                    }

                    if (_random.Next(12) == 0)
                    {
                        Restart();
                    }
                }

                for (var reads = 0; await ReadAsync(thorough: true); reads++)
                {
                    Assert.True(reads < 1000, "the tail never reaches the archive's end");
                }

                return false;
            }
            catch (ArchiveBrokenException)
            {
                return true;
            }
        }

        public void Dispose()
        {
            _tail.Dispose();
            _directory.Dispose();
        }

        private async Task PublishAsync(RandomArchive archive, int index)
        {
            _storage.Fault = null;
            var log = archive.Objects[index];
            if (archive.FateOf(index) is ObjectFate.Stored or ObjectFate.Damaged)
            {
                await PrimaryLog.WriteAsync(_vault, log);
            }

            if (archive.FateOf(index) == ObjectFate.Damaged)
            {
                _storage.Objects[$"primary/{PrimaryLog.NameOf(log)}"][^1] ^= 1;
            }

            var passed = archive.Objects.Where((one, at) => archive.FateOf(at) == ObjectFate.Late && one.Head.Epoch < _positions[0].Epoch);
            foreach (var late in passed)
            {
                await PrimaryLog.WriteAsync(_vault, late);
            }
        }

        /// <summary>False: the tail has found nothing more.</summary>
        private async Task<bool> ReadAsync(bool thorough)
        {
            try
            {
                if (await _tail.NextAsync(thorough, CancellationToken.None) is not { } batch)
                {
                    return false;
                }

                Applied.AddRange(PrimaryLog.Read(batch));
                Assert.Equal(PrimaryLog.NumbersOf(batch.After.Transactions), Applied);
                Assert.True(batch.After.Until >= _positions[^1].Until, "the standby's moment went back");
                _positions.Add(batch.After);
                return true;
            }
            catch (BackupStorageException)
            {
                return true;
            }
        }

        private void Restart()
        {
            var position = _positions[_random.Next(_positions.Count)];
            _positions.Clear();
            _positions.Add(position);
            _ = Applied.RemoveAll(number => !position.Transactions.Contains(PrimaryLog.Source, number));
            _tail.Dispose();
            _tail = NewTail();
        }

        private ArchiveTail NewTail() => new(UnreliableVault, _positions[^1], _directory.File("log"));

        private BackupVault UnreliableVault()
        {
            _storage.Fault = _random.Next(12) == 0 ? new BackupStorageException(StorageProblem.Unavailable, "no answer") : null;
            return _vault;
        }
    }
}
