using System.Collections.Immutable;

namespace MySqlHa.Model;

/// <summary>A service group of the ring, as every member of the ring knows it by gossip.</summary>
/// <param name="Clusters">The ids of its clusters: none until one is founded; several if nodes of this group founded separate ones.</param>
/// <param name="Election">
/// Finished if a node claims to lead. Otherwise running, because other groups cannot see how many votes are missing; or no quorum if no
/// member is alive.
/// </param>
/// <param name="Leader">The node that claims to lead and to be writable in the latest epoch, and is not confirmed dead; null: none.</param>
/// <param name="Epoch">The leader's epoch; 0: none.</param>
/// <param name="Members">By address, without members that have left.</param>
public sealed record GroupView(
    ServiceGroup Group,
    ImmutableArray<string> Clusters,
    ElectionStatus Election,
    NodeId? Leader,
    long Epoch,
    ImmutableArray<GroupMemberView> Members);

/// <param name="Leads">The epoch that it claims to lead; 0: none.</param>
public sealed record GroupMemberView(
    NodeId Id, string Name, NodeAddress Address, MemberLiveness Liveness, string ClusterId, string AgentVersion, long Leads);
