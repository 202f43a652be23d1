using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// When a planned switchover begins, and when it is dropped. Safety does not depend on its time, so the controller's wall clock decides.
/// Once begun it is a switchover like any other, and the plan is removed.
/// </summary>
public static class PlanPolicy
{
    /// <summary>How long the controller tries again if the switchover cannot begin at its time.</summary>
    public static readonly TimeSpan TriedFor = TimeSpan.FromMinutes(1);

    /// <summary>How late it may begin, if there was no controller at its time or a clock jumped.</summary>
    public static readonly TimeSpan LatestStart = TimeSpan.FromMinutes(10);

    /// <summary>How far ahead a switchover may be planned.</summary>
    public static readonly TimeSpan Furthest = TimeSpan.FromDays(31);

    /// <summary>Every reason why a switchover cannot be planned; empty: it can, even if something prevents it at the moment.</summary>
    /// <param name="at">Unix milliseconds.</param>
    public static ImmutableArray<Reason> Refusals(ControllerInput input, NodeId? target, long at)
    {
        if (input.State.Current is not { Closed: false } open)
        {
            return [new Reason(ReasonCodes.NoLeader, "there is no leader to switch from")];
        }

        var reasons = ImmutableArray.CreateBuilder<Reason>();
        if (at <= input.WallClock)
        {
            reasons.Add(new Reason(
                RequestCodes.InThePast,
                $"{TimeText.Of(at)} is past: by the controller's clock it is {TimeText.Of(input.WallClock)};"
                    + " choose a later time"));
        }
        else if (at - input.WallClock > Furthest.TotalMilliseconds)
        {
            reasons.Add(new Reason(
                RequestCodes.TooFar,
                $"{TimeText.Of(at)} is more than {Furthest.TotalDays:0} days ahead; choose an earlier time"));
        }

        if (input.State.Plan is { } plan)
        {
            reasons.Add(new Reason(
                RequestCodes.PlannedAlready,
                $"{Describe(input.State, plan)} is planned already; cancel it first"));
        }

        if (target == open.Leader)
        {
            reasons.Add(new Reason(RequestCodes.LeadsAlready, $"{input.NameOf(open.Leader)} leads already"));
        }
        else if (target is { } node && !input.Voters.Contains(node))
        {
            reasons.Add(new Reason(
                ReasonCodes.NotAVoter, $"{input.NameOf(node)} does not vote, so it cannot lead"));
        }

        return reasons.ToImmutable();
    }

    /// <summary>What to do about the plan while an epoch is open and no switchover is under way; null: nothing.</summary>
    internal static ClusterCommand? Decide(ControllerInput input, EpochRecord open)
    {
        if (input.State.Plan is not { } plan)
        {
            return null;
        }

        if (WhyObsolete(input, open, plan) is { } over)
        {
            return Drop(input, plan, over);
        }

        if (input.PlanDueFor is not { } due)
        {
            return null;
        }

        if (input.PlanFoundLate > LatestStart)
        {
            return Drop(
                input,
                plan,
                $"no controller could start it until {TimeText.Rounded(input.PlanFoundLate)} after its time; "
                    + $"it may start at most {TimeText.Rounded(LatestStart)} late");
        }

        var refusals = Against(input, plan);
        if (due <= TriedFor && refusals.IsEmpty)
        {
            var why = $"an operator planned a switchover for {TimeText.Of(plan.At)}";
            return SwitchoverPreparation.Start(input, open, plan.Target, why) with
            {
                Plan = input.Rules.BegunPlansAreOver ? plan : null,
            };
        }

        var mayStillBegin = due <= TriedFor && refusals.All(r => !r.Is(RequestCodes.LeadsAlready));
        if (mayStillBegin)
        {
            return null;
        }

        return Drop(input, plan, refusals.IsEmpty
            ? $"there was no leader to switch from for {TimeText.Rounded(TriedFor)}"
            : string.Join("; ", refusals.Select(r => r.Text)));
    }

    /// <summary>Why a planned switchover that is due cannot begin.</summary>
    internal static IEnumerable<Reason> Waiting(ControllerInput input)
    {
        if (input.State.Plan is { } plan
            && input.PlanDueFor is not null
            && Against(input, plan) is { IsEmpty: false } refusals)
        {
            yield return new Reason(
                RequestCodes.PlanWaits,
                $"{Describe(input.State, plan)} cannot begin yet,"
                + $" and is tried for up to {TimeText.Rounded(TriedFor)}: "
                + string.Join("; ", refusals.Select(r => r.Text)));
        }
    }

    /// <summary>An operator can switch over while the cluster is paused; a planned switchover waits.</summary>
    private static ImmutableArray<Reason> Against(ControllerInput input, PlannedSwitchover plan)
    {
        var refusals = ControllerPolicy.SwitchoverRefusals(input, plan.Target);
        var isPaused = input.State.Paused && input.Rules.HonourPause;
        return isPaused ? refusals.Add(new Reason(ReasonCodes.Paused, "the cluster is paused")) : refusals;
    }

    /// <summary>"the switchover to n2 (10.0.0.2) at 2026-03-01 14:00:00Z".</summary>
    public static string Describe(ClusterState state, PlannedSwitchover plan)
    {
        var to = plan.Target is { } target ? $" to {state.NameOf(target)}" : "";
        return $"the switchover{to} at {TimeText.Of(plan.At)}";
    }

    private static string? WhyObsolete(
        ControllerInput input, EpochRecord open, PlannedSwitchover plan) =>
        plan.Target switch
        {
            null when open.Leader != plan.From && input.Rules.PlansEndWithTheirLeader =>
                $"it was to replace {input.NameOf(plan.From)}, "
                    + $"but {input.NameOf(open.Leader)} leads epoch {open.Number}",
            { } target when !input.State.Members.ContainsKey(target) =>
                $"{input.State.Removed.GetValueOrDefault(target)?.Name ?? target.Short} is no longer a member",
            _ => null,
        };

    private static DropPlan Drop(ControllerInput input, PlannedSwitchover plan, string why) =>
        new(plan, why, input.WallClock);
}
