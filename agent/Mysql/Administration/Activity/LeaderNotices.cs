using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>Finds clients of a leader that operators should know about. It ends none of them.</summary>
public static class LeaderNotices
{
    private const int BlockedSeconds = 3;

    /// <summary>
    /// Only ordinary statements show that a table is blocked: the age of an ALTER that waits includes the time for which it has worked.
    /// </summary>
    private static readonly string Holders =
        $"""
        SELECT DISTINCT b.name AS name, b.waiting AS waiting, t.PROCESSLIST_ID AS id
          FROM (SELECT CONCAT(w.OBJECT_SCHEMA, '.', w.OBJECT_NAME) AS name, COUNT(DISTINCT w.OWNER_THREAD_ID) AS waiting
              FROM performance_schema.metadata_locks w JOIN performance_schema.threads s ON s.THREAD_ID = w.OWNER_THREAD_ID
              WHERE w.OBJECT_TYPE = 'TABLE' AND w.LOCK_STATUS = 'PENDING' GROUP BY name
              HAVING MAX(w.LOCK_TYPE IN ('SHARED_READ', 'SHARED_WRITE') AND s.PROCESSLIST_TIME >= {BlockedSeconds})) b
            JOIN performance_schema.metadata_locks h
              ON h.OBJECT_TYPE = 'TABLE' AND h.LOCK_STATUS = 'GRANTED' AND CONCAT(h.OBJECT_SCHEMA, '.', h.OBJECT_NAME) = b.name
            JOIN performance_schema.threads t ON t.THREAD_ID = h.OWNER_THREAD_ID
          WHERE t.PROCESSLIST_ID IS NOT NULL AND COALESCE(t.PROCESSLIST_STATE, '') <> 'Waiting for table metadata lock'
        """;

    /// <summary>A row of the process list as user@host.</summary>
    public static string NameOf(Row session) => PlainText.OneLine($"{session.Text("user")}@{WithoutPort(session.Text("host"))}");

    /// <summary>A blocked table has a holder and a waiting session that are both busy, so other servers need no query.</summary>
    public static bool MayBlockTable(ImmutableArray<ServerSession> busy) => busy.Length >= 2;

    /// <summary>Null: no table is blocked by one of these sessions.</summary>
    /// <param name="busy">The busy sessions, longest first.</param>
    public static async Task<BlockedTable?> BlockedTableAsync(DbConnection connection, ImmutableArray<ServerSession> busy)
    {
        var held = await connection.QueryAsync(Holders);
        var blocked =
            from session in busy
            join row in held on session.Id equals row.Number("id")
            select new BlockedTable(
                PlainText.OneLine(row.Text("name")),
                row.Number("waiting"),
                session.Id,
                PlainText.OneLine(session.Account),
                PlainText.OneLine(session.Doing));
        return blocked.FirstOrDefault();
    }

    public static Reason EventOf(BlockedTable blocked) =>
        new Reason(EventCodes.TableBlocked, blocked.Describe());

    private static string WithoutPort(string host)
    {
        var colon = host.LastIndexOf(':');
        return colon >= 0 ? host[..colon] : host;
    }
}
