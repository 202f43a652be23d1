using System.Security.Cryptography;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>Where the archived log of a cluster ends.</summary>
/// <param name="Transactions">All archived transactions, and those from before archiving began.</param>
/// <param name="Hash">SHA-256 of the last object's content, in hex; empty: there is no usable one.</param>
/// <param name="Number">The number of the last object in the requested epoch; 0: the epoch has no objects.</param>
/// <param name="Until">Everything up to this moment is archived.</param>
internal sealed record ArchiveEnd(
    GtidSet Transactions, string Hash, long Number, DateTimeOffset Until)
{
    /// <summary>How many objects are tried at an end of the log.</summary>
    private const int MaxDamaged = 32;

    /// <summary>See <see cref="LogHead.Lost"/>.</summary>
    public GtidSet Lost { get; init; } = GtidSet.Empty;

    /// <summary>See <see cref="LogHead.Numbered"/>.</summary>
    public NumberedRows? Numbered { get; init; }

    /// <summary>Returns the end of an archive whose last object is this one.</summary>
    public static ArchiveEnd After(LogHead head, ReadOnlySpan<byte> content) =>
        new(head.After, Convert.ToHexStringLower(SHA256.HashData(content)), head.Number, head.Until)
        {
            Lost = head.Lost.Minus(head.Undone),
            Numbered = head.Numbered,
        };

    /// <summary>
    /// Reads the newest usable object, so that the transactions of damaged ones after it are archived again. Null: nothing was ever
    /// archived.
    /// </summary>
    /// <param name="vault">The cluster's backups.</param>
    /// <param name="epoch">Objects of later epochs are ignored.</param>
    /// <param name="cancellation">Ends the search.</param>
    public static async Task<ArchiveEnd?> FindAsync(
        BackupVault vault, long epoch, CancellationToken cancellation)
    {
        var access = new ArchiveAccess(vault, retries: false);
        var epochs = await access.EpochsAsync(cancellation);
        var number = 0L;
        var tried = 0;
        foreach (var searched in epochs.Where(one => one <= epoch).Reverse())
        {
            if (tried >= MaxDamaged)
            {
                break;
            }

            var last = await access.LastOfAsync(searched, 0, cancellation);
            if (searched == epoch)
            {
                number = last;
            }

            for (; last > 0 && tried < MaxDamaged; last--)
            {
                tried++;
                var reading = AfterAsync(vault, ObjectNames.Log(searched, last), cancellation);
                if (await BackupDamagedException.OrNullAsync(reading) is { } end)
                {
                    return end with { Number = number };
                }
            }
        }

        return tried == 0 ? null : new ArchiveEnd(GtidSet.Empty, "", number, default);
    }

    /// <summary>
    /// Returns the transactions that the cluster had before the oldest log object that still exists; null: nothing was ever archived.
    /// </summary>
    public static async Task<GtidSet?> BeganWithAsync(
        BackupVault vault, CancellationToken cancellation)
    {
        var oldestFirst = vault.ListAsync(ObjectNames.Logs, ObjectNames.Log(0, 0), cancellation);
        await foreach (var first in oldestFirst.Take(MaxDamaged))
        {
            if (await vault.ReadIntactAsync(first.Name, cancellation) is { } content)
            {
                return LogObjectFormat.ReadHead(first.Name, content).Before;
            }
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
    public static async Task<GtidSet> RequiredAsync(
        BackupVault vault, long epoch, CancellationToken cancellation)
    {
        var began = await BeganWithAsync(vault, cancellation) ?? GtidSet.Empty;
        var end = await FindAsync(vault, epoch, cancellation);
        return end is null ? began : began.Common(end.Transactions);
    }

    /// <summary>
    /// Whether the log has objects of a later epoch. If this epoch's leader still holds its lease, another cluster with the same id wrote
    /// them.
    /// </summary>
    public static async Task<bool> HasLaterEpochAsync(
        BackupVault vault, long epoch, CancellationToken cancellation)
    {
        var later = vault.ListAsync(ObjectNames.Logs, ObjectNames.Log(epoch + 1, 0), cancellation);
        return await later.AnyAsync(cancellation);
    }

    private static async Task<ArchiveEnd?> AfterAsync(
        BackupVault vault, string name, CancellationToken cancellation)
    {
        var content = await vault.ReadAsync(name, cancellation);
        return content is null ? null : After(LogObjectFormat.ReadHead(name, content), content);
    }
}
