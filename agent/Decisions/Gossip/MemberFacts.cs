namespace MySqlHa.Gossip;

/// <summary>
/// The metadata that a member gossips. Only the member changes its facts, and each change raises its incarnation, so of two
/// versions the one with the higher incarnation is the newer.
/// Printable ASCII without <c>"</c> and <c>\</c>: every fact has the same length in memory and in a datagram.
/// </summary>
/// <param name="Group">The service group's name, <c>production</c>; at most 63 characters.</param>
/// <param name="Name">The display name; at most 63 characters.</param>
/// <param name="ClusterId">The id of the member's cluster; empty until one is founded; at most 36 characters.</param>
/// <param name="AgentVersion">At most 32 characters.</param>
/// <param name="Adopts">The member brings existing data into a cluster that is yet to be founded (<c>--adopt</c>).</param>
/// <param name="Leads">
/// The epoch in which the member is the writable leader; 0: none. At most 2^50. Only for display and for other groups: within a group, the
/// Raft log determines the leader.
/// </param>
public sealed record MemberFacts(string Group, string Name, string ClusterId, string AgentVersion, bool Adopts = false, long Leads = 0);
