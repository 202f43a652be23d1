using System.Collections.Immutable;
using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Model;

namespace MySqlHa.Administration;

/// <summary>
/// Limits how long FLUSH TABLES WITH READ LOCK stops a leader's writes. MySQL does not show the age of a lock, so it counts from when the
/// lock was first seen.
/// </summary>
public sealed class ReadLockLimit
{
    /// <summary>A lock that is only requested blocks later writes too.</summary>
    private const string Holders =
        """
        SELECT DISTINCT t.PROCESSLIST_ID AS id, t.PROCESSLIST_USER AS user, COALESCE(t.PROCESSLIST_HOST, '') AS host,
            EXISTS (SELECT 1 FROM performance_schema.metadata_locks w
              WHERE w.OBJECT_TYPE IN ('GLOBAL', 'COMMIT') AND w.LOCK_TYPE <> 'SHARED' AND w.LOCK_STATUS = 'PENDING') AS blocks
          FROM performance_schema.metadata_locks l JOIN performance_schema.threads t ON t.THREAD_ID = l.OWNER_THREAD_ID
          WHERE l.OBJECT_TYPE = 'GLOBAL' AND l.LOCK_TYPE = 'SHARED' AND t.PROCESSLIST_USER <> SUBSTRING_INDEX(USER(), '@', 1)
        """;

    private Dictionary<long, long> _since = [];

    public async Task<ImmutableArray<Reason>> EndAsync(DbConnection connection, TimeSpan limit)
    {
        var rows = await connection.QueryAsync(Holders);
        var holders = rows.DistinctBy(r => r.Number("id")).ToDictionary(r => r.Number("id"));
        _since = holders.Keys.ToDictionary(id => id, FirstSeen);
        var notices = ImmutableArray.CreateBuilder<Reason>();
        foreach (var (id, holder) in holders)
        {
            if (!holder.Flag("blocks") || Stopwatch.GetElapsedTime(_since[id]) < limit)
            {
                continue;
            }

            await Kills.SessionAsync(connection, id);
            _ = _since.Remove(id);
            var who = $"{PlainText.OneLine(holder.Text("user"))}@{holder.Text("host")}";
            notices.Add(new Reason(
                EventCodes.SessionEnded,
                $"session {id} of {who} was ended: its global read lock was older than {limit.TotalSeconds:0} s"
                + " and blocked all writes. Dump from a follower, or with --single-transaction"));
        }

        return notices.ToImmutable();
    }

    private long FirstSeen(long session) =>
        _since.GetValueOrDefault(session, Stopwatch.GetTimestamp());
}
