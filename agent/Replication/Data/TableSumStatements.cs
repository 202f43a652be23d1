using System.Collections.Immutable;
using System.Globalization;

namespace MySqlHa.Replication;

/// <summary>
/// Statements that compute a table's checksum, one part of its rows after the other. The beginning of a part is kept in session variables,
/// so no value leaves the server.
/// </summary>
internal sealed class TableSumStatements(TableShape table)
{
    /// <summary>Excludes the schemas of the system and of the cluster, which a restore changes.</summary>
    private const string InUserSchema =
        $"TABLE_SCHEMA NOT IN ('mysql', 'sys', 'information_schema', 'performance_schema', 'mysqlha', '{BootstrapSql.ElectionSchema}')";

    /// <summary>Columns of all tables, and of their primary keys.</summary>
    public const string Shapes =
        $"""
        SELECT TABLE_SCHEMA AS table_schema, TABLE_NAME AS table_name, COLUMN_NAME AS name, DATA_TYPE AS kind,
          CONCAT_WS(' ', COLUMN_TYPE, CHARACTER_SET_NAME) AS type, EXTRA LIKE '%VIRTUAL GENERATED%' AS is_virtual
          FROM information_schema.COLUMNS JOIN information_schema.TABLES USING (TABLE_SCHEMA, TABLE_NAME)
          WHERE TABLE_TYPE = 'BASE TABLE' AND {InUserSchema} ORDER BY TABLE_SCHEMA, TABLE_NAME, ORDINAL_POSITION;
        SELECT TABLE_SCHEMA AS table_schema, TABLE_NAME AS table_name, COLUMN_NAME AS name, SUB_PART AS part
          FROM information_schema.STATISTICS
          WHERE INDEX_NAME = 'PRIMARY' AND {InUserSchema} ORDER BY TABLE_SCHEMA, TABLE_NAME, SEQ_IN_INDEX
        """;

    public const string Sizes =
        $"""
        SELECT TABLE_SCHEMA AS table_schema, TABLE_NAME AS table_name, COALESCE(DATA_LENGTH, 0) AS bytes FROM information_schema.TABLES
          WHERE TABLE_TYPE = 'BASE TABLE' AND {InUserSchema}
        """;

    /// <summary>Types whose sort order is the same when they are compared with a variable.</summary>
    private static readonly ImmutableHashSet<string> Ordered =
    [
        "tinyint", "smallint", "mediumint", "int", "bigint", "decimal", "date", "datetime", "time", "timestamp", "year",
        "char", "varchar", "binary", "varbinary",
    ];

    private static readonly ImmutableHashSet<string> Integers = ["tinyint", "smallint", "mediumint", "int", "bigint"];

    private static readonly ImmutableHashSet<string> Strings = ["char", "varchar", "binary", "varbinary", "enum", "set"];

    private readonly ImmutableArray<string> _key = [.. table.Key.Select(Sql.Name)];

    public string Check => $"CHECK TABLE {From}";

    public string Forget => $"SET {Each(i => $"@mysqlha_from{i} = NULL")}";

    /// <summary>The key's only column, if it is an integer; otherwise null.</summary>
    public string? Number =>
        table.Key is [var only] && table.Columns.First(c => c.Name == only) is { Type: not "bigint unsigned" } column
            && Integers.Contains(column.Kind)
            ? only : null;

    private string From => $"{Sql.Name(table.Schema)}.{Sql.Name(table.Name)}";

    private string FromInOrder => _key.IsEmpty ? From : $"{From} FORCE INDEX (PRIMARY)";

    public static bool HasOrder(string kind) => Ordered.Contains(kind);

    /// <summary>
    /// Puts the key of the part's last row into variables, and returns whether there is one. If not, the part goes to the end of the table.
    /// </summary>
    public string FindEnd(bool isFirst, long rows) => string.Create(
        CultureInfo.InvariantCulture,
        $"""
        SET {Each(i => $"@mysqlha_to{i} = NULL")};
        SELECT {string.Join(", ", _key)} INTO {Each(i => $"@mysqlha_to{i}")} FROM {FromInOrder}{(isFirst ? "" : $" WHERE {After("from")}")}
          ORDER BY {string.Join(", ", _key)} LIMIT {rows - 1}, 1;
        SELECT @mysqlha_to0 IS NOT NULL AS found{(Number is null ? "" : ", @mysqlha_to0 AS last")}
        """);

    /// <summary>
    /// The checksum of the part between the variables. Each row is hashed, so the checksum changes when values change places. A row without
    /// a hash, which should not exist, is an error for BIT_XOR and is not left out.
    /// </summary>
    public string Sum(bool isFirst, bool isLast)
    {
        string[] limits =
            [.. isFirst ? Array.Empty<string>() : [$"({After("from")})"], .. isLast ? Array.Empty<string>() : [$"NOT ({After("to")})"]];
        var longest = _key.IsEmpty ? $"/*+ MAX_EXECUTION_TIME({FullScanTimeout}) */ " : "";
        return $"SELECT {longest}COUNT(*) AS n, HEX(BIT_XOR(UNHEX(IFNULL(SHA2(CONCAT_WS(',', '', {Values}), 256), '00')))) AS sum"
            + $" FROM {FromInOrder}"
            + (limits.Length > 0 ? $" WHERE {string.Join(" AND ", limits)}" : "");
    }

    /// <summary>The next part begins where this one ended.</summary>
    public string Advance => $"SET {Each(i => $"@mysqlha_from{i} = @mysqlha_to{i}")}";

    /// <summary>In milliseconds, for a table that cannot be read in parts. An ALTER TABLE may have to wait that long.</summary>
    private const string FullScanTimeout = "60000";

    private string Values => string.Join(", ", table.Columns.Where(c => !c.IsVirtual).Select(c => Value(Sql.Name(c.Name), c.Kind)));

    /// <summary>No two values of a column, and no two rows, have the same text.</summary>
    private static string Value(string column, string kind) => kind switch
    {
        "float" or "double" => $"IFNULL(CAST({column} AS DOUBLE), 'N')", // a FLOAT shows six digits only
        "bit" => $"IFNULL({column} + 0, 'N')",
        _ when Strings.Contains(kind) => $"IFNULL(CONCAT(LENGTH({column}), ':', CAST({column} AS BINARY)), 'N')",
        _ when Ordered.Contains(kind) => $"IFNULL({column}, 'N')",
        _ => $"IFNULL(SHA2({column}, 256), 'N')", // text, blobs, JSON and others: of any length
    };

    /// <summary>Written out column by column, because MySQL uses no index for a comparison of row constructors.</summary>
    private string After(string place) => string.Join(" OR ", Enumerable.Range(0, _key.Length).Select(i =>
        $"({string.Concat(Enumerable.Range(0, i).Select(j => $"{_key[j]} = @mysqlha_{place}{j} AND "))}{_key[i]} > @mysqlha_{place}{i})"));

    private string Each(Func<int, string> text) => string.Join(", ", Enumerable.Range(0, _key.Length).Select(text));
}
