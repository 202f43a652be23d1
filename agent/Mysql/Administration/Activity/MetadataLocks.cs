namespace MySqlHa.Administration;

/// <summary>Query fragments that find the sessions that hold or wait for a lock on a table or on the server.</summary>
public static class MetadataLocks
{
    /// <summary>
    /// MySQL 8.4 shows an upgraded lock with its first type, so the lock of a plain mysqldump (READ LOCAL) looks like that of any reader.
    /// Therefore a table that stays locked from one statement to the next counts as locked against writers. The statements are read
    /// before the tables, so that the next statement of an ordinary reader is not taken for such a lock.
    /// </summary>
    internal const string Granted =
        """
        (SELECT OWNER_THREAD_ID, OBJECT_TYPE, OBJECT_SCHEMA, OBJECT_NAME, LOCK_TYPE FROM performance_schema.metadata_locks
            WHERE LOCK_STATUS = 'GRANTED'
          UNION ALL SELECT k.OWNER_THREAD_ID, k.OBJECT_TYPE, k.OBJECT_SCHEMA, k.OBJECT_NAME, 'SHARED_READ_ONLY'
            FROM performance_schema.events_statements_current e
              STRAIGHT_JOIN performance_schema.table_handles k USE INDEX () ON k.OWNER_THREAD_ID = e.THREAD_ID
            WHERE e.NESTING_EVENT_LEVEL = 0 AND k.OBJECT_TYPE = 'TABLE' AND k.EXTERNAL_LOCK IS NOT NULL
              AND k.OWNER_EVENT_ID <= COALESCE(e.END_EVENT_ID + 1, e.EVENT_ID))
        """;

    /// <summary>Which granted lock (h) blocks a requested one (w), by MySQL's compatibility table of metadata locks.</summary>
    public const string Conflicts =
        $"""
        performance_schema.metadata_locks w JOIN {Granted} h
            ON h.OBJECT_TYPE = w.OBJECT_TYPE AND h.OBJECT_SCHEMA <=> w.OBJECT_SCHEMA AND h.OBJECT_NAME <=> w.OBJECT_NAME
            WHERE w.LOCK_STATUS = 'PENDING' AND CASE w.LOCK_TYPE
                WHEN 'EXCLUSIVE' THEN TRUE
                WHEN 'SHARED_NO_READ_WRITE' THEN h.LOCK_TYPE NOT IN ('SHARED', 'SHARED_HIGH_PRIO')
                WHEN 'SHARED_NO_WRITE' THEN h.LOCK_TYPE NOT IN ('SHARED', 'SHARED_HIGH_PRIO', 'SHARED_READ', 'SHARED_READ_ONLY')
                WHEN 'INTENTION_EXCLUSIVE' THEN h.LOCK_TYPE IN ('SHARED', 'EXCLUSIVE')
                ELSE h.LOCK_TYPE IN ('SHARED_READ_ONLY', 'SHARED_NO_WRITE', 'SHARED_NO_READ_WRITE', 'EXCLUSIVE') END
        """;
}
