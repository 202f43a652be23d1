using System.Data.Common;
using System.Text;
using MySqlHa.Connections;

namespace MySqlHa.Administration;

/// <summary>
/// Scheduled events run only on the leader. MySQL shows every replicated event as disabled, whatever it was on the leader. So the leader
/// records which events users have disabled, and the next leader enables all others.
/// </summary>
public static class Events
{
    private const int TableDenied = 1142;

    /// <summary>
    /// Counted when a statement ends, so its event is in the binary log by then. Summaries by error have no rows on some servers.
    /// </summary>
    private const string DefinitionWarnings =
        """
        SELECT COALESCE(SUM(SUM_WARNINGS), 0) AS warnings FROM performance_schema.events_statements_summary_global_by_event_name
          WHERE EVENT_NAME IN ('statement/sql/create_table', 'statement/sql/alter_table', 'statement/sql/execute_sql',
            'statement/com/Execute',
            'statement/sql/call_procedure')
        """;

    /// <summary>There is no list if no event was ever disabled, or if the agent still has the rights of an earlier version.</summary>
    private const string State =
        """
        SELECT @@global.read_only AS closed,
          EXISTS (SELECT 1 FROM information_schema.TABLES WHERE TABLE_SCHEMA = 'mysqlha' AND TABLE_NAME = 'disabled_event') AS kept
        """;

    public const string All =
        """
        SELECT EVENT_SCHEMA AS event_schema, EVENT_NAME AS event_name, DEFINER AS definer, STATUS = 'DISABLED' AS disabled,
            CHARACTER_SET_CLIENT AS character_set, COLLATION_CONNECTION AS collation, STATUS = 'ENABLED' AS enabled
          FROM information_schema.EVENTS
        """;

    /// <summary>The driver sends its statements in this character set.</summary>
    public const string UseDriversCharacterSet = "SET NAMES utf8mb4";

    private const string Written = "SELECT event_schema, event_name FROM mysqlha.disabled_event";

    private const string MakeTable =
        """
        CREATE TABLE IF NOT EXISTS mysqlha.disabled_event
          (event_schema VARCHAR(64) NOT NULL, event_name VARCHAR(64) NOT NULL, PRIMARY KEY (event_schema, event_name)) ENGINE = InnoDB
        """;

    /// <summary>
    /// Warnings of statements that can define a table. "Using storage engine InnoDB for table …" is one of them. 0 if performance_schema
    /// is off.
    /// </summary>
    public static async Task<long> CountDefinitionWarningsAsync(DbConnection connection) =>
        (await connection.RowAsync(DefinitionWarnings)).Number("warnings");

    /// <summary>
    /// On a leader: enables the events that ran on the previous leader, except those that users disabled. Returns how many were enabled.
    /// </summary>
    public static async Task<int> SettleAsync(DbConnection connection)
    {
        var state = await connection.RowAsync(State);
        if (state.Flag("closed"))
        {
            return 0;
        }

        HashSet<(string Schema, string Name)> written = state.Flag("kept")
            ? [.. (await connection.QueryAsync(Written)).Select(NameOf)]
            : [];
        var disabled = new HashSet<(string, string)>();
        var enabled = 0;
        var failed = new List<string>();
        var off = await connection.QueryAsync($"{All} WHERE STATUS <> 'ENABLED'");
        foreach (var row in off)
        {
            var (schema, name) = NameOf(row);
            var stays = row.Flag("disabled") || written.Contains((schema, name));
            if (stays)
            {
                _ = disabled.Add((schema, name));
            }

            if (row.Flag("disabled"))
            {
                continue;
            }

            try
            {
                await connection.ExecuteAsync(Switch(row, on: !stays));
                enabled += stays ? 0 : 1;
            }
            catch (DbException e) when (MysqlSession.IsServersAnswer(e))
            {
                // The others do not wait for it.
                failed.Add($"{schema}.{name} (error {MysqlDriver.ErrorNumber(e)})");
            }
        }

        if (off.Length > 0)
        {
            await connection.ExecuteAsync(UseDriversCharacterSet);
        }

        await WriteAsync(connection, disabled, written);
        if (failed.Count > 0)
        {
            var names = string.Join(", ", failed);
            throw new RefusedException(RefusalReason.Unfit, $"These events could not be switched on: {names}.");
        }

        return enabled;
    }

    /// <summary>Adds rows of <see cref="All"/> to the events that users disabled, and removes others.</summary>
    public static async Task<Nothing> KeepDisabledAsync(DbConnection connection, IEnumerable<Row> disabled, IEnumerable<Row> enabled)
    {
        await connection.ExecuteAsync(MakeTable);
        await WriteAsync(connection, [.. disabled.Select(NameOf)], [.. enabled.Select(NameOf)]);
        return default;
    }

    /// <summary>It changes the session's character set.</summary>
    public static string Switch(Row row, bool on)
    {
        var (schema, name) = NameOf(row);
        return WithCharacterSetOf(row, Switch(schema, name, row.Text("definer"), on));
    }

    internal static string Switch(string schema, string name, string definer, bool on)
    {
        var at = definer.LastIndexOf('@');
        var account = AccountStatements.Account(definer[..at], definer[(at + 1)..]);
        var change = on ? "ENABLE" : "DISABLE";
        return $"ALTER DEFINER = {account} EVENT {Sql.Name(schema)}.{Sql.Name(name)} {change}";
    }

    /// <summary>
    /// ALTER EVENT gives an event the character sets of the session, and from then on MySQL reads the event's body in them. The body of an
    /// event that a client with latin1 created would become another text, or a syntax error. The driver sends UTF-8, so this works only if
    /// all names in the statement are ASCII.
    /// </summary>
    private static string WithCharacterSetOf(Row row, string statement)
    {
        var characterSet = Ascii.IsValid(statement) ? row.Text("character_set") : "utf8mb4";
        var collation = row.Text("collation");
        return $"SET character_set_client = {Sql.Quoted(characterSet)}, collation_connection = {Sql.Quoted(collation)}; {statement}";
    }

    private static (string Schema, string Name) NameOf(Row row) =>
        (row.Text("event_schema"), row.Text("event_name"));

    private static async Task WriteAsync(
        DbConnection connection, HashSet<(string Schema, string Name)> disabled, HashSet<(string Schema, string Name)> written)
    {
        var more = disabled.Except(written).ToList();
        var less = written.Except(disabled).ToList();
        try
        {
            if (more.Count > 0)
            {
                await connection.ExecuteAsync(MakeTable);
                await connection.ExecuteAsync(
                    $"INSERT IGNORE INTO mysqlha.disabled_event VALUES {string.Join(", ", more.Select(Row))}");
            }

            if (less.Count > 0)
            {
                await connection.ExecuteAsync(
                    $"DELETE FROM mysqlha.disabled_event WHERE (event_schema, event_name) IN ({string.Join(", ", less.Select(Row))})");
            }
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == TableDenied)
        {
            // The agent still has the rights of an earlier version for a moment.
        }

        static string Row((string Schema, string Name) of) =>
            $"({Sql.Quoted(of.Schema)}, {Sql.Quoted(of.Name)})";
    }
}
