using System.Text.Json.Nodes;
using MySqlHa.Tests.Runner;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Runner;

/// <summary>The runner of the nightly tier loses no case, and calls nothing green that has not passed.</summary>
public sealed class RunnerTests : IDisposable
{
    private const string Starting = """{"$type":"test-case-starting","TestCaseUniqueID":"a"}""";
    private const string Finished = """{"$type":"test-case-finished","TestCaseUniqueID":"a","ExecutionTime":1}""";

    private static readonly TestCase First = Case("Clusters.OneTests", "a");
    private static readonly TestCase Second = Case("Clusters.OneTests", "b");

    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    [InlineData(99)]
    public void The_parts_have_each_nightly_case_once(int parts)
    {
        string[] classes = ["Clusters.OneTests", "Clusters.TwoTests", "Servers.OneTests", "Machines.OneTests", "Core.OneTests"];
        string?[] lanes = [null, null, null, Lane.Alone, Lane.Busy, Lane.Host];
        var cases = Enumerable.Range(0, 500).Select(n => Case(classes[n % 5], $"{n}", lane: lanes[n % 6])).ToList();

        var planned = Enumerable.Range(1, parts)
            .SelectMany(part => Plan.Part(Plan.Jobs([.. cases.Shuffle()], Tier.Nightly, isSoak: false), part, parts)).ToList();

        Assert.Equal(cases.Select(test => test.Name).Order(), planned.SelectMany(job => job.Cases).Select(test => test.Name).Order());
        Assert.Distinct(planned.Select(job => job.Name));
    }

    [Theory]
    [InlineData(Tier.Full, "ac")]
    [InlineData(Tier.Nightly, "abc")]
    public void A_step_of_a_story_runs_with_the_steps_that_it_builds_on(string tierOfFirst, string steps)
    {
        const string Story = "Machines.StoryTests";
        var job = Plan.Jobs([Case(Story, "a", tierOfFirst), Case(Story, "b"), Case(Story, "c")], Tier.Nightly, isSoak: false).Single();
        Assert.Equal(steps, string.Concat(job.Only(test => test.Id == "c")!.Cases.Select(test => test.Id)));
    }

    [Theory]
    [InlineData(Tier.Full, Lane.Host)]
    [InlineData(Tier.Nightly, Lane.Alone)]
    public void A_story_runs_alone_if_one_of_its_steps_has_to(string tier, string lane)
    {
        TestCase[] steps = [Case("Machines.StoryTests", "a", Tier.Full), Case("Machines.StoryTests", "b", lane: Lane.Alone)];
        Assert.Equal(lane, Assert.Single(Plan.Jobs(steps, tier, isSoak: false)).Lane);
    }

    [Fact]
    public void A_story_runs_with_all_its_steps_and_the_main_job_also_on_MySQL_9()
    {
        TestCase[] cases =
        [
            Case("Machines.StoryTests", "a", Tier.Full), Case("Machines.StoryTests", "b"), Case("Machines.OtherTests", "c", Tier.Full),
            Case("Clusters.MainJobTests", "d", tier: null), Case("Clusters.CostBenchmark", "e", Tier.Script),
        ];
        var jobs = Plan.Jobs(cases, Tier.Nightly, isSoak: false).Select(job => job.Only(test => test.Id != "a")!);
        Assert.Equal(
            ["Machines.StoryTests.a", "Machines.StoryTests.b", "Clusters.MainJobTests.d on MySQL 9"],
            jobs.SelectMany(job => job.Cases).Select(test => test.Name));
    }

    [Theory]
    [InlineData(null, new[] { null, Lane.Idle }, true)]
    [InlineData(null, new[] { null, Lane.Host }, false)]
    [InlineData(null, new[] { Lane.Alone }, false)]
    [InlineData(null, new[] { Lane.Busy }, false)]
    [InlineData(Lane.Host, new[] { Lane.Host }, false)]
    [InlineData(Lane.Idle, new[] { null, Lane.Host }, true)]
    [InlineData(Lane.Alone, new[] { Lane.Idle }, false)]
    [InlineData(Lane.Busy, new[] { Lane.Busy }, true)]
    [InlineData(Lane.Busy, new[] { Lane.Host }, false)]
    public void A_job_starts_only_beside_those_that_its_lane_allows(string? lane, string?[] running, bool starts) =>
        Assert.Equal(starts, new Schedule(2, Times()).MayStart(new Job("", lane, []), [.. running.Select(kind => new Job("", kind, []))]));

    [Theory]
    [InlineData("light", 2, true)]
    [InlineData("light", 3, false)]
    [InlineData("heavy", 2, false)]
    [InlineData("on the host", 2, false)]
    [InlineData("new", 2, false)]
    public void Only_jobs_that_are_known_to_be_light_get_one_more_lane(string name, int running, bool starts)
    {
        var times = Times("full\tlight\t1\t100\t30", "full\theavy\t1\t100\t95", "full\ton the host\t1\t100\t-");
        var others = Enumerable.Repeat(new Job("light", null, []), running).ToList();
        Assert.Equal(starts, new Schedule(2, times).MayStart(new Job(name, null, []), others));
    }

    [Fact]
    public async Task The_longest_job_begins_first_by_the_newest_time_of_its_tier()
    {
        Job[] jobs = [new("many", null, [First, Second]), new("story", null, [First]), new("new", null, [First])];
        string[] approved = ["full\tmany\t2\t20\t9", "full\tstory\t1\t5\t-", "nightly\tmany\t2\t9000\t9"];
        Times(approved).Add(jobs[1], new JobTime(1, Wall: 600, Cpu: null));
        var begun = new List<string>();

        await new Schedule(1, Times(approved)).RunAsync(jobs, job => Task.Run(() => begun.Add(job.Name)));

        Assert.Equal(["story", "new", "many"], begun);
    }

    [Theory]
    [InlineData("""{"$type":"test-passed","TestCaseUniqueID":"a"}""", "Passed")]
    [InlineData("""{"$type":"test-failed","TestCaseUniqueID":"a","Messages":["wrong"]}""", "Failed")]
    [InlineData("""printed{"$type":"test-failed","TestCaseUniqueID":"a","Messages":["wrong"]}""", "Failed")]
    [InlineData("""{"$type":"test-cleanup-failure","TestCaseUniqueID":"a","Messages":["wrong"]}""", "Failed")]
    [InlineData("""{"$type":"test-skipped","TestCaseUniqueID":"a","Reason":"needs npm"}""", "Failed")]
    [InlineData("""{"$type":"test-skipped","TestCaseUniqueID":"a","Reason":"needs Linux 6.9"}""", "Skipped")]
    public void A_case_gets_the_outcome_of_its_messages(string message, string outcome) =>
        Assert.Equal(outcome, $"{Play(trouble: null, Starting, message, Finished).Newest(First)!.Outcome}");

    [Fact]
    public void A_crash_fails_the_running_case_and_leaves_the_rest_as_not_run()
    {
        var summary = new Summary([First, Second], Play("exit code 134", Starting).Newest);
        Assert.Equal(
            [
                "Not run:", "  Clusters.OneTests.b", "Failed:", "  Clusters.OneTests.a: exit code 134",
                "Cases: 0 passed, 2 failed or not run, 0 skipped",
            ],
            summary.Lines.TakeLast(5));
    }

    [Fact]
    public void The_summary_names_the_lines_at_which_a_case_failed()
    {
        var own = Assert.Throws<FormatException>(() => Guid.Parse("")).StackTrace;
        var trace = $"   at Driver.Read() in /_/src/Driver.cs:line 7\n{own}";
        var failed = new JsonObject
        {
            ["$type"] = "test-failed",
            ["TestCaseUniqueID"] = "a",
            ["Messages"] = new JsonArray("Failed to read."),
            ["StackTraces"] = new JsonArray(trace),
        };

        var lines = new Summary([First], Play(trouble: null, Starting, failed.ToJsonString(), Finished).Newest).Lines.ToList();

        Assert.Equal("  Clusters.OneTests.a: Failed to read.", lines[^3]);
        Assert.Matches(@"^    at RunnerTests\.cs:\d+$", lines[^2]);
    }

    [Theory]
    [InlineData("exit code 1", "")]
    [InlineData(null, """{"$type":"test-collection-cleanup-failure","Messages":["wrong"]}""")]
    public void A_failure_after_the_last_case_is_not_lost(string? trouble, string message) =>
        Assert.Equal(Outcome.Failed, Play(trouble, Starting, Finished, message).Newest(First)!.Outcome);

    [Fact]
    public void A_result_outlives_a_killed_run_and_counts_only_for_its_commit()
    {
        _ = Play(trouble: null, Starting, Finished);
        File.AppendAllText(_folder.File("results"), """{"test":"Clus""");
        Open("one").Add(new Result(Second.Name, Outcome.Failed));

        Assert.Equal(Outcome.Passed, Open("one").Current(First, DateTimeOffset.MinValue)!.Outcome);
        Assert.Equal(Outcome.Failed, Open("one").Current(Second, DateTimeOffset.MinValue)!.Outcome);
        Assert.Null(Open("one").Current(First, DateTimeOffset.MaxValue));
        Assert.Null(Open("two").Current(First, DateTimeOffset.MinValue));
    }

    private JobTimes Times(params string[] approved)
    {
        File.WriteAllLines(_folder.File("approved"), approved);
        return new JobTimes(Tier.Full, _folder.File("approved"), _folder.File("own"));
    }

    private Ledger Open(string commit) => new(_folder.File("results"), commit);

    private Ledger Play(string? trouble, params string[] lines)
    {
        var ledger = Open("one");
        var report = new JobReport(new Job("job", null, [First, Second]), false, TextWriter.Null, (result, _) => ledger.Add(result));
        Array.ForEach(lines, report.Read);
        report.End(trouble);
        return ledger;
    }

    private static TestCase Case(string type, string id, string? tier = Tier.Nightly, string? lane = null)
    {
        (string Name, string? Value)[] given = [(Tier.Name, tier), (Lane.Name, lane)];
        var traits = given.Where(trait => trait.Value is not null).ToDictionary(trait => trait.Name, trait => (string[])[trait.Value!]);
        return new TestCase(id, $"MySqlHa.Tests.{type}.{id}", $"MySqlHa.Tests.{type}", traits);
    }
}
