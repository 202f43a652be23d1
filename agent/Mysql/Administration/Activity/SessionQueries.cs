namespace MySqlHa.Administration;

/// <summary>Queries, and parts of queries, about clients' sessions.</summary>
public static class SessionQueries
{
    /// <summary>
    /// What may be shown about clients' sessions. A statement's digest contains no values. Times are relative to the start of this
    /// statement; those of an idle session count from the end of its last statement.
    /// </summary>
    public const string Columns =
        """
        t.PROCESSLIST_ID AS id, t.PROCESSLIST_USER AS user, COALESCE(t.PROCESSLIST_HOST, '') AS host, t.PROCESSLIST_COMMAND AS command,
          LEFT(s.DIGEST_TEXT, 80) AS digest, COALESCE((CAST(me.TIMER_START AS SIGNED)
            - CAST(IF(t.PROCESSLIST_COMMAND = 'Sleep', s.TIMER_END, s.TIMER_START) AS SIGNED)) DIV 1000000000, t.PROCESSLIST_TIME * 1000,
              0) AS age
        """;

    internal const string OfAll =
        """
        FROM performance_schema.threads t
          LEFT JOIN performance_schema.events_statements_current s ON s.THREAD_ID = t.THREAD_ID AND s.NESTING_EVENT_LEVEL = 0
          LEFT JOIN performance_schema.events_statements_current me ON me.THREAD_ID = PS_CURRENT_THREAD_ID() AND me.NESTING_EVENT_LEVEL = 0
        """;

    public const string OfClients =
        $"{OfAll} WHERE t.PROCESSLIST_USER <> SUBSTRING_INDEX(USER(), '@', 1) AND t.NAME LIKE '%one_connection'";

    /// <summary>
    /// Clients' sessions that write, hold table locks, or are in a transaction that has written or locked something. SET GLOBAL
    /// super_read_only waits for those that intend to write. Commits that only wait for their acknowledgement are left out.
    /// </summary>
    internal const string ClientsAtWork =
        $"""
        SELECT * FROM (SELECT {Columns}, COALESCE(t.PROCESSLIST_STATE, '') AS state,
            t.THREAD_ID IN (SELECT OWNER_THREAD_ID FROM performance_schema.metadata_locks
              WHERE OBJECT_TYPE = 'GLOBAL' AND LOCK_TYPE = 'INTENTION_EXCLUSIVE' AND LOCK_STATUS = 'GRANTED') AS keeps_writable,
            t.THREAD_ID IN (SELECT OWNER_THREAD_ID FROM {MetadataLocks.Granted} h
              WHERE LOCK_TYPE IN ('SHARED_READ_ONLY', 'SHARED_NO_READ_WRITE')) AS locks,
            t.PROCESSLIST_ID IN (SELECT trx_mysql_thread_id FROM information_schema.INNODB_TRX
              WHERE trx_rows_modified + trx_rows_locked > 0) AS in_transaction
          {OfClients}) c
          WHERE (keeps_writable OR locks OR in_transaction) AND state NOT LIKE 'Waiting for semi-sync%'
            AND state <> 'waiting for handler commit'
        """;
}
