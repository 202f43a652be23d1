namespace MySqlHa.Tests.Fixtures.ServerHarness;

/// <summary>
/// A transaction in the schema t of which a frozen follower receives only the first part. That part fits into the buffers of a socket, and
/// takes seconds to roll back, because its table has many indexes.
/// </summary>
internal static class SlowRollback
{
    public const int Rows = 50_000;

    /// <summary>The first part, and some rows of the second.</summary>
    public const int FirstBytes = (Rows * 6) + 100_000;

    /// <summary>The bytes that the leader has sent to each follower.</summary>
    public const string Sent =
        """
        SELECT VARIABLE_VALUE AS sent FROM performance_schema.status_by_thread JOIN performance_schema.threads USING (THREAD_ID)
          WHERE VARIABLE_NAME = 'Bytes_sent' AND PROCESSLIST_COMMAND LIKE 'Binlog Dump%' ORDER BY THREAD_ID
        """;

    /// <summary>MySQL refreshes INNODB_TRX only if nobody has read it for a tenth of a second.</summary>
    public static readonly TimeSpan Pause = TimeSpan.FromSeconds(0.25);

    public static string[] Tables =>
    [
        $"CREATE TABLE t.many (id INT PRIMARY KEY, {string.Join(", ", Enumerable.Range(1, 12).Select(n => $"KEY k{n} (id)"))})",
        "CREATE TABLE t.big (id INT PRIMARY KEY, body LONGTEXT)",
    ];

    /// <summary>Without its COMMIT.</summary>
    public static string[] Transaction =>
        ["BEGIN", Insert(part: 0), "INSERT INTO t.big SELECT id + 1, REPEAT('x', 40000) FROM t.many WHERE id < 1000"];

    /// <summary>The last rows share an event with the end of their statement, which the follower may not have.</summary>
    public static string IsApplied =>
        $"SELECT COUNT(*) AS applied FROM information_schema.INNODB_TRX WHERE trx_rows_modified >= {Rows * 9 / 10}";

    /// <summary>Whether the newest relay log in a data directory has reached the second part.</summary>
    public static bool HasArrived(string directory) =>
        File.ReadAllBytes(Directory.GetFiles(directory, "relay*.0*").Max()!).AsSpan().IndexOf("xxxxxxxxxxxxxxxx"u8) >= 0;

    public static string Insert(int part, string table = "t.many") =>
        $"""
        INSERT INTO {table} WITH RECURSIVE s (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM s WHERE i < 999)
          SELECT {part * Rows} + a.i * 1000 + b.i FROM s a JOIN s b WHERE a.i < {Rows / 1000}
        """;
}
