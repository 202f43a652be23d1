using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>
/// Remembers whom a leader has refused its binary log. MySQL's error names only a right, so the cluster has to name the right port.
/// </summary>
public sealed class RefusedReaders
{
    private const int MostNamed = 10;

    /// <summary>In milliseconds. Programs that try again do so sooner.</summary>
    private const long Remembered = 60_000;

    /// <summary>After a pause of so many milliseconds, new errors may be from the server's time as a follower.</summary>
    private const long LongestPause = 20_000;

    private const string Failures =
        $"""
        SELECT USER AS user, HOST AS host, SUM(SUM_ERRORS) AS n FROM performance_schema.events_statements_summary_by_account_by_event_name
          WHERE EVENT_NAME IN ('statement/com/Binlog Dump', 'statement/com/Binlog Dump GTID') AND SUM_ERRORS > 0
            AND @@global.rpl_semi_sync_source_enabled AND {LeaderLog.IsForeign} GROUP BY USER, HOST
        """;

    private readonly ConcurrentDictionary<string, long> _refusedAt = new();
    private Dictionary<string, long> _failures = [];
    private long? _readAt;

    public static Reason EventOf(string readers) => new Reason(
        EventCodes.ReaderRefused,
        $"{readers} may not read the leader's binary log, because a failover may undo its commits. Connect such readers to port 6451");

    /// <summary>Thread-safe.</summary>
    public void Add(string reader) => _refusedAt[reader] = Environment.TickCount64;

    /// <summary>The readers of the last minute, as user@host in order. Without performance_schema only the disconnected ones.</summary>
    public async Task<ImmutableArray<string>> ListAsync(DbConnection connection)
    {
        var rows = await connection.QueryAsync(Failures);
        var failures = rows.GroupBy(r => PlainText.OneLine($"{r.Text("user")}@{r.Text("host")}"))
            .ToDictionary(same => same.Key, same => same.Sum(r => r.Number("n")));
        var now = Environment.TickCount64;
        foreach (var (reader, count) in now - _readAt < LongestPause ? failures : [])
        {
            if (count > _failures.GetValueOrDefault(reader))
            {
                Add(reader);
            }
        }

        _failures = failures;
        _readAt = now;
        foreach (var old in _refusedAt.Where(refused => now - refused.Value > Remembered))
        {
            _ = _refusedAt.TryRemove(old);
        }

        return [.. _refusedAt.Keys.Order(StringComparer.Ordinal).Take(MostNamed)];
    }
}
