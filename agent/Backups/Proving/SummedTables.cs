using System.Collections.Immutable;
using System.Diagnostics;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Backups;

/// <summary>A table of the follower at the moment of the proof, with its checksums.</summary>
/// <param name="Shape">The table's definition.</param>
/// <param name="Bytes">The approximate size, in bytes.</param>
/// <param name="Runs">The checksums of its rows, in consecutive runs.</param>
/// <param name="Why">Why the table was not read completely; empty: it was.</param>
internal sealed record SummedTable(TableShape Shape, long Bytes, ImmutableArray<RowsSum> Runs, string Why);

/// <summary>Computes checksums of a follower's tables, with pauses in which the follower can continue.</summary>
internal static class SummedTables
{
    // After a table was changed, its earlier rows can no longer be read. These are MySQL's errors for a table that was altered, dropped or
    // locked, for a dropped column, and for a dropped schema.
    private static readonly ImmutableHashSet<int> Altered = [1412, 1146, 1205, 1054, 1049];

    private const int TookTooLong = 3024;

    /// <summary>The target duration of a run. An ALTER TABLE waits for at most one run.</summary>
    private static readonly TimeSpan Run = TimeSpan.FromMilliseconds(100);

    /// <param name="follower">Has a consistent snapshot of the moment.</param>
    /// <param name="tables">The tables at that moment.</param>
    /// <param name="order">Limits how long tables are read.</param>
    /// <param name="before">The tables that the last proof did not compare. They come first.</param>
    /// <param name="report">Called with the number of tables that are done.</param>
    /// <param name="cancellation">Ends the reading.</param>
    public static async Task<ImmutableArray<SummedTable>> ComputeAsync(
        TableSums follower, ImmutableArray<TableShape> tables, ProofOrder order, IReadOnlySet<string> before, Action<int> report,
        CancellationToken cancellation)
    {
        var sizes = Value(await follower.SizesAsync(cancellation), cancellation);
        var (begun, summed) = (Stopwatch.GetTimestamp(), ImmutableArray.CreateBuilder<SummedTable>());
        foreach (var table in tables.OrderBy(t => !before.Contains(t.ToString())))
        {
            report(summed.Count);
            var (runs, why) = await SumAsync(
                follower, table, order.FirstRows, () => Stopwatch.GetElapsedTime(begun) > order.LongestReading, cancellation);
            summed.Add(new SummedTable(table, sizes.GetValueOrDefault(table.ToString()), runs, why));
        }

        return summed.ToImmutable();
    }

    private static async Task<(ImmutableArray<RowsSum> Runs, string Why)> SumAsync(
        TableSums follower, TableShape table, long rows, Func<bool> isLate, CancellationToken cancellation)
    {
        var runs = ImmutableArray.CreateBuilder<RowsSum>();
        while (runs is not [.., { IsLast: true }])
        {
            if (isLate())
            {
                return ([], "there was no time left for it; the next proof begins with it");
            }

            var begun = Stopwatch.GetTimestamp();
            var outcome = await follower.NextAsync(table, runs.Count == 0, rows, cancellation);
            var took = Stopwatch.GetElapsedTime(begun);
            if (outcome is Outcome<RowsSum>.Failed { ErrorNumber: var error } && (Altered.Contains(error) || error == TookTooLong))
            {
                return ([], error == TookTooLong ? "it has no primary key for reading in chunks, and is too large to be read at once"
                    : "it was altered meanwhile");
            }

            runs.Add(Value(outcome, cancellation));
            rows = Math.Clamp((long)(rows * (Run / took)), Math.Max(1, rows / 4), rows * 4);
            await Task.Delay(took, cancellation); // meanwhile the follower applies what it has received
        }

        return (runs.ToImmutable(), "");
    }

    public static T Value<T>(Outcome<T> outcome, CancellationToken cancellation)
    {
        if (outcome is Outcome<T>.Done done)
        {
            return done.Value;
        }

        cancellation.ThrowIfCancellationRequested(); // after a cancellation the outcome has no reason to report
        throw new ProofException($"MySQL reported: {Quoted.Of(Sentence(outcome))}");
    }

    public static string Sentence<T>(Outcome<T> outcome) => outcome switch
    {
        Outcome<T>.Failed failed => failed.Sentence,
        Outcome<T>.Refused refused => refused.Refusal.Sentence,
        Outcome<T>.Unknown unknown => unknown.Sentence,
        _ => "",
    };
}
