using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>A member of the cluster: part of the replicated state.</summary>
public sealed record MemberInfo(NodeId Id, string Name, NodeAddress Address)
{
    /// <summary>The tags that its agent last reported; none if an older agent wrote the state.</summary>
    public NodeTags Tags { get => field ?? NodeTags.None; init; }

    /// <summary>Whether operators want it to vote; null: no preference, or an older agent wrote the state.</summary>
    public bool? Votes { get; init; }
}

/// <summary>A member that is losing its vote: first no epoch counts on its acknowledgements any more, then it stops voting.</summary>
/// <param name="Stays">It remains a member and follows without a vote. Otherwise it is removed for good.</param>
public sealed record Departure(NodeId Node, bool Stays, string Reason);

/// <summary>A node that was removed and never becomes a member again. A machine can come back with a new node id.</summary>
public sealed record RemovedMember(NodeId Id, string Name, string Host, string Reason, long At);
