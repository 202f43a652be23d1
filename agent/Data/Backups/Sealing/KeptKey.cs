using System.Security.Cryptography;

namespace MySqlHa.Backups;

/// <summary>
/// Records whether somebody keeps a copy of the backup key outside of the cluster. The cluster encrypts random bytes as a challenge,
/// 'key/ID/question', and only the owner of such a copy can answer it. 'key/ID/kept' has the time of the first right answer.
/// </summary>
public static class KeptKey
{
    private const int QuestionLength = 32;

    /// <summary>Returns the encrypted challenge and its full name; null: it has been answered.</summary>
    public static async Task<(string Name, byte[] Sealed)?> QuestionAsync(
        BackupVault vault, string key, CancellationToken cancellation)
    {
        if (await ReadAsync(vault, Kept(key), cancellation) is not null)
        {
            return null;
        }

        if (await ReadAsync(vault, Question(key), cancellation) is null)
        {
            try
            {
                var question = RandomNumberGenerator.GetBytes(QuestionLength);
                await vault.WriteAsync(Question(key), question, cancellation);
            }
            catch (BackupConflictException)
            {
                // Another node wrote one at the same time.
            }
        }

        return await vault.ReadSealedAsync(Question(key), cancellation);
    }

    /// <summary>Answers the challenge with the key. Throws <see cref="BackupDamagedException"/> if this is another key.</summary>
    public static string Answer(BackupKeys keys, string name, ReadOnlySpan<byte> question) =>
        AnswerTo(SealedObject.Open(keys, name, question));

    /// <summary>Returns false if the answer is wrong. The first right answer is recorded.</summary>
    public static async Task<bool> ConfirmAsync(
        BackupVault vault,
        string key,
        string answer,
        DateTimeOffset now,
        CancellationToken cancellation)
    {
        var question = await ReadAsync(vault, Question(key), cancellation);
        if (question is null || AnswerTo(question) != answer)
        {
            return false;
        }

        if (await ReadAsync(vault, Kept(key), cancellation) is null)
        {
            var time = BitConverter.GetBytes(now.ToUnixTimeSeconds());
            await vault.WriteAsync(Kept(key), time, cancellation);
        }

        return true;
    }

    /// <summary>Deletes a damaged object, so that the question is asked again.</summary>
    private static async Task<byte[]?> ReadAsync(
        BackupVault vault, string name, CancellationToken cancellation)
    {
        try
        {
            return await vault.ReadAsync(name, cancellation);
        }
        catch (BackupDamagedException)
        {
            await vault.DeleteAsync(name, cancellation);
            return null;
        }
    }

    private static string AnswerTo(ReadOnlySpan<byte> question) =>
        Convert.ToHexStringLower(SHA256.HashData(question));

    private static string Question(string key) => $"key/{key}/question";

    private static string Kept(string key) => $"key/{key}/kept";
}
