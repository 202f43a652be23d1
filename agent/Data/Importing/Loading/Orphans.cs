using MySqlHa.Connections;
using MySqlHa.Model;
using static MySqlHa.Importing.LeaderSession;

namespace MySqlHa.Importing;

/// <summary>
/// Finds rows that a plain server would have refused. The rows of new tables are loaded in any order, and so without checks of their
/// foreign keys, even if the script has not switched these off.
/// </summary>
internal static class Orphans
{
    /// <summary>Returns the name of a foreign key that a row of the table violates; null: there is none.</summary>
    public static async Task<string?> KeyAsync(LeaderSession session, TableName table)
    {
        await session.UseAsync(DumpSettings.Default);
        var keys = await session.OwnAsync(
            "SELECT CONSTRAINT_NAME, COLUMN_NAME, REFERENCED_TABLE_SCHEMA, REFERENCED_TABLE_NAME, REFERENCED_COLUMN_NAME"
            + " FROM information_schema.KEY_COLUMN_USAGE WHERE REFERENCED_TABLE_NAME IS NOT NULL"
            + $" AND TABLE_SCHEMA = {Literal(table.Schema)} AND TABLE_NAME = {Literal(table.Name)}");
        foreach (var key in Enumerable.Range(0, keys.Rows.Count).GroupBy(row => keys.Text(0, row)))
        {
            var parent = new TableName(keys.Text(2, key.First()), keys.Text(3, key.First()));
            var exists = await session.OwnAsync(
                "SELECT 1 FROM information_schema.TABLES"
                + $" WHERE TABLE_SCHEMA = {Literal(parent.Schema)} AND TABLE_NAME = {Literal(parent.Name)}");
            var refers = string.Join(" AND ", key.Select(row => $"c.{Sql.Name(keys.Text(1, row))} IS NOT NULL"));
            var matches = string.Join(" AND ", key.Select(row => $"p.{Sql.Name(keys.Text(4, row))} = c.{Sql.Name(keys.Text(1, row))}"));
            var lacks = exists.Rows.Count > 0 ? $"NOT EXISTS (SELECT 1 FROM {Sql.Name(parent)} p WHERE {matches})" : "TRUE";
            if ((await session.OwnAsync($"SELECT 1 FROM {Sql.Name(table)} c WHERE {refers} AND {lacks} LIMIT 1")).Rows.Count > 0)
            {
                return key.Key;
            }
        }

        return null;
    }
}
