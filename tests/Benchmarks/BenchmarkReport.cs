using System.Text.RegularExpressions;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>
/// Fills report.md with raw numbers. <c>{gap ours-lan mysqld killed}</c> is a median with its range, and <c>{sum lost ours-lan}</c> a
/// total. A row that begins with <c>{each}</c> is repeated for each system that has one of its numbers; there, * stands for the system.
/// </summary>
internal sealed partial class BenchmarkReport(
    string folder, IReadOnlyList<(string Name, string Value)> machine, IReadOnlyList<RawNumber> raw)
{
    private const string Each = "{each}";

    public static string Template => File.ReadAllText(Path.Combine(Repository.Root, "tests/Benchmarks/report.md"));

    /// <summary>Writes the plot into the folder, and the report beside it: FOLDER.md.</summary>
    public void Write()
    {
        File.WriteAllText(Path.Combine(folder, "gaps.svg"), PlotGaps());
        File.WriteAllText($"{folder}.md", Fill(Template));
    }

    /// <summary>Throws <see cref="FormatException"/> for an unknown placeholder.</summary>
    public string Fill(string template)
    {
        var lines = template.Split('\n').SelectMany(Repeat);
        return Placeholder().Replace(string.Join('\n', lines), match => TextOf(match.Groups[1].Value));
    }

    public string PlotGaps()
    {
        var plot = new DotPlot("Seconds without an acknowledged write", " s");
        foreach (var fault in Fault.All)
        {
            plot.Add(fault.Name, Contender.Named.Select(contender => (contender, SampleOf($"gap {contender.Id} {fault.Name}"))));
        }

        return plot.Draw();
    }

    private IEnumerable<string> Repeat(string line)
    {
        if (!line.Contains(Each, StringComparison.Ordinal))
        {
            return [line];
        }

        return
            from contender in Contender.Named
            let row = line.Replace(Each, contender.Name, StringComparison.Ordinal).Replace("*", contender.Id, StringComparison.Ordinal)
            where Placeholder().Matches(row).Any(cell => !SampleOf(cell.Groups[1].Value).Empty)
            select row;
    }

    private string TextOf(string placeholder) => placeholder.Split(' ', 2) switch
    {
        ["folder"] => Path.GetFileName(folder),
        ["machine"] => string.Join('\n', machine.Select(fact => $"| {fact.Name} | {fact.Value} |")),
        ["lost"] => Lost(),
        ["failures"] => Failures(),
        ["sum", var name] => SampleOf(name) is { Empty: false } sample ? $"{sample.Sorted.Sum()}" : "–",
        _ => SampleOf(placeholder).ToString(),
    };

    /// <param name="name">The kind, the system, and optionally the event or load.</param>
    private Sample SampleOf(string name)
    {
        var systems = Contender.Named.Select(contender => contender.Id).Concat([WarmLeader.Id, StandbyCosts.Id, Floor.Id]);
        if (name.Split(' ', 3) is not [var kind, var system, .. var of] || !systems.Contains(system))
        {
            throw new FormatException($"{{{name}}} names nothing that is measured; write it like {{gap ours-lan switchover}}");
        }

        var numbers = raw.Where(n => n.Kind == kind && n.System == system && of.All(n.Of.Equals));
        return new Sample(numbers.Select(n => n.Value).OfType<double>());
    }

    private string Lost()
    {
        var all = raw.Where(n => n is { Kind: "lost", Value: not null }).ToList();
        var lost = all.Where(n => n.Value > 0).ToList();
        return lost.Count == 0
            ? $"In none of {all.Count} events did the new leader lack an acknowledged row."
            : "Acknowledged rows that the new leader did not have: "
                + string.Join("; ", lost.Select(n => $"{n.System}, {n.Of}, run {n.Run}: {n.Value}")) + ".";
    }

    /// <summary>Lists the measurements that failed and did not succeed on a retry.</summary>
    private string Failures()
    {
        var measured = raw.Where(n => n.Value is not null).Select(n => n with { Value = null, Note = "" }).ToHashSet();
        var failed = raw.Where(n => n.Value is null && !measured.Contains(n with { Note = "" })).ToList();
        return failed.Count == 0
            ? "All measurements were completed."
            : "Some measurements failed: "
                + string.Join("; ", failed.Select(n => $"{n.System}, {n.Kind} {n.Of}, run {n.Run}: {n.Note}")) + ".";
    }

    [GeneratedRegex(@"\{([a-z][^{}\n]*)\}")]
    private static partial Regex Placeholder();
}
