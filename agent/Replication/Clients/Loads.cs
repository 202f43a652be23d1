using System.Collections.Immutable;
using System.Data.Common;
using System.Globalization;
using MySqlHa.Model;

namespace MySqlHa.Replication;

/// <summary>
/// Shows what a server is busy with: its most expensive statements, and sessions that wait for others. Also ends sessions.
/// </summary>
internal static class Loads
{
    private const int MaxWaits = 50;

    private const string SystemSchemas = "mysql|sys|performance_schema|information_schema|mysqlha";

    /// <summary>
    /// Agents query their servers all the time, in sessions without a schema. Clients without a schema name the schema before each table.
    /// </summary>
    private const string OfClients =
        $"""
        DIGEST IS NOT NULL AND IF(SCHEMA_NAME IS NOT NULL, NOT REGEXP_LIKE(SCHEMA_NAME, '^({SystemSchemas})$'),
            REGEXP_LIKE(DIGEST_TEXT, '` [.] `') AND NOT REGEXP_LIKE(DIGEST_TEXT, '`({SystemSchemas})` [.] `'))
        """;

    private const string Waits =
        $"""
        SELECT REQUESTING_THREAD_ID AS waits, BLOCKING_THREAD_ID AS blocks, (SELECT CONCAT(OBJECT_SCHEMA, '.', OBJECT_NAME)
            FROM performance_schema.data_locks l WHERE l.ENGINE_LOCK_ID = d.REQUESTING_ENGINE_LOCK_ID
              AND l.ENGINE = d.ENGINE LIMIT 1) AS locked
          FROM performance_schema.data_lock_waits d
        UNION SELECT w.OWNER_THREAD_ID, h.OWNER_THREAD_ID,
          COALESCE(NULLIF(CONCAT_WS('.', w.OBJECT_SCHEMA, w.OBJECT_NAME), ''), LOWER(w.OBJECT_TYPE))
          FROM {MetadataLocks.Conflicts} AND w.OWNER_THREAD_ID <> h.OWNER_THREAD_ID
        """;

    /// <summary>Uses a connection of its own, so that it delays nothing else.</summary>
    public static async Task<OperatorAnswer> HandleAsync(ServerAccess access, ServerRequest request, CancellationToken cancellation)
    {
        await using var session = new MysqlSession(access);
        return await session.UseAsync(connection => request switch
        {
            QueriesRequest queries => ReportAsync(connection, queries),
            KillRequest kill => KillAsync(connection, kill.Session),
            _ => throw new InvalidOperationException($"unknown request type {request.GetType().Name}"),
        }, cancellation);
    }

    private static async Task<OperatorAnswer> ReportAsync(DbConnection connection, QueriesRequest asked)
    {
        if (!(await connection.RowAsync("SELECT @@performance_schema AS counts")).Flag("counts"))
        {
            return new OperatorAnswer(OperatorOutcome.Refused, new Reason(
                "not-counted",
                "performance_schema is off on this server, so there are no statistics of statements; remove that from 'settings'"));
        }

        var costs = await connection.QueryAsync(Costs(asked.By, Math.Clamp(asked.Most, 1, ServerLoad.MaxStatements)));
        var since = costs is [var any, ..] ? DateTimeOffset.FromUnixTimeSeconds(any.Number("since")) : default(DateTimeOffset?);
        var load = new ServerLoad(since, [.. costs.Select(CostOf)], await BlockedAsync(connection));
        return new OperatorAnswer(OperatorOutcome.Done, new Reason("queries", string.Create(
            CultureInfo.InvariantCulture,
            $"{load.Statements.Count} kinds of statements; {load.Blocked.Count} sessions wait for another one")))
        {
            Load = load,
        };
    }

    private static string Costs(string by, int most) => string.Create(CultureInfo.InvariantCulture,
        $"""
        SELECT SCHEMA_NAME AS `schema`, DIGEST_TEXT AS text, COUNT_STAR AS count, SUM_TIMER_WAIT DIV 1000000 AS total,
          QUANTILE_95 DIV 1000000 AS slow,
            SUM_ROWS_EXAMINED AS examined, SUM_ROWS_SENT AS sent, SUM_ERRORS AS errors, SUM_NO_INDEX_USED AS unindexed,
            SUM(SUM_TIMER_WAIT) OVER () DIV 1000000 AS whole, FLOOR(UNIX_TIMESTAMP(MIN(FIRST_SEEN) OVER ())) AS since
          FROM performance_schema.events_statements_summary_by_digest
          WHERE {OfClients}
          ORDER BY {by switch { "mean" => "AVG_TIMER_WAIT", "count" => "COUNT_STAR", "rows" => "SUM_ROWS_EXAMINED", _ => "SUM_TIMER_WAIT" }}
            DESC LIMIT {most}
        """);

    private static StatementCost CostOf(Row row) => new(
        row["schema"],
        row.Text("text"),
        row.Number("count"),
        row.Number("whole") is > 0 and var whole ? (double)row.Number("total") / whole : 0,
        row.Number("total") / 1000.0,
        row.Number("slow") / 1000.0,
        row.Number("examined"),
        row.Number("sent"),
        row.Number("errors"),
        row.Number("unindexed"));

    private static async Task<ImmutableArray<BlockedSession>> BlockedAsync(DbConnection connection)
    {
        var waits = (await connection.QueryAsync($"SELECT * FROM ({Waits}) both_kinds LIMIT {MaxWaits}")).ToList();
        if (waits.Count == 0)
        {
            return [];
        }

        var threads = waits.SelectMany(w => new[] { w.Number("waits"), w.Number("blocks") }).Distinct();
        var sessions = (await connection.QueryAsync(
            $"SELECT t.THREAD_ID AS thread, {Statements.Sessions} {Statements.OfAll} WHERE t.THREAD_ID IN ({string.Join(", ", threads)})"))
            .ToDictionary(r => r.Number("thread"), SessionOf);

        // Sessions that have ended meanwhile block nobody.
        return
        [
            .. from wait in waits
               let both = (
                   Waits: sessions.GetValueOrDefault(wait.Number("waits")), Blocks: sessions.GetValueOrDefault(wait.Number("blocks")))
               where both.Waits is not null && both.Blocks is not null
               orderby both.Waits.Milliseconds descending
               select new BlockedSession(both.Waits, both.Blocks, wait.Text("locked")),
        ];
    }

    private static SessionView SessionOf(Row row) => new(
        row["id"] is null ? 0 : row.Number("id"),
        row["user"] is { Length: > 0 } user ? $"{user}@{row.Text("host")}" : "replication",
        row.Text("command") == "Sleep" ? "idle" : row.Text("digest") is { Length: > 0 } digest ? digest : row.Text("command"),
        Math.Max(0, row.Number("age")));

    private static async Task<OperatorAnswer> KillAsync(DbConnection connection, long id)
    {
        // This works without performance_schema too.
        if (await connection.QueryAsync(string.Create(
            CultureInfo.InvariantCulture, $"SELECT USER AS user, HOST AS host FROM information_schema.PROCESSLIST WHERE ID = {id}"))
            is not [var session])
        {
            return Refused("no-session", $"this server has no session {id}");
        }

        var who = $"{PlainText.OneLine(session.Text("user"))}@{session.Text("host")}";
        if (session.Text("user") is "system user" or "event_scheduler"
            || session.Text("user").StartsWith("mysqlha", StringComparison.Ordinal))
        {
            return Refused("not-a-client", $"session {id} ({who}) is the cluster's own; it is left alone");
        }

        await Leading.KillAsync(connection, id);
        return new OperatorAnswer(
            OperatorOutcome.Done, new Reason("killed", $"session {id} ({who}) was ended; its uncommitted changes are rolled back"));
    }

    private static OperatorAnswer Refused(string code, string text) => new(OperatorOutcome.Refused, new Reason(code, text));
}
