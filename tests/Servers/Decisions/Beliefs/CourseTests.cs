using System.Diagnostics;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Simulator;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Beliefs;

/// <summary>
/// Compares the simulated MySQL with real MySQL: both run the same random sequence, and their states must match after each step.
/// Repeat a seed: <c>BELIEF_SEED=17 ./test A_random_course</c>. Run more seeds: <c>BELIEF_SECONDS=1800 ./test A_random_course</c>.
/// </summary>
[Trait(Tier.Name, Tier.Nightly)]
public sealed class CourseTests(MysqldTemplate template, ITestOutputHelper output) : IClassFixture<MysqldTemplate>
{
    private const int Length = 24;

    /// <summary>Runs as many fixed seeds as fit in a minute. Seed 0 is <see cref="Course.WithRewind"/>.</summary>
    [Fact]
    public Task The_first_courses_end_the_same_on_real_servers_and_in_the_model() =>
        PlayAsync(seed: 0, TimeSpan.FromMinutes(1), one: false);

    [Fact]
    public Task A_random_course_ends_the_same_on_real_servers_and_in_the_model()
    {
        var one = Environment.GetEnvironmentVariable("BELIEF_SEED") is not null;
        var seconds = one ? int.MaxValue : Scale.Number("BELIEF_SECONDS") ?? Scale.Of(nightly: 40, soak: 1800);
        return PlayAsync(Scale.Number("BELIEF_SEED") ?? Random.Shared.Next(1, 1_000_000), TimeSpan.FromSeconds(seconds), one);
    }

    private async Task PlayAsync(int seed, TimeSpan left, bool one)
    {
        var acts = 0;
        do
        {
            var began = Stopwatch.GetTimestamp();
            var course = seed == 0 ? Course.WithRewind : await Course.DrawAsync(seed, Length);
            output.WriteLine($"seed {seed}: {string.Join(", ", course)}");
            var difference = await CompareAsync(course, new ModelSide(), started: () => began = Stopwatch.GetTimestamp(), continues: () =>
                acts++ < Course.Beginning.Count + 2 || Stopwatch.GetElapsedTime(began) < left);
            Assert.True(difference is null, $"BELIEF_SEED={seed}: {difference}");
            left -= Stopwatch.GetElapsedTime(began);
            seed++;
        }
        while (!one && left > TimeSpan.Zero);
        output.WriteLine($"{acts} acts");
        Assert.True(acts > Course.Beginning.Count + 1, "the machine is too slow to run enough steps; retry with less load");
    }

    /// <summary>Uses the model alone to find the first seed for which the mutation makes a difference.</summary>
    [Fact]
    public async Task Comparison_detects_an_agent_that_loses_its_relay_log_when_it_changes_the_source()
    {
        var careless = new Mutation { Effects = new EffectFaults { MovesWithBothOff = true } };
        for (var seed = 1; seed < 500; seed++)
        {
            var course = await Course.DrawAsync(seed, Length);
            if (await FirstDifferenceAsync(course, careless) is { } at
                && !course.Take(at + 1).Any(a => a.Verb is Verb.Block or Verb.Clone or Verb.Expire))
            {
                output.WriteLine($"seed {seed}, act {at}: {course[at]}");
                var difference = await CompareAsync(course.Take(at + 1), new ModelSide(), movesWithBothOff: true);
                Assert.Contains(course[at].ToString(), difference ?? "nothing found", StringComparison.Ordinal);
                return;
            }
        }

        Assert.Fail("no seed makes a follower change its source with unapplied transactions");
    }

    /// <summary>At its end, CLONE waits for each commit in progress on the donor, and such a commit may wait for the recipient.</summary>
    [Fact]
    public async Task Comparison_detects_clones_that_do_not_wait_for_commits()
    {
        Act[] course =
        [
            new(Verb.Lead, 0), new(Verb.Follow, 1, 0), new(Verb.Write, 0), new(Verb.Kill, 1), new(Verb.Write, 0), new(Verb.Clone, 2, 0),
        ];
        var right = new ModelSide();
        foreach (var act in course)
        {
            await right.DoAsync(act);
        }

        var wrong = new ModelSide(new Mutation { Effects = new EffectFaults { ClonesBesideWaiting = true } });
        var difference = await CompareAsync(course, wrong) ?? "nothing found";
        Assert.Contains("Clone 2 0", difference, StringComparison.Ordinal);
        Assert.EndsWith(right.Describe(), difference, StringComparison.Ordinal);
    }

    private static async Task<int?> FirstDifferenceAsync(List<Act> course, Mutation mutation)
    {
        var (right, wrong) = (new ModelSide(), new ModelSide(mutation));
        for (var i = 0; i < course.Count; i++)
        {
            await right.DoAsync(course[i]);
            await wrong.DoAsync(course[i]);
            if (right.Describe() != wrong.Describe())
            {
                return i;
            }
        }

        return null;
    }

    /// <summary>Returns the first difference, or null if the states matched after each step.</summary>
    private async Task<string?> CompareAsync(
        IEnumerable<Act> course, ModelSide model, bool movesWithBothOff = false, Action? started = null, Func<bool>? continues = null)
    {
        await using var mysql = new MysqlSide(await TestNodes.StartAsync(template, Course.Servers), template, movesWithBothOff);
        await mysql.PrepareAsync();
        started?.Invoke();
        var done = new List<Act>();
        foreach (var act in course)
        {
            if (continues?.Invoke() == false)
            {
                break;
            }

            done.Add(act);
            await model.DoAsync(act);
            try
            {
                await mysql.DoAsync(act).WaitAsync(TimeSpan.FromMinutes(5));
            }
            catch (TimeoutException)
            {
                return $"after {string.Join(", ", done)}\nMySQL timed out in the last step:\n{await mysql.DescribeAsync()}";
            }

            var expected = await model.DescribeAsync();
            // A difference is this method's result, so the deadline ends the wait without failing the test.
            var deadline = TestNode.Within(40);
            var actual = await Eventually.ReadAsync(
                "MySQL is as the model", mysql.DescribeAsync, seen => seen == expected || deadline.IsCancellationRequested,
                every: TimeSpan.FromMilliseconds(150)); // InnoDB refreshes its transaction list only after 0.1 s without a query for it
            if (actual != expected)
            {
                return $"after {string.Join(", ", done)}\nthe model:\n{expected}\nMySQL:\n{actual}";
            }
        }

        return null;
    }
}
