using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

[Collection(CommandLineRun.Collection)]
public sealed class WaitCommandTests
{
    [Fact]
    public async Task Role_is_one_word()
    {
        await using var leader = await RunningApi.StartAsync(SampleCluster.SeenByLeader);
        await using var follower = await RunningApi.StartAsync(SampleCluster.SeenByFollower);
        await using var lost = await RunningApi.StartAsync(
            SampleCluster.SeenByFollower.With(SampleCluster.Id2, m => m with { Role = MemberRole.None }));

        Assert.Equal("leader", (await CommandLineRun.AgainstAsync(leader, "role")).Output.Trim());
        Assert.Equal("follower", (await CommandLineRun.AgainstAsync(follower, "role")).Output.Trim());
        Assert.Equal("none", (await CommandLineRun.AgainstAsync(lost, "role")).Output.Trim());
    }

    [Fact]
    public async Task Wait_returns_at_once_for_a_healthy_leader_or_follower()
    {
        foreach (var view in new[] { SampleCluster.SeenByLeader, SampleCluster.SeenByFollower })
        {
            await using var api = await RunningApi.StartAsync(view);
            var run = await CommandLineRun.AgainstAsync(api, "wait", "--timeout", "1");
            run.Expect(0);
            Assert.EndsWith(" is ready\n", run.Output, StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("nobody leads", "there is no leader")]
    [InlineData("not established", "takes no writes yet")]
    [InlineData("receives nothing", "does not follow the leader yet")]
    [InlineData("another epoch", "does not follow the leader yet")]
    [InlineData("critical", "disk is full")]
    [InlineData("behind", "9.0 s behind, 5 s are allowed")]
    public async Task The_remaining_problem_is_reported_on_timeout(string what, string said)
    {
        await using var api = await RunningApi.StartAsync(Unhealthy(what));

        var run = await CommandLineRun.AgainstAsync(api, "wait", "--timeout", "0");

        run.Expect(1);
        Assert.Contains("db2 is not ready after 0 s", run.Error, StringComparison.Ordinal);
        Assert.Contains(said, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task During_a_pause_only_the_node_itself_can_be_ready()
    {
        var view = SampleCluster.SeenByFollower;
        var paused = view.Explanation! with { Obstacles = [new Reason("paused", "automatic failover is paused")] };
        await using var api = await RunningApi.StartAsync(view with { Paused = true, Explanation = paused });

        var run = await CommandLineRun.AgainstAsync(api, "wait", "--timeout", "0");

        run.Expect(1);
        Assert.Contains("no failover is possible: automatic failover is paused", run.Error, StringComparison.Ordinal);
        (await CommandLineRun.AgainstAsync(api, "wait", "--self", "--timeout", "0")).Expect(0);
    }

    [Theory]
    [InlineData("healthy", 0, 0)]
    [InlineData("receives nothing", 0, 6)]
    [InlineData("nobody leads", 3, 3)]
    public async Task Only_with_check_does_status_exit_by_the_verdict(string what, int plain, int withCheck)
    {
        await using var api = await RunningApi.StartAsync(what == "healthy" ? SampleCluster.SeenByFollower : Unhealthy(what));

        (await CommandLineRun.AgainstAsync(api, "status")).Expect(plain);
        (await CommandLineRun.AgainstAsync(api, "status", "--check")).Expect(withCheck);
    }

    /// <summary>Repeatedly restarting a mysqld that crashes at startup does not count as progress.</summary>
    [Fact]
    public async Task A_restart_loop_does_not_extend_the_timeout()
    {
        await using var api = await RunningApi.StartAsync(Unhealthy("critical"));
        var views = 0;
        api.Changing = () =>
        {
            var starts = Interlocked.Increment(ref views) % 2 == 0;
            return Unhealthy("critical").With(SampleCluster.Id2, m => m with { Activity = starts ? "starting mysqld" : "" });
        };
        var run = await new SkippingClock().RunAgainstAsync(api, "wait", "--timeout", "2");
        run.Expect(1);
        Assert.Contains("db2 is not ready after 2 s", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_does_not_answer_is_waited_for_as_well()
    {
        var run = await CommandLineRun.OfAsync("wait", "--timeout", "0", "--address", "127.0.0.81:1");
        run.Expect(1);
        Assert.Contains("the node is not ready after 0 s: no node answers: 127.0.0.81:1", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_invalid_timeout_is_a_usage_error()
    {
        var run = await CommandLineRun.OfAsync("wait", "--timeout", "soon");
        run.Expect(2);
        Assert.Contains("'soon' is not a duration; allowed: 30, 30s, 5m", run.Error, StringComparison.Ordinal);
    }

    private static ClusterView Unhealthy(string what)
    {
        var view = SampleCluster.SeenByFollower;
        return what switch
        {
            "nobody leads" => view.WithoutLeader(),
            "not established" => view with { Established = false },
            "receives nothing" => view.With(SampleCluster.Id2, m => m with { ReceiverRunning = false }),
            "another epoch" => view.With(SampleCluster.Id2, m => m with { Epoch = 3 }),
            "critical" => view.With(
                SampleCluster.Id2, m => m with { Health = MemberHealth.Critical, Problems = [new Reason("disk-full", "disk is full")] }),
            _ => view.With(SampleCluster.Id2, m => m with { LagSeconds = 9 }),
        };
    }
}
