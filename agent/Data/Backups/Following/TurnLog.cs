using System.Runtime.CompilerServices;
using System.Text.Json;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>R25: the turns, 'turn/NUMBER' in the backups of the first primary. They are never deleted.</summary>
public static class TurnLog
{
    /// <param name="known">The result if no later one exists; null: all turns are listed.</param>
    public static async Task<Turn> NewestAsync(BackupVault root, Turn? known, CancellationToken cancellation)
    {
        if (known is not null && await root.ReadSealedAsync(ObjectNames.Turn(known.Number + 1), cancellation) is null)
        {
            return known;
        }

        var later = root.ListAsync(ObjectNames.Turns, ObjectNames.Turn(known?.Number ?? 0), cancellation);
        return await later.LastOrDefaultAsync(cancellation) is { } last
            ? await ReadAsync(root, last.Name, cancellation)
            : known ?? Turn.First(root.Cluster);
    }

    /// <summary>
    /// For when the newest turn cannot be opened. Returns the logged turn if none is later, or an earlier promotion that can be opened.
    /// Null: it is not known which cluster is the primary.
    /// </summary>
    public static async Task<Turn?> DespiteDamageAsync(BackupVault root, Turn logged, CancellationToken cancellation)
    {
        var later = await root.ListAsync(ObjectNames.Turns, ObjectNames.Turn(logged.Number), cancellation).ToListAsync(cancellation);
        foreach (var found in later)
        {
            var turn = await BackupDamagedException.OrNullAsync(root.ReadJsonAsync(found.Name, BackupJson.Default.Turn, cancellation));
            if (turn?.Generation > logged.Generation)
            {
                return turn;
            }
        }

        return later.Count == 0 ? logged with { Key = null } : null; // the primary then writes it again
    }

    internal static async IAsyncEnumerable<Turn> NewestFirstAsync(BackupVault root, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await foreach (var stored in root.ListAsync(ObjectNames.Turns, "", cancellation).Reverse().WithCancellation(cancellation))
        {
            yield return await ReadAsync(root, stored.Name, cancellation);
        }
    }

    /// <summary>Returns the turn that has this one's number afterwards. Another cluster may have been faster.</summary>
    public static async Task<Turn> AppendAsync(BackupVault root, Turn turn, CancellationToken cancellation)
    {
        var name = ObjectNames.Turn(turn.Number);
        turn = turn with { Key = root.Key };
        try
        {
            await root.WriteAsync(name, JsonSerializer.SerializeToUtf8Bytes(turn, BackupJson.Default.Turn), cancellation);
            return turn;
        }
        catch (BackupConflictException)
        {
            return await ReadAsync(root, name, cancellation);
        }
    }

    private static async Task<Turn> ReadAsync(BackupVault root, string name, CancellationToken cancellation) =>
        await root.ReadJsonAsync(name, BackupJson.Default.Turn, cancellation) ?? throw new BackupDamagedException(name, "is missing");
}
