using System.Text.RegularExpressions;
using MySqlHa.Model;

namespace MySqlHa.SqlText;

/// <summary>What a logged statement can change.</summary>
public enum StatementKind
{
    /// <summary>Accounts, statistics, or the state of a transaction.</summary>
    NoData,
    Tables,
    Schema,

    /// <summary>A view, routine, trigger or event.</summary>
    Code,

    /// <summary>Rows of any table, also by triggers and functions. Unknown statements are of this kind.</summary>
    Rows,
}

/// <summary>A statement that a binary log has as text.</summary>
public sealed partial class LoggedStatement
{
    private readonly string _schema;

    /// <param name="schema">The session's default schema.</param>
    public LoggedStatement(string schema, string text, SqlDialect dialect = default)
    {
        _schema = schema;
        Tokens = new SqlTokens(text, dialect);
        Ddl = TableStatement.Read(schema, Tokens);
    }

    public SqlTokens Tokens { get; }

    /// <summary>Null: it is no DDL about tables.</summary>
    public TableStatement? Ddl { get; }

    /// <summary>Null: it is not about a scheduled event.</summary>
    public EventStatement? AboutEvent => EventStatement.Read(_schema, Tokens);

    /// <summary>It was logged together with a change of the data dictionary.</summary>
    public bool ChangedDictionary { get; init; }

    /// <summary>
    /// MySQL logs CREATE TABLE IF NOT EXISTS also if the table exists, but then without a change of the dictionary. One that has a SELECT
    /// is logged only if it creates the table, as the start of a transaction.
    /// </summary>
    public bool KeptExistingTable =>
        Ddl?.Verb == "CREATE TABLE" && Tokens[2] == "IF" && !ChangedDictionary && Tokens[Tokens.Count - 1] != "TRANSACTION";

    public StatementKind Kind => (Tokens[0], Tokens[1]) switch
    {
        _ when Ddl is not null => StatementKind.Tables,
        ("BEGIN" or "COMMIT" or "ROLLBACK" or "SAVEPOINT" or "XA" or "FLUSH" or "ANALYZE" or "GRANT" or "REVOKE" or "SET", _) =>
            StatementKind.NoData,
        ("CREATE" or "ALTER" or "DROP" or "RENAME", "USER" or "ROLE" or "TEMPORARY") => StatementKind.NoData,
        ("CREATE" or "ALTER" or "DROP", "DATABASE" or "SCHEMA") => StatementKind.Schema,
        ("CREATE" or "ALTER" or "DROP", _) => StatementKind.Code,
        _ => StatementKind.Rows,
    };

    /// <summary>The first table that the statement changes, or else its schema.</summary>
    public TableName Target => Ddl?.Table ?? WrittenTable(_schema, Tokens) ?? new TableName(_schema, "");

    /// <summary>Such a statement is logged with that schema as its default.</summary>
    public bool DropsSchema => Kind == StatementKind.Schema && Tokens[0] == "DROP";

    /// <summary>The first table of a statement that writes rows; null: it is another statement.</summary>
    public static TableName? WrittenTable(string schema, SqlTokens t) => t[0] is "INSERT" or "REPLACE" or "UPDATE" or "DELETE"
        ? TableStatement.NameAt(t, t.Skip(1, "LOW_PRIORITY", "DELAYED", "HIGH_PRIORITY", "QUICK", "IGNORE", "INTO", "FROM"), schema)
        : null;

    /// <summary>Whether the statement may have changed, replaced or emptied a table.</summary>
    public bool Alters(TableName table) => Ddl is null
        ? DropsSchema && _schema.Equals(table.Schema, StringComparison.OrdinalIgnoreCase)
        : Ddl.Verb != "OPTIMIZE TABLE" && Ddl.MayName(table);

    /// <summary>The beginning of the statement, without the hash of a password.</summary>
    public string Shown(int longest)
    {
        var text = Secret().Replace(Tokens.ToString(), " …");
        return text.Length > longest ? $"{text[..longest]}…" : text;
    }

    [GeneratedRegex(@"(?<=\bIDENTIFIED) (?:WITH|BY) .*", RegexOptions.Singleline)]
    private static partial Regex Secret();
}
