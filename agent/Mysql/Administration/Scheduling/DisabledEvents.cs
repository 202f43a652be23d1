using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>
/// The events that were off after certain transactions. It is in two replicated tables, so the log is needed only from there on.
/// </summary>
/// <param name="AsOf">Empty: unknown, because no event was ever off, or release 0.6.0 wrote the list.</param>
public sealed record DisabledEvents(HashSet<TableName> Names, GtidSet AsOf)
{
    private const int TableDenied = 1142;
    private const string List = "mysqlha.disabled_event";
    private const string Position = "mysqlha.disabled_event_as_of";

    private const string Existing =
        """
        SELECT CONCAT('mysqlha.', TABLE_NAME) AS name FROM information_schema.TABLES
          WHERE TABLE_SCHEMA = 'mysqlha' AND TABLE_NAME IN ('disabled_event', 'disabled_event_as_of')
        """;

    private static readonly Dictionary<string, string> Columns = new()
    {
        [List] = "event_schema VARCHAR(64) COLLATE utf8mb4_bin, event_name VARCHAR(64) COLLATE utf8mb4_bin,"
            + " PRIMARY KEY (event_schema, event_name)",
        [Position] = "id TINYINT PRIMARY KEY, transactions LONGTEXT NOT NULL",
    };

    /// <summary>Records that these rows of <see cref="Events.All"/> are off and all others on, whatever the log has said so far.</summary>
    public static async Task<Nothing> DeclareAsync(DbConnection connection, IEnumerable<Row> off)
    {
        var declared = new DisabledEvents([.. off.Select(Events.NameOf)], await ServerFacts.ExecutedAsync(connection));
        await declared.ReplaceAsync(connection, await ReadAsync(connection));
        return default;
    }

    internal static async Task<DisabledEvents> ReadAsync(DbConnection connection)
    {
        var tables = await TablesAsync(connection);
        var names = tables.Contains(List) ? await connection.QueryAsync($"SELECT event_schema, event_name FROM {List}") : [];
        var position = tables.Contains(Position) ? await connection.QueryAsync($"SELECT transactions FROM {Position}") : [];
        return new DisabledEvents([.. names.Select(Events.NameOf)], position is [var row] ? row.Gtids("transactions") : GtidSet.Empty);
    }

    /// <summary>The list and its position change in one transaction.</summary>
    internal async Task ReplaceAsync(DbConnection connection, DisabledEvents written)
    {
        var less = string.Join(", ", written.Names.Except(Names).Select(Values));
        var more = string.Join(", ", Names.Except(written.Names).Select(Values));
        try
        {
            foreach (var table in Columns.Keys.Except(await TablesAsync(connection)))
            {
                await connection.ExecuteAsync($"CREATE TABLE IF NOT EXISTS {table} ({Columns[table]}) ENGINE = InnoDB");
            }

            await connection.ExecuteAsync(
                $"BEGIN; REPLACE INTO {Position} VALUES (1, {Sql.Quoted(AsOf.ToString())});"
                + (less.Length > 0 ? $" DELETE FROM {List} WHERE (event_schema, event_name) IN ({less});" : "")
                + (more.Length > 0 ? $" INSERT IGNORE INTO {List} VALUES {more};" : "")
                + " COMMIT");
        }
        catch (DbException e) when (MysqlSession.IsServersAnswer(e))
        {
            await connection.ExecuteAsync("ROLLBACK");

            // The agent may still have the rights of an earlier version for a moment.
            if (MysqlDriver.ErrorNumber(e) != TableDenied)
            {
                throw;
            }
        }

        static string Values(TableName of) => $"({Sql.Quoted(of.Schema)}, {Sql.Quoted(of.Name)})";
    }

    private static async Task<List<string>> TablesAsync(DbConnection connection) =>
        [.. (await connection.QueryAsync(Existing)).Select(row => row.Text("name"))];
}
