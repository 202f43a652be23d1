namespace MySqlHa.Tests.Clusters.Benchmarks;

/// <summary>The tables of the AWS profile. Aims are judged by the medians, without a tolerance.</summary>
internal static class AwsTables
{
    public const string Part = "aws";

    private static readonly Contender[] Groups = [Contender.GroupDefault, Contender.GroupTuned];

    public static IReadOnlyList<Contender> Contenders { get; } = [Contender.Lan, .. Groups, Contender.Single];

    public static IEnumerable<(string Name, IEnumerable<string> Cells)> Aims(IReadOnlyList<RawNumber> measured)
    {
        var floor = new Figure("one server and a round trip", Floor.Id, "floor", "", " ms");
        var trips = new Figure("", Floor.Id, Delivered.Kind, Delivered.Trip).ByRun(measured);
        var floors = Of(Contender.Single, CommitLoads.Median, CommitLoads.One).ByRun(measured).Where(run => trips.ContainsKey(run.Key))
            .Select(run => new RawNumber(run.Key, floor.System, floor.Kind, floor.Of, run.Value + trips[run.Key]));
        List<RawNumber> raw = [.. measured, .. floors];
        (Comparison Comparison, double Aim)[] aims =
        [
            (new("median commit of 1 writer, at most 1.1", Of(Contender.Lan, CommitLoads.Median, CommitLoads.One), false, floor), 1.1),
            (BesideGroups("99th percentile at the same load, at most 1.0", CommitLoads.Tail, CommitLoads.Paced), 1.0),
            (BesideGroups("writes per second with 8 writers, at least 1.2", CommitLoads.Rate, CommitLoads.Eight), 1.2),
        ];
        foreach (var (comparison, aim) in aims)
        {
            var ratio = comparison.Ratio(raw);
            var isMet = comparison.MoreIsBetter ? ratio >= aim : ratio <= aim;
            yield return (comparison.Name, [.. comparison.Cells(raw) ?? ["–", "–", "–"], Verdict(ratio is null ? null : isMet)]);
        }
    }

    public static IEnumerable<(string Name, IEnumerable<string> Cells)> Warm(IReadOnlyList<RawNumber> raw) =>
        from change in WarmLeader.Events
        let samples = WarmLeader.Kinds.Select(kind => BenchmarkReport.Of(raw, WarmLeader.Id, kind, change.Name)).ToList()
        let verdict = change.Aim is { } aim ? $"{aim} s: {Verdict(samples[0].Empty ? null : samples[0].Median <= aim)}" : "–"
        select (change.Name, samples.Select(sample => sample.ToString()).Append(verdict));

    private static string Verdict(bool? isMet) => isMet switch { null => "not measured", true => "met", false => "**not met**" };

    private static Figure Of(Contender who, string kind, string load) =>
        new(who.Name, who.Id, kind, load, kind == CommitLoads.Rate ? "" : " ms");

    private static Comparison BesideGroups(string name, string kind, string load) =>
        new(name, Of(Contender.Lan, kind, load), kind == CommitLoads.Rate, [.. Groups.Select(group => Of(group, kind, load))]);
}
