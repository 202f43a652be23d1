using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>The failover forecast, and that it matches the later decision of LeaderSelection.</summary>
public sealed class FailoverForecastTests
{
    internal static readonly NodeId A = NodeId.Parse(new string('a', 32));
    internal static readonly NodeId B = NodeId.Parse(new string('b', 32));
    internal static readonly NodeId C = NodeId.Parse(new string('c', 32));
    private static readonly NodeId D = NodeId.Parse(new string('d', 32));
    private static readonly NodeId E = NodeId.Parse(new string('e', 32));

    [Fact]
    public void In_a_healthy_cluster_the_next_leader_is_named_and_nothing_acknowledged_is_lost()
    {
        var result = FailoverForecast.Of(Input([A, B, C], Leader(10), Follower(B, 10), Follower(C, 9)));

        Assert.True(result.FailoverPossible);
        Assert.Equal((A, B), (result.Leader!.Value, result.Next!.Value));
        Assert.Equal("nothing-acknowledged", result.Loss.Code);
        Assert.Equal((2, 2), (result.PromisesNeeded, result.PromisesPossible));
        Assert.Equal(
            "na (10.0.0.a) leads epoch 2 since 2026-03-01 12:00:00Z (the old one died); before it nb (10.0.0.b) led epoch 1",
            result.Why.Text);
        Assert.Equal(B, result.Before);
        Assert.Equal([0, 1, 0], result.Members.Select(m => m.Rank));
        Assert.Equal(["holds-less"], result.Members[2].Reasons.Select(r => r.Code));
        Assert.Equal(1, result.Members[2].Missing);
    }

    [Theory]
    [InlineData(40, 50, "a failover would wait for ALTER TABLE shop.orders (about 40 s more)")]
    [InlineData(7200, 9000, "a failover would wait for ALTER TABLE shop.orders (about 120 min more)")]
    [InlineData(3, 50, null)]
    public void An_ALTER_delays_a_failover_if_every_follower_needs_long_for_it(int leftOnB, int leftOnC, string? delay)
    {
        static MemberReport Altering(MemberReport report, int left) =>
            report with { Status = report.Status! with { Applying = "ALTER TABLE shop.orders", ApplyingSecondsLeft = left } };
        var (b, c) = (Follower(B, 10), Altering(Follower(C, 10), leftOnC));

        Assert.Equal(delay, FailoverForecast.Of(Input([A, B, C], Leader(10), Altering(b, leftOnB), c)).Delay?.Text);
        Assert.Null(FailoverForecast.Of(Input([A, B, C], Leader(10), b, c)).Delay);
    }

    [Fact]
    public void A_follower_that_reported_later_than_the_leader_does_not_make_the_leader_lack_anything()
    {
        var result = FailoverForecast.Of(Input([A, B, C], Leader(10), Follower(B, 12), Follower(C, 11)));

        var lines = ExplanationText.Of(result).Split('\n');
        Assert.Contains("  na (10.0.0.a): leads", lines);
        Assert.Contains(lines, l => l.StartsWith("  nc (10.0.0.c): no candidate; lacks 1 transaction", StringComparison.Ordinal)
            || l.StartsWith("  nc (10.0.0.c): number 2 in line; lacks 1 transaction", StringComparison.Ordinal));
    }

    [Fact]
    public void Without_a_majority_the_leader_is_qualified_as_this_nodes_view()
    {
        var alone = new Reason("waiting-for-quorum", "1 of 3: waiting for a quorum");
        var result = FailoverForecast.Of(Input([A, B, C], Leader(10), Follower(B, 10)), alone);

        Assert.StartsWith("as far as this node knows na (10.0.0.a) leads epoch 2 since", result.Why.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "the applier of nb (10.0.0.b) does not run")]
    [InlineData("a table is missing", "the applier of nb (10.0.0.b) does not run: a table is missing")]
    public void A_stopped_applier_is_reported_with_or_without_an_error(string error, string text)
    {
        var stopped = Follower(B, 10);
        var result = FailoverForecast.Of(Input([A, B, C], Leader(10), Follower(C, 10), stopped with
        {
            Status = stopped.Status! with { ApplierRunning = false, ApplierError = error },
        }));

        Assert.Contains(text, result.Members[1].Remarks.Select(r => r.Text));
        Assert.DoesNotContain(result.Members.SelectMany(m => m.Reasons.Concat(m.Remarks)), r => r.Text.TrimEnd().EndsWith(':'));
    }

    [Fact]
    public void The_forecast_matches_the_decision_after_the_leader_is_lost()
    {
        var random = new Random(7);
        for (var run = 0; run < 2_000; run++)
        {
            NodeId[] voters = random.Next(2) == 0 ? [A, B, C] : [A, B, C, D, E];
            var reports = voters[1..].Where(_ => random.Next(5) > 0).Select(v => Follower(v, random.Next(8, 11)) with
            {
                Mysqld = random.Next(6) == 0 ? MysqldState.Stopped : MysqldState.Running,
                AckHistoryInDoubt = random.Next(6) == 0,
                DiskFull = random.Next(6) == 0,
                Led = random.Next(12) == 0 ? 1 : 0,
            }).ToArray();
            var input = Input(voters, [Leader(10), .. reports]);
            var result = FailoverForecast.Of(input);

            // Now the leader is lost: the epoch is closed, and every reporting node has promised its GTID set.
            var closed = input.State.Current! with { Closed = true, CloseReason = "lost" };
            var then = input with
            {
                State = input.State with { Epochs = input.State.Epochs.SetItem(1, closed) },
                Reports = reports.ToImmutableSortedDictionary(r => r.Node, r => r with
                {
                    Promise = new Promise(2, r.Status!.Holds, "boot", r.AckHistoryInDoubt ? AckHistory.InDoubt : AckHistory.Complete),
                    Status = r.Status with { Executed = r.Status.Holds },
                }),
            };
            var decision = ControllerPolicy.Decide(then);
            Assert.Equal((decision.Proposal as OpenEpoch)?.Epoch.Leader, result.Next);
            Assert.Equal(
                decision.Reasons.Select(r => r.Code).Where(code => code != "way-out"),
                result.Obstacles.Select(r => r.Code).Where(code => code is not ("no-quorum-left" or "no-ackers-left")));
            Assert.All(result.Members, m => Assert.NotEqual(m.Rank > 0, m.Reasons.Length > 0));
        }
    }

    [Fact]
    public void With_too_few_promises_the_missing_nodes_and_their_reasons_are_named()
    {
        var down = Follower(C, 10) with { Mysqld = MysqldState.Stopped, Status = null };
        var result = FailoverForecast.Of(Input([A, B, C], Leader(10), Follower(B, 10), down));

        Assert.False(result.FailoverPossible);
        Assert.Null(result.Next);
        Assert.Equal("loss-unknown", result.Loss.Code);
        Assert.Equal((2, 1), (result.PromisesNeeded, result.PromisesPossible));
        var obstacle = Assert.Single(result.Obstacles);
        Assert.Equal("waiting-for-promises", obstacle.Code);
        Assert.Equal("nc's mysqld is stopped. Start it, or see in mysqld.log at 10.0.0.c why its agent cannot.", obstacle.Text);
        Assert.Equal(["mysqld-down"], result.Members[2].Reasons.Select(r => r.Code));
        Assert.True(result.Members[1].CouldPromise);
        Assert.False(result.Members[2].CouldPromise);
        Assert.Null(result.Members[2].Missing);
    }

    [Fact]
    public void Two_epochs_that_wait_for_the_same_nodes_give_one_obstacle()
    {
        MemberReport Starting(NodeId node) => Follower(node, 10) with { Mysqld = MysqldState.Starting, Status = null };
        var input = Input([A, B, C], Leader(10), Starting(B), Starting(C));
        var early = input.State.Current! with { Established = false };

        var result = FailoverForecast.Of(input with { State = input.State with { Epochs = [input.State.Epochs[0], early] } });

        Assert.Equal("nb's mysqld is starting; nc's mysqld is starting. Wait for it.", Assert.Single(result.Obstacles).Text);
    }

    [Fact]
    public void A_silent_member_does_not_count_towards_the_quorum()
    {
        var result = FailoverForecast.Of(Input([A, B, C], Leader(10), Follower(B, 10)));

        Assert.Equal(["no-quorum-left", "waiting-for-promises"], result.Obstacles.Select(r => r.Code));
        Assert.Contains("1 of 3 voters", result.Obstacles[0].Text, StringComparison.Ordinal);
        Assert.Equal(["not-heard"], result.Members[2].Reasons.Select(r => r.Code));
    }

    [Fact]
    public void A_pause_blocks_the_failover_but_the_candidate_is_still_named()
    {
        var input = Input([A, B, C], Leader(10), Follower(B, 10), Follower(C, 10));
        var result = FailoverForecast.Of(input with { State = input.State with { Paused = true } });

        Assert.False(result.FailoverPossible);
        Assert.Equal(B, result.Next);
        Assert.Equal(["paused"], result.Obstacles.Select(r => r.Code));
    }

    [Fact]
    public void A_promise_with_an_ack_history_in_doubt_does_not_count()
    {
        var result = FailoverForecast.Of(Input([A, B, C], Leader(10), Follower(B, 10), Follower(C, 10) with { AckHistoryInDoubt = true }));

        Assert.False(result.FailoverPossible);
        Assert.Equal(["in-doubt"], result.Members[2].Reasons.Select(r => r.Code));
    }

    [Fact]
    public void A_candidate_with_problems_ranks_lower_and_all_of_them_are_listed()
    {
        var wrong = Follower(B, 10);
        var result = FailoverForecast.Of(Input([A, B, C], Leader(10), wrong with
        {
            DiskFull = true,
            Unguarded = true,
            Status = wrong.Status! with { LagSeconds = 9, ReceiverRunning = false },
        }, Follower(C, 10)));

        Assert.Equal(C, result.Next);
        Assert.Equal(2, result.Members[1].Rank);
        Assert.Equal(["not-receiving", "disk-full", "unguarded", "lag"], result.Members[1].Remarks.Select(r => r.Code));
    }

    [Fact]
    public void Unapplied_transactions_are_counted_and_a_stopped_applier_is_an_obstacle()
    {
        var whole = Follower(B, 10);
        var late = whole with { Status = whole.Status! with { Executed = Set(7), Received = Set(10) } };
        var behind = FailoverForecast.Of(Input([A, B, C], Leader(10), late, Follower(C, 9)));
        Assert.Equal(B, behind.Next);
        Assert.Equal(3, behind.Members[1].ToApply);

        var stopped = late with { Status = late.Status! with { ApplierRunning = false, ApplierError = "a wart" } };
        var stuck = FailoverForecast.Of(Input([A, B, C], Leader(10), stopped, Follower(C, 9)));
        Assert.Equal(["applying"], stuck.Obstacles.Select(r => r.Code));
        Assert.Contains("a wart", stuck.Obstacles[0].Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Waiting_commits_are_counted_as_a_possible_loss()
    {
        var leader = Leader(10);
        var waiting = leader with { Status = leader.Status! with { WaitingSessions = 3 } };
        var result = FailoverForecast.Of(Input([A, B, C], waiting, Follower(B, 10), Follower(C, 10)));
        Assert.Contains("3 commits that wait", result.Loss.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_next_leader_without_a_guard_is_an_obstacle()
    {
        var (b, c) = (Follower(B, 10) with { Unguarded = true }, Follower(C, 9) with { Unguarded = true });
        var result = FailoverForecast.Of(Input([A, B, C], Leader(10), b, c));
        Assert.Equal(["unguarded"], result.Obstacles.Select(r => r.Code));
    }

    [Fact]
    public void After_an_epoch_is_closed_only_actual_promises_count()
    {
        var promised = Follower(B, 10) with { Promise = new Promise(2, Set(10), "boot", AckHistory.Complete) };
        var open = Input([A, B, C], promised, Follower(C, 10));
        var closed = open.State.Current! with { Closed = true, CloseReason = "it died" };
        var input = open with { State = open.State with { Epochs = [open.State.Epochs[0], closed] } };
        var result = FailoverForecast.Of(input);

        Assert.Null(result.Leader);
        Assert.Equal("no-leader", result.Why.Code);
        Assert.Equal(["waiting-for-promises"], result.Obstacles.Select(r => r.Code));
        Assert.Equal(["no-promise"], result.Members[2].Reasons.Select(r => r.Code));
        Assert.Equal(1, result.PromisesPossible);
    }

    [Fact]
    public void An_isolated_node_reports_the_missing_quorum_first()
    {
        var result = FailoverForecast.Of(
            Input([A, B, C], Leader(10), Follower(B, 10), Follower(C, 10)), new Reason("waiting-for-quorum", "1 of 3"));
        Assert.Equal(["waiting-for-quorum"], result.Obstacles.Select(r => r.Code));
    }

    [Fact]
    public void No_failover_is_promised_if_the_other_follower_could_not_acknowledge_afterwards()
    {
        var other = Follower(C, 9);
        MemberReport[] unable =
        [
            other with { DiskFull = true }, other with { CannotApply = true }, other with { NeedsClone = true },
            other with { CannotReceive = "error 13122" }, other with { Defect = DataDefect.OfFile("a.ibd", "it is missing") },
        ];
        Assert.All(unable, report => Assert.Equal(
            ["no-ackers-left"], FailoverForecast.Of(Input([A, B, C], Leader(10), Follower(B, 10), report)).Obstacles.Select(o => o.Code)));
    }

    [Fact]
    public void The_text_has_one_line_per_item_and_no_control_characters()
    {
        var input = Input([A, B, C], Leader(10), Follower(B, 10), Follower(C, 9));
        var info = input.State.Members[C];
        var text = ExplanationText.Of(FailoverForecast.Of(input with
        {
            State = input.State with { Members = input.State.Members.SetItem(C, info with { Name = "n\u001b[2J\nc" }) },
        }));

        Assert.Contains("if it were lost now, nb (10.0.0.b) would lead next\n", text, StringComparison.Ordinal);
        Assert.Contains("  nb (10.0.0.b): first in line\n", text, StringComparison.Ordinal);
        Assert.Contains("no candidate; lacks 1 transaction by the last reports\n", text, StringComparison.Ordinal);
        Assert.DoesNotContain('\u001b', text);
        Assert.Equal(8, text.TrimEnd('\n').Split('\n').Length);
    }

    internal static GtidSet Set(int last) => GtidSet.Of("11111111-1111-1111-1111-111111111111", 1, last);

    internal static MemberReport Leader(int last) => Follower(A, last) with
    {
        Led = 2,
        Leading = true,
        Status = new MysqldStatus { ServerUuid = "a", Executed = Set(last), Writable = true, AttachedAckers = 2 },
    };

    internal static MemberReport Follower(NodeId node, int last) => ThreeNodes.Report(node, Set(last)) with
    {
        Status = new MysqldStatus { ServerUuid = node.Short, Executed = Set(last), ReceiverRunning = true, ApplierRunning = true },
        RoleEpoch = 2,
    };

    internal static ControllerInput Input(NodeId[] voters, params MemberReport[] reports) => new()
    {
        State = new ClusterState
        {
            ClusterId = "c",
            Members = voters.ToImmutableSortedDictionary(
                v => v, v => new MemberInfo(v, $"n{v.Hex[0]}", new NodeAddress($"10.0.0.{v.Hex[0]}"))),
            Epochs =
            [
                new EpochRecord
                {
                    Number = 1, Leader = B, ServerUuid = "b", FirstSet = GtidSet.Empty, Ackers = [.. voters.Except([B])],
                    AcksNeeded = voters.Length / 2, OpenReason = "first", OpenedAt = 0, Established = true, Closed = true,
                },
                new EpochRecord
                {
                    Number = 2, Leader = A, ServerUuid = "a", FirstSet = Set(3), Ackers = [.. voters.Except([A])],
                    AcksNeeded = voters.Length / 2, OpenReason = "the old one died", OpenedAt = 1_772_366_400_000, Established = true,
                },
            ],
        },
        Voters = [.. voters],
        Reports = reports.ToImmutableSortedDictionary(r => r.Node, r => r),
        LeaseLapsed = false,
    };
}
