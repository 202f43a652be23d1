using System.Collections.Immutable;

namespace MySqlHa.Model;

/// <summary>Names and purposes of tools' accounts.</summary>
public static class UserRules
{
    public const string Exporter = "exporter";
    public const string ChangeReader = "cdc";
    public const string SchemaChange = "schema-change";
    public const string Backup = "backup";
    public const string Operator = "operator";
    public const string Reader = "reader";

    /// <summary>MySQL's largest max_connections.</summary>
    public const int MostConnections = 100_000;

    /// <summary>The purposes of accounts.</summary>
    public static readonly ImmutableArray<string> Purposes = [Exporter, ChangeReader, SchemaChange, Backup, Operator, Reader];

    /// <summary>Purposes whose rights can depend on a schema.</summary>
    public static readonly ImmutableArray<string> WithSchema = [Exporter, ChangeReader, Reader];

    private const int LongestUser = 32;
    private const int LongestSchema = 64;
    private static readonly string[] OwnSchemas =
        ["mysql", "sys", "performance_schema", "information_schema", "mysqlha", "mysqlha_election"];

    /// <summary>Why an account may not have this name; null: it may. MySQL allows 32 characters of its three-byte character set.</summary>
    public static string? AgainstName(string name) =>
        Misfit(name, LongestUser) is { } why ? $"NAME: '{PlainText.OneLine(name)}' {why}"
        : name == "root" || ((string[])["mysqlha", "mysql."]).Any(own => name.StartsWith(own, StringComparison.OrdinalIgnoreCase))
            ? $"NAME: '{PlainText.OneLine(name)}' is reserved for the cluster;"
                + " choose a name that is not root and does not begin with mysqlha or mysql."
        : null;

    /// <summary>What an account may do, to follow "it may".</summary>
    /// <param name="schema">Null: none is named.</param>
    public static string RightsOf(string purpose, string? schema) => (purpose, schema) switch
    {
        (Exporter, null) => "see status, sessions and their statements, but read no table of yours",
        (Exporter, _) => $"{RightsOf(Exporter, null)}, and run procedures in {schema}",
        (ChangeReader, null) => "read all your tables and the binary log",
        (ChangeReader, _) => $"{RightsOf(ChangeReader, null)}, and change or drop everything in {schema}",
        (SchemaChange, _) => "read, change and drop all your tables, and read the binary log",
        (Backup, _) => "read everything, including the hashes of passwords, and hold a global read lock",
        (Operator, _) => "read, change and drop all your data, and see sessions and accounts",
        (Reader, null) => "read all your tables and views, and change nothing",
        (Reader, _) => $"read the tables and views of {schema}, and change nothing",
        _ => throw new ArgumentOutOfRangeException(nameof(purpose), purpose, "no account has this purpose"),
    };

    /// <param name="schema">Null: none is named.</param>
    public static string? AgainstSchema(string? schema, string purpose) =>
        schema is null ? null
        : !WithSchema.Contains(purpose)
            ? $"--schema: an account for {purpose} has its rights in all schemas; omit it, or use one of: {string.Join(", ", WithSchema)}"
        : Misfit(schema, LongestSchema) is { } why ? $"--schema: '{PlainText.OneLine(schema)}' {why}"
        : OwnSchemas.Contains(schema, StringComparer.OrdinalIgnoreCase)
            ? $"--schema: '{schema}' is reserved for the cluster or the server; choose one of your own schemas"
        : null;

    private static string? Misfit(string text, int longest) =>
        text.Length == 0 || text.Length > longest ? $"has {text.Length} characters; use 1 to {longest}"
        : text.Any(c => char.IsControl(c) || char.IsSurrogate(c)) || text != text.Trim()
            ? "has a control character, one beyond U+FFFF, or a blank at an end; remove that character"
        : null;
}
