using MySqlHa.Backups;
using MySqlHa.Tests.Fixtures.Backups;
using Xunit;

namespace MySqlHa.Tests.Units.Backups;

/// <summary>The message about an object that cannot be parsed names the object and the place in it.</summary>
public sealed class UnreadableObjectTests
{
    private static readonly BackupKeys Keys = new([BackupKey.Make()]);
    private readonly BackupVault _vault = new(MemoryStorage.Make(), Keys, "c");

    [Fact]
    public void A_sealed_object_names_its_first_bad_chunk()
    {
        var all = SealedObject.Seal(Keys, "c/x", new byte[(1 << 20) + 9]);
        all[^1] ^= 1;

        var error = Assert.Throws<BackupDamagedException>(() => SealedObject.Open(Keys, "c/x", all));

        Assert.EndsWith($"(the chunk at byte {all.Length - 9 - 16} of {all.Length})", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ab", "it has only 2 bytes")]
    [InlineData("\u0009\0\0\0{}", "it has 6 bytes, and byte 0 announces a header of 9")]
    [InlineData("\u000c\0\0\0{\"epoch\":[]}", "$.epoch")]
    public void A_log_object_names_the_bad_length_or_field(string content, string said)
    {
        var bytes = System.Text.Encoding.ASCII.GetBytes(content);

        var error = Assert.Throws<BackupDamagedException>(() => LogObjectFormat.Read("log/x", bytes));

        Assert.StartsWith("'log/x' ", error.Message, StringComparison.Ordinal);
        Assert.Contains(said, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_note_names_the_place_and_nothing_of_its_content()
    {
        await _vault.WriteAsync(ObjectNames.Note(1), """{"root":"c","at":tsecret}"""u8.ToArray(), default);

        var error = await Assert.ThrowsAsync<BackupDamagedException>(() => new NoteBoard().ReadAsync(_vault, default));

        Assert.Contains("(at $.at, byte 18)", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Strange_objects_among_notes_and_stops_are_named()
    {
        await _vault.WriteAsync("note/readme", default, default);
        await _vault.WriteAsync("stop/1", "no set"u8.ToArray(), default);
        var note = new ClusterNote("c", DateTimeOffset.UtcNow);

        var posting = await Assert.ThrowsAsync<BackupDamagedException>(() => new NoteBoard().PostAsync(_vault, note, default));
        var reading = await Assert.ThrowsAsync<BackupDamagedException>(() => ApplierStop.AllAsync(_vault, default));

        Assert.Equal(("note/readme", "stop/1"), (posting.Name, reading.Name));
    }
}
