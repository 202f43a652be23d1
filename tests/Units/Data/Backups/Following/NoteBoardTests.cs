using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Backups;
using Xunit;

namespace MySqlHa.Tests.Units.Backups.Following;

public sealed class NoteBoardTests
{
    private static readonly BackupKeys Keys = new([BackupKey.Make()]);
    private readonly MemoryStorage _storage = MemoryStorage.Make();
    private readonly NoteBoard _reader = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private BackupVault Vault => new(_storage, Keys, "standby");

    [Fact]
    public async Task A_reader_gets_the_newest_note_of_changing_leaders_and_two_notes_are_kept()
    {
        NoteBoard[] leaders = [new(), new()];
        Assert.Null(await _reader.ReadAsync(Vault, Token));
        for (var second = 0; second < 20; second++)
        {
            await leaders[second / 4 % 2].PostAsync(Vault, NoteAt(second), Token);

            Assert.Equal(NoteAt(second), await _reader.ReadAsync(Vault, Token));
            Assert.InRange(_storage.Objects.Count, 1, 2);
        }

        Assert.Equal(NoteAt(19), await _reader.ReadAsync(Vault, Token));
    }

    [Fact]
    public async Task The_next_note_replaces_one_that_is_unconfirmed_and_damaged()
    {
        var writer = new NoteBoard();
        _storage.LostAnswers = 1;
        _ = await Assert.ThrowsAsync<BackupStorageException>(() => writer.PostAsync(Vault, NoteAt(1), Token));
        _storage.Objects.Values.Single()[^1] ^= 1;
        _ = await Assert.ThrowsAsync<BackupDamagedException>(() => _reader.ReadAsync(Vault, Token));

        await writer.PostAsync(Vault, NoteAt(2), Token);

        Assert.Equal(NoteAt(2), await _reader.ReadAsync(Vault, Token));
    }

    [Fact]
    public async Task The_password_is_neither_stored_nor_printed_as_plain_text()
    {
        var note = NoteAt(1) with { Login = new SharedLogin("app", "", "sample-password") };

        await new NoteBoard().PostAsync(Vault, note, Token);

        Assert.Equal(note, await _reader.ReadAsync(Vault, Token));
        Assert.Equal(-1, _storage.Objects.Values.Single().AsSpan().IndexOf("sample-password"u8));
        Assert.DoesNotContain("sample-password", note.ToString(), StringComparison.Ordinal);
    }

    private static ClusterNote NoteAt(int second) => new("root", DateTimeOffset.UnixEpoch.AddSeconds(second), new StandbyStatus("standby"));
}
