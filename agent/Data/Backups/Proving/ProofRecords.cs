using System.Globalization;
using System.Text.Json;

namespace MySqlHa.Backups;

/// <summary>Reads and writes the results of proofs, which are kept in the backups.</summary>
internal static class ProofRecords
{
    /// <summary>The number of results that are kept. Older ones are deleted.</summary>
    private const int Kept = 30;

    /// <summary>
    /// Returns the newest result; null: there was no proof yet, or it is damaged. Results from the future do not count, because the clock
    /// of the node that wrote them was ahead. Throws <see cref="BackupDamagedException"/>.
    /// </summary>
    public static async Task<ProofRecord?> NewestAsync(BackupVault vault, CancellationToken cancellation)
    {
        var end = NameOf(DateTimeOffset.UtcNow + BaseCopies.MaxClockSkew);
        return (await NamesAsync(vault, cancellation)).LastOrDefault(name => string.CompareOrdinal(name, end) <= 0) is { } newest
            && await BackupDamagedException.OrNullAsync(vault.ReadAsync(newest, cancellation)) is { } content
            ? Parse(content, newest) : null;
    }

    internal static async Task WriteAsync(BackupVault vault, ProofRecord proof, CancellationToken cancellation)
    {
        var name = NameOf(proof.Begun);
        var content = JsonSerializer.SerializeToUtf8Bytes(proof, BackupJson.Default.ProofRecord);
        await StorageRetry.RunAsync(now => vault.WriteAsync(name, content, now), cancellation);
        foreach (var old in (await NamesAsync(vault, cancellation)).SkipLast(Kept))
        {
            await vault.DeleteAsync(old, cancellation);
        }
    }

    /// <summary>Throws <see cref="BackupDamagedException"/>.</summary>
    internal static ProofRecord Parse(ReadOnlySpan<byte> content, string name)
    {
        try
        {
            return JsonSerializer.Deserialize(content, BackupJson.Default.ProofRecord) is { Format: 1 } proof
                && !proof.Differences.IsDefault && !proof.NotCompared.IsDefault
                && proof.Differences.All(d => d is not null) && proof.NotCompared.All(t => t is not null) ? proof
                : throw new BackupDamagedException(name, "has a format that this program does not read: use the version that wrote it");
        }
        catch (Exception e) when (e is JsonException or FormatException)
        {
            throw new BackupDamagedException(name, "is not a proof result");
        }
    }

    private static string NameOf(DateTimeOffset begun) =>
        string.Create(CultureInfo.InvariantCulture, $"{ObjectNames.Proofs}{begun.UtcDateTime:yyyyMMdd'T'HHmmssfff'Z'}");

    /// <summary>Returns the names of the results, oldest first, because a name contains the time.</summary>
    private static async Task<List<string>> NamesAsync(BackupVault vault, CancellationToken cancellation)
    {
        var names = new List<string>();
        await foreach (var found in vault.ListAsync(ObjectNames.Proofs, "", cancellation))
        {
            names.Add(found.Name);
        }

        return names;
    }
}
