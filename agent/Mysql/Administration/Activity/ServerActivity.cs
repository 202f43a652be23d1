using System.Collections.Immutable;
using System.Data.Common;
using System.Globalization;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>
/// Shows what a server is busy with: running, expensive and slow statements, and sessions that wait for others. Also ends sessions.
/// </summary>
public sealed class ServerActivity
{
    private const int MaxSessions = 50;

    private const string Running =
        $"""
        SELECT {SessionQueries.Columns}, LEFT(s.DIGEST_TEXT, 300) AS text, COUNT(*) OVER () AS n {SessionQueries.OfClients}
          AND t.PROCESSLIST_USER NOT LIKE 'mysqlha\\_%' AND (t.PROCESSLIST_COMMAND IN ('Query', 'Prepare', 'Execute', 'Fetch')
            OR t.PROCESSLIST_ID IN (SELECT trx_mysql_thread_id FROM information_schema.INNODB_TRX))
          ORDER BY age DESC
        """;

    private const string SlowLogSettings =
        """
        SELECT @@global.slow_query_log AND FIND_IN_SET('FILE', @@global.log_output) AND NOT FIND_IN_SET('NONE', @@global.log_output)
          AS enabled, @@global.long_query_time AS threshold, @@global.slow_query_log_file AS path, @@global.datadir AS folder
        """;

    private const string LostKinds =
        """
        SELECT VARIABLE_VALUE AS n FROM performance_schema.global_status
          WHERE VARIABLE_NAME = 'Performance_schema_digest_lost' AND @@performance_schema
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

    private readonly StatementWindow _window = new();
    private Task _windowFree = Task.CompletedTask;
    private long _lost;

    /// <summary>Uses a connection of its own, so that it delays nothing else.</summary>
    public async Task<OperatorAnswer> HandleAsync(ServerAccess access, ServerRequest request, CancellationToken cancellation)
    {
        await using var session = new MysqlSession(access);
        return await session.UseAsync(connection => request switch
        {
            QueriesRequest queries => ReportAsync(connection, queries),
            SlowLogRequest slow => SlowLogAsync(connection, slow),
            KillRequest kill => KillAsync(connection, kill.Session, kill.Stamp),
            _ => throw new InvalidOperationException($"unknown request type {request.GetType().Name}"),
        }, cancellation);
    }

    /// <summary>Call it every few seconds.</summary>
    /// <param name="turns">A period of the <see cref="StatementWindow"/> is over.</param>
    public Task KeepRecentAsync(DbConnection connection, bool turns) => WithWindowAsync(async () =>
    {
        if (await connection.QueryAsync(LostKinds) is not [var lost])
        {
            return default;
        }

        if (turns)
        {
            await _window.TurnAsync(connection);
        }

        if (lost.Number("n") != _lost)
        {
            await _window.MakeRoomAsync(connection);
            _lost = (await connection.RowAsync(LostKinds)).Number("n");
        }

        return default(Nothing);
    });

    /// <summary>What MySQL has counted since the last call; at the first one, since its start.</summary>
    public Task<CountedStatements> TakeCountedAsync(DbConnection connection) => WithWindowAsync(async () =>
    {
        await _window.CollectAsync(connection);
        return _window.Take();
    });

    /// <summary>Keeps one earlier file with the suffix .1. A log outside of the data directory is left to its owner.</summary>
    public static async Task RotateSlowLogAsync(DbConnection connection, long longest)
    {
        var settings = await connection.RowAsync(SlowLogSettings);
        var log = new FileInfo(PathOf(settings));
        var isOurs = log.FullName.StartsWith(settings.Text("folder"), StringComparison.Ordinal);
        if (!settings.Flag("enabled") || !isOurs || (log.Exists && log.Length < longest))
        {
            return;
        }

        if (log.Exists)
        {
            log.MoveTo($"{log.FullName}.1", overwrite: true);
        }

        await connection.ExecuteAsync("FLUSH NO_WRITE_TO_BINLOG SLOW LOGS");
    }

    private static string PathOf(Row settings) =>
        Path.Combine(settings.Text("folder"), settings.Text("path"));

    private static async Task<OperatorAnswer> SlowLogAsync(DbConnection connection, SlowLogRequest asked)
    {
        var settings = await connection.RowAsync(SlowLogSettings);
        var path = PathOf(settings);
        var (entries, more) = SlowLogFile.Newest(path, Math.Clamp(asked.Most, 1, ServerLoad.MaxStatements), asked.Since, asked.Until);
        var threshold = double.Parse(settings.Text("threshold"), CultureInfo.InvariantCulture);
        var text = $"{entries.Count} slow statements";
        return new OperatorAnswer(OperatorOutcome.Done, new Reason(RequestCodes.SlowLog, text))
        {
            SlowLog = new SlowLog(settings.Flag("enabled"), threshold, path, entries, more),
        };
    }

    /// <summary>Runs the work after that of earlier calls.</summary>
    private async Task<T> WithWindowAsync<T>(Func<Task<T>> work)
    {
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var earlier = Interlocked.Exchange(ref _windowFree, done.Task);
        await earlier;
        try
        {
            return await work();
        }
        finally
        {
            done.SetResult();
        }
    }

    private async Task<OperatorAnswer> ReportAsync(DbConnection connection, QueriesRequest asked)
    {
        var server = await connection.RowAsync("SELECT @@performance_schema AS counts");
        if (!server.Flag("counts"))
        {
            return new OperatorAnswer(OperatorOutcome.Refused, new Reason(
                RequestCodes.NotCounted,
                "performance_schema is off on this server, so there are no statistics of statements; remove that from 'settings'"));
        }

        var costs = await WithWindowAsync(async () =>
        {
            await _window.CollectAsync(connection);
            return _window.Report(asked.By, Math.Clamp(asked.Most, 1, ServerLoad.MaxStatements));
        });
        var running = await connection.QueryAsync($"{Running} LIMIT {MaxSessions}");
        var waits = await connection.QueryAsync($"SELECT *, COUNT(*) OVER () AS n FROM ({Waits}) both_kinds LIMIT {MaxSessions}");
        var stamps = await SessionStamps.ReadAsync(connection);
        var blocked = await BlockedAsync(connection, waits, stamps);
        var load = costs with
        {
            Running = [.. running.Select(row => RunningOf(row, stamps))],
            RunningCount = running.IsEmpty ? 0 : running[0].Number("n"),
            Blocked = blocked,
            BlockedCount = waits.Length < MaxSessions ? blocked.Length : waits[0].Number("n"),
        };
        var text = string.Create(
            CultureInfo.InvariantCulture,
            $"{load.Statements.Count} kinds of statements; {load.BlockedCount} sessions wait for another one");
        return new OperatorAnswer(OperatorOutcome.Done, new Reason(RequestCodes.Queries, text)) { Load = load };
    }

    private static SessionView RunningOf(Row row, SessionStamps stamps)
    {
        var command = row.Text("command");
        var doing = command == "Sleep" ? "idle in a transaction" : row["text"] ?? command;
        return SessionOf(row, stamps) with { Doing = doing };
    }

    private static async Task<ImmutableArray<BlockedSession>> BlockedAsync(
        DbConnection connection, ImmutableArray<Row> waits, SessionStamps stamps)
    {
        if (waits.IsEmpty)
        {
            return [];
        }

        var threads = waits.SelectMany(w => new[] { w.Number("waits"), w.Number("blocks") });
        var rows = await connection.QueryAsync(
            $"SELECT t.THREAD_ID AS thread, {SessionQueries.Columns} {SessionQueries.OfAll}"
            + $" WHERE t.THREAD_ID IN ({string.Join(", ", threads.Distinct())})");
        var sessions = rows.ToDictionary(r => r.Number("thread"), r => SessionOf(r, stamps));

        // Sessions that have ended meanwhile block nobody.
        return
        [
            .. from wait in waits
               let waiter = sessions.GetValueOrDefault(wait.Number("waits"))
               let blocker = sessions.GetValueOrDefault(wait.Number("blocks"))
               where waiter is not null && blocker is not null
               orderby waiter.Milliseconds descending
               select new BlockedSession(waiter, blocker, wait.Text("locked")),
        ];
    }

    private static SessionView SessionOf(Row row, SessionStamps stamps) => new(
        row["id"] is null ? 0 : row.Number("id"),
        row["user"] is { Length: > 0 } user ? $"{user}@{row.Text("host")}" : "replication",
        row.Text("command") == "Sleep" ? "idle" : ServerSession.StatementOf(row),
        Math.Max(0, row.Number("age")))
    {
        Stamp = row["id"] is null || row["user"] is null ? null : stamps.Of(row.Number("id"), row.Text("user")),
    };

    private static async Task<OperatorAnswer> KillAsync(DbConnection connection, long id, string? stamp)
    {
        // This works without performance_schema too.
        var query = string.Create(
            CultureInfo.InvariantCulture,
            $"SELECT USER AS user, HOST AS host FROM information_schema.PROCESSLIST WHERE ID = {id}");
        if (await connection.QueryAsync(query) is not [var session])
        {
            return Refused(RequestCodes.NoSession, $"this server has no session {id}");
        }

        var user = session.Text("user");
        if (stamp is not null && stamp != (await SessionStamps.ReadAsync(connection)).Of(id, user))
        {
            return Refused(RequestCodes.NoSession, $"session {id} of this server is not the one that was listed; list the sessions again");
        }

        var who = $"{PlainText.OneLine(user)}@{session.Text("host")}";
        var isServers = user is "system user" or "event_scheduler";
        if (isServers || user.StartsWith("mysqlha", StringComparison.Ordinal))
        {
            return Refused(RequestCodes.NotAClient, $"session {id} ({who}) is the cluster's own; it is left alone");
        }

        await Kills.SessionAsync(connection, id);
        var text = $"session {id} ({who}) was ended; its uncommitted changes are rolled back";
        return new OperatorAnswer(OperatorOutcome.Done, new Reason(ReasonCodes.Killed, text));
    }

    private static OperatorAnswer Refused(ReasonCode code, string text) =>
        new(OperatorOutcome.Refused, new Reason(code, text));
}
