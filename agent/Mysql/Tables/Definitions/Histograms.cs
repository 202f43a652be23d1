using MySqlHa.Administration;
using MySqlHa.Model;

namespace MySqlHa.Tables;

/// <summary>
/// Histograms of columns, on which plans of queries depend. A server with read_only stores none, not even from its applier, so they cannot
/// be given to a follower or to a link's copy.
/// </summary>
public static class Histograms
{
    /// <summary>The tables that have one.</summary>
    public static async Task<List<TableName>> TablesAsync(TableReader server)
    {
        var rows = await server.RunAsync(
            "SELECT DISTINCT SCHEMA_NAME AS TABLE_SCHEMA, TABLE_NAME FROM information_schema.COLUMN_STATISTICS"
            + $" WHERE {UserSchemas.Condition("SCHEMA_NAME")} ORDER BY 1, 2");
        return [.. rows.Select(UserSchemas.TableOf)];
    }
}
