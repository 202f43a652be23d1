using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>Reads the routines, triggers and views of a server, but only after a statement that may have changed them.</summary>
public sealed class StoredDefinitions
{
    private const int NoSuchSchema = 1049, NoSuchRoutine = 1305, NoSuchTrigger = 1360;

    /// <summary>ALTER VIEW counts as CREATE VIEW, and a renamed table takes its triggers along.</summary>
    private const string Counters = """
        SHOW GLOBAL STATUS WHERE Variable_name IN ('Com_create_function', 'Com_create_procedure', 'Com_create_trigger', 'Com_create_view',
          'Com_drop_function', 'Com_drop_procedure', 'Com_drop_trigger', 'Com_drop_view', 'Com_drop_db', 'Com_rename_table',
          'Com_alter_table')
        """;

    /// <summary>A statement is counted when it begins, so the first query looks for those that have not ended.</summary>
    private const string Objects = """
        SELECT ID FROM information_schema.PROCESSLIST WHERE ID <> CONNECTION_ID()
          AND LEFT(INFO, 2000) REGEXP '\\b(FUNCTION|PROCEDURE|TRIGGER|VIEW|RENAME)\\b' LIMIT 1;
        SELECT ROUTINE_TYPE AS kind, ROUTINE_SCHEMA AS db, ROUTINE_NAME AS name, ROUTINE_NAME AS used_as, SQL_MODE AS mode,
          ROUTINE_DEFINITION AS body
        FROM information_schema.ROUTINES WHERE ROUTINE_SCHEMA <> 'sys';
        SELECT 'TRIGGER' AS kind, TRIGGER_SCHEMA AS db, TRIGGER_NAME AS name, EVENT_OBJECT_TABLE AS used_as, SQL_MODE AS mode,
          ACTION_STATEMENT AS body
        FROM information_schema.TRIGGERS WHERE TRIGGER_SCHEMA <> 'sys';
        SELECT 'VIEW' AS kind, TABLE_SCHEMA AS db, TABLE_NAME AS name, TABLE_NAME AS used_as, '' AS mode, VIEW_DEFINITION AS body
        FROM information_schema.VIEWS WHERE TABLE_SCHEMA <> 'sys'
        """;

    private Dictionary<StoredDefinition, StoredDefinition> _originals = [];
    private (DbConnection Connection, string Counts)? _read;

    /// <summary>Null: nothing has changed since the last call.</summary>
    public async Task<List<StoredDefinition>?> ReadIfChangedAsync(DbConnection connection)
    {
        var counters = await connection.QueryAsync(Counters);
        var counts = string.Join(' ', counters.Select(row => row.Text("Value")));
        if (_read == (connection, counts))
        {
            return null;
        }

        if (!await UserSchemas.SeesAllAsync(connection))
        {
            await connection.CloseAsync(); // only a new session gets new privileges
            throw new RefusedException(RefusalReason.Unfit, "The agent may not read all stored code yet; wait until it has its rights.");
        }

        var answers = await connection.QueryAllAsync(Objects);
        var originals = new Dictionary<StoredDefinition, StoredDefinition>();
        foreach (var row in answers.Skip(1).SelectMany(rows => rows))
        {
            var listed = Listed(row);
            originals[listed] = _originals.GetValueOrDefault(listed)
                ?? listed with { Text = await OriginalAsync(connection, row) };
        }

        _originals = originals;
        _read = answers[0].IsEmpty ? (connection, counts) : null;
        return [.. originals.Values];
    }

    private static StoredDefinition Listed(Row row)
    {
        var kind = Enum.Parse<StoredKind>(row.Text("kind"), ignoreCase: true);
        return new(row.Text("db"), row.Text("used_as"), kind, row.Text("mode"), row.Text("body"));
    }

    /// <summary>information_schema drops the escapes in the strings of routines and triggers, so their ends cannot be found.</summary>
    private static async Task<string> OriginalAsync(DbConnection connection, Row listed)
    {
        var kind = listed.Text("kind");
        var body = listed.Text("body");
        if (kind == "VIEW" || !body.AsSpan().ContainsAny('\'', '"'))
        {
            return body;
        }

        try
        {
            var name = $"{Sql.Name(listed.Text("db"))}.{Sql.Name(listed.Text("name"))}";
            var shown = await connection.RowAsync($"SHOW CREATE {kind} {name}");
            return shown.Text(kind switch
            {
                "TRIGGER" => "SQL Original Statement",
                "FUNCTION" => "Create Function",
                _ => "Create Procedure",
            });
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) is NoSuchSchema or NoSuchRoutine or NoSuchTrigger)
        {
            return body;
        }
    }
}
