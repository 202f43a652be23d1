using MySqlHa.Model;
using MySqlHa.Failover;
using MySqlHa.Gossip;

namespace MySqlHa.Core;

/// <summary>
/// This node's side of gossip. A ring may contain several service groups, and gossip is all that they share: other messages go only to
/// members of the same group.
/// </summary>
internal sealed class RingMembers(NodeState node) : NodePart
{
    /// <summary>The clusters of this service group that gossip knows.</summary>
    public List<string> KnownClusters => [.. Living
        .Where(m => m.Id != node.Self && (IsOfThisGroup(m) || !node.Options.Rules.JoinWithinGroup) && m.Facts.ClusterId.Length > 0)
        .Select(m => m.Facts.ClusterId).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>Grows whenever gossip has news of a member.</summary>
    public long Changes { get; private set; }

    public override Instant NextDeadline => node.Gossip.NextDeadline;

    public IEnumerable<MemberRecord> Living => node.Gossip.Members.Where(m => m.Status is MemberStatus.Alive or MemberStatus.Suspect);

    public MemberLiveness LivenessOf(NodeId member) => LivenessOf(member, node.Gossip.Find(member));

    /// <param name="known">What gossip knows about the member; null: nothing.</param>
    public MemberLiveness LivenessOf(NodeId member, MemberRecord? known) =>
        member == node.Self ? MemberLiveness.Alive : known?.Status switch
        {
            MemberStatus.Alive => MemberLiveness.Alive,
            MemberStatus.Suspect => MemberLiveness.Suspect,
            MemberStatus.Departed => MemberLiveness.Departed,
            _ => MemberLiveness.Dead,
        };

    public bool IsOfThisGroup(MemberRecord member) => member.Facts.Group == node.Options.Group.Group;

    /// <summary>
    /// The member is in the same ring and service group, but its cluster was founded separately. The two ignore each other.
    /// </summary>
    public bool IsOfAnotherCluster(MemberRecord member) => node.Local.ClusterId.Length > 0 && member.Status == MemberStatus.Alive
        && IsOfThisGroup(member) && member.Facts.ClusterId.Length > 0 && member.Facts.ClusterId != node.Local.ClusterId;

    public string DescribeStranger(MemberRecord member) =>
        $"{member.Facts.Name} ({member.Address.Host}) belongs to another cluster ({member.Facts.ClusterId})"
        + $" than this node ({node.Local.ClusterId})";

    /// <summary>
    /// The message is only for members of one cluster, and the sender belongs to another one, whose epochs and log positions mean something
    /// else. This happens when a machine moves to another service group and keeps its id.
    /// </summary>
    public bool IsForeign(NodeId from, PeerMessage message) =>
        message is LeaseRequest or LeaseResponse or AgentRestartRequest or ReadIndexRequest or ReadIndexResponse
            or ForwardedRequest or AuditFrame or DrillOrder
        && from != node.Self && !node.IsMember(from) && node.Raft?.Configuration.Voters.Contains(from) != true;

    public override void BeforeRounds()
    {
        if (node.Now >= node.Gossip.NextDeadline)
        {
            node.Gossip.Tick(node.Now);
        }

        Drain();
    }

    /// <summary>Sends the gossip messages that are ready, and publishes changes of members.</summary>
    private void Drain()
    {
        var output = node.Gossip.TakeOutput();
        foreach (var ((host, port), message) in output.Datagrams)
        {
            node.Out.Datagram(host, port, message);
        }

        foreach (var (to, exchange) in output.Exchanges)
        {
            node.Send(to, new ExchangeFrame(exchange));
        }

        foreach (var change in output.Changes.Where(IsNews))
        {
            Changes++;
            var text = $"{change.After.Facts.Name} ({change.After.Address.Host}) {change.Reason}";
            node.Out.Event(EventOf(change.After.Status), text, change.After.Id);
            if (IsOfAnotherCluster(change.After))
            {
                node.Out.Event(EventCodes.OtherCluster, DescribeStranger(change.After), change.After.Id);
            }
        }
    }

    /// <summary>Gossips whether this node leads, for other service groups. This group knows it from the Raft log.</summary>
    public override void AfterRounds()
    {
        var leads = node.Mysqld is { Role: MysqldRole.Leading, Status: { Writable: true, OfflineMode: false } } ? node.Mysqld.RoleEpoch : 0;
        if (leads != node.Gossip.Self.Facts.Leads)
        {
            node.Gossip.SetFacts(node.Now, node.Gossip.Self.Facts with { Leads = leads });
        }
    }

    private static EventCode EventOf(MemberStatus status) => status switch
    {
        MemberStatus.Alive => EventCodes.MemberAlive,
        MemberStatus.Suspect => EventCodes.MemberSuspect,
        MemberStatus.Confirmed => EventCodes.MemberConfirmed,
        MemberStatus.Departed => EventCodes.MemberDeparted,
        _ => throw new ArgumentOutOfRangeException(nameof(status)),
    };

    private bool IsNews(MemberChange change) =>
        (IsOfThisGroup(change.After) || (change.Before is { } before && IsOfThisGroup(before))) && !OnlyLeadershipChanged(change);

    private static bool OnlyLeadershipChanged(MemberChange change) =>
        change is { Before: { Status: MemberStatus.Alive } before, After: { Status: MemberStatus.Alive } after }
        && before.Facts.Leads != after.Facts.Leads && before.Address == after.Address
        && before.Facts with { Leads = after.Facts.Leads } == after.Facts;
}
