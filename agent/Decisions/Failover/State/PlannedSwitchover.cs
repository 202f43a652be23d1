using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// A switchover that an operator planned for a given time. It is replicated, so that the controller of that time carries it out.
/// </summary>
/// <param name="From">The leader when it was planned.</param>
/// <param name="Target">Null: the best follower at that time. Such a plan is dropped if another node becomes leader first.</param>
/// <param name="At">Unix milliseconds by the wall clock of the controller of that time.</param>
/// <param name="Made">Unix milliseconds by the wall clock of the controller that accepted it.</param>
public sealed record PlannedSwitchover(NodeId From, NodeId? Target, long At, long Made);

/// <summary>A planned switchover that was dropped. It stays in the history of the epoch in which that happened.</summary>
/// <param name="When">Unix milliseconds by the wall clock of the controller that dropped it.</param>
/// <param name="Cancelled">An operator cancelled it.</param>
public sealed record DroppedPlan(PlannedSwitchover Plan, string Reason, long When, bool Cancelled);
