using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;
using static MySqlHa.Tests.Simulator.ThreeNodes;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>When a failover drill is allowed.</summary>
public sealed class DrillPolicyTests
{
    private static readonly GtidSet All = GtidSet.Parse("11111111-aaaa-11ef-8000-000000000001:1-9");

    [Fact]
    public void A_healthy_cluster_may_drill_and_names_the_next_leader()
    {
        Assert.Empty(DrillPolicy.Refusals(Healthy()));
        var answer = DrillPolicy.WhatWouldHappen(Healthy());
        Assert.Equal("can-drill", answer.Reason.Code);
        const string Expected = "mysqld of na (10.0.0.1) would be killed; nb (10.0.0.2) would lead next";
        Assert.Contains(Expected, answer.Reason.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Each_obstacle_has_a_reason_code()
    {
        Assert.Equal(["paused"], Codes(Healthy() with { State = State() with { Paused = true } }));
        Assert.Equal(["planned"], Codes(Healthy() with { State = State() with { Plan = new PlannedSwitchover(A, null, 5, 1) } }));
        Assert.Equal(
            ["switchover-under-way"], Codes(Healthy() with { State = State() with { Switchover = new Switchover(1, null, "x") } }));
        Assert.Equal(["not-established"], Codes(Healthy() with { State = Founded.Apply(new OpenEpoch(Epoch(1, A))) }));
        Assert.Equal(["no-leader"], Codes(Healthy() with { State = Founded }));
        Assert.Equal(["leader-not-ready"], Codes(With(Reports()[A] with { Leading = false })));
    }

    /// <summary>One follower could lead, but nobody would acknowledge its commits until the old leader is back.</summary>
    [Fact]
    public void With_too_few_followers_the_refusal_names_the_unhealthy_followers_problem()
    {
        var input = With(Reports()[C] with { RoleEpoch = 0, Status = Reports()[C].Status! with { ReceiverRunning = false } });
        Assert.Contains("too-few-followers", Codes(input));
        const string Text = "nc (10.0.0.3) receives nothing from the leader";
        Assert.Contains(DrillPolicy.Refusals(input), r => r.Text.Contains(Text, StringComparison.Ordinal));
    }

    private static IEnumerable<string> Codes(ControllerInput input) => DrillPolicy.Refusals(input).Select(r => r.Code);

    private static ControllerInput With(MemberReport report) => Healthy() with { Reports = Reports().SetItem(report.Node, report) };

    private static ClusterState State() => Founded.Apply(new OpenEpoch(Epoch(1, A))).Apply(new EstablishEpoch(1));

    private static ImmutableSortedDictionary<NodeId, MemberReport> Reports() => new[] { A, B, C }.ToImmutableSortedDictionary(n => n, n =>
    {
        var report = Report(n, All);
        return report with
        {
            RoleEpoch = 1,
            Leading = n == A,
            Understands = MemberReport.Present,
            Status = report.Status! with
            {
                ReceiverRunning = n != A,
                ApplierRunning = n != A,
                Writable = n == A,
                AttachedAckers = n == A ? 2 : 0,
            },
        };
    });

    private static ControllerInput Healthy() => new()
    {
        State = State(),
        Voters = [A, B, C],
        Reports = Reports(),
        LeaseLapsed = false,
        Self = B,
    };
}
