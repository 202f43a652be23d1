using MySqlHa.Model;
using MySqlHa.Packets;
using MySqlHa.SqlText;

namespace MySqlHa.Sessions;

/// <summary>
/// Refuses an ALTER TABLE that numbers the rows of a large table without a key. Each follower may give them other ids, and a failover
/// would set the table aside for as long as they compare and repair it.
/// </summary>
internal static class LargeNumbering
{
    /// <summary>Two followers compare about this much in a minute; see docs/benchmarks.md.</summary>
    private const long MostRows = 5_000_000;
    private const long MostBytes = 1L << 30;

    /// <summary>Most commands are sorted out without reading their text.</summary>
    public static bool MayConcern(ClientCommand command) =>
        command.RunsSql && (command.Kind == CommandKind.ImplicitCommit || command.Facts.HasSeveralStatements);

    /// <summary>Null: the command may run.</summary>
    public static async Task<SqlError?> RefuseAsync(BackendConnection link, ClientCommand command, string schema)
    {
        foreach (var table in NumberedBy(command, schema))
        {
            if (await IsLargeWithoutKeyAsync(link, table))
            {
                return SqlError.Of(1105, "HY000",
                    "This table has no key and is large, so each node would number its rows in another order. Stop its writers and run:"
                    + " CREATE TABLE t_new LIKE t; this ALTER TABLE on t_new; INSERT INTO t_new (columns) SELECT columns FROM t;"
                    + " RENAME TABLE t TO t_old, t_new TO t");
            }
        }

        return null;
    }

    private static List<TableName> NumberedBy(ClientCommand command, string schema)
    {
        var sql = command.Statement is { } prepared ? prepared.Sql : command.Payload.Span[1..];
        return TableStatement.NumberedIn(sql, schema);
    }

    /// <summary>If the session may not read the table or its description, the server decides about the statement.</summary>
    private static async Task<bool> IsLargeWithoutKeyAsync(BackendConnection link, TableName table)
    {
        var named = $"TABLE_SCHEMA = {Text(table.Schema)} AND TABLE_NAME = {Text(table.Name)}";
        var hasKey = $"EXISTS (SELECT 1 FROM information_schema.STATISTICS WHERE {named} AND NON_UNIQUE = 0"
            + " GROUP BY INDEX_NAME HAVING MAX(NULLABLE = 'YES') = 0)";

        // The server may have cached the size for a day, so the rows are counted too.
        var isLarge = FormattableString.Invariant(
            $"EXISTS (SELECT 1 FROM information_schema.TABLES WHERE {named} AND DATA_LENGTH > {MostBytes})")
            + FormattableString.Invariant($" OR (SELECT 1 FROM {Name(table.Schema)}.{Name(table.Name)} LIMIT {MostRows}, 1)");
        try
        {
            return !await HoldsAsync(hasKey) && await HoldsAsync(isLarge);
        }
        catch (RefusedException)
        {
            return false;
        }

        async Task<bool> HoldsAsync(string condition) =>
            (await link.Add(BackendConnection.Select($"({condition})")).RunAsync()).Text(0) == "1";
    }

    private static string Text(string text) => $"_utf8mb3 x'{Convert.ToHexString(System.Text.Encoding.UTF8.GetBytes(text))}'";

    private static string Name(string name) => $"`{name.Replace("`", "``", StringComparison.Ordinal)}`";
}
