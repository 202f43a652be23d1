using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Backups;
using Xunit;

namespace MySqlHa.Tests.Units.Backups;

/// <summary>Storing and validating the results of backup proofs.</summary>
public sealed class ProvingRecordTests
{
    private readonly MemoryStorage _storage = MemoryStorage.Make();

    private BackupVault Vault { get; }

    public ProvingRecordTests() => Vault = new BackupVault(_storage, new BackupKeys([BackupKey.Make()]), "c");

    [Fact]
    public async Task Thirty_records_are_kept_and_the_newest_is_returned()
    {
        Assert.Null(await ProofRecords.NewestAsync(Vault, CancellationToken.None));
        var begun = new DateTimeOffset(2026, 3, 1, 12, 30, 15, TimeSpan.Zero);
        for (var day = 0; day < 32; day++)
        {
            var record = Record(begun.AddDays(day)) with { Problem = day == 31 ? "lost" : "" };
            await ProofRecords.WriteAsync(Vault, record, CancellationToken.None);
        }

        var newest = await ProofRecords.NewestAsync(Vault, CancellationToken.None);
        Assert.Equal((begun.AddDays(31), "lost", false), (newest!.Begun, newest.Problem, newest.Holds));
        Assert.Equal(30, _storage.Objects.Count);
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"format":2}""")]
    [InlineData("nonsense")]
    public void An_invalid_record_is_reported_as_damaged(string text) =>
        Assert.Throws<BackupDamagedException>(() => ProofRecords.Parse(System.Text.Encoding.UTF8.GetBytes(text), "proof/x"));

    [Fact]
    public void A_difference_a_problem_or_no_compared_table_fails_the_proof()
    {
        var record = Record(DateTimeOffset.UnixEpoch);
        var partly = record with { NotCompared = [new UncomparedTable("shop.a", "it was altered meanwhile")], Bytes = 400 };
        Assert.False(partly.Holds);
        Assert.True((partly with { Compared = 1, BytesCompared = 100 }) is { Holds: true, Percent: 25 });
        Assert.False((record with { Differences = ["shop.a differs"] }).Holds);
        Assert.False((record with { Problem = "there is no base copy" }).Holds);
    }

    private static ProofRecord Record(DateTimeOffset begun) => new()
    {
        Node = "db3", Begun = begun, Ended = begun, Moment = begun, Transactions = GtidSet.Empty,
    };
}
