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
    public static ControllerDecision Decide(ControllerInput input, EpochRecord open)
    {
        var refused = input.Newcomers.Select(n => Refusal(input, n)).OfType<Reason>();
        if ((!open.Established && !IsStranded(input)) || input.State.Paused)
        {
            return ControllerDecision.Wait(refused);
        }

        var next = Retarget(input)
            ?? Admit(input)
            ?? AddLearner(input)
            ?? DeparturePolicy.Decide(input, open)
            ?? GrowToThree(input, open)
            ?? ChangeAckers(input, open)
            ?? Replace(input, open)
            ?? VotePreferences.Swap(input, open)
            ?? Shrink(input, open)
            ?? Grow(input, open);
        return next is null
            ? ControllerDecision.Wait(refused)
            : next with { Reasons = [.. next.Reasons, .. refused] };
    }

    /// <summary>Why a node may not join; null: it may.</summary>
    public static Reason? Refusal(ControllerInput input, Newcomer newcomer)
    {
        var (id, name, address) = newcomer.Info;
        if (input.State.Removed.TryGetValue(id, out var removed))
        {
            return new Reason(
                ReasonCodes.Removed,
                $"{name} ({address.Host}) was removed from the cluster ({removed.Reason}); "
                    + "empty its data directory, and it can join as a new node");
        }

        if (input.Standalone)
        {
            return SingleVoterRules.RefuseGrowth(input);
        }

        if (newcomer.HasData)
        {
            return new Reason(
                ReasonCodes.ForeignData,
                $"{name} ({address.Host}) may not join: its data directory holds data of its own;"
                    + " start it with an empty one");
        }

        return newcomer.IsOlder()
            ? new Reason(
                ReasonCodes.OlderAgent,
                $"{name} ({address.Host}) may not join: its agent {newcomer.AgentVersion} is too old; upgrade it first")
            : null;
    }

    private static ControllerDecision? Retarget(ControllerInput input) =>
        SingleVoterRules.Retargeted(input) is { } command
            ? ControllerDecision.Propose(command)
            : null;

    /// <summary>
    /// Goes from one voter to three without an epoch for two voters. That is safe because no commit waits for acknowledgements yet.
    /// </summary>
    private static ControllerDecision? GrowToThree(ControllerInput input, EpochRecord open)
    {
        if (open.AcksNeeded != 0 || input.Voters.Count != 2)
        {
            return null;
        }

        return Grow(input, open) is { Change: not null } grown ? grown : null;
    }

    private static ControllerDecision? Admit(ControllerInput input)
    {
        var newcomer = input.Newcomers
            .Where(n => !input.State.Members.ContainsKey(n.Info.Id))
            .FirstOrDefault(n => Refusal(input, n) is null);
        return newcomer is null ? null : ControllerDecision.Propose(new AdmitMember(newcomer.Info));
    }

    /// <summary>Makes a member a learner, which receives the Raft log.</summary>
    private static ControllerDecision? AddLearner(ControllerInput input)
    {
        var known = input.Voters.Union(input.Learners);
        var member = input.State.Members.Values
            .FirstOrDefault(m => !known.Contains(m.Id) && input.State.Leaving?.Node != m.Id);
        if (member is null)
        {
            return null;
        }

        return Change(
            input.Voters, input.Learners.Add(member.Id), ReasonCodes.Learner,
            $"{input.NameOf(member.Id)} joins: it gets the log and has no vote yet");
    }

    /// <summary>A new epoch would have other ackers, or another W.</summary>
    internal static bool OutOfStep(ControllerInput input, EpochRecord open)
    {
        var wanted = ControllerPolicy.Ackers(input, open.Leader);
        return !wanted.SetEquals(open.Ackers)
            || ControllerPolicy.AcksNeeded(wanted) != open.AcksNeeded;
    }

    /// <summary>
    /// Changes the ackers by a switchover from the leader to itself: the epoch is closed, its ackers promise, and the next epoch counts on
    /// the present voters. This happens only when enough of them follow already, so that writes continue at once.
    /// </summary>
    internal static ControllerDecision? ChangeAckers(ControllerInput input, EpochRecord open)
    {
        if (!OutOfStep(input, open))
        {
            return null;
        }

        // If no commit is acknowledged anyway, the change need not wait: other followers can acknowledge once the leaving member is out.
        var nothingToLose = input.State.Leaving is not null && IsStranded(input);
        if (!nothingToLose && Unable(input, open) is { } unable)
        {
            return ControllerDecision.Wait(unable);
        }

        var ackers = ControllerPolicy.Ackers(input, open.Leader);
        var gone = open.Ackers.Except(ackers).Select(a => $"without {input.NameOf(a)}");
        var added = ackers.Except(open.Ackers).Select(a => $"with {input.NameOf(a)}");
        var changes = string.Join(", ", added.Concat(gone));
        var why = $"the set of acknowledging followers changes: {changes}";
        return ControllerDecision.Propose(new StartSwitchover(open.Number, open.Leader, why));
    }

    /// <summary>Why the next epoch could not be established at once; null: it could.</summary>
    internal static Reason? Unable(ControllerInput input, EpochRecord open)
    {
        if (input.ReportOf(open.Leader) is not { Leading: true })
        {
            return new Reason(RequestCodes.VotersWait, "the set of acknowledging followers must change;"
                + $" this waits for the leader {input.NameOf(open.Leader)}");
        }

        var wanted = ControllerPolicy.Ackers(input, open.Leader);
        var refusals = wanted
            .SelectMany(a => ControllerPolicy.FollowerRefusals(input, open, a).Take(1))
            .ToList();
        if (wanted.Count - refusals.Count >= ControllerPolicy.AcksNeeded(wanted))
        {
            return null;
        }

        return new Reason(RequestCodes.VotersWait, "the set of acknowledging followers must change;"
            + $" this waits: {string.Join("; ", refusals.Select(r => r.Text))}");
    }

    /// <summary>
    /// A replaced machine: one member is confirmed dead, and a newer one has its address or name. The dead one is removed when the new one
    /// is ready to vote, and not before, because it may still come back.
    /// </summary>
    private static ControllerDecision? Replace(ControllerInput input, EpochRecord open)
    {
        var members = input.State.Members.Values;
        foreach (var dead in members.Where(m => input.Dead.Contains(m.Id) && m.Id != open.Leader))
        {
            var heir =
                members.FirstOrDefault(m => m.Id != dead.Id && TakesPlaceOf(input, open, m, dead));
            if (heir is null)
            {
                continue;
            }

            var votes = input.Voters.Contains(dead.Id);
            if (!votes || DeparturePolicy.TooFewAlive(input, dead.Id) is null)
            {
                var who = $"{heir.Name} ({heir.Address.Host}, {heir.Id})";
                var why = $"it is dead, and {who} has taken its place";
                var departure = new Departure(dead.Id, Stays: false, why);
                return ControllerDecision.Propose(new StartLeaving(departure));
            }
        }

        return null;
    }

    private static bool TakesPlaceOf(
        ControllerInput input, EpochRecord open, MemberInfo heir, MemberInfo dead)
    {
        // A new member at the same address may vote already, if there was room before the old one was known to be dead.
        var sameAddress = heir.Address == dead.Address;
        if (sameAddress && input.Voters.Contains(heir.Id) && IsAlive(input, heir.Id))
        {
            return true;
        }

        var samePlace = sameAddress || heir.Name == dead.Name;
        return samePlace
            && input.Learners.Contains(heir.Id)
            && NotReady(input, open, heir.Id) is null;
    }

    private static ControllerDecision? Shrink(ControllerInput input, EpochRecord open)
    {
        if (input.State.VotersTarget == 0 || input.Voters.Count <= input.State.VotersTarget)
        {
            return null;
        }

        var victim = VotePreferences.Dispensable(input, open).First();
        if (DeparturePolicy.TooFewAlive(input, victim) is { } few)
        {
            return ControllerDecision.Wait(new Reason(
                RequestCodes.VotersWait,
                $"there are {input.Voters.Count} voters instead of {input.State.VotersTarget}: {few.Text}"));
        }

        var departure = new Departure(
            victim, Stays: true, $"the cluster should have {input.State.VotersTarget} voters");
        return ControllerDecision.Propose(new StartLeaving(departure));
    }

    /// <summary>
    /// A learner that is ready gets a vote, if the other living voters are a majority of the larger set even if the new one fails at once.
    /// </summary>
    private static ControllerDecision? Grow(ControllerInput input, EpochRecord open)
    {
        var learners = input.Learners.Where(input.State.Members.ContainsKey).ToList();
        if (learners.Count == 0)
        {
            return null;
        }

        var whyNotReady = learners.Select(l => NotReady(input, open, l)).OfType<Reason>();
        if (input.Voters.Count >= input.State.VotersTarget)
        {
            return ControllerDecision.Wait(whyNotReady);
        }

        var ready = VotePreferences.Eligible(input, learners)
            .Where(l => NotReady(input, open, l) is null)
            .ToList();
        if (ready is not [var next, ..])
        {
            return ControllerDecision.Wait(whyNotReady);
        }

        var name = input.NameOf(next);
        if (input.Rules.CatchUpBeforeVoting && AwaitedBeforeVote(input, ready.Count) is { } awaited)
        {
            var text = $"{name} is ready to vote, and waits until {awaited}";
            return ControllerDecision.Wait(new Reason(RequestCodes.VotersWait, text));
        }

        return Change(
            input.Voters.Add(next),
            input.Learners.Remove(next),
            ReasonCodes.Voter,
            $"{name} votes from now on");
    }

    /// <summary>Null: one more voter does not make the cluster less available.</summary>
    private static string? AwaitedBeforeVote(ControllerInput input, int readyLearners)
    {
        // A cluster of two voters needs both, so it is less available than one voter alone.
        if (input.Voters.Count == 1)
        {
            return readyLearners == 1 && input.Rules.AvoidTwoVoters
                ? "a third member is ready too: a cluster of two voters survives no failure"
                : null;
        }

        var alive = input.Voters.Count(v => IsAlive(input, v));
        var needed = ((input.Voters.Count + 1) / 2) + 1;
        return alive < needed
            ? $"{needed} of the {input.Voters.Count} voters are alive; now {alive} are"
            : null;
    }

    internal static Reason? NotReady(ControllerInput input, EpochRecord open, NodeId learner)
    {
        if (!input.Rules.CatchUpBeforeVoting)
        {
            return null;
        }

        var report = input.ReportOf(learner);
        var name = input.NameOf(learner);
        if (report is { Activity.Length: > 0 })
        {
            return new Reason(ReasonCodes.Joining, $"{name} joins: {report.Activity}");
        }

        if (ControllerPolicy.FollowerRefusals(input, open, learner) is [var first, ..])
        {
            return new Reason(ReasonCodes.Joining, $"{name} joins: {first.Text}");
        }

        return input.CaughtUp.Contains(learner)
            ? null
            : new Reason(ReasonCodes.Joining, $"{name} joins: it does not have the whole Raft log yet");
    }

    internal static bool IsAlive(ControllerInput input, NodeId node)
    {
        var isHeard = input.Reports.ContainsKey(node) && !input.Dead.Contains(node);
        return isHeard && (input.IsRunning(node) || IsStranded(input));
    }

    /// <summary>
    /// For a long time no commit was acknowledged, because the mysqlds of the ackers are down. The voters may be changed all the same if
    /// their agents are a majority; otherwise the ackers could never be replaced. The leader holds everything that has to be covered.
    /// </summary>
    internal static bool IsStranded(ControllerInput input) =>
        input.Rules.ChangeVotersWithoutAcks
        && input.State.Current is { Closed: false } open
        && input.ReportOf(open.Leader) is { Leading: true, AckersMissing: true } leader
        && leader.RoleEpoch == open.Number;

    internal static ControllerDecision Change(
        ImmutableSortedSet<NodeId> voters,
        ImmutableSortedSet<NodeId> learners,
        ReasonCode code,
        string why) =>
        ControllerDecision.Wait() with
        {
            Change = new VoterChange(voters, learners, new Reason(code, why)),
        };
}
