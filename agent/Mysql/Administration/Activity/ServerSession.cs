using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Connections;

namespace MySqlHa.Administration;

/// <summary>A client's session.</summary>
/// <param name="Doing">Its statement as MySQL's digest, without values; or that it is idle.</param>
/// <param name="Milliseconds">For how long; if it is idle in a transaction, since that began.</param>
/// <param name="KeepsWritable">SET GLOBAL super_read_only would wait for it.</param>
public sealed record ServerSession(long Id, string Account, string Doing, long Milliseconds, bool KeepsWritable)
{
    private const int Limit = 20;

    /// <summary>The largest commit. All others wait until the followers have received it.</summary>
    private const string LargestCommit =
        $"""
        SELECT {SessionQueries.Columns},
          (SELECT trx_rows_modified FROM information_schema.INNODB_TRX WHERE trx_mysql_thread_id = t.PROCESSLIST_ID) AS changed
          {SessionQueries.OfClients} AND t.PROCESSLIST_STATE IN ('Waiting for semi-sync ACK from replica', 'waiting for handler commit')
          HAVING changed >= 100000 ORDER BY changed DESC LIMIT 1
        """;

    /// <summary>
    /// Readers count too. A dump runs many short statements, so it is known by its transaction or by its locks. Programs that read the
    /// binary log never end, and continue after a restart.
    /// </summary>
    private const string Busy =
        $"""
        SELECT id, user, host, command, digest, GREATEST(age, open_for) AS age FROM (SELECT {SessionQueries.Columns},
            COALESCE((SELECT MAX(TIMER_WAIT) DIV 1000000000 FROM performance_schema.events_transactions_current
              WHERE THREAD_ID = t.THREAD_ID AND STATE = 'ACTIVE' AND COALESCE(XA_STATE, '') <> 'PREPARED'), 0) AS open_for,
            t.THREAD_ID IN (SELECT OWNER_THREAD_ID FROM {MetadataLocks.Granted} h
              WHERE LOCK_TYPE IN ('SHARED_READ_ONLY', 'SHARED_NO_READ_WRITE')
                OR (LOCK_TYPE = 'SHARED' AND OBJECT_TYPE IN ('GLOBAL', 'BACKUP LOCK'))) AS locks
          {SessionQueries.OfClients} AND t.PROCESSLIST_COMMAND NOT LIKE 'Binlog Dump%') c
          WHERE locks OR open_for >= 1000 OR (command <> 'Sleep' AND age >= 1000)
        """;

    private const int LongApplyingMilliseconds = 500;

    /// <summary>A worker that was told to stop has no thread id, but may still roll back. The applier is on until then.</summary>
    private const string Appliers =
        """
        SELECT w.WORKER_ID AS id, TIMESTAMPDIFF(MICROSECOND, w.APPLYING_TRANSACTION_START_APPLY_TIMESTAMP, NOW(6)) DIV 1000 AS age
          FROM performance_schema.replication_applier_status_by_worker w WHERE w.APPLYING_TRANSACTION <> '' AND CONCAT(w.CHANNEL_NAME) IN
            (SELECT CONCAT(CHANNEL_NAME) FROM performance_schema.replication_applier_status WHERE SERVICE_STATE = 'ON')
        """;

    public static ServerSession Of(Row row) => new(
        row.Number("id"),
        $"{row.Text("user")}@{row.Text("host")}",
        row.Text("command") == "Sleep" ? "idle, with locks or a transaction" : StatementOf(row),
        Math.Max(0, row.Number("age")),
        row.Has("keeps_writable") && row.Flag("keeps_writable"));

    /// <summary>The digest, or the command if MySQL has no digest.</summary>
    internal static string StatementOf(Row row) =>
        row.Text("digest") is { Length: > 0 } digest ? digest : row.Text("command");

    /// <summary>
    /// On a writable server: sessions that have written, held locks or been in a transaction for at least this time, longest first.
    /// </summary>
    public static async Task<ImmutableArray<ServerSession>> AtWorkAsync(DbConnection connection, TimeSpan atLeast)
    {
        var rows = await connection.QueryAsync(SessionQueries.ClientsAtWork);
        return Longest(rows.Select(Of).Where(s => s.Milliseconds >= atLeast.TotalMilliseconds));
    }

    /// <summary>
    /// On a leader: applier threads that have been in one transaction for at least this time, or for half a second. A demotion would wait.
    /// Unlike a client's statement, one that is noticed too late cannot be ended.
    /// </summary>
    public static async Task<ImmutableArray<ServerSession>> AppliersAsync(DbConnection connection, TimeSpan atLeast)
    {
        var least = Math.Min(atLeast.TotalMilliseconds, LongApplyingMilliseconds);
        return
        [
            .. from row in await connection.QueryAsync(Appliers)
               let age = row.Number("age")
               where age >= least
               select new ServerSession(row.Number("id"), "the applier", "a long transaction", age, KeepsWritable: true),
        ];
    }

    /// <summary>Sessions that lock tables or the server, or whose statement or transaction is a second old, longest first.</summary>
    public static async Task<ImmutableArray<ServerSession>> BusyAsync(DbConnection connection) =>
        Longest((await connection.QueryAsync(Busy)).Select(Of));

    /// <summary>On a writable server: the session that is committing the most rows, at least 100,000; null: none.</summary>
    public static async Task<(ServerSession Session, long Rows)?> CommittingAsync(DbConnection connection)
    {
        var largest = await connection.QueryAsync(LargestCommit);
        return largest is [var row] ? (Of(row), row.Number("changed")) : null;
    }

    /// <summary>
    /// While SET GLOBAL super_read_only waits in another session: repeatedly ends the sessions that delay it, except commits that wait for
    /// an acknowledgement.
    /// </summary>
    public static async Task<ImmutableArray<ServerSession>> EndWritersAsync(DbConnection connection, Task until)
    {
        var ended = new Dictionary<long, ServerSession>();
        while (!until.IsCompleted)
        {
            var atWork = await AtWorkAsync(connection, TimeSpan.Zero);
            foreach (var writer in atWork.Where(s => s.KeepsWritable && !ended.ContainsKey(s.Id)))
            {
                ended[writer.Id] = writer;
                await Kills.SessionAsync(connection, writer.Id);
            }

            _ = await until.EndsWithinAsync(TimeSpan.FromMilliseconds(50));
        }

        return [.. ended.Values];
    }

    private static ImmutableArray<ServerSession> Longest(IEnumerable<ServerSession> sessions) =>
        [.. sessions.OrderByDescending(session => session.Milliseconds).Take(Limit)];
}
