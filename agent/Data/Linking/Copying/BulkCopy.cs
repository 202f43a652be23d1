using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Linking;

/// <summary>
/// Copies rows without a snapshot, each table from its last row in the cluster on. The result may have gaps and old rows, and leaves out
/// tables without a key, and those that fail: the pass in the snapshot corrects all that, or reports the error.
/// </summary>
internal sealed class BulkCopy(LinkSessions both, SourceChanges changes, RowCount rows)
{
    /// <summary>A guess for rows of unknown size. Each range then sets the size of the next.</summary>
    private const int FirstRangeRows = 1000;

    /// <summary>The least that <see cref="TableReader.NextRows"/> returns.</summary>
    private const int FewestRangeRows = 16;

    /// <summary>A range may take this many times as long as a comparison's, so 0.8 s: fewer commits, but DDL waits longer.</summary>
    private const int RangeTimeFactor = 8;

    /// <summary>The log is read before the source purges it, which RDS can do within minutes.</summary>
    private static readonly TimeSpan ReadLogEvery = TimeSpan.FromSeconds(5);

    private readonly Stopwatch _sinceLogRead = Stopwatch.StartNew();

    public Task RunAsync(IEnumerable<TableName> tables) =>
        CopySessions.EachAsync(both.Source, both.Cluster, RangesAsync(tables), CopyAsync);

    private async Task CopyAsync((Job Job, KeyRange Range) piece, TableReader from, TableReader to)
    {
        var (job, range) = piece;
        var begun = Stopwatch.GetTimestamp();
        var copier = new TableCopier(from, to, job.Table);
        var written = await job.TryAsync(() => copier.WriteAsync(range));
        var took = Stopwatch.GetElapsedTime(begun);
        job.RangeRows = TableReader.NextRows(Math.Max(FewestRangeRows, written), took / RangeTimeFactor);
        rows.Add(written);
    }

    private async IAsyncEnumerable<(Job Job, KeyRange Range)> RangesAsync(
        IEnumerable<TableName> tables)
    {
        await foreach (var (_, table) in both.Cluster.ShapesAsync(tables))
        {
            if (table.Key.IsEmpty)
            {
                continue;
            }

            var job = new Job(table);
            var after = await both.Cluster.LastKeyAsync(table);
            var remaining = both.Source.RangesAsync(table, null, after, () => job.RangeRows);
            await using var ranges = remaining.GetAsyncEnumerator();
            while (true)
            {
                var hasRange = await job.TryAsync(() => ranges.MoveNextAsync().AsTask());
                var isEndless = hasRange && ranges.Current is { After: not null, Last: null };
                if (!hasRange || isEndless)
                {
                    break;
                }

                yield return (job, ranges.Current);
                if (_sinceLogRead.Elapsed > ReadLogEvery)
                {
                    await changes.AdvanceAsync();
                    _sinceLogRead.Restart();
                }
            }
        }
    }

    private sealed class Job(TableShape table)
    {
        private volatile bool _hasFailed;

        public TableShape Table => table;

        public long RangeRows { get; set; } = FirstRangeRows;

        public async Task<T> TryAsync<T>(Func<Task<T>> work)
            where T : struct
        {
            try
            {
                return _hasFailed ? default : await work();
            }
            catch (DbException e) when (MysqlSession.IsServersAnswer(e))
            {
                _hasFailed = true;
                return default;
            }
        }
    }
}
