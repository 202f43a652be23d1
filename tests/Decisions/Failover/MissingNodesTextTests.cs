using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;
using Xunit;
using static MySqlHa.Tests.Decisions.Failover.FailoverForecastTests;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>Messages for the on-call operator name the problem, the node and the remedy.</summary>
public sealed class MissingNodesTextTests
{
    [Theory]
    [InlineData(MysqldState.Stopped, "nc's mysqld is stopped. Start it, or see in mysqld.log at 10.0.0.c why its agent cannot.")]
    [InlineData(MysqldState.Starting, "nc's mysqld is starting. Wait for it.")]
    public void An_impossible_failover_is_reported_with_cause_and_remedy(MysqldState state, string expected)
    {
        var down = Follower(C, 10) with { Mysqld = state, Status = null };
        var input = Input([A, B, C], Leader(10), Follower(B, 10), down);
        Assert.Equal("No failover is possible now: " + expected, ReasonOf(input, "no-failover-possible"));
    }

    [Fact]
    public void A_silent_node_is_named_with_its_address() => Assert.Equal(
        "No failover is possible now: nc is not heard. Start the machine or the agent at 10.0.0.c, or check its network.",
        ReasonOf(Input([A, B, C], Leader(10), Follower(B, 10)), "no-failover-possible"));

    [Fact]
    public void Without_a_leader_the_reason_names_the_nodes_that_must_return_and_why()
    {
        var open = Input([A, B, C], Follower(B, 10) with { Promise = new Promise(2, Set(10), "boot", AckHistory.Complete) });
        var closed = open.State.Current! with { Closed = true, CloseReason = "it died" };
        var input = open with { State = open.State with { Epochs = [open.State.Epochs[0], closed] } };

        Assert.Equal(
            "No node can lead until nc, or na, which led epoch 2, is back: the last commits may exist only there."
                + " nc is not heard; na is not heard. Start the machine or the agent at 10.0.0.c and 10.0.0.a, or check the network.",
            ReasonOf(input, "waiting-for-promises"));
    }

    private static string ReasonOf(ControllerInput input, string code) =>
        Assert.Single(ControllerPolicy.Decide(input).Reasons, r => r.Code == code).Text;
}
