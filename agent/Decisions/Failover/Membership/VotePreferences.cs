using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// Which members vote, by operators' requests and after voters have died. The number of voters stays the same: a member loses its vote only
/// when another one is ready to vote. The steps are those of any departure and any new member.
/// </summary>
public static class VotePreferences
{
    /// <summary>Whether operators want the node to vote; null: no preference.</summary>
    public static bool? Of(ControllerInput input, NodeId node) =>
        input.Rules.HonourVotePreferences
            ? input.State.Members.GetValueOrDefault(node)?.Votes
            : null;

    /// <summary>The learners that may get a vote, those first that operators want to vote.</summary>
    public static IEnumerable<NodeId> Eligible(
        ControllerInput input, IEnumerable<NodeId> learners) =>
        learners.Where(l => Of(input, l) != false).OrderByDescending(l => Of(input, l) == true);

    /// <summary>
    /// The voters except the leader, in the order in which they lose their votes: dead ones first, then those that operators do not want to
    /// vote, then those that cannot follow.
    /// </summary>
    public static IEnumerable<NodeId> Dispensable(ControllerInput input, EpochRecord open) =>
        input.Voters.Where(v => v != open.Leader)
            .OrderByDescending(v => input.Dead.Contains(v))
            .ThenBy(v => Of(input, v) switch { false => 0, null => 1, true => 2 })
            .ThenByDescending(v => !ControllerPolicy.FollowerRefusals(input, open, v).IsEmpty)
            .ThenByDescending(v => input.NameOf(v), StringComparer.Ordinal)
            .ThenBy(v => v);

    /// <summary>Moves one vote from one member to another; null: the votes are as requested, or no move is possible yet.</summary>
    public static ControllerDecision? Swap(ControllerInput input, EpochRecord open)
    {
        if (Substitute(input, open, _ => true) is not { } heir
            || input.Voters.Count < input.State.VotersTarget)
        {
            return null;
        }

        var departure = DeparturesFor(input, open, heir)
            .FirstOrDefault(d => DeparturePolicy.TooFewAlive(input, d.Node) is null);
        return departure is null ? null : ControllerDecision.Propose(new StartLeaving(departure));
    }

    private static IEnumerable<Departure> DeparturesFor(
        ControllerInput input, EpochRecord open, NodeId heir)
    {
        // First voters that operators do not want to vote, even the leader; then voters that have been dead for long; then any voter, if
        // operators want the new one to vote.
        var name = input.NameOf(heir);
        foreach (var voter in input.Voters.Where(v => Of(input, v) == false))
        {
            var why = $"it will follow without a vote, and {name} is ready to vote in its place";
            yield return new Departure(voter, Stays: true, why);
        }

        var longDead = input.Rules.ReplaceDeadVoters ? input.LongDead : [];
        foreach (var voter in input.Voters.Where(v => v != open.Leader && longDead.Contains(v)))
        {
            var why = $"it has been dead for a long time, and {name} is ready to vote in its place";
            yield return new Departure(voter, Stays: true, why);
        }

        if (Of(input, heir) == true)
        {
            foreach (var voter in Dispensable(input, open).Where(v => Of(input, v) != true))
            {
                yield return new Departure(voter, Stays: true, $"{name} will vote in its place");
            }
        }
    }

    /// <summary>Every reason why a node cannot be added now; empty: it can.</summary>
    public static ImmutableArray<Reason> AddRefusals(ControllerInput input, AddRequest add)
    {
        var reasons = ImmutableArray.CreateBuilder<Reason>();
        var member = input.State.Members.Values
            .FirstOrDefault(m => m.Address.Host == add.Host && m.Address.RingPort == add.Port);
        if (member is not null)
        {
            reasons.Add(new Reason(
                ReasonCodes.AlreadyMember,
                $"{member.Name} ({member.Address.Host}) is a member already; to change whether it"
                    + $" votes, name it with --voter or --follower (mysqlha add {member.Name} --voter)"));
        }

        if (input.State.Current is not { Closed: false, Established: true })
        {
            reasons.Add(new Reason(
                RequestCodes.NotEstablished,
                "there is no leader, or none of its commits was acknowledged yet"));
        }

        if (input.State.Paused)
        {
            reasons.Add(new Reason(
                ReasonCodes.Paused, "the cluster is paused: no member is added until it is resumed"));
        }

        return reasons.ToImmutable();
    }

    /// <summary>Every reason why a member cannot be given a vote, or lose it, on request; empty: it can, when its turn comes.</summary>
    public static ImmutableArray<Reason> Refusals(ControllerInput input, NodeId node, bool votes)
    {
        if (!input.State.Members.ContainsKey(node))
        {
            return [new Reason(
                RequestCodes.NoMember, $"{node} is not a member of this cluster; see 'mysqlha status'")];
        }

        var name = input.NameOf(node);
        var reasons = ImmutableArray.CreateBuilder<Reason>();
        if (input.State.Leaving is { Node: var leaving, Stays: false } && leaving == node)
        {
            reasons.Add(new Reason(RequestCodes.ChangeUnderWay, $"{name} is leaving for good"));
        }

        var voting = input.Voters.Contains(node);
        if (input.State.Current is not { Closed: false, Established: true } open)
        {
            reasons.Add(new Reason(
                RequestCodes.NotEstablished,
                "there is no leader, or none of its commits was acknowledged yet"));
        }
        else if (votes && !voting && !HasRoomForVoter(input, open))
        {
            reasons.Add(new Reason(
                ReasonCodes.NoRoom,
                $"{input.State.VotersTarget} members vote,"
                    + " and operators asked for all of them except the"
                    + " leader: make one of them a follower (mysqlha add N --follower),"
                    + " or let more vote (mysqlha voters 5)"));
        }
        else if (!votes && voting)
        {
            reasons.AddRange(AgainstLosingVote(input, open, node));
        }

        return reasons.ToImmutable();
    }

    private static bool HasRoomForVoter(ControllerInput input, EpochRecord open) =>
        input.Voters.Count < input.State.VotersTarget
        || Dispensable(input, open).Any(v => Of(input, v) != true);

    private static List<Reason> AgainstLosingVote(
        ControllerInput input, EpochRecord open, NodeId node)
    {
        var name = input.NameOf(node);
        var reasons = new List<Reason>();
        var needsSubstitute = input.Voters.Count <= input.State.VotersTarget;
        if (needsSubstitute && Substitute(input, open, l => l != node) is null)
        {
            reasons.Add(new Reason(
                ReasonCodes.NoSubstitute,
                $"{input.Voters.Count} members vote, and no other member is ready to replace"
                    + $" {name}; an even number of voters survives no more failures than one voter less. Add a member first, or let"
                    + " fewer vote (mysqlha voters)"));
        }

        if (DeparturePolicy.TooFewAlive(input, node) is { } few)
        {
            reasons.Add(few);
        }

        if (open.Leader == node && DeparturePolicy.Successor(input, open, node) is null)
        {
            reasons.Add(new Reason(RequestCodes.NoCandidate, $"{name} leads, and no follower can take over"));
        }

        return reasons;
    }

    private static NodeId? Substitute(
        ControllerInput input, EpochRecord open, Func<NodeId, bool> fits) =>
        Eligible(input, input.Learners.Where(input.State.Members.ContainsKey))
            .Where(fits)
            .Where(l => !input.Rules.VoteOnlyWhenReady || IsReady(input, open, l))
            .Select(l => (NodeId?)l)
            .FirstOrDefault();

    private static bool IsReady(ControllerInput input, EpochRecord open, NodeId learner) =>
        MembershipPolicy.NotReady(input, open, learner) is null && !input.Dead.Contains(learner);
}
