using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Tables;

namespace MySqlHa.Warming;

/// <summary>Reads the leader's working set on a follower, until mysqld ends. Throws what <see cref="Outcomes"/> handles.</summary>
/// <param name="share">The share of the time for which it may read, above 0 and up to 1.</param>
public sealed class CacheWarmer(ServerAccess agent, double share, CancellationToken cancellation)
{
    /// <summary>16 MiB of the usual pages. They share one wait of <see cref="UntilYoung"/>, and must stay cached during it.</summary>
    private const int BatchPages = 1024;

    /// <summary>In a full cache, each range is read again in one of so many rounds.</summary>
    private const int RefreshRounds = 10;

    /// <summary>
    /// InnoDB counts a page as not made young only after its first eviction, and never without innodb_old_blocks_time. Each instance of the
    /// buffer pool has a row.
    /// </summary>
    private const string Pool =
        "SELECT @@innodb_buffer_pool_size DIV @@innodb_page_size AS pages,"
        + " MIN(PAGES_NOT_MADE_YOUNG) > 0 OR @@innodb_old_blocks_time = 0 AS evicts"
        + " FROM information_schema.INNODB_BUFFER_POOL_STATS";

    /// <summary>InnoDB evicts a page early unless it is read again after innodb_old_blocks_time, by default a second.</summary>
    private static readonly TimeSpan UntilYoung = TimeSpan.FromMilliseconds(1100);

    private HashSet<int> _offered = [];
    private HashSet<int> _read = [];
    private int _round;
    private bool _evicted;

    /// <summary>Reads what is new since the last round. Returns the size of the leader's list in bytes.</summary>
    /// <param name="goesOn">Asked before each statement.</param>
    public async Task<int> RoundAsync(ServerAccess leader, Func<bool> goesOn)
    {
        if (await FetchAsync(leader) is not { } offered)
        {
            return 0;
        }

        await using var server = new TableReader(agent, cancellation);
        var pool = (await server.RunAsync($"SET SESSION transaction_isolation = 'READ-UNCOMMITTED', lock_wait_timeout = 1; {Pool}"))[0];
        var workingSet = SealedWorkingSet.Open(offered, agent);
        var parts = PartsThatFit(workingSet, CachePublisher.ShareOf(pool.Number("pages")));
        BeginRound(parts, pool.Flag("evicts"));

        var unread = parts.FindAll(part => !_read.Contains(part.Id));
        foreach (var batch in Split(unread, BatchPages))
        {
            await ReadTwiceAsync(server, StatementsFor(batch), goesOn);
            if (!goesOn())
            {
                break;
            }

            _read.UnionWith(batch.Select(part => part.Id));
        }

        return offered.Length;
    }

    private static int IdOf(HotIndex index, HotRange range) => HashCode.Combine(
        index.Schema,
        index.Table,
        index.Partition,
        index.Index,
        string.Join(',', range.From),
        string.Join(',', range.To));

    private static List<Part> PartsThatFit(List<HotIndex> workingSet, long room)
    {
        var parts = new List<Part>();
        foreach (var index in workingSet)
        {
            foreach (var range in index.Ranges)
            {
                if (range.Pages > room)
                {
                    return parts;
                }

                room -= range.Pages;
                parts.Add(new Part(index, range, IdOf(index, range)));
            }
        }

        return parts;
    }

    /// <summary>Begins a new group whenever the running total reaches a multiple of <paramref name="pages"/>.</summary>
    private static List<List<Part>> Split(IEnumerable<Part> parts, int pages)
    {
        var groups = new List<List<Part>>();
        var total = 0;
        foreach (var part in parts)
        {
            var before = total;
            total += part.Range.Pages;
            if (groups.Count == 0 || total / pages != before / pages)
            {
                groups.Add([]);
            }

            groups[^1].Add(part);
        }

        return groups;
    }

    private static List<string> StatementsFor(List<Part> batch)
    {
        var statements = new List<string>();
        foreach (var ofIndex in batch.GroupBy(part => part.Index))
        {
            foreach (var parts in Split(ofIndex, HotRanges.UsualPages))
            {
                statements.Add(ofIndex.Key.Read(parts.Select(part => part.Range)));
            }
        }

        return statements;
    }

    /// <summary>
    /// Forgets the ranges that are no longer offered, and those whose turn it is to be read again. Until its first eviction, InnoDB does
    /// not move a page that is read to the front of its list. So the ranges that were read until then are among the first to be evicted.
    /// Many new ranges also push out those that were read before them, in place of those that are no longer offered.
    /// </summary>
    private void BeginRound(List<Part> offered, bool evicts)
    {
        _round = (_round + 1) % RefreshRounds;
        var pages = offered.Sum(part => (long)part.Range.Pages);
        var newPages = offered.Where(part => !_offered.Contains(part.Id)).Sum(part => (long)part.Range.Pages);
        _offered = [.. offered.Select(part => part.Id)];
        _read.IntersectWith(_offered);
        var hasBegunToEvict = evicts && !_evicted;
        var isMuchNew = evicts && newPages > pages / RefreshRounds;
        _evicted = evicts;
        if (hasBegunToEvict || isMuchNew)
        {
            _read.Clear();
        }
        else if (evicts)
        {
            _ = _read.RemoveWhere(id => (uint)id % RefreshRounds == _round);
        }
    }

    private async Task ReadTwiceAsync(
        TableReader server, List<string> statements, Func<bool> goesOn)
    {
        var rest = await ReadAsync(server, statements, goesOn);
        await Task.Delay(rest > UntilYoung ? rest : UntilYoung, cancellation);
        rest = await ReadAsync(server, statements, goesOn);
        await Task.Delay(rest, cancellation);
    }

    private async Task<string?> FetchAsync(ServerAccess leader)
    {
        await using var server = new TableReader(leader, cancellation);
        var rows = await server.RunAsync(
            "SELECT VARIABLE_VALUE AS value FROM performance_schema.user_variables_by_thread"
            + " JOIN performance_schema.threads USING (THREAD_ID)"
            + $" WHERE VARIABLE_NAME = '{CachePublisher.Variable}' AND PROCESSLIST_USER = {Sql.Quoted(agent.User)}"
            + " ORDER BY THREAD_ID DESC LIMIT 1");
        return rows.FirstOrDefault()?["value"];
    }

    /// <summary>Returns how long to rest afterwards.</summary>
    private async Task<TimeSpan> ReadAsync(
        TableReader server, List<string> statements, Func<bool> goesOn)
    {
        var begun = Stopwatch.GetTimestamp();
        foreach (var statement in statements)
        {
            if (!goesOn())
            {
                break;
            }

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
