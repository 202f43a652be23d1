using System.Globalization;

namespace MySqlHa.Backups;

/// <summary>The base copies of a cluster.</summary>
internal static class BaseCopies
{
    internal static readonly TimeSpan MaxClockSkew = TimeSpan.FromMinutes(5);

    /// <summary>Returns the ids of all base copies that have a manifest, oldest first, because an id begins with the time.</summary>
    public static async Task<IReadOnlyList<string>> IdsAsync(
        BackupVault vault, CancellationToken cancellation)
    {
        var ids = await vault.FoldersAsync(ObjectNames.Copies, cancellation);
        var checks = ids.Select(id => CopyManifests.ExistsAsync(vault, id, cancellation));
        var complete = await Task.WhenAll(checks);
        return [.. ids.Where((_, index) => complete[index])];
    }

    /// <summary>Returns when the copy with this id was begun; null: this is not the id of a base copy.</summary>
    public static DateTimeOffset? TimeOf(string id)
    {
        var isTime = DateTimeOffset.TryParseExact(
            id.Split('-')[0],
            "yyyyMMdd'T'HHmmss'Z'",
            CultureInfo.InvariantCulture,
            DateTimeStyles.AssumeUniversal,
            out var time);
        return isTime ? time : null;
    }

    /// <summary>
    /// Returns when the newest of these copies was begun; null: there is none. Copies from the future do not count: the clock of the node
    /// that made them was ahead.
    /// </summary>
    public static DateTimeOffset? NewestOf(IEnumerable<string> ids, DateTimeOffset now) =>
        ids.Select(TimeOf).Where(time => time <= now + MaxClockSkew).Max();

    /// <summary>Returns null if there is no such copy, or if it is incomplete. Throws <see cref="BackupDamagedException"/>.</summary>
    public static async Task<BaseCopy?> ReadAsync(
        BackupVault vault, string id, CancellationToken cancellation)
    {
        var name = ObjectNames.Manifest(id);
        var content = await vault.ReadAsync(name, cancellation);
        return content is null ? null : CopyManifests.Parse(content, name);
    }
}
