using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>Whether a drill may kill the leader's mysqld now. The conditions are stricter than those for a failover.</summary>
public static class DrillPolicy
{
    /// <summary>Every reason against a drill; empty: none.</summary>
    public static ImmutableArray<Reason> Refusals(ControllerInput input)
    {
        if (input.State.Current is not { Closed: false } open)
        {
            return [new Reason(ReasonCodes.NoLeader, "there is no leader whose mysqld could be killed")];
        }

        var explained = FailoverForecast.Of(input);
        var reasons = ImmutableArray.CreateBuilder<Reason>();
        reasons.AddRange(explained.Obstacles);
        if (!open.Established)
        {
            reasons.Add(new Reason(
                RequestCodes.NotEstablished, "no commit of the current epoch was acknowledged yet"));
        }

        if (input.State.Switchover is not null)
        {
            reasons.Add(new Reason(RequestCodes.SwitchoverUnderWay, "a switchover is under way already"));
        }

        if (input.State.Plan is { } plan)
        {
            reasons.Add(new Reason(
                RequestCodes.Planned,
                $"{PlanPolicy.Describe(input.State, plan)} is planned; cancel it first"));
        }

        if (input.State.Leaving is { } leaving)
        {
            reasons.Add(new Reason(ReasonCodes.Leaving, $"{input.NameOf(leaving.Node)} is leaving"));
        }

        var leader = input.ReportOf(open.Leader);
        if (leader is not { Mysqld: MysqldState.Running, Leading: true })
        {
            reasons.Add(new Reason(RequestCodes.LeaderNotReady, $"{input.NameOf(open.Leader)} does not lead with a running mysqld"));
        }

        var targets = ControllerPolicy.SwitchoverTargets(input);
        if (targets.Length < open.AcksNeeded + 1)
        {
            // With fewer, the next leader's commits would wait until the old one is back.
            var unable = open.Ackers.Except(targets)
                .SelectMany(a => ControllerPolicy.FollowerRefusals(input, open, a))
                .Select(r => r.Text);
            reasons.Add(new Reason(
                RequestCodes.TooFewFollowers,
                $"{targets.Length} followers are attached and ready; {open.AcksNeeded + 1} are needed,"
                + " one to lead and the others to acknowledge"
                    + string.Concat(unable.Select(u => $"; {u}"))));
        }

        if (reasons.Count == 0 && !explained.FailoverPossible)
        {
            reasons.Add(new Reason(ReasonCodes.NobodyNext, "no member could become the next leader"));
        }

        return reasons.ToImmutable();
    }

    /// <summary>The answer to a dry run, which is shown before the confirmation.</summary>
    public static OperatorAnswer WhatWouldHappen(ControllerInput input)
    {
        var open = input.State.Current!;
        var next = FailoverForecast.Of(input).Next is { } node
            ? $"; {input.NameOf(node)} would lead next"
            : "";
        return new OperatorAnswer(OperatorOutcome.Done, new Reason(
            RequestCodes.CanDrill,
            $"nothing is in the way: mysqld of {input.NameOf(open.Leader)} would be killed{next}."
                + " Nothing was changed"));
    }
}
