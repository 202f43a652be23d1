using System.Diagnostics;
using MySqlHa.Replication;

namespace MySqlHa.Linking;

/// <summary>How many of a server's rows are done, by MySQL's estimate of their number.</summary>
internal sealed class RowCount(long estimate)
{
    private readonly Stopwatch _time = new();

    /// <summary>The time counts from the first rows, because a comparison first waits until the other side has caught up.</summary>
    public long Done
    {
        get;
        set
        {
            field = value;
            if (value > 0)
            {
                _time.Start();
            }
        }
    }

    /// <summary>Never 1, because the estimate may be too low.</summary>
    public double Share => Math.Min(0.99, Math.Round((double)Done / Math.Max(1, estimate), 3));

    public double? SecondsLeft => Share is > 0.01 and < 0.99 ? Math.Ceiling(_time.Elapsed.TotalSeconds * (1 - Share) / Share) : null;

    public static async Task<RowCount> OfAsync(TableReader server) => new((await server.RunAsync(
        "SET SESSION information_schema_stats_expiry = 0;"
        + " SELECT TABLE_SCHEMA, SUM(TABLE_ROWS) AS n FROM information_schema.TABLES WHERE ENGINE = 'InnoDB' GROUP BY 1 HAVING n > 0"))
        .Where(r => Catalog.IsUsers(r.First)).Sum(r => r.Number("n")));
}
