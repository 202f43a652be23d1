using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;
using static MySqlHa.Tests.Simulator.ThreeNodes;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>How a rolling restart reports a step that cannot continue.</summary>
public sealed class RollingPolicyTests
{
    private static readonly RollingInput Sight = new(TimeSpan.FromSeconds(1), DriverHeard: true, DriverTimedOut: true, Token: 9);

    /// <summary>The node's agent may already have the request, or the request may still be in flight.</summary>
    [Theory]
    [InlineData(0, OperatorOutcome.Refused, "is not restarted")]
    [InlineData(5, OperatorOutcome.Unknown, "is not asked again to restart, but may still do so")]
    public void The_outcome_is_unknown_once_the_restart_was_requested(long token, OperatorOutcome outcome, string text)
    {
        var step = new RollingStep(B, HandsOver: false, BeganAt: 1) { Token = token, Pid = token == 0 ? 0 : 77 };
        var end = EndOf(step, lag: 0, paused: true, Sight);
        Assert.Equal((outcome, "paused"), (end.Outcome, end.Reason.Code));
        Assert.Contains(text, end.Reason.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void The_reason_why_a_node_has_not_rejoined_is_reported()
    {
        var late = Sight with { For = RollingPolicy.BackTimeout };
        var end = EndOf(new RollingStep(B, HandsOver: false, BeganAt: 1) { Token = 5, Pid = 76 }, lag: 40, paused: false, late);
        Assert.Equal((OperatorOutcome.Unknown, "not-back"), (end.Outcome, end.Reason.Code));
        const string Why = "nb does not follow again after 10 minutes: nb (10.0.0.2) is 40.0 s behind; at most 5 s";
        Assert.Equal(Why, end.Reason.Text);
    }

    [Theory]
    [InlineData(9, false, null)]
    [InlineData(10, false, "nb has made no progress for 10 minutes while reducing its lag: nb (10.0.0.2) is 40.0 s behind")]
    [InlineData(0, true, "nb does not follow again")]
    public void A_node_that_advances_is_waited_for_unless_the_restart_is_cancelled(int stillMinutes, bool isCancelled, string? why)
    {
        var job = new JobProgress("reducing its lag", 7);
        var work = new JobWatch().After(TimeSpan.Zero, job).After(TimeSpan.FromMinutes(stillMinutes), job);
        var step = new RollingStep(B, HandsOver: false, BeganAt: 1) { Token = 5, Pid = 76 };
        var stopping = isCancelled ? new Reason("cancelled", "an operator cancelled it") : null;

        var act = Decide(step, lag: 40, paused: false, Sight with { For = TimeSpan.FromHours(5), Work = work }, stopping);

        var end = (act.Propose as SetRolling)?.Next.End;
        Assert.Equal(why, end?.Reason.Text[..why!.Length]);
    }

    private static OperatorAnswer EndOf(RollingStep step, double lag, bool paused, RollingInput sight) =>
        Assert.IsType<SetRolling>(Decide(step, lag, paused, sight, stopping: null).Propose).Next.End!;

    /// <summary>B follows A, and its mysqld has process id 77. C is the controller.</summary>
    private static RollingAct Decide(RollingStep step, double lag, bool paused, RollingInput sight, Reason? stopping)
    {
        var report = Report(B, GtidSet.Empty);
        report = report with
        {
            RoleEpoch = 1,
            MysqldPid = 77,
            Understands = MemberReport.Present,
            Status = report.Status! with { ReceiverRunning = true, ApplierRunning = true, LagSeconds = lag },
        };
        var input = new ControllerInput
        {
            State = Founded.Apply(new OpenEpoch(Epoch(1, A))).Apply(new EstablishEpoch(1)) with { Paused = paused },
            Voters = [A, B, C],
            Reports = ImmutableSortedDictionary.CreateRange([KeyValuePair.Create(B, report)]),
            LeaseLapsed = false,
            Self = C,
        };
        var rolling = new RollingRestart { Revision = 1, At = 1, Driver = C, Steps = [step], Stopping = stopping };
        return RollingPolicy.Decide(input, rolling, sight);
    }
}
