using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;

namespace MySqlHa.Replication;

/// <summary>Sets the limit of a running clone on its recipient.</summary>
/// <param name="pace">See <see cref="CloneOrder.Pace"/>.</param>
internal sealed class CloneThrottle(Func<int, int, int> pace)
{
    private const string State =
        $"""
        SELECT @@global.{DataCopying.Rate} AS rate, CAST(COALESCE(MAX(DATA_SPEED), 0) >> 20 AS SIGNED) AS speed
        FROM performance_schema.clone_progress WHERE STATE = 'In Progress'
        """;

    /// <summary>MySQL reads the limit, and measures the speed, once a second.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private long? _adjustedAt;
    private long? _configured;
    private int _limit;

    /// <summary>A lower limit in the server's settings stays. Base copies have a setting of their own.</summary>
    public bool KeepsLowerSetting { get; init; } = true;

    public bool IsLimiting => _limit > 0;

    /// <summary>Does nothing until the last adjustment can have had its effect.</summary>
    public async Task<Nothing> AdjustAsync(DbConnection connection)
    {
        if (_adjustedAt is { } at && Stopwatch.GetElapsedTime(at) < Interval)
        {
            return default;
        }

        _adjustedAt = Stopwatch.GetTimestamp();
        var state = await connection.RowAsync(State);
        _configured ??= state.Number("rate");
        _limit = pace(_limit, (int)state.Number("speed"));
        long[] limits = KeepsLowerSetting ? [_limit, _configured.Value] : [_limit];
        var rate = limits.Where(limit => limit > 0).DefaultIfEmpty(0).Min();
        if (rate != state.Number("rate"))
        {
            _ = await DataCopying.SetRateAsync(connection, rate);
        }

        return default;
    }

    /// <summary>Needed unless mysqld ends, as it does when its own data was replaced.</summary>
    public async Task<Nothing> RestoreAsync(DbConnection connection) =>
        _configured is { } rate ? await DataCopying.SetRateAsync(connection, rate) : default;
}
