using System.Collections.Immutable;
using MySqlHa.Model;
using static MySqlHa.Failover.MembershipPolicy;

namespace MySqlHa.Failover;

/// <summary>Whether a member may leave or lose its vote, and the steps by which it does.</summary>
internal static class DeparturePolicy
{
    /// <summary>The fewest voters that may remain. With one, commits would be on one disk only.</summary>
    private const int FewestVoters = 2;

    /// <summary>Every reason why a member cannot be removed now; empty: it can.</summary>
    public static ImmutableArray<Reason> RemoveRefusals(ControllerInput input, NodeId node)
    {
        if (!input.State.Members.ContainsKey(node))
        {
            return [new Reason(
                RequestCodes.NoMember, $"{node} is not a member of this cluster; see 'mysqlha status'")];
        }

        var reasons = ImmutableArray.CreateBuilder<Reason>();
        if (input.State.Leaving is { } leaving)
        {
            reasons.Add(new Reason(
                RequestCodes.ChangeUnderWay,
                $"{input.NameOf(leaving.Node)} is leaving already; remove one at a time"));
        }

        if (input.State.Current is not { Closed: false, Established: true })
        {
            reasons.Add(new Reason(
                RequestCodes.NotEstablished,
                "there is no leader, or none of its commits was acknowledged yet"));
        }

        if (input.Voters.Contains(node))
        {
            if (input.Voters.Count <= FewestVoters)
            {
                reasons.Add(new Reason(
                    RequestCodes.TooFewVoters,
                    $"{input.Voters.Count} voters are left; at least {FewestVoters} have to remain"));
            }
            else if (TooFewAlive(input, node) is { } few)
            {
                reasons.Add(few);
            }
        }

        return reasons.ToImmutable();
    }

    /// <summary>
    /// First a new epoch excludes the member from the ackers, then it stops voting. Only then is it removed, because now no epoch that has
    /// to be covered needs its promise.
    /// </summary>
    public static ControllerDecision? Decide(ControllerInput input, EpochRecord open)
    {
        if (input.State.Leaving is not { } leaving)
        {
            return null;
        }

        if (input.Voters.Contains(leaving.Node))
        {
            return RetireVoter(input, open, leaving);
        }

        if (!leaving.Stays && input.Learners.Contains(leaving.Node))
        {
            return Remove(input, open, leaving, input.Learners.Remove(leaving.Node));
        }

        return ControllerDecision.Propose(new EndLeaving(leaving.Node, input.WallClock));
    }

    private static ControllerDecision RetireVoter(
        ControllerInput input, EpochRecord open, Departure leaving)
    {
        var node = leaving.Node;
        var name = input.NameOf(leaving.Node);
        var waits = Waits(input, open, node);
        if (input.LeavingTimedOut)
        {
            var why = waits?.Text ?? "there was no progress for too long";
            return ControllerDecision.Propose(new DropLeaving(
                node, $"{name} does not leave: {why}"));
        }

        if (waits is not null)
        {
            return ControllerDecision.Wait(waits);
        }

        if (open.Leader == node)
        {
            var why = $"{name} leaves: {leaving.Reason}";
            var switchover = SwitchoverPreparation.Start(input, open, Successor(input, open), why);
            return ControllerDecision.Propose(switchover);
        }

        if (input.Rules.NewEpochBeforeRemoval && ChangeAckers(input, open) is { } turn)
        {
            return turn;
        }

        if (input.Self == node)
        {
            var why =
                new Reason(RequestCodes.LeavingWaits, $"{name} is leaving, and is still the controller");
            return ControllerDecision.Wait(why) with
            {
                HandOver = new Reason(ReasonCodes.Leaving, "the controller leaves the voters"),
            };
        }

        if (!leaving.Stays)
        {
            return Remove(input, open, leaving, input.Learners);
        }

        var text = $"{name} no longer votes, and continues to follow: {leaving.Reason}";
        return Change(input.Voters.Remove(node), input.Learners.Add(node), ReasonCodes.Learner, text);
    }

    private static ControllerDecision Remove(
        ControllerInput input,
        EpochRecord open,
        Departure leaving,
        ImmutableSortedSet<NodeId> learners)
    {
        var why = $"{input.NameOf(leaving.Node)} leaves: {leaving.Reason}";
        return WaitForXaEnds(input, open, leaving.Node)
            ?? Change(input.Voters.Remove(leaving.Node), learners, ReasonCodes.Removed, why);
    }

    /// <summary>
    /// Waits if a client was told that an XA transaction has ended, and only the leaving member knows. Null: there is no such transaction.
    /// </summary>
    private static ControllerDecision? WaitForXaEnds(
        ControllerInput input, EpochRecord open, NodeId node) =>
        Errants.AreCommittedSoon(input, open, node) && input.Rules.KeepXaEndsBeforeRemoval
            ? ControllerDecision.Wait(new Reason(
                RequestCodes.LeavingWaits,
                $"{input.NameOf(node)} is leaving:"
                    + " the leader first has to learn how an XA transaction ended there"))
            : null;

    /// <summary>Why a voter cannot leave now; null: it can.</summary>
    private static Reason? Waits(ControllerInput input, EpochRecord open, NodeId node)
    {
        var name = input.NameOf(node);
        if (TooFewAlive(input, node) is { } few)
        {
            return new Reason(RequestCodes.LeavingWaits, few.Text);
        }

        if (open.Leader == node)
        {
            return Successor(input, open) is null
                ? new Reason(
                    RequestCodes.LeavingWaits,
                    $"{name} should leave, but it leads and no follower can take over")
                : null;
        }

        var needsReadyAckers = OutOfStep(input, open) && !IsStranded(input);
        return needsReadyAckers && Unable(input, open) is { } unable
            ? new Reason(RequestCodes.LeavingWaits, $"{name} leaves: {unable.Text}")
            : null;
    }

    /// <summary>A majority without the leaving member has to commit the change. Otherwise its departure could stop the cluster.</summary>
    internal static Reason? TooFewAlive(ControllerInput input, NodeId node)
    {
        var others = input.Voters.Remove(node);
        var alive = others.Where(v => IsAlive(input, v)).ToImmutableSortedSet();
        var majority = (input.Voters.Count / 2) + 1;
        var needed = Math.Max(FewestVoters, Math.Min(majority, others.Count));
        if (alive.Count >= needed)
        {
            return null;
        }

        var missing = string.Join(", ", others.Except(alive).Select(input.NameOf));
        return new Reason(
            RequestCodes.TooFewAlive,
            $"without {input.NameOf(node)} only {alive.Count} of {others.Count} voters are alive,"
                + $" and {needed} are needed; missing: {missing}");
    }

    internal static NodeId? Successor(
        ControllerInput input, EpochRecord open, NodeId? besides = null) =>
        open.Ackers
            .Where(a => input.State.Leaving?.Node != a && a != besides && input.Voters.Contains(a)
                && ControllerPolicy.FollowerRefusals(input, open, a).IsEmpty)
            .OrderBy(a => OperatorPreferences.Order(input, a))
            .ThenBy(a => input.Reports[a].Status?.LagSeconds ?? 0)
            .ThenBy(a => a)
            .Select(a => (NodeId?)a)
            .FirstOrDefault();
}
