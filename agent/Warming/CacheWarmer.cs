using System.Data.Common;
using System.Diagnostics;
using System.Text.Json;
using MySqlHa.Replication;
using MySqlHa.Tables;

namespace MySqlHa.Warming;

/// <summary>Reads the leader's working set on a follower, until mysqld ends. Throws what <see cref="Outcomes"/> handles.</summary>
/// <param name="share">The share of the time for which it may read, above 0 and up to 1.</param>
internal sealed class CacheWarmer(ServerAccess agent, double share, CancellationToken life)
{
    private const int BatchPages = 1024;

    /// <summary>In a full cache, each range is read again in one of so many rounds.</summary>
    private const int RefreshRounds = 10;

    /// <summary>InnoDB evicts a page early unless it is read again after innodb_old_blocks_time, by default a second.</summary>
    private static readonly TimeSpan UntilYoung = TimeSpan.FromMilliseconds(1100);

    private HashSet<int> _read = [];
    private int _round;

    /// <summary>Reads what is new since the last round. Returns the size of the leader's list in bytes.</summary>
    /// <param name="goesOn">Asked before each statement.</param>
    public async Task<int> RoundAsync(ServerAccess leader, Func<bool> goesOn)
    {
        if (await FetchAsync(leader) is not { } offered)
        {
            return 0;
        }

        await using var server = new TableReader(agent, life);
        var pool = (await server.RunAsync(
            "SET SESSION transaction_isolation = 'READ-UNCOMMITTED', lock_wait_timeout = 1;"
            + " SELECT @@innodb_buffer_pool_size DIV @@innodb_page_size AS pages, VARIABLE_VALUE AS free"
            + " FROM performance_schema.global_status WHERE VARIABLE_NAME = 'Innodb_buffer_pool_pages_free'"))[0];
        var (room, evicts) = (CachePublisher.ShareOf(pool.Number("pages")), pool.Number("free") < pool.Number("pages") / 4);
        var all = JsonSerializer.Deserialize(offered, WorkingSetJson.Default.ListHotIndex)!
            .SelectMany(index => index.Ranges, (index, range) => new Part(index, range, IdOf(index, range)))
            .TakeWhile(part => (room -= part.Range.Pages) >= 0).ToList();
        _round = (_round + 1) % RefreshRounds;
        _read = [.. all.Select(part => part.Id).Where(id => _read.Contains(id) && !(evicts && (uint)id % RefreshRounds == _round))];
        foreach (var batch in Split(all.FindAll(part => !_read.Contains(part.Id)), BatchPages))
        {
            var statements = batch.GroupBy(part => part.Index).SelectMany(
                same => Split(same, HotRanges.UsualPages), (same, parts) => same.Key.Read(parts.Select(part => part.Range))).ToList();
            var rest = await ReadAsync(server, statements, goesOn);
            await Task.Delay(rest > UntilYoung ? rest : UntilYoung, life);
            await Task.Delay(await ReadAsync(server, statements, goesOn), life);
            if (!goesOn())
            {
                break;
            }

            _read.UnionWith(batch.Select(part => part.Id));
        }

        return offered.Length;
    }

    private static int IdOf(HotIndex index, HotRange range) => HashCode.Combine(
        index.Schema, index.Table, index.Partition, index.Index, string.Join(',', range.From), string.Join(',', range.To));

    private static IEnumerable<List<Part>> Split(IEnumerable<Part> parts, int pages)
    {
        var sum = 0;
        return parts.GroupBy(part => (sum += part.Range.Pages) / pages, (_, some) => some.ToList());
    }

    private async Task<string?> FetchAsync(ServerAccess leader)
    {
        await using var server = new TableReader(leader, life);
        return (await server.RunAsync(
            "SELECT VARIABLE_VALUE AS value FROM performance_schema.user_variables_by_thread"
            + " JOIN performance_schema.threads USING (THREAD_ID)"
            + $" WHERE VARIABLE_NAME = '{CachePublisher.Variable}' AND PROCESSLIST_USER = {Sql.Quoted(agent.User)}"
            + " ORDER BY THREAD_ID DESC LIMIT 1")).FirstOrDefault()?["value"];
    }

    /// <summary>Returns how long to rest afterwards.</summary>
    private async Task<TimeSpan> ReadAsync(TableReader server, List<string> statements, Func<bool> goesOn)
    {
        var begun = Stopwatch.GetTimestamp();
        foreach (var statement in statements.TakeWhile(_ => goesOn()))
        {
            try
            {
                _ = await server.RunAsync(statement);
            }
            catch (DbException e) when (MysqlSession.IsServersAnswer(e))
            {
                // The table was changed or is locked, or the statement took too long. The other ranges are still worth reading.
            }
        }

        return Stopwatch.GetElapsedTime(begun) * ((1 / share) - 1);
    }

    private sealed record Part(HotIndex Index, HotRange Range, int Id);
}
