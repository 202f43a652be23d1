using System.Globalization;

namespace MySqlHa.Backups;

/// <summary>
/// The name of an object with records of the audit: 'audit/HOUR/NODE/FROM-UNTIL-DAYS'. It has its own retention, so that it can expire
/// without the settings of the cluster that wrote it.
/// </summary>
/// <param name="Node">The id of the node that recorded it.</param>
/// <param name="From">With <paramref name="Until"/>, the time that it covers, in Unix milliseconds.</param>
/// <param name="Days">For how long after its end it stays.</param>
public sealed record AuditObject(string Node, long From, long Until, int Days)
{
    public const string Prefix = "audit/";

    /// <summary>The year 2286: later times have more digits, and would sort wrongly.</summary>
    private const long Latest = 9_999_999_999_999;

    public string Folder => $"{HourOf(DateTimeOffset.FromUnixTimeMilliseconds(Until))}{Node}/";

    public string File => string.Create(CultureInfo.InvariantCulture, $"{From:D13}-{Until:D13}-{Days}");

    public string Name => Folder + File;

    /// <summary>The prefix of the objects that end in this hour.</summary>
    public static string HourOf(DateTimeOffset time) =>
        string.Create(CultureInfo.InvariantCulture, $"{Prefix}{time.UtcDateTime:yyyyMMddHH}/");

    /// <summary>Null: it is the name of no such object.</summary>
    public static AuditObject? Parse(string name) =>
        name.Split('/') is [_, _, var node, var file] && Parse(node, file) is { } found && found.Name == name ? found : null;

    /// <summary>The same for the last part of a name.</summary>
    public static AuditObject? Parse(string node, string file) => file.Split('-') is [var first, var second, var third]
        && long.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out var from)
        && long.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out var until)
        && ushort.TryParse(third, NumberStyles.None, CultureInfo.InvariantCulture, out var days)
        && from < until && until <= Latest
            ? new AuditObject(node, from, until, days)
            : null;

    /// <summary>Whether an object has records that are still within their retention.</summary>
    internal static bool IsKept(StoredObject stored, DateTimeOffset now) =>
        Parse(stored.Name) is { } found && DateTimeOffset.FromUnixTimeMilliseconds(found.Until).AddDays(found.Days) > now;

    /// <summary>Deletes the expired ones, also after the audit was switched off, and returns their number.</summary>
    internal static async Task<int> RetireAsync(BackupVault vault, CancellationToken cancellation)
    {
        if (!await vault.ListAsync(Prefix, "", cancellation).AnyAsync(cancellation))
        {
            return 0;
        }

        var now = await LostBackups.StorageTimeAsync(vault, cancellation);
        var expired = vault.ListAsync(Prefix, "", cancellation).Where(stored => Parse(stored.Name) is not null && !IsKept(stored, now));
        return await vault.DeleteAsync(expired, cancellation);
    }
}
