using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;
using static MySqlHa.Tests.Simulator.ThreeNodes;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>
/// How the controller founds a cluster with one node's existing data. The window in which only that node has the data is too short for
/// random faults to hit, so these tests construct it.
/// </summary>
public sealed class AdoptionTests
{
    private static readonly GtidSet Adopted = GtidSet.Of("11111111-1111-1111-1111-111111111111", 1);
    private static readonly GtidSet Others = GtidSet.Of("22222222-2222-2222-2222-222222222222", 1);

    [Fact]
    public void The_adopting_node_leads_first_and_is_awaited_without_a_timeout()
    {
        var late = Input(Founded, Report(A, GtidSet.Empty), Report(B, GtidSet.Empty)) with { FoundingTimedOut = true };
        var waits = ControllerPolicy.Decide(late);
        Assert.Null(waits.Proposal);
        Assert.Equal("waiting-for-adoption", Assert.Single(waits.Reasons).Code);
        Assert.Contains("nc (10.0.0.3)", waits.Reasons[0].Text, StringComparison.Ordinal);

        var stuck = Report(C, GtidSet.Empty) with
        {
            Mysqld = MysqldState.Absent,
            Status = null,
            Problems = [new Reason("initialise", "not yet"), new Reason("adopt-refused", "it has a wart")],
        };
        var text = ControllerPolicy.Decide(Input(Founded, Report(A, GtidSet.Empty), stuck)).Reasons[0].Text;
        Assert.EndsWith("to take over its existing data: it has a wart", text, StringComparison.Ordinal);

        var here = ControllerPolicy.Decide(Input(Founded, Report(A, GtidSet.Empty), Report(B, GtidSet.Empty), Report(C, Adopted)));
        Assert.Equal(C, Assert.IsType<OpenEpoch>(here.Proposal).Epoch.Leader);
    }

    [Fact]
    public void Two_founding_members_with_different_data_are_reported_with_their_GTID_sets()
    {
        var input = Input(Founded with { Adopter = null }, Report(A, Others), Report(B, GtidSet.Empty), Report(C, Adopted));
        var differs = ControllerPolicy.Decide(input);
        Assert.Null(differs.Proposal);
        var reason = Assert.Single(differs.Reasons);
        Assert.Equal("data-differs", reason.Code);
        Assert.Contains($"na (10.0.0.1) holds {Others}; nc (10.0.0.3) holds {Adopted}", reason.Text, StringComparison.Ordinal);
        Assert.DoesNotContain("nb", reason.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Later_leaders_must_hold_the_adopted_data()
    {
        var closed = Founded with { Epochs = [First(Adopted)] };

        // No commit of the epoch was acknowledged, so without the adoption rule two empty nodes would be enough.
        var empty = Input(closed, Promised(A, GtidSet.Empty), Promised(B, GtidSet.Empty));
        Assert.Null(ControllerPolicy.Decide(empty).Proposal);
        var mutant = empty with { Rules = new ControllerRules { CoverAdoptedData = false } };
        Assert.IsType<OpenEpoch>(ControllerPolicy.Decide(mutant).Proposal);

        var cloned = Input(closed, Promised(A, GtidSet.Empty), Promised(B, Adopted));
        Assert.Equal(B, Assert.IsType<OpenEpoch>(ControllerPolicy.Decide(cloned).Proposal).Epoch.Leader);
        var back = Input(closed, Promised(A, GtidSet.Empty), Promised(C, Adopted) with { Led = 1, Released = 1 });
        Assert.Equal(C, Assert.IsType<OpenEpoch>(ControllerPolicy.Decide(back).Proposal).Epoch.Leader);
    }

    [Fact]
    public void A_node_with_a_full_disk_is_the_last_choice()
    {
        var closed = Founded with { Adopter = null, Epochs = [First(GtidSet.Empty) with { Established = true }] };
        var input = Input(closed, Promised(A, Others) with { DiskFull = true }, Promised(B, Others));
        Assert.Equal(B, Assert.IsType<OpenEpoch>(ControllerPolicy.Decide(input).Proposal).Epoch.Leader);
    }

    private static ClusterState Founded => ThreeNodes.Founded with { Adopter = C };

    private static EpochRecord First(GtidSet set) =>
        Epoch(1, C) with { FirstSet = set, Closed = true, CloseReason = "the leader's mysqld died" };

    private static ControllerInput Input(ClusterState state, params MemberReport[] reports) => new()
    {
        State = state,
        Voters = [A, B, C],
        Reports = reports.ToImmutableSortedDictionary(r => r.Node, r => r),
        LeaseLapsed = true,
    };

    private static MemberReport Promised(NodeId node, GtidSet held) =>
        Report(node, held) with { Promise = new Promise(1, held, "boot", AckHistory.Complete) };
}
