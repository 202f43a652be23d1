using System.Diagnostics;
using MySqlHa.Administration;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>How many of a server's rows are done, by MySQL's estimate of their number.</summary>
/// <param name="before">The rows that were done earlier.</param>
internal sealed class RowCount(long estimate, long before = 0)
{
    private const double AlmostAll = 0.99;

    private readonly Stopwatch _time = new();
    private long _done;

    /// <summary>Never 1, because the estimate may be too low.</summary>
    public double Share =>
        Math.Min(AlmostAll, Math.Round((double)(before + _done) / Math.Max(1, estimate), 3));

    /// <summary>Null in the first and the last percent, where the speed or the estimate tells too little.</summary>
    public double? SecondsLeft =>
        _done > estimate / 100 && Share < AlmostAll
            ? Math.Ceiling(_time.Elapsed.TotalSeconds * (estimate - before - _done) / _done)
            : null;

    /// <summary>The time counts from the first rows, because a comparison first waits until the other side has caught up.</summary>
    public void Add(long rows)
    {
        _ = Interlocked.Add(ref _done, rows);
        if (rows > 0)
        {
            _time.Start();
        }
    }

    public static async Task<long> EstimateAsync(TableReader server)
    {
        var schemas = await server.RunAsync(
            "SELECT TABLE_SCHEMA, SUM(TABLE_ROWS) AS n FROM information_schema.TABLES"
            + " WHERE ENGINE = 'InnoDB' GROUP BY 1 HAVING n > 0");
        return schemas.Where(row => UserSchemas.Include(row.First)).Sum(row => row.Number("n"));
    }
}
