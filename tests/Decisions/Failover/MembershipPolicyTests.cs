using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>The steps of membership and voter changes, and the reasons for refusing them.</summary>
public sealed class MembershipPolicyTests
{
    private static NodeId Id(int number) => NodeId.Parse($"{number:x32}");

    private static MemberInfo Member(int number, int address = 0) =>
        new(Id(number), $"n{number}", new NodeAddress($"10.0.0.{(address == 0 ? number : address)}"));

    /// <summary>Node 1 leads epoch 1, the other voters follow; learners follow too.</summary>
    private static ControllerInput Input(int[] voters, int[]? learners = null, int[]? silent = null, int target = 3)
    {
        var all = voters.Concat(learners ?? []).ToList();
        var ackers = voters.Where(v => v != 1).Select(Id).ToImmutableSortedSet();
        return new ControllerInput
        {
            State = ClusterState.Empty with
            {
                ClusterId = "c",
                VotersTarget = target,
                Members = all.ToImmutableSortedDictionary(Id, n => Member(n)),
                Epochs =
                [
                    new EpochRecord
                    {
                        Number = 1, Leader = Id(1), ServerUuid = "u", FirstSet = GtidSet.Empty, Ackers = ackers,
                        AcksNeeded = (ackers.Count + 1) / 2, Established = true, OpenReason = "", OpenedAt = 0,
                    },
                ],
            },
            Voters = [.. voters.Select(Id)],
            Learners = [.. (learners ?? []).Select(Id)],
            CaughtUp = [.. (learners ?? []).Select(Id)],
            Reports = all.Except(silent ?? []).ToImmutableSortedDictionary(Id, Report),
            Dead = [.. (silent ?? []).Select(Id)],
            LeaseLapsed = false,
            Self = Id(2),
        };
    }

    private static MemberReport Report(int number) => new()
    {
        Node = Id(number),
        ClusterId = "c",
        Stamp = new ReportStamp(1, 1),
        BootId = "b",
        Mysqld = MysqldState.Running,
        RoleEpoch = 1,
        Leading = number == 1,
        MarkerAcknowledged = number == 1 ? 1 : 0,
        Status = new MysqldStatus
        {
            ServerUuid = "u", Writable = number == 1, ReceiverRunning = number != 1, ApplierRunning = true, AttachedAckers = 2,
        },
    };

    [Fact]
    public void A_healthy_cluster_is_not_changed()
    {
        var decision = ControllerPolicy.Decide(Input([1, 2, 3]));
        Assert.Null(decision.Proposal);
        Assert.Null(decision.Change);
        Assert.Empty(decision.Reasons);
    }

    [Fact]
    public void A_newcomer_is_admitted_unless_it_holds_data_or_was_removed()
    {
        var input = Input([1, 2, 3]);
        var empty = ControllerPolicy.Decide(input with { Newcomers = [new Newcomer(Member(4), false)] });
        Assert.Equal(new AdmitMember(Member(4)), empty.Proposal);

        var withData = ControllerPolicy.Decide(input with { Newcomers = [new Newcomer(Member(4), true)] });
        Assert.Null(withData.Proposal);
        Assert.Equal("foreign-data", Assert.Single(withData.Reasons).Code);

        var removed = input.State with
        {
            Removed = input.State.Removed.Add(Id(4), new RemovedMember(Id(4), "n4", "10.0.0.4", "because", 0)),
        };
        var again = ControllerPolicy.Decide(input with { State = removed, Newcomers = [new Newcomer(Member(4), false)] });
        Assert.Equal("removed", Assert.Single(again.Reasons).Code);
    }

    [Theory]
    [InlineData("0.4.0", false)]
    [InlineData("0.3.9+4c1813f", false)]
    [InlineData("0.5.0", false)]
    [InlineData("0.6.0-g53ec4660", true)]
    [InlineData("0.10.0-rc1", true)]
    public void An_agent_that_is_older_than_0_6_0_may_not_join(string version, bool joins)
    {
        var input = Input([1, 2, 3]) with { Newcomers = [new Newcomer(Member(4), false) { AgentVersion = version }] };

        var decision = ControllerPolicy.Decide(input);

        Assert.Equal(joins, decision.Proposal is AdmitMember);
        Assert.Equal(joins ? [] : ["older-agent"], decision.Reasons.Select(reason => reason.Code));
    }

    [Fact]
    public void A_ready_learner_is_promoted_only_if_there_are_too_few_voters()
    {
        Assert.Null(ControllerPolicy.Decide(Input([1, 2, 3], [4])).Change);
        var change = ControllerPolicy.Decide(Input([1, 2, 3], [4], target: 5)).Change;
        Assert.Equal([Id(1), Id(2), Id(3), Id(4)], change!.Voters);
        Assert.Empty(change.Learners);
    }

    [Fact]
    public void A_learner_waits_while_its_failure_could_cost_the_majority()
    {
        var decision = ControllerPolicy.Decide(Input([1, 2, 3], [4], silent: [3], target: 5));
        Assert.Null(decision.Change);
        Assert.Contains(decision.Reasons, r => r.Code == "voters-wait" && r.Text.Contains("3 of the 3 voters", StringComparison.Ordinal));
    }

    [Fact]
    public void A_learner_that_lags_or_lacks_the_log_is_reported_and_not_promoted()
    {
        var input = Input([1, 2, 3], [4], target: 5);
        var lacks = ControllerPolicy.Decide(input with { CaughtUp = [] });
        Assert.Null(lacks.Change);
        Assert.Contains(lacks.Reasons, r => r.Code == "joining");
        var clones = input.Reports[Id(4)] with { Activity = "cloning from 10.0.0.2: 40 %" };
        var busy = ControllerPolicy.Decide(input with { Reports = input.Reports.SetItem(Id(4), clones) });
        Assert.Contains(busy.Reasons, r => r.Text.Contains("40 %", StringComparison.Ordinal));
    }

    [Fact]
    public void New_voters_acknowledge_from_the_next_epoch_on_with_the_same_leader()
    {
        var input = Input([1, 2, 3], [4], target: 5) with { Voters = [Id(1), Id(2), Id(3), Id(4)], Learners = [] };
        var turn = Assert.IsType<StartSwitchover>(ControllerPolicy.Decide(input).Proposal);
        Assert.Equal((1, Id(1)), (turn.Epoch, turn.Target));
    }

    [Fact]
    public void A_dead_voter_leaves_only_after_its_replacement_is_ready()
    {
        var input = Input([1, 2, 3], [4], silent: [3]);
        input = input with { State = input.State with { Members = input.State.Members.SetItem(Id(4), Member(4, address: 3)) } };
        Assert.Null(ControllerPolicy.Decide(input with { CaughtUp = [] }).Proposal);
        var leaving = Assert.IsType<StartLeaving>(ControllerPolicy.Decide(input).Proposal).Departure;
        Assert.Equal((Id(3), false), (leaving.Node, leaving.Stays));

        // Next, an epoch opens without the node; then its vote is removed.
        input = input with { State = input.State.Apply(new StartLeaving(leaving)) };
        Assert.IsType<StartSwitchover>(ControllerPolicy.Decide(input).Proposal);
        var without = input.State.Current! with { Ackers = [Id(2)] };
        var change = ControllerPolicy.Decide(input with { State = input.State with { Epochs = [without] } }).Change;
        Assert.Equal([Id(1), Id(2)], change!.Voters);
    }

    [Fact]
    public void A_dead_member_leaves_if_its_replacement_is_already_a_voter()
    {
        // Node 5 joined while a voter slot was free, before node 4 was known to be dead.
        var input = Input([1, 2, 5], [4], silent: [4]);
        Assert.Null(ControllerPolicy.Decide(input).Proposal);
        input = input with { State = input.State with { Members = input.State.Members.SetItem(Id(5), Member(5, address: 4)) } };
        Assert.Equal(Id(4), Assert.IsType<StartLeaving>(ControllerPolicy.Decide(input).Proposal).Departure.Node);
    }

    [Fact]
    public void A_leaving_leader_first_hands_over_to_an_eligible_follower()
    {
        var input = Input([1, 2, 3]);
        input = input with { State = input.State.Apply(new StartLeaving(new Departure(Id(1), false, "x"))) };
        Assert.Equal(Id(2), Assert.IsType<StartSwitchover>(ControllerPolicy.Decide(input).Proposal).Target);
    }

    [Fact]
    public void A_smaller_target_demotes_dead_voters_first_and_never_the_leader()
    {
        var departure = Assert.IsType<StartLeaving>(ControllerPolicy.Decide(Input([1, 2, 3, 4, 5], silent: [2])).Proposal).Departure;
        Assert.Equal((Id(2), true), (departure.Node, departure.Stays));
    }

    [Theory]
    [InlineData(new[] { 1, 2, 3 }, new[] { 2 }, 3, "too-few-alive")]
    [InlineData(new[] { 1, 2 }, new int[0], 2, "too-few-voters")]
    [InlineData(new[] { 1, 2, 3 }, new int[0], 9, "no-member")]
    public void A_removal_that_could_stop_the_cluster_is_refused(int[] voters, int[] silent, int node, string code) =>
        Assert.Contains(ControllerPolicy.RemoveRefusals(Input(voters, silent: silent), Id(node)), r => r.Code == code);

    [Fact]
    public void A_dead_voter_can_be_removed_but_only_one_at_a_time()
    {
        var input = Input([1, 2, 3], silent: [3]);
        Assert.Empty(ControllerPolicy.RemoveRefusals(input, Id(3)));
        var leaving = input.State.Apply(new StartLeaving(new Departure(Id(3), false, "x")));
        Assert.Contains(ControllerPolicy.RemoveRefusals(input with { State = leaving }, Id(2)), r => r.Code == "change-under-way");
    }

    [Fact]
    public void A_departure_that_times_out_is_dropped()
    {
        var input = Input([1, 2, 3], silent: [2]);
        input = input with { State = input.State.Apply(new StartLeaving(new Departure(Id(3), false, "x"))) };
        Assert.Null(ControllerPolicy.Decide(input).Proposal);
        Assert.Equal(Id(3), Assert.IsType<DropLeaving>(ControllerPolicy.Decide(input with { LeavingTimedOut = true }).Proposal).Node);
    }

    [Fact]
    public void Nothing_changes_while_the_cluster_is_paused()
    {
        var input = Input([1, 2, 3], [4], target: 5);
        var decision = ControllerPolicy.Decide(input with { State = input.State with { Paused = true } });
        Assert.Null(decision.Change);
        Assert.Null(decision.Proposal);
    }
}
