using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;
using MySqlHa.Gossip;

namespace MySqlHa.Core;

/// <summary>
/// Sends the first gossip message to nodes. Known members are greeted as configured peers are; a node that an operator adds is greeted by
/// the controller until it asks to join.
/// </summary>
internal sealed class MemberGreeter(NodeContext node) : NodePart
{
    private const int MaxGreeted = NodeAddress.MaxPeers;
    private static readonly TimeSpan InviteEvery = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// An agent that was started again with empty data answers a greeting at once, long before its former id is confirmed dead.
    /// </summary>
    private static readonly TimeSpan FormerLifeTimeout = TimeSpan.FromSeconds(2);

    private readonly HashSet<(string Host, int Port)> _greeted = [.. node.Options.Seeds];
    private ImmutableSortedDictionary<NodeId, MemberInfo>? _greetedOf;
    private Instant _nextInvitation = Instant.Zero;

    /// <summary>
    /// Greets the members that the replicated state names. So a node without configured peers finds the others again, even if all of them
    /// have restarted.
    /// </summary>
    public override void BeforeRounds()
    {
        if (ReferenceEquals(_greetedOf, node.State.Members))
        {
            return;
        }

        _greetedOf = node.State.Members;
        var news = node.State.Members.Values.Where(m => m.Id != node.Self).Select(m => (m.Address.Host, m.Address.RingPort))
            .Where(a => _greeted.Count < MaxGreeted && _greeted.Add(a)).ToList();
        if (news.Count > 0)
        {
            node.Gossip.AddSeeds(news);
        }
    }

    /// <summary>On the controller: greets nodes that an operator adds.</summary>
    public void Invite()
    {
        if (node.Now < _nextInvitation)
        {
            return;
        }

        _nextInvitation = node.Now + InviteEvery;
        foreach (var add in node.Operators.Invitations.Where(a => AgentAt(a.Host, a.Port) is not { } there || !MayJoin(there)))
        {
            node.Gossip.Greet(node.Now, (add.Host, add.Port));
        }
    }

    /// <summary>Whether the operator who added the node wants it to vote; null: as needed.</summary>
    public bool? InvitedToVote(NodeAddress address) =>
        node.Operators.Invitations.FirstOrDefault(a => a.Host == address.Host && a.Port == address.RingPort)?.Votes;

    /// <summary>How the addition of a node ended; null: it is still under way.</summary>
    /// <param name="since">How long it has been under way.</param>
    public OperatorAnswer? Outcome(AddRequest add, TimeSpan since)
    {
        var late = since >= OperatorRequestHandler.AnswerTimeout;
        if (AgentAt(add.Host, add.Port) is not { } there)
        {
            return late
                ? OperatorRequestHandler.Refused(
                    RequestCodes.NoAnswer,
                    $"no agent answered at {add.Host}:{add.Port} (udp). Check that it runs and that packets get through;"
                    + " with topology standalone it does not answer")
                : null;
        }

        if (!MayJoin(there) && since < FormerLifeTimeout)
        {
            return null;
        }

        return node.IsMember(there.Id) ? null // the answer follows from the replicated state
            : Obstacle(there) is { } obstacle ? new OperatorAnswer(OperatorOutcome.Refused, obstacle)
            : node.Join.RefusalOf(there.Id) is { HasAsked: true } asked
                ? asked.Refusal is { } refusal ? new OperatorAnswer(OperatorOutcome.Refused, refusal) : null
            : DoesNotAsk(there, add, since, late);
    }

    private Reason? Obstacle(MemberRecord there) =>
        there.Facts.Group != node.Options.Group.Group
            ? new Reason(ReasonCodes.OtherGroup, $"{Name(there)} belongs to the group {there.Facts.Group}, not {node.Options.Group.Group}")
        : node.State.Removed.TryGetValue(there.Id, out var removed)
            ? new Reason(
                ReasonCodes.Removed, $"{Name(there)} was removed from the cluster ({removed.Reason}): stop its agent, empty its data"
                + " directory, start it, and add it again")
        : there.Facts.ClusterId.Length > 0 && there.Facts.ClusterId != node.Local.ClusterId
            ? new Reason(ReasonCodes.OtherCluster, $"{Name(there)} belongs to another cluster ({there.Facts.ClusterId}):"
                + " start it with an empty data directory, then add it again")
        : null;

    private OperatorAnswer? DoesNotAsk(MemberRecord there, AddRequest add, TimeSpan since, bool late) =>
        late && OtherClusters() is { Length: > 0 } others
            ? OperatorRequestHandler.Refused(
                ReasonCodes.TwoClusters, $"{Name(there)} does not ask to join: its ring contains another cluster of the group"
                + $" {node.Options.Group.Group} too ({others}), and a node joins neither of two. It joins by itself when the agents of"
                + " the other cluster are stopped or have their own ring key")
        : since >= OperatorRequestHandler.Timeout
            ? OperatorRequestHandler.Refused(
                RequestCodes.DoesNotAsk, $"{Name(there)} answers, but has not asked to join for {since.TotalSeconds:0} s:"
                + $" 'mysqlha status --address {add.Host}' shows what it waits for")
        : null;

    private static string Name(MemberRecord there) => $"{there.Facts.Name} ({there.Address.Host})";

    /// <summary>
    /// The agent at that address. After its data was deleted, gossip knows its former id for some seconds beside the new one; the new one
    /// is returned.
    /// </summary>
    private MemberRecord? AgentAt(string host, int port) =>
        node.Ring.Living.Where(m => m.Address.Host == host && m.Address.RingPort == port).OrderByDescending(MayJoin).FirstOrDefault();

    private bool MayJoin(MemberRecord there) => node.IsMember(there.Id)
        || (node.Ring.IsOfThisGroup(there) && there.Facts.ClusterId.Length == 0 && !node.State.Removed.ContainsKey(there.Id));

    /// <summary>Names members of this service group that belong to another cluster, as every node can see by gossip.</summary>
    private string OtherClusters() => string.Join("; ", node.Ring.Living
        .Where(m => node.Ring.IsOfThisGroup(m) && m.Facts.ClusterId.Length > 0 && m.Facts.ClusterId != node.Local.ClusterId)
        .GroupBy(m => m.Facts.ClusterId)
        .Select(c => $"{c.Key}: {string.Join(", ", c.Select(m => $"{m.Facts.Name} ({m.Address.Host})"))}"));
}
