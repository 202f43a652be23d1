using System.Collections.Immutable;
using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>A table of the follower at the moment of the proof, with its checksums.</summary>
/// <param name="Shape">The table's definition.</param>
/// <param name="Bytes">The approximate size, in bytes.</param>
/// <param name="Runs">The checksums of its rows, in consecutive ranges.</param>
/// <param name="Why">Why the table was not read completely; empty: it was.</param>
internal sealed record SummedTable(
    TableShape Shape, long Bytes, ImmutableArray<(KeyRange Range, RowsSum Sum)> Runs, string Why);

/// <summary>Computes checksums of a follower's tables, with pauses in which the follower can continue.</summary>
internal static class SummedTables
{
    private const string NotBegun = "there was no time left for it; the next proof begins with it";

    /// <summary>Only in the records of agents up to 0.5.0.</summary>
    private const string NotFinished = "the time ended while it was read";

    /// <param name="follower">Has a consistent snapshot of the moment.</param>
    /// <param name="tables">The tables at that moment.</param>
    /// <param name="order">Limits how long tables are read.</param>
    /// <param name="before">The tables that the last proof did not compare.</param>
    /// <param name="report">Called with the number of tables that are done.</param>
    /// <param name="cancellation">Ends the reading.</param>
    public static async Task<ImmutableArray<SummedTable>> ComputeAsync(
        TableReader follower,
        ImmutableArray<TableShape> tables,
        ProofOrder order,
        ImmutableArray<UncomparedTable> before,
        Action<int> report,
        CancellationToken cancellation)
    {
        // The follower's session would keep the table definitions.
        await using var aside = new TableReader(order.Agent, cancellation);
        var sizes = await aside.UseAsync(Catalog.SizesAsync);
        var begun = Stopwatch.GetTimestamp();
        var summed = ImmutableArray.CreateBuilder<SummedTable>();
        foreach (var table in InOrder(tables, before))
        {
            report(summed.Count);
            var isLate = Stopwatch.GetElapsedTime(begun) > order.LongestReading;
            var (runs, why) = isLate
                ? ([], NotBegun)
                : await SumAsync(follower, table, order.FirstRows, RestAfter, cancellation);
            summed.Add(new SummedTable(table, sizes.GetValueOrDefault(table.Name), runs, why));
        }

        return summed.ToImmutable();

        TimeSpan RestAfter(TimeSpan work)
        {
            var isGentle = Stopwatch.GetElapsedTime(begun) < order.GentleReading;
            var usual = isGentle ? work : TimeSpan.Zero;
            return usual + (order.Strain?.RestAfter(work) ?? TimeSpan.Zero);
        }
    }

    /// <summary>
    /// Tables that had to wait come first, in their order. One that used up the time comes last, so it blocks no other for ever.
    /// </summary>
    public static IEnumerable<TableShape> InOrder(
        ImmutableArray<TableShape> tables, ImmutableArray<UncomparedTable> before)
    {
        var places = before.Index()
            .ToLookup(t => t.Item.Table, t => t.Item.Why == NotFinished ? int.MaxValue : t.Index);
        return tables.OrderBy(t => places[t.Name.ToString()].FirstOrDefault(before.Length));
    }

    /// <summary>Turns a failure of the server into a <see cref="ProofException"/>.</summary>
    public static async Task<T> RequireAsync<T>(
        Func<Task<T>> work, CancellationToken cancellation) =>
        Value(await Outcomes.OfAsync(work, () => "a checksum"), cancellation);

    public static T Value<T>(Outcome<T> outcome, CancellationToken cancellation)
    {
        if (outcome is Outcome<T>.Done done)
        {
            return done.Value;
        }

        // After a cancellation the outcome has no reason to report.
        cancellation.ThrowIfCancellationRequested();
        throw new ProofException($"the tables cannot be read: {ServerCalls.Sentence(outcome)}");
    }

    private static async Task<(ImmutableArray<(KeyRange, RowsSum)> Runs, string Why)> SumAsync(
        TableReader follower,
        TableShape table,
        long rows,
        Func<TimeSpan, TimeSpan> restAfter,
        CancellationToken cancellation)
    {
        var runs = ImmutableArray.CreateBuilder<(KeyRange, RowsSum)>();
        try
        {
            await foreach (var range in follower.RangesAsync(table, null, null, () => rows))
            {
                var begun = Stopwatch.GetTimestamp();
                runs.Add((range, await follower.SumAsync(table, range)));
                var took = Stopwatch.GetElapsedTime(begun);
                rows = TableReader.NextRows(rows, took);

                // Meanwhile the follower applies what it has received.
                await Task.Delay(restAfter(took), cancellation);
            }
        }
        catch (DbException e) when (TableReader.IsAltered(e))
        {
            return ([], "it was altered meanwhile");
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == TableReader.TookTooLong)
        {
            return ([], "it has no primary key for reading in chunks, and is too large to be read at once");
        }

        return (runs.ToImmutable(), "");
    }
}
