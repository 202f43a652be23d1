using MySqlHa.Connections;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>
/// The quoted names of the events that ran on the side that takes the writes. They are in a table of the cluster, so that they outlast
/// the leader and the source. Without the table, no event is known to have run.
/// </summary>
internal static class RunningEvents
{
    private const string Table = "mysqlha.link_event";
    private const string Exists = "SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'mysqlha' AND TABLE_NAME = 'link_event'";
    private const string Create =
        $"CREATE TABLE IF NOT EXISTS {Table} (name VARCHAR(300) COLLATE utf8mb4_bin NOT NULL PRIMARY KEY) ENGINE = InnoDB";

    public static async Task<HashSet<string>> ReadAsync(TableReader cluster)
    {
        var tables = await cluster.RunAsync(Exists);
        if (tables.Length == 0)
        {
            return [];
        }

        return [.. await cluster.ColumnAsync($"SELECT name FROM {Table}")];
    }

    /// <summary>Commits nothing if the two sets are equal.</summary>
    public static async Task WriteAsync(
        TableReader cluster, HashSet<string> known, HashSet<string> running)
    {
        var stopped = known.Except(running).Select(Sql.Quoted).ToList();
        if (stopped.Count > 0)
        {
            _ = await cluster.RunAsync(
                $"DELETE FROM {Table} WHERE name IN ({string.Join(", ", stopped)})");
        }

        var started = running.Except(known).Select(name => $"({Sql.Quoted(name)})").ToList();
        if (started.Count > 0)
        {
            _ = await cluster.RunAsync(
                $"{Create}; INSERT IGNORE INTO {Table} VALUES {string.Join(", ", started)}");
        }
    }

    public static async Task ClearAsync(TableReader cluster) =>
        await WriteAsync(cluster, await ReadAsync(cluster), []);
}
