using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;
using static MySqlHa.Tests.Simulator.ThreeNodes;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>When A, after a restart of its mysqld, starts to follow the leader C.</summary>
public sealed class FollowingTests
{
    private static readonly MysqldInput Input = DonorTests.Input(clonesFailed: 0) with { Local = LocalRecord.Initial };

    [Fact]
    public void A_leader_that_reports_is_followed() => Assert.IsType<MysqldAction.Follow>(MysqldPolicy.Decide(Input));

    [Fact]
    public void A_silent_leader_is_followed_only_if_its_mysqld_is_reachable()
    {
        var silent = Input with { Reports = Input.Reports.Remove(C) };
        Assert.Equal("waiting-for-leader", Assert.IsType<MysqldAction.Hold>(MysqldPolicy.Decide(silent)).Why.Code);
        Assert.Equal("waiting-for-leader", Assert.IsType<MysqldAction.Hold>(MysqldPolicy.Decide(silent with { Reaches = [B] })).Why.Code);
        _ = Assert.IsType<MysqldAction.Follow>(MysqldPolicy.Decide(silent with { Reaches = [B, C] }));
    }

    [Fact]
    public void A_relay_log_that_cannot_be_read_is_dropped_before_anything_is_promised_or_received()
    {
        var status = Input.Mysqld.Status! with { RelayLogProblem = "relay.000002 is empty" };
        var torn = Input with { Mysqld = Input.Mysqld with { Status = status } };
        _ = Assert.IsType<MysqldAction.DropRelayLog>(MysqldPolicy.Decide(torn));
        var closed = torn.State.Current! with { Closed = true };
        _ = Assert.IsType<MysqldAction.DropRelayLog>(MysqldPolicy.Decide(torn with { State = torn.State with { Epochs = [closed] } }));
    }

    [Fact]
    public void A_reinit_waits_until_the_leader_has_applied_this_nodes_XA_outcomes()
    {
        const string Own = "22222222-2222-2222-2222-222222222222";
        var (history, written) = (GtidSet.Of("11111111-1111-1111-1111-111111111111", 1), GtidSet.Of(Own, 1));
        var end = new XaEnd(Own, 1, Commit: true, "x");
        var status = Input.Mysqld.Status! with { Executed = history.Union(written), ReceiverRunning = true };
        var leader = Input.Reports[C] with { Errants = ErrantTransactions.None };
        var input = Input with
        {
            ReinitAsked = true,
            Local = new LocalRecord
            {
                Errant = written,
                Written = GtidSet.Empty,
                Attachment = new Attachment(1, "boot", AckHistory.Complete),
            },
            Mysqld = Input.Mysqld with { Role = MysqldRole.Following, RoleEpoch = 1, Status = status },
            Reports = Input.Reports.SetItem(C, leader)
                .Add(A, Report(A, status.Executed) with { Errants = new ErrantTransactions(written) { Ends = [end] } }),
        };
        Assert.Equal("following", MysqldPolicy.Decide(input).Why.Code);

        var informed = leader with { Status = leader.Status! with { Executed = status.Executed } };
        _ = Assert.IsType<MysqldAction.Reseed>(MysqldPolicy.Decide(input with { Reports = input.Reports.SetItem(C, informed) }));
    }
}
