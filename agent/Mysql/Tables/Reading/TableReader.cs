using System.Collections.Immutable;
using System.Data.Common;
using System.Diagnostics;
using System.Text;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Tables;

/// <summary>
/// Reads users' tables on one server, for every kind of comparison. Its session is never opened a second time, because a snapshot or a lock
/// would be gone. Methods throw what <see cref="Outcomes"/> handles.
/// </summary>
public sealed class TableReader : IAsyncDisposable
{
    /// <summary>The largest number of rows in a range, which limits the memory of a comparison.</summary>
    public const long MaxRows = 20_000;

    /// <summary>Accepts every value that a table may hold.</summary>
    public const string SqlMode = "NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES";

    /// <summary>
    /// With these, values and definitions read the same on every server. MySQL's cache of sizes and counters may be a day old, and costs a
    /// commit for each table.
    /// </summary>
    public const string Settings =
        $"SET SESSION time_zone = '+00:00', sql_mode = '{SqlMode}', lock_wait_timeout = 60, wait_timeout = 7200, long_query_time = 3600,"
        + " net_write_timeout = 600, range_optimizer_max_mem_size = 0, sql_quote_show_create = ON, information_schema_stats_expiry = 0"
        + " /*!80030 , show_gipk_in_create_table_and_information_schema = ON */";

    /// <summary>MySQL's error for a table without a key that could not be read in time.</summary>
    public const int TookTooLong = 3024;

    /// <summary>The target duration of a range. An ALTER TABLE waits for at most one.</summary>
    private static readonly TimeSpan RangeTime = TimeSpan.FromMilliseconds(100);

    private readonly ServerAccess _access;
    private readonly MysqlSession _session;
    private readonly CancellationToken _cancellation;
    private long _id;
    private bool _inSnapshot;

    public TableReader(ServerAccess access, CancellationToken cancellation)
    {
        _access = access;
        _cancellation = cancellation;
        _session = new MysqlSession(access) { OnOpen = OpenAsync };
    }

    /// <summary>A table without a key is read for a minute at most.</summary>
    public bool LimitsScans { get; init; } = true;

    /// <summary>A long read for which DDL waits ends the session, with a <see cref="YieldedException"/>.</summary>
    public bool Yields { get; init; }

    /// <summary>Whether an object, or its schema, column or index, was changed, dropped or locked since its shape was read.</summary>
    public static bool IsAltered(Exception e) => e is DbException error
        ? MysqlDriver.ErrorNumber(error) is 1412 or 1146 or 1205 or 1213 or 1054 or 1049 or 1176 or 1305 or 1347 or 1360 or 1539
        : e is YieldedException or LockedOutException;

    /// <summary>The size of the next range, after one of this size took this long.</summary>
    public static long NextRows(long rows, TimeSpan took)
    {
        var ideal = (long)(rows * (RangeTime / took));
        var least = Math.Max(16, rows / 4);
        var most = Math.Clamp(rows * 4, 16, MaxRows);
        return Math.Clamp(ideal, least, most);
    }

    /// <summary>
    /// In a snapshot, a table would stay locked against ALTER TABLE until the end; a rollback to a savepoint releases it.
    /// </summary>
    public Task<T> UseAsync<T>(Func<DbConnection, Task<T>> work) => _session.UseAsync(async connection =>
    {
        try
        {
            return await work(connection);
        }
        finally
        {
            if (_inSnapshot && connection.State == System.Data.ConnectionState.Open)
            {
                await connection.ExecuteAsync("ROLLBACK TO SAVEPOINT mysqlha");
            }
        }
    }, _cancellation);

    /// <summary>Like <see cref="UseAsync"/>, for a read whose time depends on the rows of this table.</summary>
    public async Task<T> ScanAsync<T>(TableName table, Func<DbConnection, Task<T>> read)
    {
        if (!Yields)
        {
            return await UseAsync(read);
        }

        var watch = await NewWatchAsync();
        return await watch.RunAsync(() => UseAsync(read), aside => watch.HoldsUpAsync(aside, table));
    }

    /// <summary>Runs work that uses this session. Soon after the limit, it ends with a <see cref="YieldedException"/>.</summary>
    internal async Task<T> WithinAsync<T>(TimeSpan limit, Func<Task<T>> work)
    {
        var watch = await NewWatchAsync();
        var begun = Stopwatch.GetTimestamp();
        return await watch.RunAsync(work, _ => Task.FromResult(Stopwatch.GetElapsedTime(begun) > limit));
    }

    /// <summary>Returns the rows of the last statement that has any.</summary>
    public Task<ImmutableArray<Row>> RunAsync(string sql) =>
        UseAsync(async connection => (await connection.QueryAllAsync(sql))[^1]);

    /// <summary>From now on, tables are read as they are at this moment.</summary>
    /// <param name="before">Statements for the same round trip, with their semicolons, like <paramref name="after"/>.</param>
    public async Task<ImmutableArray<Row>> BeginSnapshotAsync(string before = "", string after = "")
    {
        var end = _inSnapshot ? "COMMIT;" : "";
        _inSnapshot = false;
        var rows = await RunAsync(
            $"{end}{before}START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY; SAVEPOINT mysqlha{after}");
        _inSnapshot = true;
        return rows;
    }

    /// <summary>Null: there is no such table.</summary>
    public async Task<TableShape?> ShapeAsync(TableName table) =>
        (await UseAsync(c => Catalog.ShapesAsync(c, new NamesInSchema(table.Schema, [table.Name])))).FirstOrDefault();

    /// <summary>The shapes of those tables that exist, in the given order. Each is read some tables ahead.</summary>
    public async IAsyncEnumerable<(TableName Name, TableShape Shape)> ShapesAsync(IEnumerable<TableName> tables)
    {
        foreach (var some in NamesInSchema.Runs(tables))
        {
            var found = await UseAsync(c => Catalog.ShapesAsync(c, some));
            foreach (var name in some.Tables)
            {
                // With lower_case_table_names, the server may spell a name differently.
                var shape = found.FirstOrDefault(table => table.Name == name) ?? await ShapeAsync(name);
                if (shape is not null)
                {
                    yield return (name, shape);
                }
            }
        }
    }

    /// <summary>Another session on this server.</summary>
    public TableReader OtherSession() => new(_access, _cancellation) { LimitsScans = LimitsScans, Yields = Yields };

    public async Task<RowsSum> SumAsync(TableShape table, KeyRange range)
    {
        var query = new TableSumStatements(table).Sum(range, LimitsScans);
        var sum = await ScanAsync(table.Name, connection => connection.RowAsync(query));
        return new RowsSum(sum.Number("n"), sum.Text("sum"));
    }

    /// <summary>Equal results prove equal rows, and different ones prove nothing. Null: the rows are too long for this.</summary>
    internal async Task<RowsSum?> FingerprintAsync(TableShape table, KeyRange range)
    {
        var query = new TableSumStatements(table).Fingerprint(range);
        var answers = await ScanAsync(table.Name, connection => connection.QueryAllAsync(query));
        var isComplete = answers[1][0].Number("warnings") == 0;
        return isComplete ? new RowsSum(answers[0][0].Number("n"), answers[0][0].Text("sum")) : null;
    }

    /// <summary>
    /// Problems that MySQL finds in a table and its indexes; null: none. Never use this on a server with clients, because a damaged table
    /// may stop it.
    /// </summary>
    public async Task<string?> CheckAsync(TableName table)
    {
        var rows = await RunAsync($"CHECK TABLE {Sql.Name(table)}");
        var isIntact = rows is [.., var last]
            && last["Msg_type"] == "status"
            && last["Msg_text"] == "OK";
        return isIntact ? null : string.Join("; ", rows.Select(row => row.Text("Msg_text")));
    }

    /// <summary>The key and a hash of each row.</summary>
    public Task<List<(string Key, string Digest)>> DigestsAsync(TableShape table, string condition) =>
        ScanAsync(table.Name, async connection =>
        {
            var sql = new TableSumStatements(table);
            var rows = connection.StreamBytesAsync(sql.Digests(condition));
            return await rows.Select(row => (sql.KeyIn(row), Encoding.ASCII.GetString(row[^1]!)))
                .ToListAsync();
        });

    /// <summary>Null: the table is empty.</summary>
    public Task<string?> LastKeyAsync(TableShape table) => KeyAsync(table, new TableSumStatements(table).LastKey);

    /// <summary>
    /// Divides a table into ranges that are short here and in the copy. Rows that are appended meanwhile are left out, because they may
    /// arrive faster than they are read. The last range has no end, and a short table has only that one.
    /// </summary>
    /// <param name="rows">Returns the size of the next range.</param>
    public async IAsyncEnumerable<KeyRange> RangesAsync(
        TableShape table, TableReader? copy, string? after, Func<long> rows)
    {
        var ends = new RangeEnds(this, copy, table);
        if (table.Key.IsEmpty || (after is null && await ends.IsShortAsync(rows())))
        {
            yield return KeyRange.All;
            yield break;
        }

        var last = await LastKeyAsync(table);
        while (last is not null && after != last)
        {
            var end = await ends.NextAsync(after, last, rows());
            yield return new KeyRange(after, end);
            after = end;
        }

        after = await LastKeyAsync(table);
        do
        {
            var end = await ends.NextInCopyAsync(after);
            yield return new KeyRange(after, end);
            after = end;
        }
        while (after is not null);
    }

    /// <summary>Throws <see cref="RefusedException"/> if the server has become read-only, as in a change of leader.</summary>
    public Task RequireWritableAsync() => WrittenAsync();

    /// <summary>
    /// On a leader: all transactions whose rows can be read. A commit shows its rows a moment before it is in gtid_executed, so commits
    /// that are under way count too.
    /// </summary>
    public Task<GtidSet> WrittenAsync() => UseAsync(async connection =>
    {
        var answers = await connection.QueryAllAsync(
            "SELECT @@global.gtid_owned AS owned; SELECT @@global.gtid_executed AS executed, @@global.super_read_only AS closed");
        var state = answers[1][0];
        if (state.Flag("closed"))
        {
            throw new RefusedException(RefusalReason.ReadOnly, "The leader is changing.");
        }

        var underWay = Probe.Owned(answers[0][0].Text("owned"));
        return underWay.Union(state.Gtids("executed"));
    });

    /// <summary>A statement with which a follower waits for <see cref="WrittenAsync"/>.</summary>
    public async Task<string> WaitStatementAsync(int seconds)
    {
        var written = await WrittenAsync();
        var gtids = Sql.Quoted(written.ToString());
        return FormattableString.Invariant(
            $"SELECT WAIT_FOR_EXECUTED_GTID_SET({gtids}, {seconds}) AS late");
    }

    /// <summary>A statement that was cancelled would keep its table locked, so its session is killed.</summary>
    public async ValueTask DisposeAsync()
    {
        await _session.DisposeAsync();
        if (_session.Abandoned > 0 && _id > 0)
        {
            _ = KillAsync();
        }
    }

    /// <summary>The session's statements would push the application's out of the statistics.</summary>
    internal static async Task HideAsync(DbConnection connection)
    {
        try
        {
            await connection.ExecuteAsync(
                "UPDATE performance_schema.threads SET INSTRUMENTED = 'NO' WHERE PROCESSLIST_ID = CONNECTION_ID()");
        }
        catch (DbException e) when (MysqlSession.IsServersAnswer(e))
        {
            // A user's account lacks the privilege.
        }
    }

    /// <summary>The key that the query selects; null: none.</summary>
    internal Task<string?> KeyAsync(TableShape table, string query)
    {
        var sql = new TableSumStatements(table);
        return ScanAsync(table.Name, async c => await c.StreamBytesAsync(query).Select(sql.KeyIn).FirstOrDefaultAsync());
    }

    private async Task<SessionKiller> NewWatchAsync()
    {
        if (_id == 0)
        {
            _ = await RunAsync("DO 0");
        }

        return new SessionKiller(_access, _id, _cancellation);
    }

    private async Task KillAsync()
    {
        await using var aside = new MysqlSession(_access);
        _ = await Outcomes.RunAsync(aside, async connection =>
        {
            // After a restart of the server the id would be another session's, but this one has then ended.
            if (_session.Abandoned > 0)
            {
                await Kills.SessionAsync(connection, _id);
            }

            return default(Nothing);
        }, ServerCalls.Within(TimeSpan.FromSeconds(2), CancellationToken.None));
    }

    private async Task OpenAsync(DbConnection connection)
    {
        if (_id != 0)
        {
            throw new RefusedException(
                RefusalReason.NotInForce, "The session that read the tables has ended.");
        }

        _id = (await connection.RowAsync("SELECT CONNECTION_ID() AS id")).Number("id");
        await connection.ExecuteAsync(Settings);
        await HideAsync(connection);
    }
}
