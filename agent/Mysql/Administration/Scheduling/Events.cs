using System.Text;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Administration;

/// <summary>The SQL that lists scheduled events, and switches them on and off.</summary>
public static class Events
{
    public const string All =
        """
        SELECT EVENT_SCHEMA AS event_schema, EVENT_NAME AS event_name, DEFINER AS definer, STATUS = 'DISABLED' AS disabled,
            CHARACTER_SET_CLIENT AS character_set, COLLATION_CONNECTION AS collation, STATUS = 'ENABLED' AS enabled,
            COALESCE(CONVERT_TZ(COALESCE(EXECUTE_AT, ENDS), TIME_ZONE, @@session.time_zone) < NOW(), 0) AS is_over,
            COALESCE(CONVERT_TZ(COALESCE(EXECUTE_AT, ENDS), TIME_ZONE, @@session.time_zone) < LAST_ALTERED, 0) AS was_over
          FROM information_schema.EVENTS ORDER BY 1, 2
        """;

    /// <summary>The driver sends its statements in this character set.</summary>
    public const string UseDriversCharacterSet = "SET NAMES utf8mb4";

    /// <summary>How the agent's statements begin. They carry out what an owner has said, and say nothing themselves.</summary>
    private const string Own = "ALTER /* mysqlha */";

    /// <summary>It changes the session's character set.</summary>
    public static string Switch(Row row, bool on)
    {
        var name = NameOf(row);
        return WithCharacterSetOf(row, Switch(name.Schema, name.Name, row.Text("definer"), on));
    }

    /// <summary>What a logged statement of an owner did to an event; null: nothing.</summary>
    public static EventStatement? ChangeBy(LoggedStatement logged)
    {
        if (logged.AboutEvent is not { } change || logged.Tokens.ToString().StartsWith(Own, StringComparison.Ordinal))
        {
            return null;
        }

        // MySQL logs it even if the event exists.
        return change.KeepsExisting && !logged.ChangedDictionary ? null : change;
    }

    internal static string Switch(string schema, string name, string definer, bool on)
    {
        var at = definer.LastIndexOf('@');
        var account = AccountStatements.Account(definer[..at], definer[(at + 1)..]);
        var change = on ? "ENABLE" : "DISABLE";
        return $"{Own} DEFINER = {account} EVENT {Sql.Name(schema)}.{Sql.Name(name)} {change}";
    }

    internal static TableName NameOf(Row row) => new(row.Text("event_schema"), row.Text("event_name"));

    /// <summary>Whether the server does not know the event's state: an applier gives every event the state DISABLE ON REPLICA.</summary>
    internal static bool IsUndecided(Row row) => !row.Flag("enabled") && !row.Flag("disabled");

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
}
