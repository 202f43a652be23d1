using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// A switchover that is under way. <paramref name="Target"/> null: to the best follower. The leader itself: only the ackers change.
/// </summary>
public sealed record Switchover(long Epoch, NodeId? Target, string Reason)
{
    /// <summary>The controller chose the target, not an operator. If it cannot lead, another node may.</summary>
    public bool Chosen { get; init; }

    /// <summary>R8: ackers that follow the target already while the old leader still serves; none: the old leader stops first.</summary>
    public ImmutableSortedSet<NodeId> Behind { get => field ?? []; init; }

    /// <summary>The planned switchover that it carries out; null: it was requested to begin at once.</summary>
    public PlannedSwitchover? Plan { get; init; }

    /// <summary>The index in the Raft log at which it began.</summary>
    public long Index { get; init; }

    /// <summary>How it treats clients that delay it.</summary>
    public ClientGrace Clients { get => field ?? ClientGrace.None; init; }
}
