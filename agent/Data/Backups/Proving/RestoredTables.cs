using System.Collections.Immutable;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>Compares the definitions and tables of a restored server with those of the follower.</summary>
/// <param name="restored">The server with the restored data. A broken table may crash it.</param>
/// <param name="report">Called with the number of tables that are done.</param>
internal sealed class RestoredTables(TableReader restored, Action<int> report)
{
    /// <summary>The maximum number of differences that a result names.</summary>
    private const int MaxNames = 20;

    private bool _hasEnded;

    /// <summary>The work steps back while this is seen; null: there are no clients.</summary>
    public ClientStrain? Strain { get; init; }

    /// <summary>Returns the record with the results of the comparison.</summary>
    public async Task<ProofRecord> CompareAsync(
        ProofRecord record, ImmutableDictionary<SchemaObject, DefinitionSums> definitions, ImmutableArray<SummedTable> tables,
        CancellationToken cancellation)
    {
        var there =
            await SummedTables.RequireAsync(() => restored.UseAsync(c => Catalog.DefinitionsAsync(c)), cancellation);
        var unequal =
            definitions.Keys.Union(there.Keys).Where(o => definitions.GetValueOrDefault(o) != there.GetValueOrDefault(o)).ToHashSet();
        var (compared, bytes, done, left, differences) = (0, 0L, 0, new List<UncomparedTable>(), new List<string>());
        foreach (var table in tables)
        {
            report(done++);
            var name = table.Shape.Name;
            var why = _hasEnded ? "MySQL exited while reading another table of the backup" : table.Why;
            if (why.Length > 0)
            {
                left.Add(new UncomparedTable(name.ToString(), why));
            }

            if (!_hasEnded && !unequal.Contains(SchemaObject.Of(name)) && await DifferenceAsync(table, cancellation) is { } difference)
            {
                differences.Add($"{name} {difference}");
            }

            (compared, bytes) = why.Length == 0 ? (compared + 1, bytes + table.Bytes) : (compared, bytes);
        }

        differences.AddRange(unequal.Order(SchemaObject.Order).Select(o => $"{o.AsTable()?.ToString() ?? o.ToString()} " + (
            !there.ContainsKey(o) ? "is missing in the backup"
            : definitions.ContainsKey(o) ? "has another definition in the backup"
            : "is in the backup, and was not in the cluster")));
        return record with
        {
            Compared = compared,
            BytesCompared = bytes,
            NotCompared = [.. left],
            Differences = differences.Count <= MaxNames ? [.. differences]
                : [.. differences.Take(MaxNames), $"{differences.Count - MaxNames} other objects differ too"],
        };
    }

    /// <summary>Describes the rows of a run. The only user data in the text are numbers.</summary>
    private static string Rows(SummedTable table, int run)
    {
        var ((after, last), sum) = table.Runs[run];
        var before = table.Runs.Take(run).Sum(r => r.Sum.Rows);
        return table.Runs.Length <= 2 ? "its rows"
            : table.Shape.Key is [{ Descends: false, Column: { IsNumber: true, Name: var key } }]
                ? "the rows with " + (after is null ? $"{key} <= {last}"
                    : $"{key} > {after}{(last is null ? "" : $" and {key} <= {last}")}")
            : FormattableString.Invariant($"the rows {before + 1} to {before + Math.Max(1, sum.Rows)} in the order of its primary key");
    }

    /// <summary>
    /// Returns how the restored table differs, as the end of a sentence that begins with its name; null: it does not differ.
    /// </summary>
    private async Task<string?> DifferenceAsync(SummedTable table, CancellationToken cancellation)
    {
        var outcome = await Outcomes.OfAsync(async () =>
        {
            if (await restored.CheckAsync(table.Shape.Name) is { } said)
            {
                return $"is broken in the backup: {PlainText.OneLine(said)}";
            }

            foreach (var (run, (range, sum)) in table.Runs.Index())
            {
                var begun = Stopwatch.GetTimestamp();
                if (await restored.SumAsync(table.Shape, range) != sum)
                {
                    return $"differs in {Rows(table, run)}";
                }

                await Task.Delay(Strain?.RestAfter(Stopwatch.GetElapsedTime(begun)) ?? TimeSpan.Zero, cancellation);
            }

            return null;
        }, () => "a checksum");
        cancellation.ThrowIfCancellationRequested(); // after a cancellation the outcome has no reason to report
        _hasEnded = outcome is Outcome<string?>.Unknown;
        return outcome is Outcome<string?>.Done done ? done.Value : $"cannot be read in the backup: {ServerCalls.Sentence(outcome)}";
    }
}
