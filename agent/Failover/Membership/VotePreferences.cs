using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// Which members vote, by operators' requests and after voters have died. The number of voters stays the same: a member loses its vote only
/// when another one is ready to vote. The steps are those of any departure and any new member.
/// </summary>
internal static class VotePreferences
{
    /// <summary>Whether operators want the node to vote; null: no preference.</summary>
    public static bool? Of(ControllerInput seen, NodeId node) =>
        seen.Rules.HonourVotePreferences ? seen.State.Members.GetValueOrDefault(node)?.Votes : null;

    /// <summary>The learners that may get a vote, those first that operators want to vote.</summary>
    public static IEnumerable<NodeId> Eligible(ControllerInput seen, IEnumerable<NodeId> learners) =>
        learners.Where(l => Of(seen, l) != false).OrderByDescending(l => Of(seen, l) == true);

    /// <summary>
    /// The voters except the leader, in the order in which they lose their votes: dead ones first, then those that operators do not want to
    /// vote, then those that cannot follow.
    /// </summary>
    public static IEnumerable<NodeId> Dispensable(ControllerInput seen, EpochRecord open) => seen.Voters.Where(v => v != open.Leader)
        .OrderByDescending(v => seen.Dead.Contains(v))
        .ThenBy(v => Of(seen, v) switch { false => 0, null => 1, true => 2 })
        .ThenByDescending(v => !ControllerPolicy.FollowerRefusals(seen, open, v).IsEmpty)
        .ThenByDescending(v => seen.State.NameOf(v), StringComparer.Ordinal)
        .ThenBy(v => v);

    /// <summary>Moves one vote from one member to another; null: the votes are as requested, or no move is possible yet.</summary>
    public static ControllerDecision? Swap(ControllerInput seen, EpochRecord open)
    {
        if (Substitute(seen, open, _ => true) is not { } heir || seen.Voters.Count < seen.State.VotersTarget)
        {
            return null;
        }

        // First voters that operators do not want to vote, even the leader; then voters that have been dead for long; then any voter, if
        // operators want the new one to vote.
        var (name, wished) = (seen.State.NameOf(heir), Of(seen, heir) == true);
        var leaves = seen.Voters.Where(v => Of(seen, v) == false)
            .Select(v => (v, Why: $"it will follow without a vote, and {name} is ready to vote in its place"))
            .Concat(seen.Voters.Where(v => v != open.Leader && seen.LongDead.Contains(v) && seen.Rules.ReplaceDeadVoters)
                .Select(v => (v, Why: $"it has been dead for a long time, and {name} is ready to vote in its place")))
            .Concat(wished
                ? Dispensable(seen, open).Where(v => Of(seen, v) != true).Select(v => (v, Why: $"{name} will vote in its place"))
                : [])
            .FirstOrDefault(v => MembershipPolicy.TooFewAlive(seen, v.v) is null);
        return leaves.Why is null ? null : ControllerDecision.Propose(new StartLeaving(new Departure(leaves.v, Stays: true, leaves.Why)));
    }

    /// <summary>Every reason why a node cannot be added now; empty: it can.</summary>
    public static ImmutableArray<Reason> AddRefusals(ControllerInput seen, AddRequest add)
    {
        var reasons = ImmutableArray.CreateBuilder<Reason>();
        if (seen.State.Members.Values.FirstOrDefault(m => m.Address.Host == add.Host && m.Address.RingPort == add.Port) is { } member)
        {
            reasons.Add(new Reason("already-member", $"{member.Name} ({member.Address.Host}) is a member already; to change whether it"
                + $" votes, name it with --voter or --follower (mysqlha add {member.Name} --voter)"));
        }

        if (seen.State.Current is not { Closed: false, Established: true })
        {
            reasons.Add(new Reason("not-established", "there is no leader, or none of its commits was acknowledged yet"));
        }

        if (seen.State.Paused)
        {
            reasons.Add(new Reason("paused", "the cluster is paused: no member is added until it is resumed"));
        }

        reasons.AddRange(Older(seen, add.Votes is not null));
        return reasons.ToImmutable();
    }

    /// <summary>Every reason why a member cannot be given a vote, or lose it, on request; empty: it can, when its turn comes.</summary>
    public static ImmutableArray<Reason> Refusals(ControllerInput seen, NodeId node, bool votes)
    {
        if (!seen.State.Members.ContainsKey(node))
        {
            return [new Reason("no-member", $"{node} is not a member of this cluster; see 'mysqlha status'")];
        }

        var name = seen.State.NameOf(node);
        var reasons = ImmutableArray.CreateBuilder<Reason>();
        reasons.AddRange(Older(seen, needed: true));
        if (seen.State.Leaving is { Node: var leaving, Stays: false } && leaving == node)
        {
            reasons.Add(new Reason("change-under-way", $"{name} is leaving for good"));
        }

        var (voting, open) = (seen.Voters.Contains(node), seen.State.Current is { Closed: false } current ? current : null);
        if (open is null || !open.Established)
        {
            reasons.Add(new Reason("not-established", "there is no leader, or none of its commits was acknowledged yet"));
        }
        else if (votes && !voting && seen.Voters.Count >= seen.State.VotersTarget
            && Dispensable(seen, open).All(v => Of(seen, v) == true))
        {
            reasons.Add(new Reason("no-room", $"{seen.State.VotersTarget} members vote, and operators asked for all of them except the"
                + " leader: make one of them a follower (mysqlha add N --follower), or let more vote (mysqlha voters 5)"));
        }
        else if (!votes && voting)
        {
            if (seen.Voters.Count <= seen.State.VotersTarget && Substitute(seen, open, l => l != node) is null)
            {
                reasons.Add(new Reason("no-substitute", $"{seen.Voters.Count} members vote, and no other member is ready to replace"
                    + $" {name}; an even number of voters survives no more failures than one voter less. Add a member first, or let"
                    + " fewer vote (mysqlha voters)"));
            }

            if (MembershipPolicy.TooFewAlive(seen, node) is { } few)
            {
                reasons.Add(few);
            }

            if (open.Leader == node && MembershipPolicy.Successor(seen, open, node) is null)
            {
                reasons.Add(new Reason("no-candidate", $"{name} leads, and no follower can take over"));
            }
        }

        return reasons.ToImmutable();
    }

    private static NodeId? Substitute(ControllerInput seen, EpochRecord open, Func<NodeId, bool> fits) =>
        Eligible(seen, seen.Learners.Where(seen.State.Members.ContainsKey)).Where(fits)
            .Where(l => !seen.Rules.VoteOnlyWhenReady || (MembershipPolicy.NotReady(seen, open, l) is null && !seen.Dead.Contains(l)))
            .Select(l => (NodeId?)l).FirstOrDefault();

    private static IEnumerable<Reason> Older(ControllerInput seen, bool needed)
    {
        var older = seen.Reports.Values.Where(r => needed && r.Understands < MemberReport.Votes)
            .Select(r => seen.State.NameOf(r.Node)).ToList();
        var who = string.Join(", ", older);
        return older.Count == 0 ? []
            : [new Reason("older-agent", $"the agent of {who} is too old for requests about votes; upgrade it first")];
    }
}
