using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>The backups of a cluster that is gone. Each cluster retires only its own, so these stay until an operator decides.</summary>
public sealed class LostBackups
{
    private readonly BackupVault _vault;
    private readonly List<StoredObject> _expired;

    private LostBackups(
        BackupVault vault, List<StoredObject> expired, IReadOnlyList<string> keptCopies)
    {
        _vault = vault;
        _expired = expired;
        KeptCopies = keptCopies;
    }

    public int Objects => _expired.Count;

    public long Bytes => _expired.Sum(stored => stored.Length);

    /// <summary>The ids of the weekly, monthly and named copies that stay.</summary>
    public IReadOnlyList<string> KeptCopies { get; }

    /// <summary>Throws <see cref="RestoreRefusedException"/> while a moment of the cluster is within the retention time.</summary>
    public static async Task<LostBackups> FindAsync(
        BackupVault vault, TimeSpan keep, KeepRule rule, CancellationToken cancellation)
    {
        var all = await vault.ListAsync("", "", cancellation)
            .Where(stored => !IsShared(stored))
            .ToListAsync(cancellation);
        var moments = all.FindAll(IsMoment);
        await RequireKeyAsync(vault, moments, cancellation);
        var now = await StorageTimeAsync(vault, cancellation);
        var lastWritten = moments.Max(stored => (DateTimeOffset?)stored.Written);
        var expiry = lastWritten + keep + Retirement.RestoreGrace;
        if (expiry > now)
        {
            throw new RestoreRefusedException(
                $"{StandbyView.NameOf(vault.Cluster)} has moments within the retention time,"
                + " and may still run; if it stays lost,"
                + $" repeat the command after {RestorePoint.TextOf(expiry.Value)}");
        }

        var copies = await BaseCopies.IdsAsync(vault, cancellation);
        var named = (await Inventory.ReadAsync(vault, cancellation)).NamedAt(now - Retirement.RestoreGrace);
        var kept = copies.Intersect(rule.Of(copies, now - Retirement.RestoreGrace).Concat(named)).ToList();
        var folders = kept.SelectMany(id => (string[])[$"{ObjectNames.Copies}{id}/", $"{ObjectNames.Kept}{id}/"]).ToList();
        _ = all.RemoveAll(stored => folders.Exists(folder => IsIn(stored, folder)) || AuditObject.IsKept(stored, now));
        return new LostBackups(vault, all, kept);
    }

    /// <summary>
    /// The manifests go first, so that an interruption leaves no copy that seems complete. Throws <see cref="RestoreRefusedException"/>
    /// if the cluster has returned.
    /// </summary>
    public async Task DeleteAsync(CancellationToken cancellation)
    {
        await RequireStillLostAsync(cancellation);
        foreach (var group in _expired.GroupBy(IsManifest).OrderByDescending(group => group.Key))
        {
            _ = await _vault.DeleteAsync(group.ToAsyncEnumerable(), cancellation);
        }
    }

    /// <summary>The turns say which cluster may write, and the notes where the turns are.</summary>
    private static bool IsShared(StoredObject stored) =>
        IsIn(stored, ObjectNames.Turns) || IsIn(stored, ObjectNames.Notes);

    private static bool IsMoment(StoredObject stored) =>
        IsIn(stored, ObjectNames.Logs) || IsIn(stored, ObjectNames.Copies);

    private static bool IsIn(StoredObject stored, string folder) =>
        stored.Name.StartsWith(folder, StringComparison.Ordinal);

    private static bool IsManifest(StoredObject stored) =>
        stored.Name.EndsWith("/manifest", StringComparison.Ordinal);

    /// <summary>The operator may confirm long after the listing. A leader archives even if nothing is committed.</summary>
    private async Task RequireStillLostAsync(CancellationToken cancellation)
    {
        var last = _expired.FindLast(stored => IsIn(stored, ObjectNames.Logs))?.Name ?? "";
        var later = _vault.ListAsync(ObjectNames.Logs, last, cancellation);
        if (await later.FirstOrDefaultAsync(cancellation) is { } archived)
        {
            throw new RestoreRefusedException(
                $"{StandbyView.NameOf(_vault.Cluster)} has archived '{archived.Name}' meanwhile,"
                + " so it runs again, and nothing was deleted; check that cluster");
        }
    }

    /// <summary>Another team's cluster may share the place. Its objects cannot be opened with this key.</summary>
    private static async Task RequireKeyAsync(
        BackupVault vault, List<StoredObject> moments, CancellationToken cancellation)
    {
        const int Tries = 5;
        foreach (var stored in moments.OrderByDescending(one => one.Written).Take(Tries))
        {
            if (await vault.ReadIntactAsync(stored.Name, cancellation) is not null)
            {
                return;
            }
        }

        if (moments.Count > 0)
        {
            throw new RestoreRefusedException(
                $"the key does not open the backups in {vault.Place};"
                + " pass that cluster's key with --key");
        }
    }

    /// <summary>This machine's clock may be ahead.</summary>
    internal static async Task<DateTimeOffset> StorageTimeAsync(
        BackupVault vault, CancellationToken cancellation)
    {
        var probe = $"probe-{Guid.NewGuid():N}";
        await vault.WriteAsync(probe, default, cancellation);
        var found = await vault.FindAsync([probe], cancellation);
        await vault.DeleteAsync(probe, cancellation);
        if (found is not [var stored])
        {
            throw new RestoreRefusedException($"{vault.Place} has lost an object; try again");
        }

        return stored.Written;
    }
}
