using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;
using static MySqlHa.Tests.Simulator.ThreeNodes;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>R13: operators' preferences for nodes (pause, maintenance and tags).</summary>
public sealed class OperatorPreferencesTests
{
    private const long Now = 1_000_000;

    [Fact]
    public void While_the_cluster_is_paused_a_node_is_recloned_only_on_request()
    {
        var input = DonorTests.Input(clonesFailed: 0);
        input = input with { State = input.State with { Paused = true } };

        Assert.Equal("paused", Assert.IsType<MysqldAction.Hold>(MysqldPolicy.Decide(input)).Why.Code);
        _ = Assert.IsType<MysqldAction.Reseed>(MysqldPolicy.Decide(input with { ReinitAsked = true }));
        _ = Assert.IsType<MysqldAction.Reseed>(
            MysqldPolicy.Decide(input with { Rules = new MysqldRules { KeepDataWhilePaused = false } }));
    }

    [Fact]
    public void A_node_in_maintenance_is_not_recloned()
    {
        var input = DonorTests.Input(clonesFailed: 0);
        var state = input.State with { Maintenance = input.State.Maintenance.Add(A, new Maintenance(1, 2, "")) };

        Assert.Equal("maintenance", Assert.IsType<MysqldAction.Hold>(MysqldPolicy.Decide(input with { State = state })).Why.Code);
    }

    [Theory]
    [InlineData(999, "bad-time")]
    [InlineData(31L * 86_400_000 + 1, "bad-time")]
    public void A_maintenance_lasts_a_second_to_a_month(long milliseconds, string code) =>
        Assert.Equal([code], OperatorPreferences.Refusals(Input(), B, milliseconds).Select(r => r.Code));

    [Fact]
    public void A_majority_of_the_voters_is_never_in_maintenance()
    {
        Assert.Empty(OperatorPreferences.Refusals(Input(), B, 60_000));
        var maintained = Input().State.Maintenance.Add(C, new Maintenance(1, Now + 1, ""));
        var one = Input() with { State = Input().State with { Maintenance = maintained } };

        Assert.Equal(["too-many-away"], OperatorPreferences.Refusals(one, B, 60_000).Select(r => r.Code));
        Assert.Empty(OperatorPreferences.Refusals(one, C, 60_000)); // extending it is allowed
    }

    [Fact]
    public void A_leader_enters_maintenance_only_if_another_node_can_lead()
    {
        Assert.Empty(OperatorPreferences.Refusals(Input(), A, 60_000));
        var alone = Input() with { Reports = Input().Reports.Remove(B).Remove(C) };

        Assert.Equal(["no-candidate"], OperatorPreferences.Refusals(alone, A, 60_000).Select(r => r.Code));
        var paused = Input() with { State = Input().State with { Paused = true } };
        Assert.Equal(["paused"], OperatorPreferences.Refusals(paused, A, 60_000).Select(r => r.Code));
    }

    [Fact]
    public void Changed_tags_are_written_to_the_log()
    {
        var tagged = Input().Reports.SetItem(B, Follower(B) with { Tags = new NodeTags(NoSync: true) });

        Assert.Null(OperatorPreferences.Retagged(Input()));
        Assert.Equal(new NodeTags(NoSync: true), OperatorPreferences.Retagged(Input() with { Reports = tagged })?.Member.Tags);
    }

    [Fact]
    public void Maintenance_expires_on_time_even_without_a_leader()
    {
        var state = Input().State with { Maintenance = Input().State.Maintenance.Add(C, new Maintenance(1, Now, "")) };
        var closed = Input() with { State = state with { Epochs = [state.Epochs[0] with { Closed = true }] } };

        Assert.Equal(new EndMaintenance(C, Now, "its time expired"), ControllerPolicy.Decide(closed).Proposal);
        Assert.IsNotType<EndMaintenance>(ControllerPolicy.Decide(closed with { WallClock = Now - 1 }).Proposal);
    }

    [Fact]
    public void If_all_nodes_are_tagged_nosync_all_acknowledge()
    {
        var tagged = Input() with { State = Tagged(new NodeTags(NoSync: true), A, B, C) };

        Assert.Equal([B, C], ControllerPolicy.Ackers(tagged, A));
        Assert.Equal([C], ControllerPolicy.Ackers(Input() with { State = Tagged(new NodeTags(NoSync: true), B) }, A));
    }

    [Fact]
    public void A_switchover_to_a_nofailover_node_is_refused_with_that_reason()
    {
        var tagged = Input() with { State = Tagged(new NodeTags(NoFailover: true), B) };

        Assert.Equal(["nofailover"], ControllerPolicy.SwitchoverRefusals(tagged, B).Select(r => r.Code));
        Assert.Empty(ControllerPolicy.SwitchoverRefusals(tagged, C));
        Assert.Equal(C, Assert.Single(ControllerPolicy.SwitchoverTargets(tagged)));
        var all = Input() with { State = Tagged(new NodeTags(NoFailover: true), B, C) };
        Assert.Equal("no-candidate", Assert.Single(ControllerPolicy.SwitchoverRefusals(all, null)).Code);
    }

    private static ClusterState Tagged(NodeTags tags, params NodeId[] nodes) => Input().State with
    {
        Members = nodes.Aggregate(Founded.Members, (all, n) => all.SetItem(n, all[n] with { Tags = tags })),
    };

    private static MemberReport Follower(NodeId node)
    {
        var report = Report(node, GtidSet.Empty);
        return report with
        {
            RoleEpoch = 1,
            Understands = MemberReport.Present,
            Status = report.Status! with { ReceiverRunning = true, ApplierRunning = true, LagSeconds = 0 },
        };
    }

    /// <summary>A leads, B and C follow.</summary>
    private static ControllerInput Input() => new()
    {
        State = Founded with { Epochs = [Epoch(1, A) with { Established = true }] },
        Voters = [A, B, C],
        Reports = new[]
        {
            Report(A, GtidSet.Empty) with { RoleEpoch = 1, Leading = true, Understands = MemberReport.Present }, Follower(B), Follower(C),
        }.ToImmutableSortedDictionary(r => r.Node, r => r),
        LeaseLapsed = false,
        WallClock = Now,
    };
}
