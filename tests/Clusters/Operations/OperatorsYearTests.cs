using System.Diagnostics;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>Generated sequences of an operator's work on real clusters. After each step, a plain server is the judge.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
public sealed class OperatorsYearTests(ITestOutputHelper output)
{
    private const int StepsOfYear = 40;
    private const string Standby = "standby";

    private readonly OperationPairs _pairs = new();
    private readonly string? _pairsFile = Environment.GetEnvironmentVariable("TEST_PAIRS");

    public static bool CanRun => Programs.Mysql840 is not null;

    [Fact(Skip = "needs micromamba", SkipUnless = nameof(CanRun))]
    public async Task An_application_sees_what_a_plain_server_shows_after_each_operation()
    {
        _ = ThreadPool.SetMinThreads(32, 32); // each writer blocks a thread
        var given = Environment.GetEnvironmentVariable("TEST_STEPS");
        var findings = given is null
            ? await GenerateAsync()
            : await new YearRun(Scale.Number("TEST_NODES") ?? 1, Say).ReplayAsync(YearStep.Parse(given));
        var shrinkMinutes = Scale.Number("TEST_SHRINK_MINUTES") ?? (given is null ? 15 : 0);
        findings = await ShrinkAsync(findings, TimeSpan.FromMinutes(shrinkMinutes));
        Assert.True(findings.Count == 0, string.Join('\n', findings));
    }

    /// <summary>Returns the finding with the fewest steps of each check.</summary>
    private async Task<List<Finding>> GenerateAsync()
    {
        Say($"TEST_SEED={Scale.Seed}");
        _pairs.Add(File.Exists(_pairsFile) ? await File.ReadAllLinesAsync(_pairsFile) : []);
        var random = new Random(Scale.Seed);
        var duration = Scale.Minutes(nightly: 20, soak: 180);
        var clock = Stopwatch.StartNew();
        var findings = new List<Finding>();
        for (var number = Scale.Seed; clock.Elapsed < duration; number++)
        {
            var left = StepsOfYear;
            var run = new YearRun(nodes: number % 2 == 0 ? 1 : 3, Say);
            findings.AddRange(await run.PlayAsync(
                (last, possible) => left-- > 0 && clock.Elapsed < duration ? Choose(last, possible, random) : null));
        }

        var open = _pairs.Left.GroupBy(pair => pair.First, pair => pair.Second).Select(after => $"{after.Key}: {string.Join(' ', after)}");
        Say($"{_pairs.Count} pairs have occurred, and {_pairs.Left.Count()} are left:\n{string.Join('\n', open)}");
        return [.. findings.OrderBy(finding => finding.Steps.Count).DistinctBy(finding => finding.Check)];
    }

    private YearStep Choose(string? last, List<string> possible, Random random)
    {
        // A standby is created once in a year, so few of its own pairs are left. But a third of all pairs need it.
        var hastensStandby = possible.Contains(Standby) && random.Next(6) == 0;
        var operation = _pairs.Choose(last, hastensStandby ? [Standby] : possible, random);
        if (_pairsFile is not null)
        {
            File.WriteAllLines(_pairsFile, _pairs.Lines());
        }

        return new YearStep(operation, random.Next(1000));
    }

    private async Task<List<Finding>> ShrinkAsync(List<Finding> findings, TimeSpan duration)
    {
        var clock = Stopwatch.StartNew();
        var shortest = findings.ToDictionary(finding => finding.Check);
        foreach (var finding in findings)
        {
            _ = await StepShrinker.ShrinkAsync(finding.Steps, steps => RepeatAsync(finding, steps), () => clock.Elapsed < duration);
        }

        return [.. shortest.Values];

        async Task<List<YearStep>?> RepeatAsync(Finding finding, List<YearStep> steps)
        {
            var again = (await new YearRun(finding.Nodes, Say).ReplayAsync(steps)).Find(found => found.Check == finding.Check);
            shortest[finding.Check] = again ?? shortest[finding.Check];
            return again?.Steps;
        }
    }

    private void Say(string line) => output.WriteLine($"{DateTime.UtcNow:T} {line}");
}
