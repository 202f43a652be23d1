namespace MySqlHa.Tests.Runner;

/// <summary>What a run ends with. A case that has not run counts as failed.</summary>
internal sealed class Summary(IReadOnlyList<TestCase> cases, Func<TestCase, Result?> resultOf)
{
    private const int Slowest = 10;

    private readonly List<Result> _results = [.. cases.Select(resultOf).OfType<Result>()];
    private readonly List<string> _notRun = [.. cases.Where(test => resultOf(test) is null).Select(test => test.Name)];

    public int Passed => With(Outcome.Passed).Count();

    public int Failed => With(Outcome.Failed).Count() + _notRun.Count;

    public IEnumerable<string> Lines =>
    [
        .. Section("Slowest", _results.OrderByDescending(r => r.Seconds).Take(Slowest).Select(r => $"{r.Seconds:0} s {r.Test}")),
        .. Section("Skipped", With(Outcome.Skipped).Select(r => $"{r.Test}: {r.Message}")),
        .. Section("Not run", _notRun),
        .. Section("Failed", With(Outcome.Failed).SelectMany(FailureLines)),
        $"Cases: {Passed} passed, {Failed} failed or not run, {With(Outcome.Skipped).Count()} skipped",
    ];

    private IEnumerable<Result> With(Outcome outcome) => _results.Where(result => result.Outcome == outcome);

    private static IEnumerable<string> FailureLines(Result failure)
    {
        var headline = $"{failure.Test}: {failure.Message}";
        return failure.Places.Length == 0 ? [headline] : [headline, $"  at {failure.Places}"];
    }

    private static IEnumerable<string> Section(string heading, IEnumerable<string> entries)
    {
        var lines = entries.Select(entry => $"  {entry}").ToList();
        return lines.Count == 0 ? [] : lines.Prepend($"{heading}:");
    }
}
