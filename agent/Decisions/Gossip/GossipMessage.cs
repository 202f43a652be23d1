using System.Collections.Immutable;
using System.Text.Json.Serialization;
using MySqlHa.Model;

namespace MySqlHa.Gossip;

/// <summary>
/// One datagram between members; it may be lost, duplicated, delayed and reordered. Every message carries as many
/// <paramref name="Updates"/> as fit. The set of messages is closed: those of the SWIM paper, and <see cref="Nack"/> from Lifeguard.
/// </summary>
/// <param name="Sequence">Chosen by the sender of a request and repeated in the answer. Not negative.</param>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "t")]
[JsonDerivedType(typeof(Ping), "p")]
[JsonDerivedType(typeof(Ack), "a")]
[JsonDerivedType(typeof(PingRequest), "r")]
[JsonDerivedType(typeof(Nack), "n")]
[JsonDerivedType(typeof(News), "u")]
public closed record GossipMessage(NodeId Sender, long Sequence, ImmutableArray<MemberUpdate> Updates);

/// <summary>Requests an <see cref="Ack"/>. It carries the sender's record, and the receiver's if that is not alive.</summary>
/// <param name="Target">The intended receiver; null: any node at that address (a seed).</param>
public sealed record Ping(NodeId Sender, long Sequence, NodeId? Target, ImmutableArray<MemberUpdate> Updates)
    : GossipMessage(Sender, Sequence, Updates);

/// <summary>The answer to a ping, direct or relayed.</summary>
/// <param name="Of">
/// The member that is proven alive: the sender, or the target of a relayed ping. The answer counts only if this is the ping's target.
/// </param>
public sealed record Ack(NodeId Sender, long Sequence, NodeId Of, ImmutableArray<MemberUpdate> Updates)
    : GossipMessage(Sender, Sequence, Updates);

/// <summary>Asks the receiver to ping the target, and to pass the answer on.</summary>
public sealed record PingRequest(NodeId Sender, long Sequence, NodeId Target, string Host, int Port, ImmutableArray<MemberUpdate> Updates)
    : GossipMessage(Sender, Sequence, Updates);

/// <summary>
/// The asked node is healthy and has not heard from the target yet, so the network and speed of the asking node are not to blame.
/// </summary>
public sealed record Nack(NodeId Sender, long Sequence, NodeId Of, ImmutableArray<MemberUpdate> Updates)
    : GossipMessage(Sender, Sequence, Updates);

/// <summary>Carries only updates, and is not answered.</summary>
public sealed record News(NodeId Sender, long Sequence, ImmutableArray<MemberUpdate> Updates)
    : GossipMessage(Sender, Sequence, Updates);

/// <summary>An update about a member.</summary>
/// <param name="From">The node that originated the update. Accusations from different nodes count separately.</param>
public sealed record MemberUpdate(MemberRecord Record, NodeId From);
