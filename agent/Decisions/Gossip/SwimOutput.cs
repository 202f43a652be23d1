using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Gossip;

/// <summary>
/// The output of one or more steps. The caller may send it in any order, and any message may be lost.
/// <see cref="Exchanges"/> go over tcp (<see cref="Swim.Members"/> has the address); both kinds are encoded by <see cref="GossipCodec"/>.
/// </summary>
public sealed record SwimOutput
{
    public static readonly SwimOutput Nothing = new();

    public ImmutableArray<((string Host, int Port) To, GossipMessage Message)> Datagrams { get; init; } = [];

    public ImmutableArray<(NodeId To, StateExchange Message)> Exchanges { get; init; } = [];

    /// <summary>The changes of members, in the order in which they happened.</summary>
    public ImmutableArray<MemberChange> Changes { get; init; } = [];
}
