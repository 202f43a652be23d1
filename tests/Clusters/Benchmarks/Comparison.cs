namespace MySqlHa.Tests.Clusters.Benchmarks;

/// <summary>
/// Compares a value of MySqlHaStack with other systems and with a target. Each run measures all systems, so they are compared run by run,
/// and a slow machine affects all equally.
/// </summary>
/// <param name="Others">The best of them counts.</param>
internal sealed record Comparison(string Name, Figure Ours, Aim Aim, params IReadOnlyList<Figure> Others)
{
    private static readonly Contender[] Groups = [Contender.GroupDefault, Contender.GroupTuned];
    private static readonly Aim NotLonger = new("at most 1", 1, IsLeast: false);
    private static readonly Aim MoreWrites = new("at least 1.2", 1.2, IsLeast: true);

    public static IReadOnlyList<string> Heads { get; } = ["", "MySqlHaStack", "compared with", "ratio", "aim", "result"];

    public static IReadOnlyList<Comparison> OfClusters { get; } =
    [
        OfGaps("switchover, clients reconnect", Fault.Switchover, NotLonger),
        OfGaps(Fault.StandingSwitchover.Name, Fault.StandingSwitchover, NotLonger),
        OfWrites("1 writer", "1"),
        OfWrites("8 writers", "8"),
        OfWrites("32 writers", "32"),
        new(
            "writes per second, 32 writers", Figure.Writes(Contender.Lan, "32"), new Aim("at least 1/3", 1.0 / 3, IsLeast: true),
            Figure.Writes(Contender.Single, "32")),
        OfGaps(Fault.MysqldKilled.Name, Fault.MysqldKilled, new Aim("at most 150 ms", 0.15, IsLeast: false) { IsAbsolute = true }),
        OfGaps(Fault.MysqldKilledWithLag.Name, Fault.MysqldKilledWithLag, NotLonger),
        OfIdleAgent("CPU", "cpu", " %", 1),
        OfIdleAgent("memory", "memory", " MiB", 60),
    ];

    public static IReadOnlyList<Comparison> OfSizing { get; } =
        [OfMemory("imported rows per second", MemoryCosts.Import), OfMemory("queries per second", MemoryCosts.Reads)];

    public static IReadOnlyList<Comparison> OfBackups { get; } =
    [
        new(
            "base copy restored", OfBackup("", "restore", " MB/s"), new Aim("at least 0.7", 0.7, IsLeast: true),
            OfBackup("CLONE", "clone", " MB/s")),
        new(
            "median commit during a base copy", OfBackup("", "during", " ms"), new Aim("at most 1.1", 1.1, IsLeast: false),
            OfBackup("without", "without", " ms")),
        new(
            "memory of the agent, three times the rows", OfBackup("", "memory larger", " MiB"), new Aim("at most 1.2", 1.2, IsLeast: false),
            OfBackup("the first size", "memory during", " MiB")),
    ];

    /// <summary>The table cells after the name, or null if the values were never measured in the same run.</summary>
    public IReadOnlyList<string>? Cells(IReadOnlyList<RawNumber> raw)
    {
        var (own, ownRuns) = (Ours.In(raw), Ours.ByRun(raw));
        var other = Others.Where(o => o.ByRun(raw).Keys.Any(ownRuns.ContainsKey))
            .MinBy(o => Aim.IsLeast ? -o.In(raw).Median : o.In(raw).Median);
        if (own.Empty || (other is null && !Aim.IsAbsolute))
        {
            return null;
        }

        if (other is null)
        {
            return [Ours.Text(own), "–", "–", Aim.Text, Aim.Judge(own.Median, [.. ownRuns.Values])];
        }

        var ratio = own.Median / other.In(raw).Median;
        var runs = other.ByRun(raw).Where(run => ownRuns.ContainsKey(run.Key)).Select(run => ownRuns[run.Key] / run.Value).Order().ToList();
        var span = runs.Count > 1 ? $" ({Sample.Text(runs[0])}–{Sample.Text(runs[^1])})" : "";
        return
        [
            Ours.Text(own), $"{other.Name}: {other.Text(other.In(raw))}", Sample.Text(ratio) + span, Aim.Text,
            Aim.IsAbsolute ? Aim.Judge(own.Median, [.. ownRuns.Values]) : Aim.Judge(ratio, runs),
        ];
    }

    private static Comparison OfGaps(string name, Fault fault, Aim aim) =>
        new(name, Figure.Gap(Contender.Lan, fault), aim, [.. Groups.Select(group => Figure.Gap(group, fault))]);

    private static Comparison OfIdleAgent(string name, string kind, string unit, int most) => new(
        $"{name} of an idle agent", new Figure("", Contender.Lan.Id, kind, "rest, agent of leader", unit),
        new Aim($"at most {most}{unit}", most, IsLeast: false) { IsAbsolute = true });

    private static Comparison OfMemory(string name, string of) => new(
        name, new Figure("", Contender.Sized.Id, MemoryCosts.Kind, of), new Aim("at least 1", 1, IsLeast: true),
        new Figure(Contender.Small.Name, Contender.Small.Id, MemoryCosts.Kind, of));

    private static Figure OfBackup(string name, string of, string unit) => new(name, Contender.BackedUp.Id, "backup", of, unit);

    private static Comparison OfWrites(string name, string writers) => new(
        $"writes per second, {name}", Figure.Writes(Contender.Lan, writers), MoreWrites,
        [.. Groups.Select(group => Figure.Writes(group, writers))]);
}
