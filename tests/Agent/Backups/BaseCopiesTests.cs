using System.Collections.Immutable;
using System.Text.Json;
using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Backups;
using Xunit;

namespace MySqlHa.Tests.Agent.Backups;

public sealed class BaseCopiesTests
{
    private readonly MemoryStorage _storage = MemoryStorage.Make();

    private BackupVault Vault { get; }

    public BaseCopiesTests() => Vault = new BackupVault(_storage, new BackupKeys([BackupKey.Make()]), "c");

    [Fact]
    public async Task Copies_are_listed_oldest_first_and_those_without_a_manifest_are_ignored()
    {
        var day = new DateTimeOffset(2026, 3, 1, 12, 30, 15, TimeSpan.Zero);
        var later = await WriteAsync(Vault, day.AddDays(1), GtidSet.Empty, parts: 1);
        var first = await WriteAsync(Vault, day, GtidSet.Empty, parts: 1);
        await Vault.WriteAsync(ObjectNames.Part("20260303T000000Z-half", 0), new byte[1], CancellationToken.None);
        Assert.Equal([first, later], (await BaseCopies.ListAsync(Vault, CancellationToken.None)).Select(c => c.Id));
        Assert.Equal(day, BaseCopies.TimeOf(first));
        Assert.Null(BaseCopies.TimeOf("something"));
        Assert.Null(await BaseCopies.ReadAsync(Vault, "20260303T000000Z-half", CancellationToken.None));
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"format":2}""")]
    [InlineData("nonsense")]
    public async Task An_invalid_manifest_is_reported_as_damaged(string text)
    {
        await Vault.WriteAsync(ObjectNames.Manifest("x"), System.Text.Encoding.UTF8.GetBytes(text), CancellationToken.None);
        var e = await Assert.ThrowsAsync<BackupDamagedException>(() => BaseCopies.ListAsync(Vault, CancellationToken.None));
        Assert.Equal("base/x/manifest", e.Name);
    }

    internal static async Task<string> WriteAsync(BackupVault vault, DateTimeOffset at, GtidSet transactions, int parts)
    {
        var id = $"{at.UtcDateTime:yyyyMMdd'T'HHmmss'Z'}-00000000";
        for (var part = 0; part < parts; part++)
        {
            await vault.WriteAsync(ObjectNames.Part(id, part), new byte[part], CancellationToken.None);
        }

        var copy = new BaseCopy
        {
            Transactions = transactions, Begun = at, Ended = at, Node = "n", Server = "8.4.7", Files = [new CopiedFile("ibdata1", parts)],
            Settings = ImmutableSortedDictionary<string, string>.Empty, PartLength = 1, Parts = [.. Enumerable.Repeat("", parts)],
        };
        await vault.WriteAsync(
            ObjectNames.Manifest(id), JsonSerializer.SerializeToUtf8Bytes(copy, BackupJson.Default.BaseCopy), CancellationToken.None);
        return id;
    }
}
