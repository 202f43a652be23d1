using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>The cluster that took the writes at some time.</summary>
/// <param name="EndedBy">The promotion that replaced it next; null: none has.</param>
public sealed record FormerPrimary(BackupVault Vault, Promotion? EndedBy)
{
    public async Task<bool> HasBaseCopyAsync(CancellationToken cancellation) =>
        (await BaseCopies.IdsAsync(Vault, cancellation)).Count > 0;

    /// <summary>Whether its archive ends before this time, at which no other cluster took writes yet.</summary>
    public async Task<bool> WasLostBeforeAsync(DateTimeOffset time, CancellationToken cancellation)
    {
        var applied = EndedBy is { Planned: false, IsExact: true } ? EndedBy.Applied : null;
        if (applied is null || applied.Until >= time)
        {
            return false;
        }

        // A primary that has returned since has archived the rest.
        var archive = await new ArchiveReader(Vault).KnownAsync(cancellation);
        return archive.Log is [.., var last] && last.Head.Until < time;
    }
}

/// <summary>
/// Finds the backups for a time. A standby archives the primary's commits too, but later and between markers of its own, so its archive
/// does not tell what was committed by then.
/// </summary>
public static class PrimaryHistory
{
    /// <summary>Throws <see cref="BackupDamagedException"/> if a turn cannot be opened.</summary>
    /// <param name="cluster">The backups of a primary, or of one of its standbys.</param>
    public static async Task<FormerPrimary> AtAsync(
        BackupVault cluster, DateTimeOffset time, CancellationToken cancellation)
    {
        var root = await PrimarySearch.RootOfAsync(cluster, cancellation);
        Promotion? next = null;
        await foreach (var turn in PrimaryTermLog.NewestFirstAsync(root, cancellation))
        {
            if (turn.Promotion is not { } promotion || promotion.Start.Until <= time)
            {
                return new FormerPrimary(root.Of(turn.Primary), next);
            }

            next = promotion;
            if (turn.Generation == 1)
            {
                break;
            }
        }

        return new FormerPrimary(root.Of(next?.From ?? root.Cluster), next);
    }
}
