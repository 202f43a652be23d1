using System.Diagnostics;
using System.Globalization;
using MySqlHa.Model;
using MySqlHa.Replication;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>Carries AUTO_INCREMENT counters over. Replication misses the numbers of inserts that failed or were rolled back.</summary>
internal static class Counters
{
    private const int LockTimedOut = 1205;
    private const int NeedsRebuild = 1846;
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(5);

    public static async Task RaiseAsync(LinkSessions both)
    {
        var wanted = await AllAsync(both.Source);
        _ = await WayIn.CatchUpAsync(both);
        await using var cluster = both.Cluster.Twin();
        var present = await AllAsync(cluster);
        var behind = present.Keys.Where(table => wanted.GetValueOrDefault(table) > present[table]);
        var begun = Stopwatch.GetTimestamp();
        foreach (var name in behind)
        {
            if (Stopwatch.GetElapsedTime(begun) > Longest)
            {
                throw LinkSessions.Refused(
                    "more AUTO_INCREMENT counters have to be raised; try again");
            }

            if (await cluster.DefinitionAsync(SchemaObject.Of(name)) is { } definition)
            {
                var defaults = KeepDefaults(new ShownTable(definition.Create));
                var alter = $"ALTER TABLE {Sql.Name(name)} AUTO_INCREMENT = {wanted[name]}{defaults}, ALGORITHM = INPLACE";
                _ = await cluster.TryAsync(
                    $"{FirstCopy.Session}, lock_wait_timeout = 1; {alter}",
                    LockTimedOut,
                    NeedsRebuild);
            }
        }
    }

    /// <summary>Each ALTER TABLE would round them to six digits.</summary>
    private static string KeepDefaults(ShownTable table) => string.Concat(
        from column in table.ColumnPlaces
        where table.Tokens[column.Name + 1] == "FLOAT" && column.Default > 0
        select $", ALTER {Sql.Name(table.Tokens.Name(column.Name))} SET DEFAULT {table.Tokens.Raw(column.Default)}");

    private static async Task<Dictionary<TableName, ulong>> AllAsync(TableReader server)
    {
        var rows = await server.RunAsync(
            "SET SESSION information_schema_stats_expiry = 0;"
            + " SELECT AUTO_INCREMENT, TABLE_SCHEMA, TABLE_NAME"
            + $" FROM information_schema.TABLES WHERE {UserSchemas.Condition("TABLE_SCHEMA")}");
        return rows.Where(r => r.First.Length > 0)
            .ToDictionary(
                UserSchemas.TableOf, r => ulong.Parse(r.First, CultureInfo.InvariantCulture));
    }
}
