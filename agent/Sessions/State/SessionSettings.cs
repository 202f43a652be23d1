using System.Collections.Immutable;
using System.Text;

namespace MySqlHa.Sessions;

/// <summary>The schema and the changed system variables of a session.</summary>
/// <param name="Variables">In the order of their changes, because some set others. Null: the server's default.</param>
internal sealed record SessionSettings(string Schema, ImmutableArray<(string Name, string? Value)> Variables)
{
    public static readonly ImmutableArray<string> CharacterSets = ["character_set_client", "character_set_results", "collation_connection"];

    /// <summary>As after COM_RESET_CONNECTION, which sets the server's character set and not the login's.</summary>
    public static readonly SessionSettings Defaults = new("", [.. CharacterSets.Select(name => (name, (string?)null))]);

    public SqlDialect Dialect { get; private init; }

    public long? WaitTimeout { get; private init; }

    public static string Literal(string text) => $"_utf8mb4 X'{Convert.ToHexString(Encoding.UTF8.GetBytes(text))}'";

    public SessionSettings With(string name, string value) => this with
    {
        Variables = Variables.RemoveAll(v => v.Name == name).Add((name, value)),
        WaitTimeout = name == "wait_timeout" && long.TryParse(value, out var seconds) ? seconds : WaitTimeout,
        Dialect = name switch
        {
            "sql_mode" => Dialect with { AnsiQuotes = value.Contains("ANSI_QUOTES", StringComparison.Ordinal) },
            "character_set_client" => Dialect with { CharacterSet = value },
            _ => Dialect,
        },
    };

    /// <summary>Only what decides how a statement is parsed.</summary>
    public SessionSettings ForParsing() => new(Schema,
    [
        ("sql_mode", null),
        .. Variables.Where(v => v.Name is "sql_mode" or "character_set_connection" || CharacterSets.Contains(v.Name)),
    ]);

    public bool ParsesLike(SessionSettings other) =>
        Schema == other.Schema && ForParsing().Variables.SequenceEqual(other.ForParsing().Variables);

    /// <summary>Adds the commands that give a connection these settings.</summary>
    public ServerLink AddTo(ServerLink link, params IEnumerable<string> assignments)
    {
        if (!Ascii.IsValid(Schema))
        {
            link.Add("SET character_set_client = utf8mb4");
        }

        if (Schema.Length > 0)
        {
            link.Add(CommandCode.InitDb, Encoding.UTF8.GetBytes(Schema));
        }

        // Without the scope, the isolation level and READ ONLY would hold for one transaction.
        var variables = Variables.Select(v => $"@@SESSION.{v.Name} = {Literal(v.Name, v.Value)}");
        return link.Add($"SET {string.Join(", ", variables.Concat(assignments))}");
    }

    /// <summary>The tracker reports NULL as an empty text, and numeric variables refuse quoted values.</summary>
    private static string Literal(string name, string? value) => value switch
    {
        null => "DEFAULT",
        "" when name is "character_set_results" or "innodb_ft_user_stopword_table" or "innodb_tmpdir" => "NULL",
        not "" when value.All(c => char.IsAsciiDigit(c) || c == '.') => value,
        _ => Literal(value),
    };
}
