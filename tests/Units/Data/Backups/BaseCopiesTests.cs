using System.Collections.Immutable;
using System.Text.Json;
using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Backups;
using Xunit;

namespace MySqlHa.Tests.Units.Backups;

public sealed class BaseCopiesTests
{
    private readonly MemoryStorage _storage = MemoryStorage.Make();

    private BackupVault Vault { get; }

    public BaseCopiesTests() => Vault = new BackupVault(_storage, new BackupKeys([BackupKey.Make()]), "c");

    [Fact]
    public async Task Copies_are_listed_oldest_first_and_those_without_a_manifest_are_ignored()
    {
        var day = new DateTimeOffset(2026, 3, 1, 12, 30, 15, TimeSpan.Zero);
        var later = await MadeUpBackups.CopyAsync(Vault, day.AddDays(1), GtidSet.Empty, parts: 1);
        var first = await MadeUpBackups.CopyAsync(Vault, day, GtidSet.Empty, parts: 1);
        await Vault.WriteAsync(ObjectNames.Part("20260303T000000Z-half", 0), new byte[1], CancellationToken.None);
        Assert.Equal([first, later], await BaseCopies.IdsAsync(Vault, CancellationToken.None));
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
        var e = await Assert.ThrowsAsync<BackupDamagedException>(() => BaseCopies.ReadAsync(Vault, "x", CancellationToken.None));
        Assert.Equal("base/x/manifest", e.Name);
    }
}
