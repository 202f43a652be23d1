using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Runner;

/// <summary>Divides the cases of a tier into jobs. The same cases always give the same jobs in the same order.</summary>
internal static class Plan
{
    /// <summary>Founding a cluster costs about as much as one case. Larger jobs would leave lanes empty at the end.</summary>
    private const int CasesPerCluster = 24;
    private const int CasesPerBusyCluster = 6;

    public static IReadOnlyList<Job> Jobs(IReadOnlyList<TestCase> all, string tier, bool isSoak)
    {
        var cases = all.Where(test => test.Trait(Tier.Name) == tier).ToList();
        if (tier == Tier.Nightly)
        {
            var stories = cases.Where(IsStoryStep).Select(test => test.Class).ToHashSet();
            var earlierTiers = all.Where(test => test.Trait(Tier.Name) is null or Tier.Full).ToList();
            cases.AddRange(earlierTiers.Where(test => stories.Contains(test.Class)));
            cases.AddRange(all.Where(test => RunsOnNewestMysql(test, isSoak)).Select(test => test with { OnNewestMysql = true }));
        }

        var groups = cases.OrderBy(test => test.Name, StringComparer.Ordinal).GroupBy(GroupOf);
        return [.. groups.SelectMany(Divide).OrderByDescending(job => job.Cases.Count)];
    }

    /// <summary>One of several parts, counted from 1. Each part gets its share of each kind of lane.</summary>
    public static IEnumerable<Job> Part(IEnumerable<Job> jobs, int part, int parts) =>
        jobs.OrderBy(job => job.Lane, StringComparer.Ordinal).Where((_, index) => index % parts == part - 1);

    public static bool IsStoryStep(TestCase test) => test.Project == "Machines";

    /// <summary>Machines and builds are too large for memory.</summary>
    public static bool NeedsDisk(TestCase test) => test.Trait(Lane.OnDisk) is not null || IsStoryStep(test) || LaneOf(test) == Lane.Host;

    private static bool RunsOnNewestMysql(TestCase test, bool isSoak) => test.Trait(Tier.Name) switch
    {
        _ when test.Class.EndsWith(".TailReplayTests", StringComparison.Ordinal) => true,
        null or Tier.Full when isSoak => test.Project is "Servers" or "Clusters",
        null or Tier.Full => test.Class.Split('.')[^1] is "MainJobTests" or "CascadeTests" or "StandbyStoryTests",
        Tier.Nightly => test.Name.Contains("PowerCutTests.Repeated_cuts", StringComparison.Ordinal),
        _ => false,
    };

    private static string? LaneOf(TestCase test) => test.Trait(Lane.Name) ?? test.Project switch
    {
        "Decisions" or "Simulation" => Lane.Idle,
        "Infra" or "Contracts" or "Machines" => Lane.Host,
        "Servers" => Lane.Alone, // its classes run side by side
        _ => null,
    };

    private static string GroupOf(TestCase test)
    {
        var className = test.Class[$"MySqlHa.Tests.{test.Project}.".Length..];
        var unit = test.Project is "Clusters" or "Machines" ? test.Trait(Lane.SharedCluster) ?? className : null;
        var lane = IsStoryStep(test) ? null : test.Trait(Lane.Name); // the steps of a story stay together
        string?[] words = [test.Project, unit, lane, test.OnNewestMysql ? "mysql9" : null];
        return string.Join('-', words.OfType<string>());
    }

    private static IEnumerable<Job> Divide(IGrouping<string, TestCase> group)
    {
        var needsAllCores = group.Any(test => LaneOf(test) == Lane.Alone);
        var lane = needsAllCores ? Lane.Alone : LaneOf(group.First());
        var size = lane == Lane.Busy ? CasesPerBusyCluster : CasesPerCluster;
        if (group.First().Project != "Clusters" || group.Count() <= size)
        {
            return [new Job(group.Key, lane, [.. group])];
        }

        return group.Chunk(size).Select((cases, index) => new Job($"{group.Key}-{index + 1}", lane, cases));
    }
}
