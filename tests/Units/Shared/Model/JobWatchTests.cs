using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Units.Model;

public sealed class JobWatchTests
{
    private const int Day = 24 * 60 * 60;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Theory]
    [InlineData(true, 0L, false, null)] // rows are applied
    [InlineData(false, 1L << 20, false, null)] // sort files are merged
    [InlineData(false, 2000L, false, null)] // on a very slow disk
    [InlineData(false, 0L, false, 60)] // it waits for a lock
    [InlineData(false, 200L, false, 60)] // and logs a warning each second
    [InlineData(false, 0L, true, 3600)] // an endless loop, or a dead disk
    [InlineData(false, null, true, null)] // without the kernel's counters, being busy is the only sign
    [InlineData(false, null, false, 60)]
    public void Work_stalls_only_without_a_result(bool countersMove, long? bytesPerSecond, bool isBusy, int? stallsAfter) =>
        Assert.Equal(stallsAfter, SecondOfStall(second =>
            [new JobProgress("applying", countersMove ? second : 0), new ProcessWork(bytesPerSecond * second, isBusy).AsJob("files")]));

    [Fact]
    public void A_missing_answer_is_no_progress() =>
        Assert.Equal(60, SecondOfStall(second => second % 2 == 0 ? [new JobProgress("applying", 1)] : []));

    [Fact]
    public void A_retry_counts_only_beyond_the_earlier_attempts()
    {
        Assert.Equal(49 + 60, SecondOfStall(second => [new JobProgress("cloning", second % 50)]));
        Assert.Null(SecondOfStall(second => [new JobProgress("cloning", (second % 50) + (second / 50))]));
    }

    [Fact]
    public void Work_is_blocked_while_only_that_of_another_member_advances()
    {
        var own = new JobProgress("cloning");
        var awaited = new JobProgress("cloning", 1) { WaitsFor = "db2" };
        var watch = new JobWatch().After(TimeSpan.Zero, own, awaited);
        Assert.Equal(JobState.Advancing, watch.State(Patience));

        watch = watch.After(Patience, own, awaited with { Counter = 2 });
        Assert.Equal((JobState.Blocked, "db2"), (watch.State(Patience), watch.Last!.WaitsFor));

        watch = watch.After(Patience, own, awaited with { Counter = 2 });
        Assert.Equal(JobState.Stalled, watch.State(Patience));
    }

    [Theory]
    [InlineData(-0.2, null)]
    [InlineData(0, 60)]
    [InlineData(0.2, 60)]
    public void A_follower_that_applies_advances_only_if_its_lag_falls(double changePerSecond, int? stallsAfter)
    {
        var catchUp = new CatchUp(() => throw new InvalidOperationException("each look finds new transactions"));
        double Lag(int second) => Day + (second * changePerSecond) + (second % 3);

        Assert.Equal(stallsAfter, SecondOfStall(second => [catchUp.Observe(Follower(second + 1, Lag(second)))!]));
    }

    /// <summary>With a cold cache, the lag first rises.</summary>
    [Fact]
    public void A_lag_that_falls_counts_before_it_is_back_at_its_first_value()
    {
        var catchUp = new CatchUp(() => default);
        double Lag(int second) => Day + (second < 40 ? second : 40 - ((second - 40) * 0.3));

        Assert.Null(SecondOfStall(second => [catchUp.Observe(Follower(second + 1, Lag(second)))!]));
    }

    [Theory]
    [InlineData(1L << 20, null)]
    [InlineData(0, 61)] // it waits for a lock
    public void A_long_transaction_advances_while_the_applier_works_on_files(long bytesPerSecond, int? stallsAfter)
    {
        var now = 0;
        var catchUp = new CatchUp(() => new ProcessWork(bytesPerSecond * (now % 100), IsBusy: false)); // threads of a sort end

        Assert.Equal(stallsAfter, SecondOfStall(second => [catchUp.Observe(Follower(1, lag: 10 + (now = second)))!]));
    }

    [Fact]
    public void A_follower_that_keeps_up_has_no_job() => Assert.Null(new CatchUp(() => default).Observe(Follower(1, lag: 0.3)));

    private static MemberView Follower(long executed, double lag) => new()
    {
        Number = 2,
        Id = default,
        Name = "db2",
        Address = new NodeAddress("10.0.0.2"),
        Liveness = MemberLiveness.Alive,
        Voter = true,
        Role = MemberRole.Follower,
        ApplierRunning = true,
        LagSeconds = lag,
        Executed = GtidSet.Of("3f0c9a52-7b1e-11f0-9d44-0242ac110002", 1, executed),
    };

    /// <summary>Null: the work does not stall within a day.</summary>
    private static int? SecondOfStall(Func<int, IReadOnlyList<JobProgress>> signsAt)
    {
        var watch = new JobWatch();
        for (var second = 0; second <= Day; second++)
        {
            watch = watch.After(TimeSpan.FromSeconds(1), signsAt(second));
            if (watch.State(Patience) == JobState.Stalled)
            {
                return second;
            }
        }

        return null;
    }
}
