using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>
/// The cost of clients' statements in the current period and the one before it. MySQL only sums up since its start, so this keeps the
/// differences between readings. Not thread-safe.
/// </summary>
internal sealed class StatementWindow
{
    private const int MostKinds = 2_000;
    private const string Digests = "performance_schema.events_statements_summary_by_digest";
    private const string SystemSchemas = "mysql|sys|performance_schema|information_schema|mysqlha|mysqlha_no_such_schema";

    /// <summary>
    /// Agents query their servers all the time, in sessions without a schema. Clients without a schema name the schema before each table.
    /// </summary>
    private const string Kinds =
        $"""
        SELECT SCHEMA_NAME AS `schema`, DIGEST AS digest, DIGEST_TEXT AS text, COUNT_STAR AS count, SUM_TIMER_WAIT DIV 1000000 AS total,
            QUANTILE_95 DIV 1000000 AS slow, SUM_ROWS_EXAMINED AS examined, SUM_ROWS_SENT AS sent, SUM_ERRORS AS errors,
            SUM_NO_INDEX_USED AS unindexed, FLOOR(UNIX_TIMESTAMP(FIRST_SEEN) * 1000) AS since
          FROM {Digests}
          WHERE DIGEST IS NOT NULL AND IF(SCHEMA_NAME IS NOT NULL, NOT REGEXP_LIKE(SCHEMA_NAME, '^({SystemSchemas})$'),
            REGEXP_LIKE(DIGEST_TEXT, '` [.] `') AND NOT REGEXP_LIKE(DIGEST_TEXT, '`({SystemSchemas})` [.] `'))
        """;

    /// <summary>
    /// Statements that drivers have prepared on the server. Each session has its own rows, and only until it closes the statement. Those of
    /// PREPARE and EXECUTE have a name, and count as the EXECUTE. The table's index finds no NULL.
    /// </summary>
    private const string Prepared =
        """
        SELECT OWNER_THREAD_ID AS thread, STATEMENT_ID AS id, SQL_TEXT AS text, COUNT_EXECUTE AS count,
            SUM_TIMER_EXECUTE DIV 1000000 AS total, MAX_TIMER_EXECUTE DIV 1000000 AS slow, SUM_ROWS_EXAMINED AS examined,
            SUM_ROWS_SENT AS sent, SUM_ERRORS AS errors, SUM_NO_INDEX_USED AS unindexed
          FROM performance_schema.prepared_statements_instances WHERE COUNT_EXECUTE > 0 AND COALESCE(STATEMENT_NAME, '') = ''
        """;

    private const string Owners =
        "SELECT THREAD_ID AS thread, PROCESSLIST_USER AS user, PROCESSLIST_DB AS db FROM performance_schema.threads"
        + $" WHERE {SampledSessions.Clients}";

    /// <summary>All clients' statements, whether or not they are in the table of digests.</summary>
    private const string Whole =
        """
        SELECT COALESCE(SUM(SUM_TIMER_WAIT), 0) DIV 1000000 AS total, COALESCE(SUM(COUNT_STAR), 0) AS count,
            (SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Uptime') AS uptime
          FROM performance_schema.events_statements_summary_by_user_by_event_name
          WHERE USER NOT LIKE 'mysqlha\\_%' AND USER <> 'system user'
            AND REGEXP_LIKE(EVENT_NAME, '^statement/(sql/|com/(Prepare|Execute|Fetch))')
        """;

    private Dictionary<(string? Schema, string Digest), (long Since, StatementCost Cost)> _read = [];
    private Dictionary<(long Thread, long Id), StatementCost> _readPrepared = [];
    private (double Milliseconds, long Count) _readWhole;
    private bool _digestsHavePrepared;
    private Period? _current;
    private Period? _previous;
    private Period _untaken = new(default);

    /// <summary>Adds what the server has counted since the last call.</summary>
    public async Task CollectAsync(DbConnection connection)
    {
        var whole = await connection.RowAsync(Whole);
        _current ??= new Period(DateTimeOffset.UtcNow.AddSeconds(-whole.Number("uptime")));
        var before = _readWhole;
        _readWhole = (whole.Number("total") / 1000.0, whole.Number("count"));
        var milliseconds = _readWhole.Milliseconds - before.Milliseconds;
        var count = _readWhole.Count - before.Count;
        var kinds = await NewDigestsAsync(connection);
        _digestsHavePrepared |= kinds.Exists(kind => kind.IsPrepared);
        kinds.AddRange(_digestsHavePrepared ? [] : await NewPreparedAsync(connection));
        var own = kinds.FindAll(kind => StatementText.IsProxys(kind.Cost.Text));
        var added = new CountedStatements(
            Math.Max(0, milliseconds - own.Sum(kind => kind.Cost.TotalMilliseconds)),
            Math.Max(0, count - own.Sum(kind => kind.Cost.Count)),
            [.. kinds.Except(own)]);
        _current.Add(added);
        _untaken.Add(added);
    }

    /// <summary>Returns what was collected since the last call, independent of the periods.</summary>
    public CountedStatements Take()
    {
        var taken = _untaken;
        _untaken = new Period(default);
        return new CountedStatements(taken.Milliseconds, taken.Count, [.. taken.Kinds.Values]);
    }

    /// <summary>Empties MySQL's table, which takes no new kind of statement once it is full.</summary>
    public async Task MakeRoomAsync(DbConnection connection)
    {
        await CollectAsync(connection);
        await connection.UnloggedAsync($"TRUNCATE TABLE {Digests}");
    }

    /// <summary>Begins the next period, and forgets the older one.</summary>
    public async Task TurnAsync(DbConnection connection)
    {
        await CollectAsync(connection);
        _previous = _current;
        _current = new Period(DateTimeOffset.UtcNow);
    }

    public ServerLoad Report(string by, int most)
    {
        var periods = new[] { _current, _previous }.OfType<Period>().ToList();
        var byKind = periods.SelectMany(p => p.Kinds).GroupBy(k => k.Key, k => k.Value.Cost);
        var sums = byKind.Select(same => same.Aggregate((a, b) => Sum(a, b)));
        var kinds = sums.OrderByDescending(kind => Measure(kind, by)).ToList();
        var itemised = kinds.Sum(k => k.TotalMilliseconds);
        var whole = Math.Max(itemised, periods.Sum(p => p.Milliseconds));
        if (whole == 0)
        {
            return new ServerLoad(null, [], []);
        }

        var listed = kinds.Take(most).Select(k => k with { Share = k.TotalMilliseconds / whole });
        return new ServerLoad(periods[^1].Since, [.. listed], [])
        {
            OtherShare = kinds.Skip(most).Sum(k => k.TotalMilliseconds) / whole,
            UnlistedShare = 1 - (itemised / whole),
        };
    }

    private async Task<List<CountedKind>> NewDigestsAsync(DbConnection connection)
    {
        var read = new Dictionary<(string?, string), (long, StatementCost)>();
        var kinds = new List<CountedKind>();
        await foreach (var row in connection.StreamAsync(Kinds))
        {
            var key = (row["schema"], row.Text("digest"));
            var since = row.Number("since");
            var now = CostOf(row);
            // A row with another beginning was made anew after the table was emptied.
            var continues = _read.TryGetValue(key, out var before) && before.Since == since;
            var added = continues ? Sum(now, before.Cost, -1) : now;
            read[key] = (since, now);
            if (added.Count > 0)
            {
                var (text, isPrepared) = StatementText.OfDigest(row.Text("text"));
                kinds.Add(new CountedKind(added with { Schema = row["schema"], Text = text }, isPrepared, []));
            }
        }

        _read = read;
        return kinds;
    }

    private async Task<List<CountedKind>> NewPreparedAsync(DbConnection connection)
    {
        var owners = (await connection.QueryAsync(Owners)).ToDictionary(row => row.Number("thread"));
        var read = new Dictionary<(long, long), StatementCost>();
        var kinds = new List<CountedKind>();
        var texts = new Dictionary<string, string>();
        await foreach (var row in connection.StreamAsync(Prepared))
        {
            var key = (Thread: row.Number("thread"), row.Number("id"));
            var now = CostOf(row);
            var added = _readPrepared.TryGetValue(key, out var before) ? Sum(now, before, -1) : now;
            read[key] = now;
            if (added.Count > 0 && owners.TryGetValue(key.Thread, out var owner))
            {
                var sql = row.Text("text");
                var text = texts.GetValueOrDefault(sql) ?? (texts[sql] = StatementText.OfSql(sql));
                kinds.Add(new CountedKind(added with { Schema = owner["db"], Text = text }, IsPrepared: true, [owner.Text("user")]));
            }
        }

        _readPrepared = read;
        return kinds;
    }

    private static double Measure(StatementCost kind, string by) => by switch
    {
        "mean" => kind.MeanMilliseconds,
        "count" => kind.Count,
        "rows" => kind.RowsExamined,
        _ => kind.TotalMilliseconds,
    };

    private static StatementCost CostOf(Row row) => new(
        Schema: null, Text: "", row.Number("count"), Share: 0,
        row.Number("total") / 1000.0, row.Number("slow") / 1000.0,
        row.Number("examined"), row.Number("sent"), row.Number("errors"), row.Number("unindexed"));

    private static StatementCost Sum(StatementCost newer, StatementCost older, int sign = 1) => newer with
    {
        Count = newer.Count + (sign * older.Count),
        // MySQL's sum can wrap around.
        TotalMilliseconds = Math.Max(0, newer.TotalMilliseconds + (sign * older.TotalMilliseconds)),
        RowsExamined = newer.RowsExamined + (sign * older.RowsExamined),
        RowsSent = newer.RowsSent + (sign * older.RowsSent),
        Errors = newer.Errors + (sign * older.Errors),
        WithoutIndex = newer.WithoutIndex + (sign * older.WithoutIndex),
    };

    private sealed class Period(DateTimeOffset since)
    {
        public DateTimeOffset Since => since;

        public Dictionary<(string? Schema, string Text), CountedKind> Kinds { get; private set; } = [];

        public double Milliseconds { get; private set; }

        public long Count { get; private set; }

        public void Add(CountedStatements added)
        {
            Milliseconds += added.Milliseconds;
            Count += added.Count;
            foreach (var kind in added.Kinds)
            {
                var key = (kind.Cost.Schema, kind.Cost.Text);
                Kinds[key] = Kinds.GetValueOrDefault(key) is { } known ? Joined(kind, known) : kind;
            }

            Kinds = Kinds.OrderByDescending(k => k.Value.Cost.TotalMilliseconds).Take(MostKinds).ToDictionary();
        }

        /// <summary>Each session has its own slowest execution of a prepared statement.</summary>
        private static CountedKind Joined(CountedKind newer, CountedKind older)
        {
            var slow = Math.Max(newer.Cost.SlowMilliseconds, newer.IsPrepared ? older.Cost.SlowMilliseconds : 0);
            return newer with
            {
                Cost = Sum(newer.Cost, older.Cost) with { SlowMilliseconds = slow },
                IsPrepared = newer.IsPrepared || older.IsPrepared,
                Users = [.. older.Users.Union(newer.Users)],
            };
        }
    }
}
