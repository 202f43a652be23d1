using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;
using Xunit;
using static MySqlHa.Tests.Unit.Failover.FailoverForecastTests;

namespace MySqlHa.Tests.Unit.Failover;

/// <summary>Messages for the on-call operator name the problem, the node and the remedy.</summary>
public sealed class MissingTests
{
    [Theory]
    [InlineData(MysqldState.Stopped, "nc's mysqld is stopped. Start it, or see in mysqld.log at 10.0.0.c why its agent cannot.")]
    [InlineData(MysqldState.Starting, "nc's mysqld is starting. Wait for it.")]
    public void That_no_failover_is_possible_is_told_with_its_cause_and_the_remedy(MysqldState state, string told)
    {
        var down = Follower(C, 10) with { Mysqld = state, Status = null };
        var seen = Seen([A, B, C], Leader(10), Follower(B, 10), down);
        Assert.Equal("No failover is possible now: " + told, ReasonOf(seen, "no-failover-possible"));
    }

    [Fact]
    public void A_node_that_nobody_hears_is_named_with_its_address() => Assert.Equal(
        "No failover is possible now: nc is not heard. Start the machine or the agent at 10.0.0.c, or check its network.",
        ReasonOf(Seen([A, B, C], Leader(10), Follower(B, 10)), "no-failover-possible"));

    [Fact]
    public void Without_a_leader_it_is_told_who_has_to_come_back_and_why()
    {
        var open = Seen([A, B, C], Follower(B, 10) with { Promise = new Promise(2, Set(10), "boot", AckHistory.Complete) });
        var closed = open.State.Current! with { Closed = true, CloseReason = "it died" };
        var seen = open with { State = open.State with { Epochs = [open.State.Epochs[0], closed] } };

        Assert.Equal(
            "No node can lead until nc, or na, which led epoch 2, is back: the last commits may exist only there."
                + " nc is not heard; na is not heard. Start the machine or the agent at 10.0.0.c and 10.0.0.a, or check the network.",
            ReasonOf(seen, "waiting-for-promises"));
    }

    private static string ReasonOf(ControllerInput seen, string code) =>
        Assert.Single(ControllerPolicy.Decide(seen).Reasons, r => r.Code == code).Text;
}
