namespace MySqlHa.Tests.Clusters.Backups;

internal static class DependentWrites
{
    /// <summary>
    /// Returns repeatable SQL that adds a row to kept.notes. Some rows come by DDL and transactions that depend on each other, so that a
    /// replay in another order fails or leaves another note.
    /// </summary>
    public static string Of(int id, int every) => id % every > 1 ? $"INSERT IGNORE INTO kept.notes VALUES ({id}, REPEAT('x', {id % 1000}))"
        : $"CREATE TABLE IF NOT EXISTS kept.t{id} (n INT PRIMARY KEY); DELETE FROM kept.t{id}; INSERT kept.t{id} VALUES (-1);"
        + $" UPDATE kept.t{id} SET n = {id % 1000}; INSERT IGNORE INTO kept.notes VALUES ({id}, 'early');"
        + $" UPDATE kept.notes, kept.t{id} SET note = REPEAT('x', n) WHERE id = {id}; DROP TABLE kept.t{id}";
}
