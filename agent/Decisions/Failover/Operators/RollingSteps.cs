using System.Collections.Immutable;
using System.Globalization;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>What rolling restarts and rolling reboots share: the leader's hand-over, and the changes of their record.</summary>
internal static class RollingSteps
{
    // Reasons that usually pass by themselves shortly after the previous step.
    private static readonly ReasonCode[] Passing =
    [
        ReasonCodes.NoLeader, ReasonCodes.NoMajority, RequestCodes.SwitchoverUnderWay, RequestCodes.TooFewFollowers,
        RequestCodes.NotEstablished, RequestCodes.NoCandidate,
    ];

    /// <summary>A follower that still loads its cache would be a slow leader.</summary>
    public static bool AwaitsCache(ControllerInput input, RollingInput progress) =>
        progress.For < RollingPolicy.BackTimeout
        && OperatorPreferences.Successors(input) is [var next, ..]
        && OperatorPreferences.LoadsCache(input, next);

    /// <summary>The step's node advances in its recovery, clone or catching up. That may take any time, unless it is cancelled.</summary>
    public static bool IsComingBack(ControllerInput input, RollingRestart rolling, RollingInput progress) =>
        input.Rules.AwaitNodeThatAdvances
        && rolling.Stopping is null
        && progress.Work.Last is not null
        && !HasStalled(progress);

    /// <summary>Null: the node has reported no work, or it advances.</summary>
    public static string? Standstill(string name, RollingInput progress) =>
        progress.Work.Last is { } job && HasStalled(progress)
            ? $"{name} has made no progress for {RollingPolicy.BackTimeout.TotalMinutes:0} minutes while {PlainText.OneLine(job.Phase)}"
            : null;

    private static bool HasStalled(RollingInput progress) =>
        progress.Work.State(RollingPolicy.BackTimeout) == JobState.Stalled;

    public static RollingAct WatchHandOver(
        ControllerInput input, RollingRestart rolling, RollingStep step, RollingInput progress)
    {
        var name = Short(input.State, step.Node);
        var current = input.State.Current;
        if (current is { } next && HasHandedOver(input, step.Node, next))
        {
            var text = $"rolling {rolling.Verb()}: {input.NameOf(next.Leader)} leads now";
            return Set(
                rolling.With(step with { EndedAt = input.WallClock, Leader = next.Leader }), text);
        }

        var grace = rolling.Clients ?? ClientGrace.None;
        var isLate = progress.For >= RollingPolicy.BackTimeout + grace.BeforeRestart();
        if (isLate && !IsComingBack(input, rolling, progress))
        {
            return End(input, rolling, OperatorOutcome.Unknown, new Reason(
                RequestCodes.NotHandedOver,
                $"{name} was to hand over, but does not follow another leader yet"));
        }

        if (current is not { Closed: false } open || open.Leader != step.Node)
        {
            return RollingAct.Wait;
        }

        if (input.State.Switchover?.Epoch == open.Number)
        {
            return step.Token == open.Number
                ? RollingAct.Wait
                : Set(rolling.With(step with { Token = open.Number }));
        }

        if (step.Token == open.Number)
        {
            return End(input, rolling, OperatorOutcome.Refused, new Reason(
                ReasonCodes.SwitchoverDropped,
                $"{name} leads and cannot hand over: {input.State.SwitchoverDropped}"));
        }

        if (rolling.Stopping is { } stopping)
        {
            return End(input, rolling, OperatorOutcome.Refused, stopping);
        }

        return BeginHandOver(input, rolling, open, progress);
    }

    private static bool HasHandedOver(ControllerInput input, NodeId node, EpochRecord current) =>
        current.Established
        && input.ReportOf(current.Leader) is { Leading: true }
        && Follows(input, node);

    private static RollingAct BeginHandOver(
        ControllerInput input, RollingRestart rolling, EpochRecord open, RollingInput progress)
    {
        // In a pause an operator may switch over, but the restart that follows would be refused.
        var paused = input.Rules.RestartOnlyWhenSafe ? SettingsPolicy.Paused(input) : [];
        var against = ControllerPolicy.SwitchoverRefusals(input, null).AddRange(paused);
        if (!against.IsEmpty)
        {
            var what = $"{Short(input.State, open.Leader)} leads and cannot hand over";
            return WaitOrEnd(input, rolling, progress, against, what);
        }

        var cause = rolling.Reboot is null
            ? "a rolling restart restarts the leader's mysqld last"
            : "a rolling reboot reboots the leader's machine last";
        var switchover = ControllerPolicy.SwitchoverTo(input, open, null, cause);
        return new RollingAct(switchover with { Clients = rolling.Clients ?? ClientGrace.None });
    }

    /// <summary>Waits if all reasons are expected to pass soon; otherwise ends the rolling restart.</summary>
    public static RollingAct WaitOrEnd(
        ControllerInput input,
        RollingRestart rolling,
        RollingInput progress,
        ImmutableArray<Reason> against,
        string what)
    {
        var told = rolling.UnderWay is { HandsOver: false, Token: > 0 };
        var why = against[0] with { Text = $"{what}: {Reason.Joined(against)}" };
        var mayPass = against.All(r => r.Is(Passing));
        return mayPass && progress.For < RollingPolicy.PassingTimeout
            ? RollingAct.Wait
            : End(input, rolling, told ? OperatorOutcome.Unknown : OperatorOutcome.Refused, why);
    }

    /// <summary>The node follows the current leader, with everything that the leader had.</summary>
    public static bool Follows(ControllerInput input, NodeId node)
    {
        if (input.State.Current is not { Closed: false } open || open.Leader == node)
        {
            return false;
        }

        if (input.ReportOf(node) is not { Mysqld: MysqldState.Running, Status: { } status } report)
        {
            return false;
        }

        var replicates = status.ReceiverRunning && status.ApplierRunning;
        var hasCaughtUp = !report.CatchingUp && status.LagSeconds is null or <= 10;
        return report.RoleEpoch == open.Number && replicates && hasCaughtUp;
    }

    public static RollingAct Set(RollingRestart next, string text = "") =>
        new(new SetRolling(next with { Revision = next.Revision + 1 }, text));

    public static RollingAct End(
        ControllerInput input, RollingRestart rolling, OperatorOutcome outcome, Reason why)
    {
        var answer = AuditEntry.Short(new OperatorAnswer(outcome, why));
        var ended = rolling with { EndedAt = input.WallClock, End = answer };
        var result = outcome == OperatorOutcome.Done ? "is over" : "stopped";
        return Set(ended, $"the rolling {rolling.Verb()} {result}: {why.Text}");
    }

    public static string Short(ClusterState state, NodeId node) =>
        state.Members.GetValueOrDefault(node)?.Name
        ?? state.Removed.GetValueOrDefault(node)?.Name
        ?? node.Short;

    public static string Seconds(RollingStep step, long now) =>
        string.Create(
            CultureInfo.InvariantCulture, $"{Math.Max(0, now - step.BeganAt) / 1000.0:0.0} s");
}
