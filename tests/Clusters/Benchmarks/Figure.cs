namespace MySqlHa.Tests.Clusters.Benchmarks;

/// <summary>A value that every run measures.</summary>
/// <param name="Name">The display name.</param>
/// <param name="Unit">Follows the number, with its space.</param>
internal sealed record Figure(string Name, string System, string Kind, string Of, string Unit = "")
{
    public static Figure Gap(Contender contender, Fault fault) => new(contender.Name, contender.Id, "gap", fault.Name, " s");

    public static Figure Writes(Contender contender, string writers) => new(contender.Name, contender.Id, "writes", writers);

    public Sample In(IReadOnlyList<RawNumber> raw) => BenchmarkReport.Of(raw, System, Kind, Of);

    /// <summary>The median of each run that has it.</summary>
    public IReadOnlyDictionary<int, double> ByRun(IReadOnlyList<RawNumber> raw) =>
        raw.GroupBy(n => n.Run).Select(run => (run.Key, Sample: In([.. run]))).Where(run => !run.Sample.Empty)
            .ToDictionary(run => run.Key, run => run.Sample.Median);

    public string Text(Sample sample) => Sample.Text(sample.Median) + Unit;
}
