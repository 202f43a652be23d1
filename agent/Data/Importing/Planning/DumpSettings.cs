using MySqlHa.SqlText;

namespace MySqlHa.Importing;

/// <summary>What a dump has set for a statement. With it, the statement can run in any session. Null: the server's default.</summary>
public sealed record DumpSettings
{
    public static readonly DumpSettings Default = new();

    public string? Schema { get; init; }

    public string? Mode { get; init; }

    public string? TimeZone { get; init; }

    public string CharacterSet { get; init; } = "utf8mb4";

    /// <summary>The connection's collation, or its character set.</summary>
    public string Collation { get; init; } = "utf8mb4";

    public bool ChecksForeignKeys { get; init; } = true;

    /// <summary>A key of 0 is a value: the user says so, or the loader of the program that has written the rows takes it for one.</summary>
    public bool HasAllKeys { get; init; }

    public SqlDialect Dialect =>
        new(HasMode("NO_BACKSLASH_ESCAPES"), HasMode("ANSI"), CharacterSet);

    /// <summary>Tables may come in any order, and have zero dates as defaults.</summary>
    public DumpSettings ForTables() => this with { Mode = Mode ?? (KeepsZero ? "NO_AUTO_VALUE_ON_ZERO" : ""), ChecksForeignKeys = false };

    /// <summary>Dates are stored as they are written. In strict mode the server refuses every other value that it would change.</summary>
    public DumpSettings ForRows(bool isStrict, bool checksForeignKeys) => this with
    {
        Mode = "ALLOW_INVALID_DATES"
            + (isStrict ? ",STRICT_ALL_TABLES" : "")
            + (KeepsZero ? ",NO_AUTO_VALUE_ON_ZERO" : "")
            + (Dialect.AnsiQuotes ? ",ANSI_QUOTES" : "")
            + (Dialect.NoBackslashEscapes ? ",NO_BACKSLASH_ESCAPES" : ""),
        CharacterSet = IsUtf8 ? "utf8mb4" : CharacterSet,
        Collation = IsUtf8 ? "utf8mb4" : Collation,
        ChecksForeignKeys = checksForeignKeys,
    };

    public bool IsUtf8 => CharacterSet is "utf8" or "utf8mb3" or "utf8mb4";

    public bool KeepsZero => (HasAllKeys && Mode is null) || HasMode("NO_AUTO_VALUE_ON_ZERO");

    public string ToSql() =>
        $"SET sql_mode = {Value(Mode)}, time_zone = {Value(TimeZone)}, foreign_key_checks = {(ChecksForeignKeys ? 1 : 0)},"
        + $" character_set_client = '{CharacterSet}',"
        + $" {(Collation.Contains('_') ? "collation" : "character_set")}_connection = '{Collation}'";

    private static string Value(string? text) => text is null ? "DEFAULT" : $"'{text}'";

    private bool HasMode(string mode) => Mode?.Contains(mode, StringComparison.Ordinal) == true;
}
