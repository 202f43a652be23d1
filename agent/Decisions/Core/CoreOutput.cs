using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Consensus;
using MySqlHa.Failover;
using MySqlHa.Gossip;

namespace MySqlHa.Core;

/// <summary>
/// What has to be done after a step, in this order: 1. make <see cref="RaftSaves"/> and <see cref="Local"/> durable (fsync); 2. send the
/// messages; 3. begin the effects and answer operators. If a promise were sent before it is durable, a restart could break it. (A promotion
/// begins at once, but writes nothing before 1. is done.)
/// </summary>
public sealed record CoreOutput
{
    public ImmutableArray<RaftOutput> RaftSaves { get; init; } = [];

    /// <summary>The new local record; null: it did not change.</summary>
    public LocalRecord? Local { get; init; }
    public ImmutableArray<(string Host, int Port, GossipMessage Message)> Datagrams { get; init; } = [];

    /// <summary>Messages to other nodes, over TCP. Urgent ones are sent as datagrams too.</summary>
    public ImmutableArray<(NodeId To, NodeAddress Address, PeerMessage Message, bool Urgent)> Frames { get; init; } = [];
    public ImmutableArray<Effect> Effects { get; init; } = [];
    public ImmutableArray<OperatorReply> Replies { get; init; } = [];

    /// <summary>Events for the log, webhooks and other programs; each is published once.</summary>
    public ImmutableArray<ClusterEvent> Events { get; init; } = [];

    /// <summary>The new routes of this node's proxy, to be applied before an effect of this step stops a leader; null: unchanged.</summary>
    public ClientRoutes? Routes { get; init; }

    /// <summary>Until when this node may be writable; <see cref="Instant.Zero"/>: it may not.</summary>
    public Instant LeaseUntil { get; init; }

    /// <summary>
    /// When the guard kills this node's mysqld, unless it gets a later deadline. The guard must know it before an effect makes mysqld
    /// writable. <see cref="Instant.Never"/>: mysqld is not writable, and nothing makes it so.
    /// </summary>
    public Instant FenceAt { get; init; } = Instant.Never;
}

public sealed record OperatorReply(long CallId, OperatorAnswer Answer);
