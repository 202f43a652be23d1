using MySqlHa.Model;

namespace MySqlHa.Gossip;

/// <summary>
/// The gossip state of one member. The member itself announced the address and the facts at <paramref name="Incarnation"/>;
/// <paramref name="Status"/> is the ring's verdict on that incarnation.
/// </summary>
/// <param name="Incarnation">
/// 0 to 2^50. Only the member raises it: to refute a suspicion, change a fact, leave, or replace its record after a restart.
/// </param>
public sealed record MemberRecord(NodeId Id, NodeAddress Address, long Incarnation, MemberStatus Status, MemberFacts Facts)
{
    /// <summary>The member's gossip endpoint.</summary>
    internal (string Host, int Port) Gossip => (Address.Host, Address.RingPort);

    /// <summary>The gossip endpoint as text, for messages.</summary>
    internal string Place => $"{Address.Host}:{Address.RingPort}";
}
