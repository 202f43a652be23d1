using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Administration;

/// <summary>
/// Removes tables whose engine has a meaning that InnoDB lacks, so that their use fails loudly. MySQL can refuse an engine only together
/// with MyISAM, and not in a session that sets its own SQL mode, so it has made InnoDB tables of them. Allowing MERGE on the server is no
/// way out: ALTER TABLE … ENGINE = MERGE then empties a table, and only on the nodes that were started with that setting.
/// </summary>
public static class RefusedTables
{
    /// <summary>A new leader's log can be old, and have tables that an earlier release left in use.</summary>
    private const string NewTables =
        "SELECT 1 AS one FROM information_schema.TABLES WHERE NOT @@global.read_only AND TABLE_TYPE = 'BASE TABLE'"
        + " AND CREATE_TIME > NOW() - INTERVAL 10 MINUTE";

    /// <summary>
    /// The warnings include "Using storage engine InnoDB for table …". They are counted when a statement ends, so it is in the binary log
    /// by then. Summaries by error have no rows on some servers.
    /// </summary>
    private const string Counters =
        """
        SELECT COALESCE(SUM(SUM_WARNINGS), 0) AS warnings FROM performance_schema.events_statements_summary_global_by_event_name
          WHERE EVENT_NAME IN ('statement/sql/create_table', 'statement/sql/alter_table', 'statement/sql/execute_sql',
            'statement/com/Execute', 'statement/sql/call_procedure');
        SHOW GLOBAL STATUS WHERE Variable_name IN ('Com_create_table', 'Com_alter_table')
        """;

    /// <summary>Counts the statements that have begun to define a table, and their warnings (0 if performance_schema is off).</summary>
    public static async Task<(long Definitions, long Warnings)> CountAsync(DbConnection connection)
    {
        var answers = await connection.QueryAllAsync(Counters);
        return (answers[1].Sum(row => row.Number("Value")), answers[0][0].Number("warnings"));
    }

    /// <summary>On a writable server: removes these new tables. Returns a sentence for each.</summary>
    /// <param name="created">Tables, and the engines that their statements named.</param>
    public static async Task<List<string>> RefuseAsync(DbConnection connection, IEnumerable<(TableName Table, string Engine)> created)
    {
        var notes = new List<string>();
        foreach (var (table, engine) in created)
        {
            var isNew = !(await connection.QueryAsync($"{NewTables} AND {Is(table)}")).IsEmpty;
            if (isNew && await RemoveAsync(connection, table) is { } what)
            {
                notes.Add($"the table {table} {what}: {OwnEngines.Refusal(engine)}");
            }
        }

        return notes;
    }

    /// <summary>Drops no rows: it looks for them under a name that no client knows. Null: the table is gone.</summary>
    private static async Task<string?> RemoveAsync(DbConnection connection, TableName table)
    {
        var start = string.Concat(table.Name.EnumerateRunes().Take(40));
        var aside = new TableName(table.Schema, $"{start}_refused_{Guid.NewGuid().ToString("N")[..8]}");
        if (!await TryAsync(connection, $"RENAME TABLE {Sql.Name(table)} TO {Sql.Name(aside)}"))
        {
            return null;
        }

        var isEmpty = (await connection.QueryAsync($"SELECT 1 AS one FROM {Sql.Name(aside)} LIMIT 1")).IsEmpty;
        var isDropped = isEmpty && await TryAsync(connection, $"DROP TABLE IF EXISTS {Sql.Name(aside)}");
        return isDropped ? "had no rows, and was dropped" : $"was renamed to {aside.Name}";
    }

    private static string Is(TableName table) => $"TABLE_SCHEMA = {Sql.Quoted(table.Schema)} AND TABLE_NAME = {Sql.Quoted(table.Name)}";

    /// <summary>False: the server refused it.</summary>
    private static async Task<bool> TryAsync(DbConnection connection, string statement)
    {
        try
        {
            await connection.ExecuteAsync(statement);
            return true;
        }
        catch (DbException e) when (MysqlSession.IsServersAnswer(e))
        {
            return false;
        }
    }
}
