using System.Runtime.CompilerServices;
using System.Text.Json;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>R25: the terms, 'turn/NUMBER' in the backups of the first primary. They are never deleted.</summary>
public static class PrimaryTermLog
{
    /// <param name="known">The result if no later one exists; null: all terms are listed.</param>
    public static async Task<PrimaryTerm> NewestAsync(
        BackupVault root, PrimaryTerm? known, CancellationToken cancellation)
    {
        if (known is not null)
        {
            var next = ObjectNames.Turn(known.Number + 1);
            if (await root.ReadSealedAsync(next, cancellation) is null)
            {
                return known;
            }
        }

        var after = ObjectNames.Turn(known?.Number ?? 0);
        var later = root.ListAsync(ObjectNames.Turns, after, cancellation);
        return await later.LastOrDefaultAsync(cancellation) is { } last
            ? await ReadAsync(root, last.Name, cancellation)
            : known ?? PrimaryTerm.First(root.Cluster);
    }

    /// <summary>
    /// For when the newest term cannot be opened. Returns the logged term if none is later, or an earlier promotion that can be opened.
    /// Null: it is not known which cluster is the primary.
    /// </summary>
    public static async Task<PrimaryTerm?> DespiteDamageAsync(
        BackupVault root, PrimaryTerm logged, CancellationToken cancellation)
    {
        var after = ObjectNames.Turn(logged.Number);
        var later = await root.ListAsync(ObjectNames.Turns, after, cancellation)
            .ToListAsync(cancellation);
        foreach (var found in later)
        {
            var reading = root.ReadJsonAsync(found.Name, BackupJson.Default.PrimaryTerm, cancellation);
            var turn = await BackupDamagedException.OrNullAsync(reading);
            if (turn?.Generation > logged.Generation)
            {
                return turn;
            }
        }

        // Without the key's id, the primary writes the term again.
        return later.Count == 0 ? logged with { Key = null } : null;
    }

    internal static async IAsyncEnumerable<PrimaryTerm> NewestFirstAsync(
        BackupVault root, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var oldestFirst = root.ListAsync(ObjectNames.Turns, "", cancellation);
        await foreach (var stored in oldestFirst.Reverse().WithCancellation(cancellation))
        {
            yield return await ReadAsync(root, stored.Name, cancellation);
        }
    }

    /// <summary>Returns the term that has this one's number afterwards. Another cluster may have been faster.</summary>
    public static async Task<PrimaryTerm> AppendAsync(
        BackupVault root, PrimaryTerm turn, CancellationToken cancellation)
    {
        var name = ObjectNames.Turn(turn.Number);
        turn = turn with { Key = root.Key };
        try
        {
            var content = JsonSerializer.SerializeToUtf8Bytes(turn, BackupJson.Default.PrimaryTerm);
            await root.WriteAsync(name, content, cancellation);
            return turn;
        }
        catch (BackupConflictException)
        {
            return await ReadAsync(root, name, cancellation);
        }
    }

    private static async Task<PrimaryTerm> ReadAsync(
        BackupVault root, string name, CancellationToken cancellation) =>
        await root.ReadJsonAsync(name, BackupJson.Default.PrimaryTerm, cancellation)
        ?? throw new BackupDamagedException(name, "is missing");
}
