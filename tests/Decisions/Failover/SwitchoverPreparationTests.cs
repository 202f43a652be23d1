using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;
using static MySqlHa.Tests.Simulator.ThreeNodes;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>A hands over to B. C already follows B, but B has not applied everything.</summary>
public sealed class SwitchoverPreparationTests
{
    private static readonly GtidSet Data = GtidSet.Of("11111111-1111-1111-1111-111111111111", 1);
    private static readonly EpochRecord Open = Epoch(1, A) with { Established = true };

    [Fact]
    public void The_switchover_waits_for_a_target_applying_a_large_transaction_and_is_dropped_on_timeout()
    {
        Assert.Null(Decide(lag: 1.4, timedOut: false).Proposal);
        Assert.Null(Decide(lag: 1.6).Proposal);
        Assert.Null(Decide(lag: 7).Proposal);
        var dropped = Assert.IsType<DropSwitchover>(Decide(lag: 11, applyingTimedOut: true).Proposal);
        Assert.Contains("nb (10.0.0.2) is still 11", dropped.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void The_old_leader_stops_first_if_the_write_pause_is_short_or_the_switchover_is_forced()
    {
        _ = Assert.IsType<AbandonPreparation>(Decide(lag: 0.3).Proposal);
        _ = Assert.IsType<AbandonPreparation>(Decide(lag: 1.9, applyingTimedOut: true).Proposal); // as under steady load
        _ = Assert.IsType<AbandonPreparation>(Decide(lag: 7, force: true).Proposal);
    }

    private static ControllerDecision Decide(double lag, bool timedOut = true, bool applyingTimedOut = false, bool force = false)
    {
        var switchover = new Switchover(1, B, "asked") { Behind = [C], Clients = new ClientGrace(null, force) };
        var leader = Report(A, Data) with { Leading = true, RoleEpoch = 1 };
        MemberReport[] reports =
        [
            leader with { Status = leader.Status! with { Writable = true, AttachedAckers = 1 } },
            Follower(B, "10.0.0.1", lag), Follower(C, "10.0.0.2", 0),
        ];
        return SwitchoverPreparation.Watch(
            new ControllerInput
            {
                State = Founded with { Epochs = [Open], Switchover = switchover },
                Voters = [A, B, C],
                Reports = reports.ToImmutableSortedDictionary(r => r.Node, r => r),
                LeaseLapsed = false,
                PreparationTimedOut = timedOut,
                ApplyingTimedOut = applyingTimedOut,
            },
            Open, switchover);
    }

    private static MemberReport Follower(NodeId node, string source, double lag)
    {
        var report = Report(node, Data) with { RoleEpoch = 1 };
        var status = report.Status! with { ReceiverRunning = true, ApplierRunning = true, SourceHost = source, LagSeconds = lag };
        return report with { Status = status };
    }
}
