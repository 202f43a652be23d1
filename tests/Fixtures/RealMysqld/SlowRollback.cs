namespace MySqlHa.Tests.Fixtures.RealMysqld;

/// <summary>
/// A transaction in the schema t of which a frozen follower receives only the first part. That part fits into the buffers of a socket, and
/// takes seconds to roll back, because its table has many indexes.
/// </summary>
internal static class SlowRollback
{
    public const int Rows = 100_000;

    public static readonly TimeSpan TimeToSend = TimeSpan.FromSeconds(0.5);

    public static string[] Tables =>
    [
        $"CREATE TABLE t.many (id INT PRIMARY KEY, {string.Join(", ", Enumerable.Range(1, 12).Select(n => $"KEY k{n} (id)"))})",
        "CREATE TABLE t.big (id INT PRIMARY KEY, body LONGTEXT)",
    ];

    /// <summary>Without its COMMIT.</summary>
    public static string[] Transaction => ["BEGIN", Insert(part: 0), "INSERT INTO t.big VALUES (1, REPEAT('x', 40000000))"];

    /// <summary>The last rows share an event with the end of their statement, which the follower may not have.</summary>
    public static string IsApplied =>
        $"SELECT COUNT(*) AS applied FROM information_schema.INNODB_TRX WHERE trx_rows_modified >= {Rows * 9 / 10}";

    public static string Insert(int part, string table = "t.many") =>
        $"""
        INSERT INTO {table} WITH RECURSIVE s (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM s WHERE i < 999)
          SELECT {part * Rows} + a.i * 1000 + b.i FROM s a JOIN s b WHERE a.i < {Rows / 1000}
        """;
}
