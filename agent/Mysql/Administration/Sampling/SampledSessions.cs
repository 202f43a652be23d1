using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>
/// Reads sessions with their statements. The tables are joined here, because performance_schema visits all threads for each row that it
/// looks up, which is quadratic with thousands of sessions.
/// </summary>
internal static class SampledSessions
{
    public const string Clients =
        """
        NAME IN ('thread/sql/one_connection', 'thread/sql/event_worker') AND PROCESSLIST_USER NOT LIKE 'mysqlha\\_%'
          AND PROCESSLIST_COMMAND NOT LIKE 'Binlog Dump%'
        """;

    public const string Running =
        "(PROCESSLIST_COMMAND IN ('Query', 'Prepare', 'Execute', 'Fetch') OR NAME = 'thread/sql/event_worker')";

    /// <summary>Up to this number, lookups cost less than making a row for each thread.</summary>
    private const int MostLookups = 50;

    /// <summary>MySQL 8.4 has the text of a prepared statement only here, and only while it runs.</summary>
    private const string Threads =
        """
        SELECT THREAD_ID AS thread, PROCESSLIST_ID AS id, PROCESSLIST_USER AS user, PROCESSLIST_HOST AS host, PROCESSLIST_DB AS db,
          PROCESSLIST_STATE AS state, PROCESSLIST_COMMAND = 'Sleep' AS idle,
          IF(PROCESSLIST_COMMAND IN ('Execute', 'Fetch'), PROCESSLIST_INFO, NULL) AS prepared FROM performance_schema.threads
        """;

    private const string Statements =
        """
        SELECT THREAD_ID AS thread, CURRENT_SCHEMA AS db, DIGEST_TEXT AS digest, EVENT_NAME = 'statement/com/Execute' AS executes,
          EVENT_ID AS number,
          IF(END_EVENT_ID IS NULL, COALESCE(TIMER_WAIT, 0) DIV 1000000, 0) AS micros FROM performance_schema.events_statements_current
        """;

    /// <summary>Blocks the thread.</summary>
    /// <param name="condition">For performance_schema.threads.</param>
    public static List<SampledSession> Read(DbConnection connection, string condition)
    {
        var threads = connection.QueryAll($"{Threads} WHERE PROCESSLIST_ID IS NOT NULL AND {condition}")[0];
        if (threads.IsEmpty)
        {
            return [];
        }

        var ids = string.Join(", ", threads.Select(thread => thread.Number("thread")));
        var hint = threads.Length > MostLookups ? "USE INDEX ()" : "";
        var rows = connection.QueryAll($"{Statements} {hint} WHERE THREAD_ID IN ({ids})")[0];
        // The statements of a thread come from the outermost to the innermost.
        var statements = rows.Where(row => row["digest"] is not null || row.Flag("executes")).ToLookup(row => row.Number("thread"));
        var awaitsFollowers = threads.Any(thread => StateOf(thread.Text("state"), awaitsFollowers: false) == TimeIn.Followers);
        return [.. threads.Select(thread => SessionOf(thread, statements[thread.Number("thread")].FirstOrDefault(), awaitsFollowers))];
    }

    /// <param name="awaitsFollowers">One commit waits for the acknowledgement of its group, and the others wait for that one.</param>
    internal static string StateOf(string state, bool awaitsFollowers) => state switch
    {
        _ when state.StartsWith("Waiting for semi-sync", StringComparison.Ordinal) => TimeIn.Followers,
        "waiting for handler commit" => awaitsFollowers ? TimeIn.Followers : TimeIn.Commit,
        "Sending to client" or "Receiving from client" => TimeIn.Client,
        "User sleep" => TimeIn.Sleep,
        "User lock" => TimeIn.NamedLock,
        "Waiting for table flush" => TimeIn.TableLock,
        _ when state.StartsWith("Waiting for", StringComparison.Ordinal) && state.EndsWith(" lock", StringComparison.Ordinal) =>
            TimeIn.TableLock,
        _ => TimeIn.Work,
    };

    private static SampledSession SessionOf(Row thread, Row? statement, bool awaitsFollowers)
    {
        // The session may have gone on between the two queries.
        var prepared = thread["prepared"];
        var digest = prepared is null || statement?.Flag("executes") == true ? statement?["digest"] : null;
        var (text, isPrepared) = digest is null
            ? (StatementText.OfSql(prepared ?? ""), prepared is not null)
            : StatementText.OfDigest(digest);
        return new SampledSession(
            thread.Number("thread"),
            thread.Number("id"),
            thread.Text("user") is "system user" ? "" : thread.Text("user"),
            thread.Text("host"),
            digest is null ? thread["db"] : statement!["db"],
            StatementText.IsProxys(text) ? "" : StatementText.Short(text),
            thread.Text("idle") == "1" ? null : StateOf(thread.Text("state"), awaitsFollowers))
        {
            IsPrepared = isPrepared,
            Number = statement?.Number("number") ?? 0,
            Milliseconds = (statement?.Number("micros") ?? 0) / 1000.0,
        };
    }
}
