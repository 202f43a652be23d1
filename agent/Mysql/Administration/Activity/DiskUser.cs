using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Connections;

namespace MySqlHa.Administration;

/// <summary>What MySQL shows about a client's use of the disk.</summary>
/// <param name="State">The state of its thread, like "copy to tmp table".</param>
/// <param name="TransactionState">InnoDB's word, like "ROLLING BACK"; empty: it has no transaction there.</param>
/// <param name="TemporaryBytes">Its temporary tables, also those that MySQL made for a query. The file shrinks only when it ends.</param>
public sealed record DiskUser(
    ServerSession Session, bool HasStatement, string State, string TransactionState, long ChangedRows, long TransactionMilliseconds,
    long TemporaryBytes)
{
    /// <summary>
    /// Works without performance_schema too. Then times are known only in seconds of the clock, which may be one too many. A commit
    /// cannot be ended, so it is left out.
    /// </summary>
    private const string All =
        """
        SELECT p.ID AS id, p.USER AS user, REGEXP_REPLACE(p.HOST, ':[0-9]+$', '') AS host, p.COMMAND AS command,
            LEFT(s.DIGEST_TEXT, 80) AS digest, COALESCE(p.STATE, '') AS state, COALESCE((CAST(me.TIMER_START AS SIGNED)
              - CAST(IF(p.COMMAND = 'Sleep', s.TIMER_END, s.TIMER_START) AS SIGNED)) DIV 1000000000, (p.TIME - 1) * 1000) AS age,
            COALESCE(x.trx_state, '') AS trx_state, COALESCE(x.trx_rows_modified, 0) AS changed,
            COALESCE(e.TIMER_WAIT DIV 1000000000, 0) AS open_for, COALESCE(m.bytes, 0) AS temporary_bytes,
            COALESCE(t.THREAD_OS_ID, 0) AS thread, COALESCE(s.ROWS_SENT, 0) AS sent
          FROM information_schema.PROCESSLIST p
          LEFT JOIN information_schema.INNODB_TRX x ON x.trx_mysql_thread_id = p.ID
          LEFT JOIN (SELECT ID, SUM(SIZE) AS bytes FROM information_schema.INNODB_SESSION_TEMP_TABLESPACES GROUP BY ID) m ON m.ID = p.ID
          LEFT JOIN performance_schema.threads t ON t.PROCESSLIST_ID = p.ID
          LEFT JOIN performance_schema.events_transactions_current e ON e.THREAD_ID = t.THREAD_ID AND e.STATE = 'ACTIVE'
          LEFT JOIN performance_schema.events_statements_current s ON s.THREAD_ID = t.THREAD_ID AND s.NESTING_EVENT_LEVEL = 0
          LEFT JOIN performance_schema.events_statements_current me ON me.THREAD_ID = PS_CURRENT_THREAD_ID() AND me.NESTING_EVENT_LEVEL = 0
          WHERE p.USER NOT IN ('system user', 'event_scheduler', 'unauthenticated user', SUBSTRING_INDEX(USER(), '@', 1))
            AND p.COMMAND <> 'Daemon' AND p.COMMAND NOT LIKE 'Binlog Dump%'
            AND (p.COMMAND <> 'Sleep' OR x.trx_id IS NOT NULL OR m.bytes IS NOT NULL)
          HAVING state NOT LIKE 'Waiting for semi-sync%' AND state <> 'waiting for handler commit'
        """;

    /// <summary>The kernel's id of its thread; 0: performance_schema is off.</summary>
    public long Thread { get; init; }

    /// <summary>Its statement has begun to send rows to the client.</summary>
    public bool SendsRows { get; init; }

    public bool RebuildsTable => State is "copy to tmp table" or "altering table";

    public bool RollsBack => TransactionState == "ROLLING BACK";

    /// <summary>Its statement waits for a lock, a time or its client, and so writes nothing.</summary>
    public bool Waits =>
        TransactionState == "LOCK WAIT"
        || State is "User sleep" or "User lock" or "Sending to client"
        || (State.StartsWith("Waiting for", StringComparison.Ordinal) && State != "Waiting for disk space");

    public static async Task<ImmutableArray<DiskUser>> AllAsync(DbConnection connection) =>
        [.. (await connection.QueryAsync(All)).Select(Of)];

    private static DiskUser Of(Row row) => new(
        ServerSession.Of(row),
        HasStatement: row.Text("command") != "Sleep",
        row.Text("state"),
        row.Text("trx_state"),
        row.Number("changed"),
        row.Number("open_for"),
        row.Number("temporary_bytes"))
    {
        Thread = row.Number("thread"),
        SendsRows = row.Number("sent") > 0,
    };
}
