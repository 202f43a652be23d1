using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// Decides which nodes are members and which members vote, one step at a time. Each step begins only when the one before is done and the
/// open epoch is established. Ackers and W never change within an epoch; for other ackers a new epoch is opened, with the same leader. A
/// node that joins becomes a member, then a learner, then a voter, and then a new epoch counts on it. For one that leaves, a new epoch
/// first stops counting on it, and then it loses its vote.
/// </summary>
internal static class MembershipPolicy
{
    /// <summary>The fewest voters that may remain. With one, commits would be on one disk only.</summary>
    private const int FewestVoters = 2;

    public static ControllerDecision Decide(ControllerInput seen, EpochRecord open)
    {
        var refused = seen.Newcomers.Select(n => Refusal(seen, n)).OfType<Reason>();
        if ((!open.Established && !IsStranded(seen)) || seen.State.Paused)
        {
            return ControllerDecision.Wait(refused);
        }

        var next = Retarget(seen) ?? Admit(seen) ?? AddLearner(seen) ?? Leave(seen, open) ?? GrowToThree(seen, open)
            ?? ChangeAckers(seen, open)
            ?? Replace(seen, open) ?? VotePreferences.Swap(seen, open) ?? Shrink(seen, open) ?? Grow(seen, open);
        return next is null ? ControllerDecision.Wait(refused) : next with { Reasons = [.. next.Reasons, .. refused] };
    }

    /// <summary>Why a node may not join; null: it may.</summary>
    public static Reason? Refusal(ControllerInput seen, Newcomer newcomer)
    {
        var (id, name, address) = newcomer.Info;
        return seen.State.Removed.TryGetValue(id, out var removed)
                ? new Reason("removed", $"{name} ({address.Host}) was removed from the cluster ({removed.Reason}); "
                    + "empty its data directory, and it can join as a new node")
            : seen.Standalone ? SingleVoterRules.RefuseGrowth(seen)
            : newcomer.HasData
                ? new Reason("foreign-data", $"{name} ({address.Host}) may not join: its data directory holds data of its own;"
                    + " start it with an empty one")
            : null;
    }

    /// <summary>Every reason why a member cannot be removed now; empty: it can.</summary>
    public static ImmutableArray<Reason> RemoveRefusals(ControllerInput seen, NodeId node)
    {
        if (!seen.State.Members.ContainsKey(node))
        {
            return [new Reason("no-member", $"{node} is not a member of this cluster; see 'mysqlha status'")];
        }

        var reasons = ImmutableArray.CreateBuilder<Reason>();
        if (seen.State.Leaving is { } leaving)
        {
            reasons.Add(new Reason("change-under-way", $"{seen.State.NameOf(leaving.Node)} is leaving already; remove one at a time"));
        }

        if (seen.State.Current is not { Closed: false, Established: true })
        {
            reasons.Add(new Reason("not-established", "there is no leader, or none of its commits was acknowledged yet"));
        }

        if (seen.Voters.Contains(node))
        {
            if (seen.Voters.Count <= FewestVoters)
            {
                reasons.Add(new Reason("too-few-voters", $"{seen.Voters.Count} voters are left; at least {FewestVoters} have to remain"));
            }
            else if (TooFewAlive(seen, node) is { } few)
            {
                reasons.Add(few);
            }
        }

        return reasons.ToImmutable();
    }

    private static ControllerDecision? Retarget(ControllerInput seen) =>
        SingleVoterRules.Retargeted(seen) is { } command ? ControllerDecision.Propose(command) : null;

    /// <summary>
    /// Goes from one voter to three without an epoch for two voters. That is safe because no commit waits for acknowledgements yet.
    /// </summary>
    private static ControllerDecision? GrowToThree(ControllerInput seen, EpochRecord open) =>
        open.AcksNeeded == 0 && seen.Voters.Count == 2 && Grow(seen, open) is { Change: not null } grown ? grown : null;

    private static ControllerDecision? Admit(ControllerInput seen) =>
        seen.Newcomers.FirstOrDefault(n => !seen.State.Members.ContainsKey(n.Info.Id) && Refusal(seen, n) is null) is { } newcomer
            ? ControllerDecision.Propose(new AdmitMember(newcomer.Info))
            : null;

    /// <summary>Makes a member a learner, which receives the Raft log.</summary>
    private static ControllerDecision? AddLearner(ControllerInput seen)
    {
        var known = seen.Voters.Union(seen.Learners);
        foreach (var member in seen.State.Members.Values.Where(m => !known.Contains(m.Id) && seen.State.Leaving?.Node != m.Id))
        {
            return Change(
                seen.Voters, seen.Learners.Add(member.Id), "learner",
                $"{seen.State.NameOf(member.Id)} joins: it gets the log and has no vote yet");
        }

        return null;
    }

    /// <summary>
    /// First a new epoch excludes the member from the ackers, then it stops voting. Only then is it removed, because now no epoch that has
    /// to be covered needs its promise.
    /// </summary>
    private static ControllerDecision? Leave(ControllerInput seen, EpochRecord open)
    {
        if (seen.State.Leaving is not { } leaving)
        {
            return null;
        }

        var (node, name) = (leaving.Node, seen.State.NameOf(leaving.Node));
        if (!seen.Voters.Contains(node))
        {
            return !leaving.Stays && seen.Learners.Contains(node)
                ? WaitForXaEnds(seen, open, node)
                    ?? Change(seen.Voters, seen.Learners.Remove(node), "removed", $"{name} leaves: {leaving.Reason}")
                : ControllerDecision.Propose(new EndLeaving(node, seen.WallClock));
        }

        if (seen.LeavingTimedOut)
        {
            return ControllerDecision.Propose(new DropLeaving(
                node, $"{name} does not leave: {Waits(seen, open, node)?.Text ?? "there was no progress for too long"}"));
        }

        if (Waits(seen, open, node) is { } waits)
        {
            return ControllerDecision.Wait(waits);
        }

        if (open.Leader == node)
        {
            return ControllerDecision.Propose(
                SwitchoverPreparation.Start(seen, open, Successor(seen, open), $"{name} leaves: {leaving.Reason}"));
        }

        if (seen.Rules.NewEpochBeforeRemoval && ChangeAckers(seen, open) is { } turn)
        {
            return turn;
        }

        if (seen.Self == node)
        {
            return ControllerDecision.Wait(new Reason("leaving-waits", $"{name} is leaving, and is still the controller")) with
            {
                HandOver = new Reason("leaving", "the controller leaves the voters"),
            };
        }

        return (leaving.Stays ? null : WaitForXaEnds(seen, open, node)) ?? Change(
            seen.Voters.Remove(node), leaving.Stays ? seen.Learners.Add(node) : seen.Learners, leaving.Stays ? "learner" : "removed",
            leaving.Stays ? $"{name} no longer votes, and continues to follow: {leaving.Reason}" : $"{name} leaves: {leaving.Reason}");
    }

    /// <summary>
    /// Waits if a client was told that an XA transaction has ended, and only the leaving member knows. Null: there is no such transaction.
    /// </summary>
    private static ControllerDecision? WaitForXaEnds(ControllerInput seen, EpochRecord open, NodeId node) =>
        Errants.AreCommittedSoon(seen, open, node) && seen.Rules.KeepXaEndsBeforeRemoval
            ? ControllerDecision.Wait(new Reason(
                "leaving-waits", $"{seen.State.NameOf(node)} is leaving: the leader first has to learn how an XA transaction ended there"))
            : null;

    /// <summary>Why a voter cannot leave now; null: it can.</summary>
    private static Reason? Waits(ControllerInput seen, EpochRecord open, NodeId node)
    {
        var name = seen.State.NameOf(node);
        return TooFewAlive(seen, node) is { } few ? new Reason("leaving-waits", few.Text)
            : open.Leader == node && Successor(seen, open) is null
                ? new Reason("leaving-waits", $"{name} should leave, but it leads and no follower can take over")
            : open.Leader != node && OutOfStep(seen, open) && !IsStranded(seen) && Unable(seen, open) is { } unable
                ? new Reason("leaving-waits", $"{name} leaves: {unable.Text}")
            : null;
    }

    /// <summary>A majority without the leaving member has to commit the change. Otherwise its departure could stop the cluster.</summary>
    internal static Reason? TooFewAlive(ControllerInput seen, NodeId node)
    {
        var others = seen.Voters.Remove(node);
        var alive = others.Where(v => IsAlive(seen, v)).ToImmutableSortedSet();
        var needed = (seen.Voters.Count / 2) + 1;
        return alive.Count >= Math.Min(needed, others.Count) && alive.Count >= FewestVoters
            ? null
            : new Reason("too-few-alive", $"without {seen.State.NameOf(node)} only {alive.Count} of {others.Count} voters are alive, and "
                + $"{Math.Max(FewestVoters, Math.Min(needed, others.Count))} are needed; missing: "
                + string.Join(", ", others.Except(alive).Select(v => seen.State.NameOf(v))));
    }

    internal static NodeId? Successor(ControllerInput seen, EpochRecord open, NodeId? besides = null) => open.Ackers
        .Where(a => seen.State.Leaving?.Node != a && a != besides && seen.Voters.Contains(a)
            && ControllerPolicy.FollowerRefusals(seen, open, a).IsEmpty)
        .OrderBy(a => OperatorPreferences.Order(seen, a)).ThenBy(a => seen.Reports[a].Status?.LagSeconds ?? 0).ThenBy(a => a)
        .Select(a => (NodeId?)a).FirstOrDefault();

    private static bool OutOfStep(ControllerInput seen, EpochRecord open)
    {
        var wanted = ControllerPolicy.Ackers(seen, open.Leader);
        return !wanted.SetEquals(open.Ackers) || ControllerPolicy.AcksNeeded(seen, wanted) != open.AcksNeeded;
    }

    /// <summary>
    /// Changes the ackers by a switchover from the leader to itself: the epoch is closed, its ackers promise, and the next epoch counts on
    /// the present voters. This happens only when enough of them follow already, so that writes continue at once.
    /// </summary>
    private static ControllerDecision? ChangeAckers(ControllerInput seen, EpochRecord open)
    {
        if (!OutOfStep(seen, open))
        {
            return null;
        }

        // If no commit is acknowledged anyway, the change need not wait: other followers can acknowledge once the leaving member is out.
        if (Unable(seen, open) is { } unable && !(seen.State.Leaving is not null && IsStranded(seen)))
        {
            return ControllerDecision.Wait(unable);
        }

        if (!seen.Rules.NewEpochForNewAckers)
        {
            var ackers = ControllerPolicy.Ackers(seen, open.Leader);
            return ControllerDecision.Propose(
                new OpenEpoch(open with { Ackers = ackers, AcksNeeded = ControllerPolicy.AcksNeeded(seen, ackers) }));
        }

        var gone = open.Ackers.Except(ControllerPolicy.Ackers(seen, open.Leader)).Select(a => $"without {seen.State.NameOf(a)}");
        var added = ControllerPolicy.Ackers(seen, open.Leader).Except(open.Ackers).Select(a => $"with {seen.State.NameOf(a)}");
        return ControllerDecision.Propose(new StartSwitchover(
            open.Number, open.Leader, $"the set of acknowledging followers changes: {string.Join(", ", added.Concat(gone))}"));
    }

    /// <summary>Why the next epoch could not be established at once; null: it could.</summary>
    private static Reason? Unable(ControllerInput seen, EpochRecord open)
    {
        var wanted = ControllerPolicy.Ackers(seen, open.Leader);
        var refusals = wanted.SelectMany(a => ControllerPolicy.FollowerRefusals(seen, open, a).Take(1)).ToList();
        return seen.Reports.GetValueOrDefault(open.Leader) is not { Leading: true }
                ? new Reason("voters-wait", "the set of acknowledging followers must change;"
                    + $" this waits for the leader {seen.State.NameOf(open.Leader)}")
            : wanted.Count - refusals.Count < ControllerPolicy.AcksNeeded(seen, wanted)
                ? new Reason("voters-wait", "the set of acknowledging followers must change;"
                    + $" this waits: {string.Join("; ", refusals.Select(r => r.Text))}")
            : null;
    }

    /// <summary>
    /// A replaced machine: one member is confirmed dead, and a newer one has its address or name. The dead one is removed when the new one
    /// is ready to vote, and not before, because it may still come back.
    /// </summary>
    private static ControllerDecision? Replace(ControllerInput seen, EpochRecord open)
    {
        foreach (var dead in seen.State.Members.Values.Where(m => seen.Dead.Contains(m.Id) && m.Id != open.Leader))
        {
            // A new member at the same address may vote already, if there was room before the old one was known to be dead.
            var heir = seen.State.Members.Values.FirstOrDefault(m => m.Id != dead.Id
                && ((m.Address == dead.Address && seen.Voters.Contains(m.Id) && IsAlive(seen, m.Id))
                    || ((m.Address == dead.Address || m.Name == dead.Name) && seen.Learners.Contains(m.Id)
                        && NotReady(seen, open, m.Id) is null)));
            if (heir is not null && (!seen.Voters.Contains(dead.Id) || TooFewAlive(seen, dead.Id) is null))
            {
                return ControllerDecision.Propose(new StartLeaving(new Departure(
                    dead.Id, Stays: false, $"it is dead, and {heir.Name} ({heir.Address.Host}, {heir.Id}) has taken its place")));
            }
        }

        return null;
    }

    private static ControllerDecision? Shrink(ControllerInput seen, EpochRecord open)
    {
        if (seen.State.VotersTarget == 0 || seen.Voters.Count <= seen.State.VotersTarget)
        {
            return null;
        }

        var victim = VotePreferences.Dispensable(seen, open).First();
        return TooFewAlive(seen, victim) is { } few
            ? ControllerDecision.Wait(new Reason(
                "voters-wait", $"there are {seen.Voters.Count} voters instead of {seen.State.VotersTarget}: {few.Text}"))
            : ControllerDecision.Propose(new StartLeaving(new Departure(
                victim, Stays: true, $"the cluster should have {seen.State.VotersTarget} voters")));
    }

    /// <summary>
    /// A learner that is ready gets a vote, if the other living voters are a majority of the larger set even if the new one fails at once.
    /// </summary>
    private static ControllerDecision? Grow(ControllerInput seen, EpochRecord open)
    {
        var learners = seen.Learners.Where(seen.State.Members.ContainsKey).ToList();
        if (learners.Count == 0)
        {
            return null;
        }

        if (seen.Voters.Count >= seen.State.VotersTarget)
        {
            return ControllerDecision.Wait(
                learners.Select(l => (l, Why: NotReady(seen, open, l))).Where(l => l.Why is not null).Select(l => l.Why!));
        }

        var ready = VotePreferences.Eligible(seen, learners).Where(l => NotReady(seen, open, l) is null).ToList();
        if (ready is not [var next, ..])
        {
            return ControllerDecision.Wait(learners.Select(l => NotReady(seen, open, l)).OfType<Reason>());
        }

        // A cluster of two voters needs both, so it is less available than one voter alone.
        if (seen.Voters.Count == 1 && seen.Rules.CatchUpBeforeVoting)
        {
            return ready.Count == 1 && seen.Rules.AvoidTwoVoters
                ? ControllerDecision.Wait(new Reason("voters-wait", $"{seen.State.NameOf(next)} is ready to vote, and waits until a third"
                    + " member is ready too: a cluster of two voters survives no failure"))
                : Change(seen.Voters.Add(next), seen.Learners.Remove(next), "voter", $"{seen.State.NameOf(next)} votes from now on");
        }

        var alive = seen.Voters.Count(v => IsAlive(seen, v));
        var needed = ((seen.Voters.Count + 1) / 2) + 1;
        return alive < needed && seen.Rules.CatchUpBeforeVoting
            ? ControllerDecision.Wait(new Reason(
                "voters-wait",
                $"{seen.State.NameOf(next)} is ready to vote, and waits until"
                + $" {needed} of the {seen.Voters.Count} voters are alive; now {alive} are"))
            : Change(seen.Voters.Add(next), seen.Learners.Remove(next), "voter", $"{seen.State.NameOf(next)} votes from now on");
    }

    internal static Reason? NotReady(ControllerInput seen, EpochRecord open, NodeId learner)
    {
        if (!seen.Rules.CatchUpBeforeVoting)
        {
            return null;
        }

        var report = seen.Reports.GetValueOrDefault(learner);
        var name = seen.State.NameOf(learner);
        return report is { Activity.Length: > 0 } ? new Reason("joining", $"{name} joins: {report.Activity}")
            : ControllerPolicy.FollowerRefusals(seen, open, learner) is [var first, ..]
                ? new Reason("joining", $"{name} joins: {first.Text}")
            : !seen.CaughtUp.Contains(learner) ? new Reason("joining", $"{name} joins: it does not have the whole Raft log yet")
            : null;
    }

    private static bool IsAlive(ControllerInput seen, NodeId node) =>
        seen.Reports.TryGetValue(node, out var report) && (report.Mysqld == MysqldState.Running || IsStranded(seen))
        && !seen.Dead.Contains(node);

    /// <summary>
    /// For a long time no commit was acknowledged, because the mysqlds of the ackers are down. The voters may be changed all the same if
    /// their agents are a majority; otherwise the ackers could never be replaced. The leader holds everything that has to be covered.
    /// </summary>
    private static bool IsStranded(ControllerInput seen) =>
        seen.Rules.ChangeVotersWithoutAcks && seen.State.Current is { Closed: false } open
        && seen.Reports.GetValueOrDefault(open.Leader) is { Leading: true, AckersMissing: true } leader && leader.RoleEpoch == open.Number;

    private static ControllerDecision Change(
        ImmutableSortedSet<NodeId> voters, ImmutableSortedSet<NodeId> learners, string code, string why) =>
        ControllerDecision.Wait() with { Change = new VoterChange(voters, learners, new Reason(code, why)) };
}
