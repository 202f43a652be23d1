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
    public static async Task<ProofRecord?> NewestAsync(
        BackupVault vault, CancellationToken cancellation)
    {
        var end = NameOf(DateTimeOffset.UtcNow + BaseCopies.MaxClockSkew);
        var names = await vault.NamesAsync(ObjectNames.Proofs, cancellation);
        if (names.LastOrDefault(name => string.CompareOrdinal(name, end) <= 0) is not { } newest)
        {
            return null;
        }

        var content = await vault.ReadIntactAsync(newest, cancellation);
        return content is null ? null : Parse(content, newest);
    }

    internal static async Task WriteAsync(
        BackupVault vault, ProofRecord proof, CancellationToken cancellation)
    {
        var name = NameOf(proof.Begun);
        var content = JsonSerializer.SerializeToUtf8Bytes(proof, BackupJson.Default.ProofRecord);
        await StorageRetry.RunAsync(now => vault.WriteAsync(name, content, now), cancellation);

        // A name contains the time, so the oldest results are listed first.
        var names = await vault.NamesAsync(ObjectNames.Proofs, cancellation);
        foreach (var old in names.SkipLast(Kept))
        {
            await vault.DeleteAsync(old, cancellation);
        }
    }

    /// <summary>Throws <see cref="BackupDamagedException"/>.</summary>
    internal static ProofRecord Parse(ReadOnlySpan<byte> content, string name)
    {
        try
        {
            var proof = JsonSerializer.Deserialize(content, BackupJson.Default.ProofRecord);
            if (proof is not { Format: 1 })
            {
                throw new BackupDamagedException(
                    name,
                    $"has a format that this program does not read ({proof?.Format}):"
                    + " use the version that wrote it");
            }

            if (!HasItsLists(proof))
            {
                throw new BackupDamagedException(
                    name, "is not a proof result: 'differences' or 'notCompared' lacks a value");
            }

            return proof;
        }
        catch (Exception e) when (e is JsonException or FormatException)
        {
            throw new BackupDamagedException(name, $"is not a proof result{JsonFault.PlaceOf(e)}");
        }
    }

    private static bool HasItsLists(ProofRecord proof) =>
        !proof.Differences.IsDefault
        && !proof.NotCompared.IsDefault
        && proof.Differences.All(difference => difference is not null)
        && proof.NotCompared.All(table => table is not null);

    private static string NameOf(DateTimeOffset begun) => string.Create(
        CultureInfo.InvariantCulture,
        $"{ObjectNames.Proofs}{begun.UtcDateTime:yyyyMMdd'T'HHmmssfff'Z'}");
}
