using System.Collections.Immutable;
using System.Globalization;
using MySqlHa.Model;
using MySqlHa.Replication;

namespace MySqlHa.Backups;

/// <summary>Compares the tables of a restored server with those of the follower.</summary>
/// <param name="restored">The server with the restored data. A broken table may crash it.</param>
/// <param name="report">Called with the number of tables that are done.</param>
internal sealed class RestoredTables(TableSums restored, Action<int> report)
{
    /// <summary>The maximum number of differences that a result names.</summary>
    private const int MaxNames = 20;

    private readonly ImmutableArray<string>.Builder _differences = ImmutableArray.CreateBuilder<string>();
    private bool _hasEnded;

    /// <summary>Returns the record with the results of the comparison.</summary>
    public async Task<ProofRecord> CompareAsync(ProofRecord record, ImmutableArray<SummedTable> tables, CancellationToken cancellation)
    {
        var there = SummedTables.Value(await restored.TablesAsync(cancellation), cancellation).ToDictionary(t => t.ToString());
        var (compared, bytes, done, left) = (0, 0L, 0, new List<UncomparedTable>());
        foreach (var table in tables)
        {
            report(done++);
            var name = table.Shape.ToString();
            var why = _hasEnded ? "MySQL exited while reading another table of the backup" : table.Why;
            if (why.Length > 0)
            {
                left.Add(new UncomparedTable(name, why));
            }

            if (!_hasEnded && await DifferenceAsync(table, there.GetValueOrDefault(name), cancellation) is { } difference)
            {
                _differences.Add($"{name} {difference}");
            }

            _ = there.Remove(name);
            (compared, bytes) = why.Length == 0 ? (compared + 1, bytes + table.Bytes) : (compared, bytes);
        }

        _differences.AddRange(
            there.Keys.Order(StringComparer.Ordinal).Select(name => $"{name} is in the backup, and was not in the cluster"));
        return record with
        {
            Compared = compared,
            BytesCompared = bytes,
            NotCompared = [.. left],
            Differences = _differences.Count <= MaxNames ? _differences.ToImmutable()
                : [.. _differences.Take(MaxNames), $"{_differences.Count - MaxNames} other tables differ too"],
        };
    }

    /// <summary>
    /// Returns how the restored table differs, as the end of a sentence that begins with its name; null: it does not differ.
    /// </summary>
    private async Task<string?> DifferenceAsync(SummedTable table, TableShape? there, CancellationToken cancellation)
    {
        if (there is null)
        {
            return "is missing in the backup";
        }

        if (!there.Columns.SequenceEqual(table.Shape.Columns) || !there.Key.SequenceEqual(table.Shape.Key))
        {
            return "has different columns in the backup";
        }

        var check = await restored.CheckAsync(there, cancellation);
        if (check is not Outcome<string>.Done { Value: "" })
        {
            return check is Outcome<string>.Done { Value: var said }
                ? $"is broken in the backup: {PlainText.OneLine(said)}"
                : Unreadable(check, cancellation);
        }

        var (before, after) = (0L, default(long?));
        for (var i = 0; i < table.Runs.Length; i++)
        {
            var wanted = table.Runs[i];
            var outcome = await restored.NextAsync(there, i == 0, wanted.IsLast ? wanted.Rows + 1 : wanted.Rows, cancellation);
            if (outcome is not Outcome<RowsSum>.Done { Value: var found })
            {
                return Unreadable(outcome, cancellation);
            }

            if (found.Rows != wanted.Rows || found.Sum != wanted.Sum)
            {
                return $"differs in {Rows(table.Shape, wanted, before, after)}";
            }

            (before, after) = (before + wanted.Rows, wanted.Last);
        }

        return null;
    }

    private string Unreadable<T>(Outcome<T> outcome, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested(); // after a cancellation the outcome has no reason to report
        _hasEnded = outcome is Outcome<T>.Unknown;
        return $"cannot be read in the backup: {PlainText.OneLine(SummedTables.Sentence(outcome))}";
    }

    /// <summary>Describes the rows of a run. The only user data in the text are numbers.</summary>
    private static string Rows(TableShape table, RowsSum run, long before, long? after) => (after, run.Last) switch
    {
        (null, null) when run.IsLast && before == 0 => "its rows",
        (null, { } last) => string.Create(CultureInfo.InvariantCulture, $"the rows with {table.Key[0]} <= {last}"),
        ({ } first, null) => string.Create(CultureInfo.InvariantCulture, $"the rows with {table.Key[0]} > {first}"),
        ({ } first, { } last) =>
            string.Create(CultureInfo.InvariantCulture, $"the rows with {table.Key[0]} > {first} and {table.Key[0]} <= {last}"),
        _ => string.Create(CultureInfo.InvariantCulture, $"the rows {before + 1} to {before + run.Rows} in the order of its primary key"),
    };
}
