namespace MySqlHa.Tests.Clusters.Benchmarks;

/// <summary>Judges the aims of the session proxy by the medians, without a tolerance.</summary>
internal static class SessionAims
{
    private const double IdleKibibytes = 100;

    public static IReadOnlyList<string> Heads { get; } = ["aim", "port 6450", "needed", "result"];

    public static IEnumerable<(string Name, IEnumerable<string> Cells)> Rows(IReadOnlyList<RawNumber> raw)
    {
        double? Tls(Contender way, string of) => Median(BenchmarkReport.Of(raw, way.Id, SessionRace.Kind, of));
        double? Gap(Contender contender) => Median(Figure.Gap(contender, Fault.Switchover).In(raw));
        foreach (var of in SessionRace.Loads)
        {
            yield return (
                $"at least the queries per second of MySQL Router, {of}",
                Cells(Tls(Contender.Sessions, of), Tls(Contender.Router, of), "", moreIsBetter: true));
        }

        yield return (
            $"at most {IdleKibibytes} KiB for an idle session", Cells(Tls(Contender.Sessions, SessionRace.Idle), IdleKibibytes, " KiB"));
        yield return (
            "a switchover pause no longer than that of Group Replication",
            Cells(Gap(Contender.Sessions), SessionSwitchover.Contenders.Except([Contender.Sessions]).Min(Gap), " s"));
    }

    private static double? Median(Sample sample) => sample.Empty ? null : sample.Median;

    private static string[] Cells(double? own, double? needed, string unit, bool moreIsBetter = false) =>
    [
        .. new[] { own, needed }.Select(value => value is null ? "–" : Sample.Text(value.Value) + unit),
        own is null || needed is null ? "not measured" : (moreIsBetter ? own >= needed : own <= needed) ? "met" : "**not met**",
    ];
}
