using System.Globalization;

namespace MySqlHa.Backups;

/// <summary>The base copies of a cluster.</summary>
public static class BaseCopies
{
    internal static readonly TimeSpan MaxClockSkew = TimeSpan.FromMinutes(5);

    /// <summary>Returns the complete base copies, oldest first. Throws <see cref="BackupDamagedException"/>.</summary>
    public static async Task<IReadOnlyList<(string Id, BaseCopy Copy)>> ListAsync(BackupVault vault, CancellationToken cancellation)
    {
        var copies = new List<(string, BaseCopy)>();
        foreach (var id in await IdsAsync(vault, cancellation))
        {
            if (await ReadAsync(vault, id, cancellation) is { } copy)
            {
                copies.Add((id, copy));
            }
        }

        return copies;
    }

    /// <summary>
    /// Returns from when every moment can be restored: the end of the oldest copy that the log continues. Older copies are kept by a rule.
    /// </summary>
    public static async Task<DateTimeOffset?> ContinuedFromAsync(
        BackupVault vault, IReadOnlyList<(string Id, BaseCopy Copy)> copies, ArchiveEnd? end, CancellationToken cancellation)
    {
        var began = end is null ? null : (await ArchiveEnd.BeganWithAsync(vault, cancellation))?.Common(end.Transactions);
        var all = copies.Select(c => c.Copy).ToList();
        return (all.Find(copy => began is null || copy.Transactions.Contains(began)) ?? all.LastOrDefault())?.Ended;
    }

    /// <summary>Returns the ids of all base copies that have a manifest, oldest first, because an id begins with the time.</summary>
    public static async Task<IReadOnlyList<string>> IdsAsync(BackupVault vault, CancellationToken cancellation)
    {
        var ids = new List<string>();
        await foreach (var found in vault.ListAsync(ObjectNames.Copies, "", cancellation))
        {
            if (ObjectNames.ReadManifest(found.Name) is { } id)
            {
                ids.Add(id);
            }
        }

        return ids;
    }

    /// <summary>Returns when the copy with this id was begun; null: this is not the id of a base copy.</summary>
    public static DateTimeOffset? TimeOf(string id) => DateTimeOffset.TryParseExact(
        id.Split('-')[0], "yyyyMMdd'T'HHmmss'Z'", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time : null;

    /// <summary>
    /// Returns when the newest of these copies was begun; null: there is none. Copies from the future do not count: the clock of the node
    /// that made them was ahead.
    /// </summary>
    public static DateTimeOffset? NewestOf(IEnumerable<string> ids, DateTimeOffset now) =>
        ids.Select(TimeOf).Where(time => time <= now + MaxClockSkew).Max();

    /// <summary>Returns null if there is no such copy, or if it is incomplete. Throws <see cref="BackupDamagedException"/>.</summary>
    public static async Task<BaseCopy?> ReadAsync(BackupVault vault, string id, CancellationToken cancellation)
    {
        var name = ObjectNames.Manifest(id);
        return await vault.ReadAsync(name, cancellation) is { } content ? CopyManifests.Parse(content, name) : null;
    }
}
