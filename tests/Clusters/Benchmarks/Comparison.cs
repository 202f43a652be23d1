namespace MySqlHa.Tests.Clusters.Benchmarks;

/// <summary>
/// Compares a value of MySqlHaStack with other systems. Each run measures all systems, so they are compared run by run,
/// and a slow machine affects all equally.
/// </summary>
/// <param name="Others">The best of them counts.</param>
internal sealed record Comparison(string Name, Figure Ours, bool MoreIsBetter, params IReadOnlyList<Figure> Others)
{
    private static readonly Contender[] Groups = [Contender.GroupDefault, Contender.GroupTuned];

    public static IReadOnlyList<string> Heads { get; } = ["", "MySqlHaStack", "compared with", "ratio"];

    public static IReadOnlyList<Comparison> OfClusters { get; } =
    [
        OfGaps("switchover, clients reconnect", Fault.Switchover),
        OfGaps(Fault.StandingSwitchover.Name, Fault.StandingSwitchover),
        OfWrites("1 writer", "1"),
        OfWrites("8 writers", "8"),
        OfWrites("32 writers", "32"),
        new(
            "writes per second, 32 writers", Figure.Writes(Contender.Lan, "32"), MoreIsBetter: true,
            Figure.Writes(Contender.Single, "32")),
        OfGaps(Fault.MysqldKilled.Name, Fault.MysqldKilled),
        OfGaps(Fault.MysqldKilledWithLag.Name, Fault.MysqldKilledWithLag),
    ];

    public static IReadOnlyList<Comparison> OfSizing { get; } =
        [OfMemory("imported rows per second", MemoryCosts.Import), OfMemory("queries per second", MemoryCosts.Reads)];

    public static IReadOnlyList<Comparison> OfBackups { get; } =
    [
        new(
            "base copy restored", OfBackup("", "restore", " MB/s"), MoreIsBetter: true,
            OfBackup("CLONE", "clone", " MB/s")),
        new(
            "median commit during a base copy", OfBackup("", "during", " ms"), MoreIsBetter: false,
            OfBackup("without", "without", " ms")),
        new(
            "memory of the agent, three times the rows", OfBackup("", "memory larger", " MiB"), MoreIsBetter: false,
            OfBackup("the first size", "memory during", " MiB")),
    ];

    /// <summary>The table cells after the name, or null if the values were never measured in the same run.</summary>
    public IReadOnlyList<string>? Cells(IReadOnlyList<RawNumber> raw)
    {
        var (own, ownRuns) = (Ours.In(raw), Ours.ByRun(raw));
        if (Best(raw) is not { } other || Ratio(raw) is not { } ratio)
        {
            return null;
        }

        var runs = other.ByRun(raw).Where(run => ownRuns.ContainsKey(run.Key)).Select(run => ownRuns[run.Key] / run.Value).Order().ToList();
        var span = runs.Count > 1 ? $" ({Sample.Text(runs[0])}–{Sample.Text(runs[^1])})" : "";
        return [Ours.Text(own), $"{other.Name}: {other.Text(other.In(raw))}", Sample.Text(ratio) + span];
    }

    /// <summary>Of the medians; null like <see cref="Cells"/>.</summary>
    public double? Ratio(IReadOnlyList<RawNumber> raw) => Best(raw) is { } other ? Ours.In(raw).Median / other.In(raw).Median : null;

    private Figure? Best(IReadOnlyList<RawNumber> raw) => Others.Where(o => o.ByRun(raw).Keys.Any(Ours.ByRun(raw).ContainsKey))
        .MinBy(o => MoreIsBetter ? -o.In(raw).Median : o.In(raw).Median);

    private static Comparison OfGaps(string name, Fault fault) =>
        new(name, Figure.Gap(Contender.Lan, fault), MoreIsBetter: false, [.. Groups.Select(group => Figure.Gap(group, fault))]);

    private static Comparison OfMemory(string name, string of) => new(
        name, new Figure("", Contender.Sized.Id, MemoryCosts.Kind, of), MoreIsBetter: true,
        new Figure(Contender.Small.Name, Contender.Small.Id, MemoryCosts.Kind, of));

    private static Figure OfBackup(string name, string of, string unit) => new(name, Contender.BackedUp.Id, "backup", of, unit);

    private static Comparison OfWrites(string name, string writers) => new(
        $"writes per second, {name}", Figure.Writes(Contender.Lan, writers), MoreIsBetter: true,
        [.. Groups.Select(group => Figure.Writes(group, writers))]);
}
