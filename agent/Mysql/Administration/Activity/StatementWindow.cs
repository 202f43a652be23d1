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
    private const string SystemSchemas = "mysql|sys|performance_schema|information_schema|mysqlha";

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

    /// <summary>The time of all clients' statements, whether or not they are in the table of digests.</summary>
    private const string Whole =
        """
        SELECT COALESCE(SUM(SUM_TIMER_WAIT), 0) DIV 1000000 AS total,
            (SELECT VARIABLE_VALUE FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Uptime') AS uptime
          FROM performance_schema.events_statements_summary_by_user_by_event_name
          WHERE USER NOT LIKE 'mysqlha\\_%' AND REGEXP_LIKE(EVENT_NAME, '^statement/(sql/|com/(Prepare|Execute|Fetch))')
        """;

    private Dictionary<(string? Schema, string Digest), (long Since, StatementCost Cost)> _read = [];
    private double _readMilliseconds;
    private Period? _current;
    private Period? _previous;

    /// <summary>Adds what the server has counted since the last call.</summary>
    public async Task CollectAsync(DbConnection connection)
    {
        var whole = await connection.RowAsync(Whole);
        _current ??= new Period(DateTimeOffset.UtcNow.AddSeconds(-whole.Number("uptime")));
        var period = _current;
        var total = whole.Number("total") / 1000.0;
        period.Milliseconds += Math.Max(0, total - _readMilliseconds);
        _readMilliseconds = total;
        var present = new HashSet<(string?, string)>();
        await foreach (var row in connection.StreamAsync(Kinds))
        {
            var key = (row["schema"], row.Text("digest"));
            var since = row.Number("since");
            var now = CostOf(row);
            // A row with another beginning was made anew after the table was emptied.
            var continues = _read.TryGetValue(key, out var before) && before.Since == since;
            var added = continues ? Sum(now, before.Cost, -1) : now;
            _read[key] = (since, now with { Text = "" });
            _ = present.Add(key);
            if (added.Count > 0)
            {
                var known = period.Kinds.GetValueOrDefault(key);
                period.Kinds[key] = known is null ? added : Sum(added, known);
            }
        }

        _read = _read.Where(r => present.Contains(r.Key)).ToDictionary();
        var costliestFirst = period.Kinds.OrderByDescending(k => k.Value.TotalMilliseconds);
        period.Kinds = costliestFirst.Take(MostKinds).ToDictionary();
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
        var byKind = periods.SelectMany(p => p.Kinds).GroupBy(k => k.Key, k => k.Value);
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

    private static double Measure(StatementCost kind, string by) => by switch
    {
        "mean" => kind.MeanMilliseconds,
        "count" => kind.Count,
        "rows" => kind.RowsExamined,
        _ => kind.TotalMilliseconds,
    };

    private static StatementCost CostOf(Row row) => new(
        row["schema"], row.Text("text"), row.Number("count"), Share: 0,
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

        public Dictionary<(string? Schema, string Digest), StatementCost> Kinds { get; set; } = [];

        public double Milliseconds { get; set; }
    }
}
