using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;
using static MySqlHa.Tests.Simulator.ThreeNodes;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>
/// C was the leader, its mysqld crashed, and it promised while mysqld was down. A and B received all of C's transactions but have not
/// applied them all.
/// </summary>
public sealed class StoppedLeaderTests
{
    private static readonly GtidSet All = GtidSet.Of("11111111-1111-1111-1111-111111111111", 1, 10);
    private static readonly GtidSet Half = GtidSet.Of("11111111-1111-1111-1111-111111111111", 1, 5);

    [Fact]
    public void The_controller_waits_for_followers_that_will_catch_up_soon()
    {
        Assert.Equal("applying", Decide(lag: 1).Reasons.Single().Code);
        Assert.Equal(A, LeaderOf(Decide(lag: 0, applied: All)));
    }

    [Fact]
    public void The_old_leader_is_chosen_again_if_followers_are_far_behind_or_time_out()
    {
        Assert.Equal(C, LeaderOf(Decide(lag: 60)));
        Assert.Equal(C, LeaderOf(Decide(lag: 1, timedOut: true)));
    }

    [Fact]
    public void The_old_leaders_new_epoch_begins_with_the_contents_of_its_binary_log()
    {
        var epoch = Assert.IsType<OpenEpoch>(Decide(lag: 60).Proposal).Epoch;
        Assert.Equal((All, "uuid of C"), (epoch.FirstSet, epoch.ServerUuid));
    }

    private static NodeId LeaderOf(ControllerDecision decision) => Assert.IsType<OpenEpoch>(decision.Proposal).Epoch.Leader;

    private static ControllerDecision Decide(double lag, GtidSet? applied = null, bool timedOut = false)
    {
        var led = new MemberReport
        {
            Node = C,
            ClusterId = "c",
            Stamp = new ReportStamp(1, 1),
            BootId = "boot",
            Mysqld = MysqldState.Stopped,
            AtRest = new ServerAtRest("uuid of C", All),
            Promise = new Promise(1, All, "boot", AckHistory.Complete),
            Led = 1,
            Released = 1,
        };
        return ControllerPolicy.Decide(new ControllerInput
        {
            State = Founded with { Epochs = [Epoch(1, C) with { Established = true, Closed = true, CloseReason = "it died" }] },
            Voters = [A, B, C],
            Reports = new[] { Follower(A), Follower(B), led }.ToImmutableSortedDictionary(r => r.Node, r => r),
            LeaseLapsed = true,
            SuccessorTimedOut = timedOut,
        });

        MemberReport Follower(NodeId node)
        {
            var report = Report(node, applied ?? Half);
            return report with
            {
                Promise = new Promise(1, All, "boot", AckHistory.Complete),
                Status = report.Status! with { Received = All, ApplierRunning = true, LagSeconds = lag },
            };
        }
    }
}
