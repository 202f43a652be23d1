using System.Security.Cryptography;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>Where the archived log of a cluster ends.</summary>
/// <param name="Transactions">All archived transactions, and those from before archiving began.</param>
/// <param name="Hash">SHA-256 of the last object's content, in hex; empty: there is none yet.</param>
/// <param name="Number">The number of the last object in the requested epoch; 0: the epoch has no objects.</param>
/// <param name="Until">Everything up to this moment is archived.</param>
public sealed record ArchiveEnd(GtidSet Transactions, string Hash, long Number, DateTimeOffset Until)
{
    /// <summary>See <see cref="LogHead.Lost"/>.</summary>
    public GtidSet Lost { get; init; } = GtidSet.Empty;

    /// <summary>Returns the end of an archive whose last object is this one.</summary>
    public static ArchiveEnd After(LogHead head, ReadOnlySpan<byte> content) =>
        new(head.Before.Union(head.Holds).Minus(head.Undone), Convert.ToHexStringLower(SHA256.HashData(content)), head.Number, head.Until)
        {
            Lost = head.Lost.Minus(head.Undone),
        };

    /// <summary>Reads the newest object; null: nothing was ever archived. Throws <see cref="BackupDamagedException"/>.</summary>
    /// <param name="vault">The cluster's backups.</param>
    /// <param name="epoch">Objects of later epochs are ignored.</param>
    /// <param name="cancellation">Ends the search.</param>
    public static async Task<ArchiveEnd?> FindAsync(BackupVault vault, long epoch, CancellationToken cancellation)
    {
        if (await LastAsync(vault, epoch, cancellation) is not { } last)
        {
            return null;
        }

        var name = ObjectNames.Log(last.Epoch, last.Number);
        var content = await vault.ReadAsync(name, cancellation)
            ?? throw new BackupDamagedException(name, "disappeared after it was listed");
        var end = After(LogObjectFormat.ReadHead(name, content), content);
        return last.Epoch == epoch ? end : end with { Number = 0 };
    }

    /// <summary>
    /// Returns the transactions that the cluster had before the oldest log object that still exists; null: nothing was ever archived.
    /// </summary>
    public static async Task<GtidSet?> BeganWithAsync(BackupVault vault, CancellationToken cancellation)
    {
        await foreach (var first in vault.ListAsync(ObjectNames.Logs, "", cancellation))
        {
            return await vault.ReadAsync(first.Name, cancellation) is { } content
                ? LogObjectFormat.ReadHead(first.Name, content).Before
                : null;
        }

        return null;
    }

    /// <summary>
    /// Returns the transactions that a base copy has to contain, so that the archived log continues it: those from before the log, without
    /// those that were given up since.
    /// </summary>
    /// <param name="vault">The cluster's backups.</param>
    /// <param name="epoch">The current epoch.</param>
    /// <param name="cancellation">Ends the search.</param>
    public static async Task<GtidSet> RequiredAsync(BackupVault vault, long epoch, CancellationToken cancellation)
    {
        var began = await BeganWithAsync(vault, cancellation) ?? GtidSet.Empty;
        return await FindAsync(vault, epoch, cancellation) is { } end ? began.Common(end.Transactions) : began;
    }

    /// <summary>
    /// Whether the log has objects of a later epoch. If this epoch's leader still holds its lease, another cluster with the same id wrote
    /// them.
    /// </summary>
    public static async Task<bool> HasLaterEpochAsync(BackupVault vault, long epoch, CancellationToken cancellation)
    {
        await foreach (var _ in vault.ListAsync(ObjectNames.Logs, ObjectNames.Log(epoch + 1, 0), cancellation))
        {
            return true;
        }

        return false;
    }

    /// <summary>
    /// Returns the last object of the newest epoch up to this one. An archive may have hundreds of thousands of objects, so this does not
    /// list them all. Because epochs and numbers only grow, it can search in growing steps, and then with a binary search.
    /// </summary>
    private static async Task<(long Epoch, long Number)?> LastAsync(BackupVault vault, long epoch, CancellationToken cancellation)
    {
        for (var back = 1L; ; back = Math.Min(back, long.MaxValue / 8) * 8)
        {
            var from = Math.Max(0, epoch - back);
            var found = (Epoch: -1L, Number: 0L);
            // This goes from one epoch to the next one that has objects, and never lists the objects of an epoch.
            while (found.Epoch < epoch && await FirstAsync(ObjectNames.Log(Math.Max(from, found.Epoch + 1), 0)) is { } next
                && next.Epoch <= epoch)
            {
                found = next;
            }

            if (found.Epoch >= 0)
            {
                return (found.Epoch, await LastOfAsync(found.Epoch, found.Number));
            }

            if (from == 0)
            {
                return null;
            }
        }

        async Task<long> LastOfAsync(long of, long known)
        {
            var step = 1L;
            while (await HasAsync(of, known + step))
            {
                (known, step) = (known + step, step * 2);
            }

            // The object 'known' exists, and 'known + step' does not.
            while (step > 1)
            {
                step /= 2;
                known = await HasAsync(of, known + step) ? known + step : known;
            }

            return known;
        }

        // Numbers have no gaps: if this object does not exist, the epoch has no later one either.
        async Task<bool> HasAsync(long of, long number) =>
            await FirstAsync(ObjectNames.Log(of, number - 1)) is { } next && next.Epoch == of;

        async Task<(long Epoch, long Number)?> FirstAsync(string after)
        {
            await foreach (var found in vault.ListAsync(ObjectNames.Logs, after, cancellation))
            {
                if (ObjectNames.ReadLog(found.Name) is { } log)
                {
                    return log;
                }
            }

            return null;
        }
    }
}
