using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Tests.Fixtures.Backups;
using Xunit;

namespace MySqlHa.Tests.Units.Backups;

public sealed class ArchiveEndTests
{
    private const string Uuid = "3e11fa47-71ca-11e1-9e33-c80aa9429562";
    private readonly MemoryStorage _storage = MemoryStorage.Make();
    private readonly BackupVault _vault;

    public ArchiveEndTests() => _vault = new BackupVault(_storage, new BackupKeys([BackupKey.Make()]), "cluster");

    [Fact]
    public async Task An_empty_archive_has_no_end() =>
        Assert.Null(await ArchiveEnd.FindAsync(_vault, 7, CancellationToken.None));

    /// <summary>Copied machines elect their own leader in a later epoch.</summary>
    [Fact]
    public async Task A_copied_cluster_that_writes_to_the_same_archive_is_detected()
    {
        await ArchiveAsync(epoch: 7, GtidSet.Of(Uuid, 1, 10));
        Assert.False(await ArchiveEnd.HasLaterEpochAsync(_vault, 7, CancellationToken.None));
        await ArchiveAsync(epoch: 8, GtidSet.Of(Uuid, 1, 10));
        Assert.True(await ArchiveEnd.HasLaterEpochAsync(_vault, 7, CancellationToken.None));
        Assert.False(await ArchiveEnd.HasLaterEpochAsync(_vault, 8, CancellationToken.None));
    }

    [Fact]
    public async Task A_base_copy_need_not_hold_transactions_that_an_operator_discarded()
    {
        await ArchiveAsync(epoch: 1, GtidSet.Of(Uuid, 1, 10));
        Assert.Equal(GtidSet.Of(Uuid, 1, 10), await ArchiveEnd.RequiredAsync(_vault, 1, CancellationToken.None));
        await ArchiveAsync(epoch: 2, GtidSet.Of(Uuid, 1, 7));
        Assert.Equal(GtidSet.Of(Uuid, 1, 7), await ArchiveEnd.RequiredAsync(_vault, 2, CancellationToken.None));
    }

    /// <summary><c>objects</c> lists pairs of epoch and last object number.</summary>
    [Theory]
    [InlineData(1, 1, "1:1")]
    [InlineData(9, 1, "9:1")]
    [InlineData(9, 700, "9:700")]
    [InlineData(9, 512, "3:40 9:512")]
    [InlineData(900, 5, "2:5")]
    [InlineData(900, 3, "2:5 899:3")]
    [InlineData(900, 33, "2:5 880:7 891:33 901:2")]
    public async Task The_newest_object_is_found_without_listing_all_objects(long epoch, long last, string objects)
    {
        foreach (var (of, count) in objects.Split(' ').Select(o => o.Split(':')).Select(o => (long.Parse(o[0]), int.Parse(o[1]))))
        {
            for (var number = 1; number <= count; number++)
            {
                var head = new LogHead
                {
                    Epoch = of, Number = number, Previous = "", Before = GtidSet.Of(Uuid, 1, of), Holds = GtidSet.Of(Uuid, of + number),
                    Server = "8.4.7",
                    Until = DateTimeOffset.UnixEpoch,
                };
                await _vault.WriteAsync(
                    ObjectNames.Log(of, number), LogObjectFormat.Write(new LogObject(head, [])), CancellationToken.None);
            }
        }

        var before = _storage.Calls;
        var end = await ArchiveEnd.FindAsync(_vault, epoch, CancellationToken.None);
        var newest = objects.Split(' ').Select(o => long.Parse(o.Split(':')[0])).Last(e => e <= epoch);
        Assert.True(end!.Transactions.Contains(Uuid, newest + last), end.Transactions.ToString());
        Assert.Equal(newest == epoch ? last : 0, end.Number);
        Assert.InRange(_storage.Calls - before, 1, 60);
    }
    /// <summary>Archives as a leader whose binary log holds nothing beyond <c>executed</c>.</summary>
    private Task ArchiveAsync(long epoch, GtidSet executed) =>
        new LogArchiver(_vault, new LogCutter(""), epoch, "8.4.7", TimeProvider.System)
            .ArchiveAsync(new Executed(executed, GtidSet.Empty), DateTimeOffset.UtcNow, CancellationToken.None);
}
