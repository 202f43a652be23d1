using System.Diagnostics;
using System.Text;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Tables;

/// <summary>Copies the rows of a table into one with the same definition and without triggers.</summary>
/// <param name="target">A session with <see cref="DefinitionWriter.Session"/>.</param>
public sealed class TableCopier(TableReader source, TableReader target, TableShape table)
{
    private const int KeysAtOnce = 500;
    private const int MostAttempts = 50;
    private const string Utc = "+00:00";
    private readonly TableSumStatements _sql = new(table);
    private long? _longestStatement;

    /// <summary>The name on the target.</summary>
    public TableName To { get; init; } = table.Name;

    /// <summary>Keeps a statement that restores replaced rows; null: they are not kept.</summary>
    public Func<string, Task>? Save { get; init; }

    /// <summary>Gets the number of rows of each range that is done.</summary>
    public Action<long> Report { get; init; } = _ => { };

    private TableShape Copy => table with { Name = To };

    /// <summary>Passes the rows on as statements, and returns their number.</summary>
    public static Task<long> ExportAsync(
        TableReader server, TableShape from, string condition, TableName to, Func<string, Task> take, bool namesZone = false) =>
        server.ScanAsync(from.Name, async connection =>
        {
            var sql = new TableSumStatements(from);
            var writer = new RowWriter(namesZone);
            var rows = 0L;
            var columns = string.Join(", ", sql.Written.Select(column => column.Quoted));
            var head = $"REPLACE INTO {Sql.Name(to)} ({columns}) VALUES";
            await foreach (var row in connection.StreamBytesAsync(sql.Rows(condition)))
            {
                writer.Insert(
                    head, sql.Written.Zip(row, (column, selected) => column.CellOf(selected)));
                rows++;
                await PassOnAsync();
            }

            writer.Flush();
            await PassOnAsync();
            return rows;

            async Task PassOnAsync()
            {
                while (writer.Ready.TryDequeue(out var statement))
                {
                    await take(statement.Sql);
                }
            }
        });

    /// <summary>Writes the rows of a range without reading them back, and returns their number.</summary>
    public Task<long> WriteAsync(KeyRange range) =>
        ExportAsync(source, table, _sql.In(range), To, SendAsync);

    /// <summary>
    /// Writes the rows that differ, and reads them back. The source must not change meanwhile. A generated column may hold what a session
    /// computed in any time zone, so rows that still differ are written again in the next one.
    /// </summary>
    public async Task EqualiseAsync(Definition definition)
    {
        if (!new ShownTable(definition.Create).StoresByZone)
        {
            await PassAsync([Utc]);
            return;
        }

        await PassAsync(AllZones());

        // A value from a wrong zone may have replaced another row in a unique index.
        await PassAsync(zones: []);
    }

    /// <summary>All offsets from -12:00 to +14:00. Whole hours come first, then half hours, then quarters.</summary>
    private static List<string> AllZones()
    {
        var offsets = Enumerable.Range(-12 * 4, (26 * 4) + 1)
            .Select(quarters => TimeSpan.FromMinutes(15 * quarters));
        var likelyFirst = offsets.OrderBy(
            offset => (offset.Minutes != 0, offset.Minutes % 30 != 0, offset.Duration()));
        return [.. likelyFirst.Select(offset => $@"{(offset < TimeSpan.Zero ? '-' : '+')}{offset:hh\:mm}")];
    }

    private async Task PassAsync(List<string> zones)
    {
        var rows = 1000L;
        var isExact = true;
        var copy = To == table.Name ? target : null;
        var quickSums = copy is null || table.Key.IsEmpty ? null : new RangeSums(source, copy, table);
        await foreach (var range in source.RangesAsync(table, copy, null, () => rows))
        {
            var begun = Stopwatch.GetTimestamp();
            var equalRows = quickSums is null ? null : await quickSums.EqualFingerprintsAsync(range);
            if (equalRows is not null)
            {
                rows = TableReader.NextRows(rows, Stopwatch.GetElapsedTime(begun));
                Report(equalRows.Value);
                continue;
            }

            var sums = await Task.WhenAll(
                source.SumAsync(table, range), target.SumAsync(Copy, range));
            rows = TableReader.NextRows(rows, Stopwatch.GetElapsedTime(begun));
            isExact &= await EqualiseRangeAsync(range, sums[0], sums[1], zones);
            if (!isExact)
            {
                zones = [.. zones.Take(1)];
            }

            Report(sums[0].Rows);
        }

        if (!isExact)
        {
            throw new InexactCopyException(table);
        }
    }

    /// <summary>False: rows still differ after they were written in each zone.</summary>
    /// <param name="zones">A zone that made rows equal moves to the front.</param>
    private async Task<bool> EqualiseRangeAsync(
        KeyRange range, RowsSum wanted, RowsSum found, List<string> zones)
    {
        var differing = await DifferingAsync(range, wanted, found);
        if (Save is not null)
        {
            foreach (var condition in differing.Conditions)
            {
                _ = await ExportAsync(target, Copy, condition, To, Save);
            }
        }

        foreach (var zone in zones.ToList())
        {
            if (differing.Conditions.Count == 0)
            {
                break;
            }

            var before = differing.Rows;
            await ReplaceAsync(differing.Conditions, zone);
            differing = await DifferingAsync(range, wanted, await target.SumAsync(Copy, range));
            if (differing.Rows < before)
            {
                _ = zones.Remove(zone);
                zones.Insert(0, zone);
            }
        }

        return differing.Conditions.Count == 0;
    }

    private async Task<(List<string> Conditions, long Rows)> DifferingAsync(
        KeyRange range, RowsSum wanted, RowsSum found)
    {
        var all = _sql.In(range);
        if (wanted == found)
        {
            return ([], 0);
        }

        var hasTooManyHashes = table.Key.IsEmpty
            && Math.Max(wanted.Rows, found.Rows) > TableReader.MaxRows;
        if (hasTooManyHashes || found.Rows == 0 || wanted.Rows == 0)
        {
            return ([all], wanted.Rows);
        }

        var original = await source.DigestsAsync(table, all);
        var copied = await target.DigestsAsync(Copy, all);
        var keys = LiveComparer.Unequal(original, copied);
        return ([.. keys.Chunk(KeysAtOnce).Select(_sql.Among).DefaultIfEmpty(all)], keys.Count);
    }

    private async Task ReplaceAsync(List<string> conditions, string zone)
    {
        // All old rows go first, because a new one may have the unique values of another.
        foreach (var condition in conditions)
        {
            var delete = HiddenValues.In($"DELETE FROM {Sql.Name(To)} WHERE {condition} LIMIT {TableReader.MaxRows}");
            int deleted;
            do
            {
                deleted = await target.UseAsync(c => c.CountAsync(delete));
            }
            while (deleted == TableReader.MaxRows);
        }

        var isLocal = zone != Utc;
        foreach (var condition in conditions)
        {
            _ = await ExportAsync(
                source,
                table,
                condition,
                To,
                isLocal ? SendInZoneAsync : SendAsync,
                namesZone: isLocal);
        }

        async Task SendInZoneAsync(string statement)
        {
            try
            {
                await RunAsync($"SET time_zone = '{zone}'; {HiddenValues.In(statement)}");
            }
            finally
            {
                _ = await target.RunAsync($"SET time_zone = '{Utc}'");
            }
        }
    }

    private Task SendAsync(string statement) => RunAsync(HiddenValues.In(statement));

    private async Task RunAsync(string statement)
    {
        if (_longestStatement is null)
        {
            var limit = await target.RowAsync("SELECT @@max_allowed_packet - 16 AS n");
            _longestStatement = limit.Number("n");
        }

        if (Encoding.UTF8.GetByteCount(statement) > _longestStatement)
        {
            throw new RefusedException(
                RefusalReason.Unfit,
                $"a row of {table.Name} is too long for a statement; raise max_allowed_packet");
        }

        for (var attempt = 1; attempt < MostAttempts; attempt++)
        {
            var isWritten = await target.TryAsync(statement, LockErrors.Deadlock);
            if (isWritten)
            {
                return;
            }

            await Task.Delay(10 * attempt);
        }

        _ = await target.RunAsync(statement);
    }
}

/// <summary>All rows were written, and some were read back with other values.</summary>
public sealed class InexactCopyException(TableShape table) : RefusedException(
    RefusalReason.Unfit,
    $"after the copy, rows of {table.Name} still differ; " + (table.Columns.Any(c => c.IsGenerated)
        ? "if its generated columns depend on a session's settings, make them ordinary ones with ALTER TABLE … MODIFY"
        : "raise max_allowed_packet on both servers above its longest value"));
