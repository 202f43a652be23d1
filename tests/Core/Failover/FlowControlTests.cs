using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;
using static MySqlHa.Tests.Simulator.ThreeNodes;

namespace MySqlHa.Tests.Core.Failover;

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

    /// <summary>The delay after each second. Followers need half a second for a slow transaction, and no time for a quick one.</summary>
    /// <param name="wanted">How many transactions two clients would commit in a second without a delay.</param>
    private static List<int> Delays(int seconds, Func<int, (int Slow, int Quick)> wanted)
    {
        var backlog = new Queue<(int At, bool IsSlow)>();
        var state = new FlowState(0);
        var delays = new List<int>();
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

            for (var halves = 0; halves < 2 && backlog.TryDequeue(out var applied);)
            {
                halves += applied.IsSlow ? 1 : 0;
            }

            var lag = backlog.TryPeek(out var oldest) ? second - oldest.At : 0;
            state = FlowControl.Adjust(state, new CommitCounts(committed, committed - backlog.Count), lag, TimeSpan.FromSeconds(5));
            delays.Add(state.Delay);
        }

        return delays;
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
