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
        ProofRecord record,
        ImmutableDictionary<SchemaObject, DefinitionSums> definitions,
        ImmutableArray<SummedTable> tables,
        CancellationToken cancellation)
    {
        var there = await SummedTables.RequireAsync(
            () => restored.UseAsync(c => Catalog.DefinitionsAsync(c)), cancellation);
        var unequal = definitions.Keys.Union(there.Keys)
            .Where(what => definitions.GetValueOrDefault(what) != there.GetValueOrDefault(what))
            .ToHashSet();
        var compared = 0;
        var bytes = 0L;
        var left = new List<UncomparedTable>();
        var differences = new List<string>();
        foreach (var (done, table) in tables.Index())
        {
            report(done);
            var name = table.Shape.Name;
            var why = _hasEnded ? "MySQL exited while reading another table of the backup" : table.Why;
            if (why.Length > 0)
            {
                left.Add(new UncomparedTable(name.ToString(), why));
            }
            else
            {
                compared++;
                bytes += table.Bytes;
            }

            var isComparable = !_hasEnded && !unequal.Contains(SchemaObject.Of(name));
            if (isComparable && await DifferenceAsync(table, cancellation) is { } difference)
            {
                differences.Add($"{name} {difference}");
            }
        }

        differences.AddRange(unequal.Order(SchemaObject.Order).Select(Describe));
        var more = differences.Count - MaxNames;
        return record with
        {
            Compared = compared,
            BytesCompared = bytes,
            NotCompared = [.. left],
            Differences = more <= 0
                ? [.. differences]
                : [.. differences.Take(MaxNames), $"{more} other objects differ too"],
        };

        string Describe(SchemaObject what)
        {
            var name = what.AsTable()?.ToString() ?? what.ToString();
            if (!there.ContainsKey(what))
            {
                return $"{name} is missing in the backup";
            }

            return definitions.ContainsKey(what)
                ? $"{name} has another definition in the backup"
                : $"{name} is in the backup, and was not in the cluster";
        }
    }

    /// <summary>Describes the rows of a run. The only user data in the text are numbers.</summary>
    private static string Rows(SummedTable table, int run)
    {
        var ((after, last), sum) = table.Runs[run];
        var before = table.Runs.Take(run).Sum(r => r.Sum.Rows);
        if (table.Runs.Length <= 2)
        {
            return "its rows";
        }

        if (table.Shape.Key is [{ Descends: false, Column: { IsNumber: true, Name: var key } }])
        {
            var upper = last is null ? "" : $" and {key} <= {last}";
            var range = after is null ? $"{key} <= {last}" : $"{key} > {after}{upper}";
            return $"the rows with {range}";
        }

        var end = before + Math.Max(1, sum.Rows);
        return FormattableString.Invariant(
            $"the rows {before + 1} to {end} in the order of its primary key");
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

                var rest = Strain?.RestAfter(Stopwatch.GetElapsedTime(begun)) ?? TimeSpan.Zero;
                await Task.Delay(rest, cancellation);
            }

            return null;
        }, () => "a checksum");

        // After a cancellation the outcome has no reason to report.
        cancellation.ThrowIfCancellationRequested();
        _hasEnded = outcome is Outcome<string?>.Unknown;
        return outcome is Outcome<string?>.Done done
            ? done.Value
            : $"cannot be read in the backup: {ServerCalls.Sentence(outcome)}";
    }
}
