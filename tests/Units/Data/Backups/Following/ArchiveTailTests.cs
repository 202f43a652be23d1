using MySqlHa.Backups;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Backups.Following;

public sealed class ArchiveTailTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly MemoryStorage _storage = MemoryStorage.Make();
    private readonly PrimaryLog _log = new();
    private readonly BackupVault _primary;
    private readonly ArchiveTail _tail;
    private BackupVault _standby;

    public ArchiveTailTests()
    {
        _primary = new BackupVault(_storage, new BackupKeys([BackupKey.Make()]), "primary");
        _standby = _primary;
        _tail = new ArchiveTail(() => _standby, PrimaryLog.Start, _directory.File("log"));
    }

    public void Dispose()
    {
        _tail.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task A_transaction_without_its_beginning_is_not_taken_for_the_rest_of_a_repeated_one()
    {
        _log.AddLarge(1);
        _log.ChangeLeader(missesLast: true);
        _log.AddLarge(1);
        _log.AddLarge(2);
        await PublishExceptAsync(5, 6);

        Assert.Equal("1", await ReadAllAsync());
        Assert.NotNull(_tail.Damage);
    }

    [Fact]
    public async Task Parts_of_two_leaders_are_not_joined()
    {
        _log.AddLarge(1, parts: 1);
        _log.ChangeLeader();
        _log.AddLarge(1);
        await PublishExceptAsync(1);

        Assert.Empty(await ReadAllAsync());
        Assert.NotNull(_tail.Damage);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_gap_is_a_break_whether_or_not_the_primary_can_be_told(bool isWritable)
    {
        _log.Add(1, 2);
        _log.Add(3);
        await PublishExceptAsync(0);
        _storage.Writable = isWritable ? null : 0;

        var broken = await Assert.ThrowsAsync<ArchiveBrokenException>(ReadAllAsync);

        Assert.Contains("lacks 2 transactions", broken.Message, StringComparison.Ordinal);
        Assert.Equal(isWritable, _storage.Objects.ContainsKey($"primary/suspect/{ObjectNames.Log(1, 2)}"));
    }

    [Fact]
    public async Task The_last_objects_of_a_lost_primary_are_read_when_their_key_is_added()
    {
        _log.Add(1);
        _log.Add(2);
        await PublishExceptAsync();
        _standby = new BackupVault(_storage, new BackupKeys([BackupKey.Make()]), "primary");
        Assert.Empty(await ReadAllAsync());
        Assert.NotNull(_tail.Damage);

        _standby = _primary;

        Assert.Equal("1 2", await ReadAllAsync());
        Assert.Null(_tail.Damage);
    }

    [Fact]
    public void A_position_within_a_large_transaction_is_before_its_first_part()
    {
        _log.Add(1);
        _log.AddLarge(2, parts: 2);
        var secondPart = _log.Objects[^1].Head with { PartAt = LogObjectFormat.MaxBytes };

        Assert.Equal(1, ArchiveTail.PositionAfter(secondPart, _log.Archived).Number);
    }

    private Task PublishExceptAsync(params int[] deleted) =>
        Task.WhenAll(_log.Objects.Where((_, index) => !deleted.Contains(index)).Select(log => PrimaryLog.WriteAsync(_primary, log)));

    private async Task<string> ReadAllAsync()
    {
        var numbers = new List<long>();
        while (await _tail.NextAsync(thorough: true, CancellationToken.None) is { } batch)
        {
            numbers.AddRange(PrimaryLog.Read(batch));
        }

        return string.Join(' ', numbers);
    }
}
