using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>What a load of time zones did.</summary>
/// <param name="Kept">Zones that differ from the files, but may be the owner's.</param>
public sealed record ZonesLoaded(int Added, int Replaced, ImmutableArray<string> Kept)
{
    public static ZonesLoaded None { get; } = new(0, 0, []);
}

/// <summary>Loads named time zones, which a MySQL server does not know by default, and keeps them up to date. It removes none.</summary>
public static class TimeZones
{
    private const string HasRecords =
        "SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'mysqlha' AND TABLE_NAME = 'loaded_zone_files'";

    private const string MakeRecords =
        """
        CREATE TABLE IF NOT EXISTS mysqlha.loaded_zone (name VARCHAR(64) COLLATE utf8mb4_general_ci NOT NULL PRIMARY KEY,
          digest CHAR(64) NOT NULL, tzdata VARCHAR(16) NOT NULL) ENGINE = InnoDB;
        CREATE TABLE IF NOT EXISTS mysqlha.loaded_zone_files (stamp CHAR(64) NOT NULL, zones INT NOT NULL, replaced_at BIGINT,
          PRIMARY KEY (stamp, zones)) ENGINE = InnoDB
        """;

    private const string Count = "(SELECT COUNT(*) FROM mysql.time_zone_name)";

    /// <summary>A follower may apply a replacement that is older than its start. Only a replacement updates a row of that table.</summary>
    private const string SinceStart =
        """
        SHOW GLOBAL STATUS LIKE 'Uptime';
        SELECT 1 FROM performance_schema.table_io_waits_summary_by_table
          WHERE OBJECT_TYPE = 'TABLE' AND OBJECT_SCHEMA = 'mysqlha' AND OBJECT_NAME = 'loaded_zone_files' AND COUNT_UPDATE > 0
        """;

    private static readonly string[] TablesOfRules = ["time_zone", "time_zone_transition", "time_zone_transition_type"];

    /// <summary>Works in one transaction, so that no zone is missing at any moment.</summary>
    /// <param name="read">Returns the output of mysql_tzinfo_to_sql; not called for files that were loaded before.</param>
    public static async Task<ZonesLoaded> LoadAsync(DbConnection connection, ZoneFiles files, Func<Task<string>> read)
    {
        var stamp = Sql.Quoted(files.Stamp);
        var theseFiles = $"stamp = {stamp} AND zones = {Count}";
        var hasRecords = await AnyAsync(connection, HasRecords);
        var loadedBefore = $"SELECT 1 FROM mysqlha.loaded_zone_files WHERE {theseFiles}";
        if (hasRecords && await AnyAsync(connection, loadedBefore))
        {
            return ZonesLoaded.None;
        }

        var zones = ZoneScript.Parse(await read());
        if (zones.Count == 0)
        {
            return ZonesLoaded.None;
        }

        if (!hasRecords)
        {
            await connection.ExecuteAsync(MakeRecords);
        }

        await connection.ExecuteAsync("USE mysql; START TRANSACTION");
        var loaded = await MergeAsync(connection, zones, files);
        await connection.ExecuteAsync($"INSERT IGNORE INTO mysqlha.loaded_zone_files VALUES ({stamp}, {Count}, NULL)");
        if (loaded.Replaced > 0)
        {
            await connection.ExecuteAsync($"UPDATE mysqlha.loaded_zone_files SET replaced_at = UNIX_TIMESTAMP() WHERE {theseFiles}");
        }

        await connection.ExecuteAsync("COMMIT");
        return loaded;
    }

    /// <summary>When zones were last replaced; null: not since this server's start. It keeps each zone that it has used.</summary>
    public static async Task<DateTimeOffset?> ReplacedSinceStartAsync(DbConnection connection)
    {
        if (!await AnyAsync(connection, HasRecords))
        {
            return null;
        }

        var times = await connection.RowAsync(
            "SELECT MAX(replaced_at) AS replaced, UNIX_TIMESTAMP() AS now FROM mysqlha.loaded_zone_files");
        if (times["replaced"] is null)
        {
            return null;
        }

        var answers = await connection.QueryAllAsync(SinceStart);
        var replaced = times.Number("replaced");
        var started = times.Number("now") - answers[0][0].Number("Value");
        var appliedSinceStart = !answers[1].IsEmpty;
        var isSinceStart = replaced > started || appliedSinceStart;
        return isSinceStart ? DateTimeOffset.FromUnixTimeSeconds(replaced) : null;
    }

    private static async Task<ZonesLoaded> MergeAsync(DbConnection connection, List<ZoneScript> zones, ZoneFiles files)
    {
        var all = await StoredZone.ReadAllAsync(connection);
        var loaded = ZonesLoaded.None;

        // One at a time, because the driver's pool of buffers would keep the megabytes that all of them need.
        foreach (var zone in zones)
        {
            var name = Sql.Quoted(zone.Name);
            var record = $"REPLACE INTO mysqlha.loaded_zone VALUES ({name}, '{zone.Digest}', {Sql.Quoted(files.Release)})";
            switch (all.GetValueOrDefault(zone.Name))
            {
                case null:
                    await connection.ExecuteAsync(zone.Statements + record);
                    loaded = loaded with { Added = loaded.Added + 1 };
                    break;
                case var stored when !files.IsNewerThan(stored.Release):
                    break; // leaders with different files would take turns otherwise
                case var stored when stored.Digest == zone.Digest:
                    await connection.ExecuteAsync(record);
                    break;
                case { IsAgents: true } stored:
                    await DeleteAsync(connection, zone.Name, stored.Id);
                    await connection.ExecuteAsync(zone.Statements + record);
                    loaded = loaded with { Replaced = loaded.Replaced + 1 };
                    break;
                default:
                    loaded = loaded with { Kept = loaded.Kept.Add(zone.Name) };
                    break;
            }
        }

        return loaded;
    }

    /// <summary>The rules stay if the owner has given them another name too.</summary>
    private static async Task DeleteAsync(DbConnection connection, string name, long id)
    {
        await connection.ExecuteAsync($"DELETE FROM time_zone_name WHERE Name = {Sql.Quoted(name)}");
        if (!await AnyAsync(connection, $"SELECT 1 FROM time_zone_name WHERE Time_zone_id = {id}"))
        {
            var deletes = TablesOfRules.Select(t => $"DELETE FROM {t} WHERE Time_zone_id = {id}");
            await connection.ExecuteAsync(string.Join(';', deletes));
        }
    }

    private static async Task<bool> AnyAsync(DbConnection connection, string query) =>
        !(await connection.QueryAsync(query)).IsEmpty;
}
