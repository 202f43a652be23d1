using System.Data.Common;

namespace MySqlHa.Replication;

/// <summary>Loads named time zones, which a MySQL server does not know by default.</summary>
internal static class TimeZones
{
    private const string Zone = "INSERT INTO time_zone (Use_leap_seconds)";

    public static async Task<bool> AreMissingAsync(DbConnection connection) =>
        (await connection.QueryAsync("SELECT Name AS name FROM mysql.time_zone_name LIMIT 1")).Length == 0;

    /// <summary>Loads them in one transaction, so that either all zones exist or none.</summary>
    /// <param name="statements">The output of mysql_tzinfo_to_sql.</param>
    public static async Task<int> LoadAsync(DbConnection connection, string statements)
    {
        // The tool writes each zone three times: as it is, below posix/, and with leap seconds below right/. Only the first is needed.
        var zones = statements.Split(Zone).Skip(1).Where(z => !z.Contains("('posix/") && !z.Contains("('right/")).ToList();
        if (zones.Count == 0)
        {
            return 0;
        }

        await connection.ExecuteAsync("USE mysql; START TRANSACTION");
        foreach (var zone in zones)
        {
            // One at a time, because the driver's pool of buffers would keep the megabytes that all of them need.
            await connection.ExecuteAsync(Zone + zone.Replace("COMMIT;", "", StringComparison.Ordinal).TrimEnd());
        }

        await connection.ExecuteAsync("COMMIT");
        return zones.Count;
    }
}
