using System.Globalization;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>
/// The SQL that reads and changes a server's role: status, receiving, leading, cloning. Some statements contain passwords, so none is
/// logged.
/// </summary>
public static class Statements
{
    internal const string LockName = "mysqlha";

    // -- the effects lock ---------------------------------------------------------------------------------------------

    internal const string LockHolder = $"SELECT CONNECTION_ID() AS me, IS_USED_LOCK('{LockName}') AS holder";

    internal const string TakeLock = $"SELECT GET_LOCK('{LockName}', 5) AS taken";

    /// <summary>Other accounts' sessions that hold the lock or wait for it.</summary>
    internal const string LockContenders =
        $"""
        SELECT t.PROCESSLIST_ID AS id FROM performance_schema.metadata_locks l
          JOIN performance_schema.threads t ON t.THREAD_ID = l.OWNER_THREAD_ID
          WHERE l.OBJECT_TYPE = 'USER LEVEL LOCK' AND l.OBJECT_NAME = '{LockName}'
            AND t.PROCESSLIST_USER <> SUBSTRING_INDEX(USER(), '@', 1)
        """;

    // -- status -------------------------------------------------------------------------------------------------------

    /// <summary>
    /// The probe: one round trip, six results. (Drivers read CHAR(36) as a Guid and fail on an empty one, so a space is appended.) No
    /// statement here takes a lock that a waiting commit, a hanging super_read_only or a hanging STOP REPLICA holds (SHOW BINARY LOG STATUS
    /// would).
    /// </summary>
    internal const string Probe = ServerState + ReceiverState + ApplierState + Sets;

    /// <summary>The same for a server without a source, at half the cost.</summary>
    internal const string ProbeWithoutChannel = ServerState + Sets;

    /// <summary>The same for a follower whose applier has nothing to do, without the costly join of its workers.</summary>
    internal const string ProbeAtRest = ServerState + ReceiverState + ApplierSwitch + Sets;

    private const string ApplierSwitch =
        "SELECT SERVICE_STATE AS state FROM performance_schema.replication_applier_status WHERE CHANNEL_NAME = '';";

    private const string ServerState =
        """
        SELECT @@global.server_uuid AS server_uuid, @@global.version AS version, @@global.super_read_only AS super_read_only,
          @@global.read_only AS read_only, @@global.offline_mode AS offline_mode, @@global.gtid_purged AS gtid_purged,
          @@global.rpl_semi_sync_source_enabled AS source_enabled, @@global.rpl_semi_sync_source_wait_for_replica_count AS wait_count,
          @@global.rpl_semi_sync_replica_enabled AS replica_enabled, @@global.gtid_owned AS gtid_owned,
          @@global.character_set_server AS character_set, @@global.collation_server AS collation, @@global.innodb_page_size AS page_size,
          @@global.innodb_data_file_path AS data_file_path, @@global.lower_case_table_names AS lower_case,
          @@global.max_allowed_packet AS max_packet,
          (SELECT CONCAT(COUNT(*), ' ', HEX(COALESCE(BIT_XOR(CRC32(CONCAT_WS(' ', slot, epoch, written_at))), 0)))
            FROM mysqlha.marker) AS markers;
        SELECT LOWER(VARIABLE_NAME) AS name, VARIABLE_VALUE AS value,
          IF(VARIABLE_NAME = 'Rpl_semi_sync_source_wait_sessions' AND VARIABLE_VALUE <> '0',
            (SELECT COUNT(*) FROM performance_schema.metadata_locks
              WHERE OBJECT_TYPE = 'ACL CACHE' AND LOCK_TYPE = 'EXCLUSIVE' AND LOCK_STATUS = 'GRANTED'), 0) AS logins_wait
          FROM performance_schema.global_status WHERE VARIABLE_NAME IN
          ('Rpl_semi_sync_source_status', 'Rpl_semi_sync_source_clients', 'Rpl_semi_sync_source_wait_sessions',
           'Rpl_semi_sync_replica_status', 'Threads_connected', 'Innodb_buffer_pool_load_status');

        """;

    private const string ReceiverState =
        """
        SELECT c.HOST AS host, c.PORT AS port, c.USER AS user, CONCAT(s.SOURCE_UUID, ' ') AS source_uuid, s.SERVICE_STATE AS state,
          s.LAST_ERROR_NUMBER AS error_number, s.LAST_ERROR_MESSAGE AS error_text,
          TIMESTAMPDIFF(SECOND, '2000-01-01', s.LAST_QUEUED_TRANSACTION_START_QUEUE_TIMESTAMP) AS queued_at, TIMESTAMPDIFF(
            MICROSECOND, s.LAST_QUEUED_TRANSACTION_IMMEDIATE_COMMIT_TIMESTAMP,
              s.LAST_QUEUED_TRANSACTION_START_QUEUE_TIMESTAMP) AS queued_after
          FROM performance_schema.replication_connection_configuration c
          JOIN performance_schema.replication_connection_status s USING (CHANNEL_NAME) WHERE CHANNEL_NAME = '';

        """;

    private const string ApplierState =
        """
        SELECT a.SERVICE_STATE AS state, COALESCE(NULLIF(w.error_number, 0), c.LAST_ERROR_NUMBER, 0) AS error_number,
          COALESCE(NULLIF(w.error_text, ''), c.LAST_ERROR_MESSAGE, '') AS error_text,
          TIMESTAMPDIFF(MICROSECOND, c.PROCESSING_TRANSACTION_IMMEDIATE_COMMIT_TIMESTAMP, NOW(6)) AS queued_age,
          w.applying_age, w.applied_age, w.working_for, IF(w.applying_age > 1000000,
            (SELECT CONCAT(COALESCE(PROCESSLIST_TIME, 0), '\0', COALESCE(PROCESSLIST_DB, ''), '\0', PROCESSLIST_INFO)
            FROM performance_schema.threads WHERE NAME = 'thread/sql/replica_worker'
              AND PROCESSLIST_INFO NOT IN ('BEGIN', 'COMMIT') LIMIT 1), NULL) AS applying
          FROM performance_schema.replication_applier_status a
          LEFT JOIN performance_schema.replication_applier_status_by_coordinator c USING (CHANNEL_NAME)
          LEFT JOIN (SELECT CHANNEL_NAME, MAX(IF(LAST_ERROR_NUMBER = 3030, 0, LAST_ERROR_NUMBER)) AS error_number,
              MAX(IF(LAST_ERROR_NUMBER = 3030, '', LAST_ERROR_MESSAGE)) AS error_text, -- 3030: it stopped for the error of another worker
              MAX(TIMESTAMPDIFF(MICROSECOND, APPLYING_TRANSACTION_IMMEDIATE_COMMIT_TIMESTAMP, NOW(6))) AS applying_age,
              MAX(TIMESTAMPDIFF(MICROSECOND, APPLYING_TRANSACTION_START_APPLY_TIMESTAMP, NOW(6))) AS working_for,
              MIN(TIMESTAMPDIFF(MICROSECOND, LAST_APPLIED_TRANSACTION_IMMEDIATE_COMMIT_TIMESTAMP, NOW(6))) AS applied_age
            FROM performance_schema.replication_applier_status_by_worker WHERE CHANNEL_NAME = ''
            GROUP BY CHANNEL_NAME) w USING (CHANNEL_NAME)
          WHERE CHANNEL_NAME = '';

        """;

    /// <summary>
    /// The transactions that the server holds. Received ones are read first, so a transaction that is applied in between is in both sets,
    /// and not in neither.
    /// </summary>
    internal const string Sets =
        """
        SELECT RECEIVED_TRANSACTION_SET AS received FROM performance_schema.replication_connection_status WHERE CHANNEL_NAME = '';
        SELECT @@global.gtid_executed AS executed
        """;

    internal const string Channel =
        """
        SELECT c.HOST AS host, c.PORT AS port, c.USER AS user, c.NETWORK_INTERFACE AS bind, c.AUTO_POSITION AS auto_position,
          c.SSL_ALLOWED AS tls, c.CONNECTION_RETRY_INTERVAL AS retry, s.SERVICE_STATE AS receiver, a.SERVICE_STATE AS applier,
          s.LAST_ERROR_NUMBER AS error_number, s.LAST_ERROR_MESSAGE AS error_text, i.User_password AS password,
          c.SSL_CA_FILE AS authority, c.SSL_VERIFY_SERVER_CERTIFICATE AS verifies_address
          FROM performance_schema.replication_connection_configuration c
          JOIN performance_schema.replication_connection_status s USING (CHANNEL_NAME)
          JOIN performance_schema.replication_applier_status a USING (CHANNEL_NAME)
          LEFT JOIN mysql.slave_master_info i ON i.Channel_name = c.CHANNEL_NAME WHERE c.CHANNEL_NAME = ''
        """;

    /// <summary>Reads global_status only once, because MySQL collects all counters of all sessions each time.</summary>
    internal const string SemiSync =
        """
        SELECT @@global.rpl_semi_sync_source_enabled AS source_enabled, @@global.rpl_semi_sync_source_wait_for_replica_count AS wait_count,
          @@global.rpl_semi_sync_source_timeout AS timeout, @@global.rpl_semi_sync_source_wait_no_replica AS wait_no_replica,
          @@global.rpl_semi_sync_source_wait_point AS wait_point, @@global.rpl_semi_sync_replica_enabled AS replica_enabled,
          @@global.super_read_only AS super_read_only, @@global.read_only AS read_only,
          MAX(IF(VARIABLE_NAME = 'Rpl_semi_sync_source_wait_sessions', VARIABLE_VALUE, NULL)) AS wait_sessions,
          MAX(IF(VARIABLE_NAME = 'Rpl_semi_sync_source_status', VARIABLE_VALUE, NULL)) AS source_status,
          MAX(IF(VARIABLE_NAME = 'Rpl_semi_sync_replica_status', VARIABLE_VALUE, NULL)) AS replica_status
          FROM performance_schema.global_status WHERE VARIABLE_NAME LIKE 'Rpl_semi_sync%'
        """;

    // -- receiving ----------------------------------------------------------------------------------------------------

    /// <summary>Sent alone, never after STOP SQL_THREAD, which may hang.</summary>
    internal const string StopReceiver = "STOP REPLICA IO_THREAD FOR CHANNEL ''";

    internal const string Receiver =
        """
        SELECT SERVICE_STATE AS receiver, LAST_ERROR_NUMBER AS error_number FROM performance_schema.replication_connection_status
          WHERE CHANNEL_NAME = ''
        """;

    /// <summary>
    /// The password is in this statement, so the server does not store it; otherwise dumps, clones and backups would contain it. The
    /// receiver uses it for reconnects too.
    /// </summary>
    internal static string StartReceiver(FollowOrder order) =>
        $"START REPLICA IO_THREAD USER = {Sql.Quoted(order.User)} PASSWORD = {Sql.Quoted(order.Password)} FOR CHANNEL ''";

    internal const string StopApplier = "STOP REPLICA SQL_THREAD FOR CHANNEL ''";

    /// <summary>The applier's coordinator thread, if it or a worker is in the middle of a transaction.</summary>
    internal const string ApplierAtWork =
        """
        SELECT t.PROCESSLIST_ID AS id FROM performance_schema.replication_applier_status_by_coordinator c
          JOIN performance_schema.threads t ON t.THREAD_ID = c.THREAD_ID + 0 WHERE c.CHANNEL_NAME = '' AND (c.PROCESSING_TRANSACTION <> ''
            OR EXISTS (SELECT 1 FROM performance_schema.replication_applier_status_by_worker w
              WHERE w.CHANNEL_NAME = '' AND w.APPLYING_TRANSACTION <> ''))
        """;

    public const string StartApplier = "START REPLICA SQL_THREAD FOR CHANNEL ''";

    public static string ApplyUntil(GtidSet set) =>
        $"START REPLICA SQL_THREAD UNTIL SQL_AFTER_GTIDS = {Sql.Quoted(set.ToString())} FOR CHANNEL ''";

    internal const string ForgetSource = "RESET REPLICA ALL FOR CHANNEL ''";

    /// <summary>
    /// Needs both threads off, and deletes the relay log, which must be fully applied. With GTID_ONLY the applier does not write its
    /// position into a table for each transaction, which is a sixth of its work. After a restart it begins with the oldest relay log, and
    /// skips what is applied. GTID_ONLY requires that the source logs rows only (<see cref="FollowOrder.RowsOnly"/>).
    /// </summary>
    internal static string Follow(FollowOrder order)
    {
        var rowsOnly = order.RowsOnly ? 1 : 0;
        return $"{Source(order)}, SOURCE_AUTO_POSITION = 1,"
            + $" REQUIRE_ROW_FORMAT = {rowsOnly}, GTID_ONLY = {rowsOnly} FOR CHANNEL ''";
    }

    /// <summary>Keeps the relay log only while the applier runs. Otherwise MySQL deletes transactions that are not applied yet.</summary>
    internal static string MoveTo(FollowOrder order) => $"{Source(order)} FOR CHANNEL ''";

    private static string Source(FollowOrder order) => string.Create(
        CultureInfo.InvariantCulture,
        $"""
        CHANGE REPLICATION SOURCE TO SOURCE_HOST = {Sql.Quoted(order.Host)}, SOURCE_PORT = {order.Port},
          SOURCE_USER = {Sql.Quoted(order.User)}, SOURCE_PASSWORD = '',
          SOURCE_BIND = {Sql.Quoted(order.BindAddress)}, SOURCE_SSL = 1, GET_SOURCE_PUBLIC_KEY = 1,
          SOURCE_SSL_CA = {Sql.Quoted(order.Check.AuthorityFile)}, SOURCE_SSL_VERIFY_SERVER_CERT = {(order.Check.VerifiesAddress ? 1 : 0)},
          SOURCE_CONNECT_RETRY = 1, SOURCE_RETRY_COUNT = 1000000000, SOURCE_HEARTBEAT_PERIOD = 0.5
        """);

    internal static string AcknowledgeAsReplica(bool on) =>
        $"SET GLOBAL rpl_semi_sync_replica_enabled = {OnOrOff(on)}";

    private static string OnOrOff(bool on) => on ? "ON" : "OFF";

    // -- leading ------------------------------------------------------------------------------------------------------

    internal static string RequireAcknowledgements(int count) => string.Create(
        CultureInfo.InvariantCulture,
        $"""
        SET GLOBAL rpl_semi_sync_source_wait_for_replica_count = {count}, GLOBAL rpl_semi_sync_source_timeout = {uint.MaxValue},
          GLOBAL rpl_semi_sync_source_wait_no_replica = ON, GLOBAL rpl_semi_sync_source_wait_point = AFTER_SYNC,
          GLOBAL rpl_semi_sync_source_enabled = ON
        """);

    internal const string RequireNoAcknowledgement = "SET GLOBAL rpl_semi_sync_source_enabled = OFF";

    /// <summary>Stops the receiver, then reads the receiver's state, <see cref="ApplierAtWork"/> and <see cref="Sets"/>.</summary>
    internal const string EndReceiving = $"{StopReceiver}; {Receiver}; {ApplierAtWork}; {Sets}";

    /// <summary>
    /// Sets W (0: it is set already) and makes the server writable, then reads <see cref="SemiSync"/>. The check and the change are one
    /// statement: without the lock, or with another W, the server stays read-only. (read_only = 0 also clears super_read_only.)
    /// </summary>
    /// <param name="readOnly">Only super_read_only is switched off.</param>
    internal static string Open(int count, bool readOnly = false) => string.Create(
        CultureInfo.InvariantCulture,
        $"""
        {(count > 0 ? $"{RequireAcknowledgements(count)};" : "")}
        SELECT @@global.read_only AS was_read_only;
        SET GLOBAL {(readOnly ? "read_only = ON, GLOBAL super_read_only" : "read_only")} = IF(IS_USED_LOCK('{LockName}') = CONNECTION_ID()
          AND ({count} = 0 OR (@@global.rpl_semi_sync_source_enabled AND @@global.rpl_semi_sync_source_wait_for_replica_count = {count})),
            0, 1);
        {SemiSync}
        """);

    internal static string DelayCommits(int microseconds) =>
        string.Create(CultureInfo.InvariantCulture, $"SET GLOBAL binlog_group_commit_sync_delay = {microseconds}");

    /// <summary>Without LOCAL, it would be written to the binary log, even by a read-only server.</summary>
    internal const string ReopenErrorLog = "FLUSH LOCAL ERROR LOGS";

    public const string RotateLogs = "FLUSH BINARY LOGS";

    public static string PurgeLogs(string firstToKeep) => $"PURGE BINARY LOGS TO {Sql.Quoted(firstToKeep)}";

    /// <summary>
    /// Other accounts' sessions that block all commits (FLUSH TABLES WITH READ LOCK), or that wait to make the server read-only.
    /// </summary>
    internal const string GlobalReadLocks =
        """
        SELECT t.PROCESSLIST_ID AS id FROM performance_schema.metadata_locks l
          JOIN performance_schema.threads t ON t.THREAD_ID = l.OWNER_THREAD_ID
          WHERE l.OBJECT_TYPE = 'GLOBAL' AND l.LOCK_TYPE = 'SHARED' AND l.LOCK_DURATION = 'EXPLICIT' AND l.LOCK_STATUS = 'GRANTED'
            AND t.PROCESSLIST_USER <> SUBSTRING_INDEX(USER(), '@', 1)
        """;

    public const string CloseToWrites = "SET GLOBAL super_read_only = ON";

    internal const string OpenToClientsIfLocked = $"SET GLOBAL offline_mode = IF(IS_USED_LOCK('{LockName}') = CONNECTION_ID(), 0, 1)";

    internal const string OfflineMode = "SELECT @@global.offline_mode AS offline_mode";

    public const string CloseToClients = "SET GLOBAL offline_mode = ON";

    public static string EventScheduler(bool on) => $"SET GLOBAL event_scheduler = {OnOrOff(on)}";

    /// <summary>Each pending marker needs a row of its own, because its row is locked until it is acknowledged.</summary>
    internal static string Marker(int slot, long epoch) => string.Create(
        CultureInfo.InvariantCulture,
        $"REPLACE INTO mysqlha.marker (slot, epoch, written_at) VALUES ({slot}, {epoch}, UTC_TIMESTAMP(6))");

    /// <summary>Sessions in the middle of an XA transaction: super_read_only refuses COMMIT, but not XA PREPARE.</summary>
    public const string WithinXa =
        """
        SELECT t.PROCESSLIST_ID AS id FROM performance_schema.events_transactions_current e
          JOIN performance_schema.threads t USING (THREAD_ID)
          WHERE e.STATE = 'ACTIVE' AND e.XA_STATE IN ('ACTIVE', 'IDLE') AND t.PROCESSLIST_ID IS NOT NULL
        """;

    /// <summary>Whether <see cref="WithinXa"/> finds them. performance_schema, or this part of it, may be off.</summary>
    public const string SeesXa =
        """
        SELECT COUNT(*) = 4 AS sees FROM (
          SELECT NAME FROM performance_schema.setup_consumers
            WHERE ENABLED = 'YES' AND NAME IN ('global_instrumentation', 'thread_instrumentation', 'events_transactions_current')
          UNION ALL SELECT NAME FROM performance_schema.setup_instruments WHERE ENABLED = 'YES' AND NAME = 'transaction') n
        """;

    /// <summary>All clients' sessions, without those of followers and those that roll back. Works without performance_schema.</summary>
    public const string Clients =
        """
        SELECT ID AS id FROM information_schema.PROCESSLIST WHERE USER NOT IN ('system user', 'event_scheduler', 'unauthenticated user')
          AND USER <> SUBSTRING_INDEX(USER(), '@', 1) AND COMMAND <> 'Daemon' AND COMMAND NOT LIKE 'Binlog Dump%'
          AND ID NOT IN (SELECT trx_mysql_thread_id FROM information_schema.INNODB_TRX WHERE trx_state = 'ROLLING BACK')
        """;

    // -- transactions that a server wrote while another one led ----------------------------------------------------------

    /// <summary>Commits a transaction under the GTID that another server gave it. If this server has it already, it is skipped.</summary>
    /// <param name="gtid">Such as <c>uuid:7</c>.</param>
    /// <param name="statement">Null: it changes nothing.</param>
    public static string WithGtid(string gtid, string? statement) =>
        $"SET SESSION gtid_next = {Sql.Quoted(gtid)}; {statement ?? "BEGIN; COMMIT"}; {AutomaticGtids}";

    internal const string AutomaticGtids = "SET SESSION gtid_next = 'AUTOMATIC'";

    /// <summary>Where the applier stopped because an XA transaction is unknown (1397): it has already ended here.</summary>
    internal const string UnknownBranch =
        """
        SELECT APPLYING_TRANSACTION AS gtid, LAST_ERROR_MESSAGE AS error_text FROM performance_schema.replication_applier_status_by_worker
          WHERE CHANNEL_NAME = '' AND LAST_ERROR_NUMBER = 1397
        """;

    public const string Schemas = "SELECT SCHEMA_NAME AS name FROM information_schema.SCHEMATA";

    // -- accounts of other nodes --------------------------------------------------------------------------------------

    /// <summary>performance_schema.processlist is faster for the server, but empty if performance_schema is off.</summary>
    private const string AllSessions =
        """
        (SELECT ID, USER, COMMAND FROM performance_schema.processlist
          UNION ALL SELECT ID, USER, COMMAND FROM information_schema.PROCESSLIST WHERE NOT @@global.performance_schema) s
        """;

    internal static string SessionsOf(IEnumerable<string> users) =>
        $"SELECT ID AS id FROM {AllSessions} WHERE USER IN ({string.Join(", ", users.Select(Sql.Quoted))})";

    // -- cloning ------------------------------------------------------------------------------------------------------

    internal static string AllowDonor(string host, int port) =>
        string.Create(CultureInfo.InvariantCulture, $"SET GLOBAL clone_valid_donor_list = {Sql.Quoted($"{host}:{port}")}");

    internal static string VerifyDonor(PeerCheck check) => $"SET GLOBAL clone_ssl_ca = {Sql.Quoted(check.AuthorityFile)}";

    /// <summary>For operations that only the agent may do, such as CLONE and changes of accounts. read_only stays on.</summary>
    internal const string OpenToAgentIfLocked = $"SET GLOBAL super_read_only = IF(IS_USED_LOCK('{LockName}') = CONNECTION_ID(), 0, 1)";

    internal static string Clone(CloneOrder order) => string.Create(
        CultureInfo.InvariantCulture,
        $"""
        CLONE INSTANCE FROM {Sql.Quoted(order.User)}@{Sql.Quoted(order.DonorHost)}:{order.DonorPort}
          IDENTIFIED BY {Sql.Quoted(order.Password)} REQUIRE SSL
        """);

    /// <summary>
    /// No session can hold a lock any more, but a prepared XA transaction can. The next attempt begins with an empty directory.
    /// </summary>
    internal const string LimitLockWait = "SET SESSION lock_wait_timeout = 20";

    /// <summary>All sessions except the agent's, whatever their rights.</summary>
    internal const string OtherSessions =
        $"""
        SELECT ID AS id FROM {AllSessions} WHERE USER NOT IN ('system user', 'event_scheduler', 'unauthenticated user')
          AND USER <> SUBSTRING_INDEX(USER(), '@', 1) AND COMMAND <> 'Daemon'
        """;

    /// <summary>When the last clone began to delete old data; none: it did not get that far.</summary>
    internal const string DataDropped =
        "SELECT COALESCE(MAX(BEGIN_TIME), '') AS began FROM performance_schema.clone_progress WHERE STAGE = 'DROP DATA'";

    internal const string CloneProgress =
        """
        SELECT STAGE AS stage, STATE AS state, ESTIMATE AS estimate, DATA AS done FROM performance_schema.clone_progress
          WHERE BEGIN_TIME IS NOT NULL ORDER BY BEGIN_TIME
        """;

    internal static string WaitFor(GtidSet set, TimeSpan most) => string.Create(
        CultureInfo.InvariantCulture,
        $"SELECT WAIT_FOR_EXECUTED_GTID_SET({Sql.Quoted(set.ToString())}, {most.TotalSeconds:0.000}) AS late");
}
