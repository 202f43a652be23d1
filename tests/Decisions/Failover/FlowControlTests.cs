using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;
using static MySqlHa.Tests.Simulator.ThreeNodes;

namespace MySqlHa.Tests.Decisions.Failover;

public sealed class FlowControlTests
{
    private static readonly TimeSpan Ten = TimeSpan.FromSeconds(10);

    [Fact]
    public void The_commit_delay_grows_while_followers_fall_behind_and_then_shrinks()
    {
        var delay = 0;
        for (var second = 0; second < 60; second++)
        {
            var next = FlowControl.Next(delay, 12, fallsBehind: true, Ten);
            Assert.True(next > delay || next == 500_000, $"{delay} µs, then {next}");
            delay = next;
        }

        Assert.Equal(500_000, delay);
        Assert.Equal(delay, FlowControl.Next(delay, 11, fallsBehind: false, Ten)); // The followers are catching up.
        Assert.Equal(delay, FlowControl.Next(delay, 8, fallsBehind: true, Ten));
        for (var second = 0; second < 60 && delay > 0; second++)
        {
            delay = FlowControl.Next(delay, 3, fallsBehind: false, Ten);
        }

        Assert.Equal(0, delay);
    }

    [Fact]
    public void The_delay_stays_mild_while_followers_apply_a_job_that_has_ended()
    {
        var delays = Delays(seconds: 60, second => second < 2 ? (Slow: 20, Quick: 10) : (Slow: 0, Quick: 10));
        Assert.Equal(64_000, delays.Max());
        Assert.Equal(0, delays[^1]);
    }

    [Fact]
    public void The_delay_becomes_as_large_as_needed_while_a_job_goes_on()
    {
        var delays = Delays(seconds: 120, _ => (Slow: 20, Quick: 0));
        Assert.Equal(500_000, delays[^1]);
    }

    /// <summary>Before the delay begins, the leader commits as much as followers apply in 100 s.</summary>
    [Fact]
    public void Followers_catch_up_soon_while_a_flood_of_small_transactions_goes_on()
    {
        var course = Course(seconds: 180, _ => (Slow: 400, Quick: 7), slowPerSecond: 24);
        Assert.InRange(course.Max(second => second.Lag), 60, 150);
        Assert.Contains(course.Skip(60), second => second.Lag < 5);
    }

    [Fact]
    public void The_delay_rises_without_a_pause_while_followers_apply_small_transactions_much_too_slowly()
    {
        var course = Course(seconds: 20, _ => (Slow: 250, Quick: 25), slowPerSecond: 10);
        Assert.Equal(256_000, course[^1].Delay); // six commits in a second
    }

    [Fact]
    public void There_is_no_delay_without_a_lag_limit_or_an_applying_follower()
    {
        Assert.Equal(0, FlowControl.Next(5_000, 100, fallsBehind: true, TimeSpan.Zero));
        Assert.Equal(0, FlowControl.Next(5_000, null, fallsBehind: true, Ten));
    }

    [Fact]
    public void The_follower_with_the_least_lag_counts()
    {
        Assert.Equal(3, FlowControl.Best(Epoch(1, A), Reports(b: 40, c: 3))?.LagSeconds);
        Assert.Equal(40, FlowControl.Best(Epoch(1, A), Reports(b: 40, c: null))?.LagSeconds);
        Assert.Null(FlowControl.Best(Epoch(1, A), Reports(b: null, c: null)));
    }

    private static List<int> Delays(int seconds, Func<int, (int Slow, int Quick)> wanted) =>
        [.. Course(seconds, wanted, slowPerSecond: 2).Select(second => second.Delay)];

    /// <summary>The delay and the lag after each second. Followers need no time for a quick transaction.</summary>
    /// <param name="wanted">How many transactions two clients would commit in a second without a delay.</param>
    private static List<(int Delay, int Lag)> Course(int seconds, Func<int, (int Slow, int Quick)> wanted, int slowPerSecond)
    {
        var backlog = new Queue<(int At, bool IsSlow)>();
        var state = new FlowState(0);
        var course = new List<(int, int)>();
        var committed = 0L;
        for (var second = 0; second < seconds; second++)
        {
            var most = 1_000_000 / Math.Max(1, state.Delay);
            var (slow, quick) = wanted(second);
            foreach (var isSlow in Enumerable.Repeat(true, Math.Min(slow, most)).Concat(Enumerable.Repeat(false, Math.Min(quick, most))))
            {
                backlog.Enqueue((second, isSlow));
                committed++;
            }

            for (var done = 0; done < slowPerSecond && backlog.TryDequeue(out var applied);)
            {
                done += applied.IsSlow ? 1 : 0;
            }

            var lag = backlog.TryPeek(out var oldest) ? second - oldest.At : 0;
            var counts = new CommitCounts(committed, committed - backlog.Count);
            state = FlowControl.Adjust(state, counts, lag, bound: TimeSpan.FromSeconds(5), interval: TimeSpan.FromSeconds(1));
            course.Add((state.Delay, lag));
        }

        return course;
    }

    private static ImmutableDictionary<NodeId, MemberReport> Reports(double? b, double? c) =>
        new[] { (B, b), (C, c) }.Where(n => n.Item2 is not null).ToImmutableDictionary(n => n.Item1, n =>
        {
            var report = Report(n.Item1, GtidSet.Empty);
            return report with
            {
                RoleEpoch = 1,
                Status = report.Status! with { ReceiverRunning = true, ApplierRunning = true, LagSeconds = n.Item2 },
            };
        });
}
