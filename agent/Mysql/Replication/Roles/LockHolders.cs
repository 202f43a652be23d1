using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;

namespace MySqlHa.Replication;

/// <summary>The sessions that the applier waits for.</summary>
/// <param name="Unknown">The applier waits for a lock, and MySQL names no session that holds it.</param>
public sealed record LockHolders(ImmutableArray<ServerSession> Sessions, bool Unknown)
{
    /// <summary>Prepared XA transactions of readers that were rolled back.</summary>
    public ImmutableArray<string> Branches { get; init; } = [];

    /// <summary>
    /// <c>+ 0</c> keeps MySQL from using the index on THREAD_ID. That crashes it if one worker has ended while another still rolls back.
    /// </summary>
    private const string Appliers =
        """
        SELECT THREAD_ID + 0 FROM performance_schema.replication_applier_status_by_worker WHERE THREAD_ID + 0 > 0
          UNION SELECT THREAD_ID + 0 FROM performance_schema.replication_applier_status_by_coordinator WHERE THREAD_ID + 0 > 0
        """;

    /// <summary>After FLUSH TABLES, the applier waits for sessions that use an old version of the table; these wait for nobody.</summary>
    private const string Blockers =
        $"""
        SELECT DISTINCT {SessionQueries.Columns} {SessionQueries.OfClients} AND t.THREAD_ID IN (
          SELECT h.OWNER_THREAD_ID FROM {MetadataLocks.Conflicts} AND w.OWNER_THREAD_ID IN ({Appliers})
          UNION SELECT BLOCKING_THREAD_ID FROM performance_schema.data_lock_waits WHERE REQUESTING_THREAD_ID IN ({Appliers})
          UNION SELECT u.OWNER_THREAD_ID FROM performance_schema.metadata_locks a
            JOIN performance_schema.threads f ON f.THREAD_ID = a.OWNER_THREAD_ID AND f.PROCESSLIST_STATE = 'Waiting for table flush'
            JOIN performance_schema.metadata_locks u
              ON u.OBJECT_TYPE = 'TABLE' AND u.OBJECT_SCHEMA = a.OBJECT_SCHEMA AND u.OBJECT_NAME = a.OBJECT_NAME
            WHERE a.OBJECT_TYPE = 'TABLE' AND a.OWNER_THREAD_ID IN ({Appliers}))
        """;

    /// <summary>
    /// How many threads of the applier wait for a lock that none of the others holds. Without performance_schema, those that wait for
    /// another one count too.
    /// </summary>
    private const string Waits =
        $"""
        SELECT COUNT(*) AS n FROM information_schema.PROCESSLIST p
          LEFT JOIN information_schema.INNODB_TRX x ON x.trx_mysql_thread_id = p.ID AND x.trx_state = 'LOCK WAIT'
          WHERE p.USER = 'system user'
            AND (p.STATE LIKE 'Waiting for % lock' OR p.STATE = 'Waiting for table flush' OR x.trx_id IS NOT NULL)
            AND p.ID NOT IN (
              SELECT t.PROCESSLIST_ID FROM performance_schema.threads t WHERE t.PROCESSLIST_ID IS NOT NULL AND t.THREAD_ID IN (
                SELECT w.OWNER_THREAD_ID FROM {MetadataLocks.Conflicts} AND w.OWNER_THREAD_ID <> h.OWNER_THREAD_ID
                  AND h.OWNER_THREAD_ID IN ({Appliers})
                UNION SELECT REQUESTING_THREAD_ID FROM performance_schema.data_lock_waits WHERE BLOCKING_THREAD_ID IN ({Appliers})))
        """;

    /// <summary>After a crash, InnoDB rolls unfinished transactions back without a session. A restart would not make that faster.</summary>
    private const string Recovers =
        "SELECT COUNT(*) AS n FROM information_schema.INNODB_TRX WHERE trx_mysql_thread_id = 0 AND trx_state = 'ROLLING BACK'";

    /// <summary>Whether MySQL would name a session that holds a lock.</summary>
    private const string Names =
        """
        SELECT COUNT(*) AS n FROM performance_schema.setup_instruments WHERE NAME = 'wait/lock/metadata/sql/mdl' AND ENABLED = 'YES'
        """;

    /// <summary>Uses what MySQL reports about blocking sessions: locks of tables, global locks, and locks of rows.</summary>
    internal static async Task<LockHolders> OfApplierAsync(DbConnection connection)
    {
        var sessions = await connection.QueryAsync(Blockers);
        if (sessions.Length > 0)
        {
            return new LockHolders([.. sessions.Select(ServerSession.Of)], Unknown: false);
        }

        var waits = await CountsAnyAsync(connection, Waits);
        var isUnknown = waits && !await CountsAnyAsync(connection, Recovers);
        return new LockHolders([], isUnknown);
    }

    /// <summary>
    /// Ends these sessions. If performance_schema is off, MySQL names none. Then all ordinary clients are disconnected, and let in again
    /// when the node leads or follows next. Otherwise a lock without a session is that of a prepared transaction; those that only read are
    /// rolled back.
    /// </summary>
    internal static async Task<LockHolders> EndAsync(DbConnection connection, LoggedBranches logged)
    {
        var found = await OfApplierAsync(connection);
        foreach (var session in found.Sessions)
        {
            await Kills.SessionAsync(connection, session.Id);
        }

        if (!found.Unknown)
        {
            return found;
        }

        if (!await CountsAnyAsync(connection, Names))
        {
            await connection.ExecuteAsync(Statements.CloseToClients);
        }

        var ended = await PreparedBranches.EndReadersAsync(connection, logged);
        return ended.IsEmpty ? found : found with { Unknown = false, Branches = ended };
    }

    private static async Task<bool> CountsAnyAsync(DbConnection connection, string query) =>
        (await connection.RowAsync(query)).Number("n") > 0;
}
