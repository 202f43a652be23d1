using MySqlHa.Backups;
using MySqlHa.Tests.Fixtures.Backups;
using Xunit;

namespace MySqlHa.Tests.Units.Backups;

public sealed class KeptKeyTests
{
    private readonly BackupKeys _keys = new([BackupKey.Make()]);
    private readonly MemoryStorage _storage = MemoryStorage.Make();

    private BackupVault Vault => new(_storage, _keys, "c");

    private string Id => _keys.First.Id;

    [Fact]
    public async Task A_correctly_answered_challenge_is_not_repeated()
    {
        var question = (await KeptKey.QuestionAsync(Vault, Id, CancellationToken.None))!.Value;
        Assert.Equal(question.Sealed, (await KeptKey.QuestionAsync(Vault, Id, CancellationToken.None))!.Value.Sealed);
        Assert.False(await KeptKey.ConfirmAsync(Vault, Id, new string('0', 64), DateTimeOffset.UnixEpoch, CancellationToken.None));
        Assert.NotNull(await KeptKey.QuestionAsync(Vault, Id, CancellationToken.None));

        var answer = KeptKey.Answer(_keys, question.Name, question.Sealed);
        Assert.True(await KeptKey.ConfirmAsync(Vault, Id, answer, DateTimeOffset.UnixEpoch, CancellationToken.None));
        Assert.Null(await KeptKey.QuestionAsync(Vault, Id, CancellationToken.None));
        Assert.True(await KeptKey.ConfirmAsync(Vault, Id, answer, DateTimeOffset.UtcNow, CancellationToken.None)); // a second caller
    }

    [Fact]
    public async Task Another_key_cannot_answer_and_a_new_key_gets_a_new_challenge()
    {
        var question = (await KeptKey.QuestionAsync(Vault, Id, CancellationToken.None))!.Value;
        var other = new BackupKeys([BackupKey.Make()]);
        _ = Assert.Throws<BackupDamagedException>(() => KeptKey.Answer(other, question.Name, question.Sealed));
        var answer = KeptKey.Answer(_keys, question.Name, question.Sealed);
        Assert.True(await KeptKey.ConfirmAsync(Vault, Id, answer, DateTimeOffset.UnixEpoch, CancellationToken.None));

        var rotated = new BackupKeys([other.First, _keys.First]);
        Assert.NotNull(await KeptKey.QuestionAsync(new BackupVault(_storage, rotated, "c"), other.First.Id, CancellationToken.None));
    }
}
