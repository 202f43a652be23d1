using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>The result of <see cref="LeaderSelection"/> for a closed epoch.</summary>
/// <param name="Promisers">The nodes whose promises count, with the transactions that they hold.</param>
/// <param name="InOrder">The candidates, best first. Those that have applied everything come before the others.</param>
internal sealed record SelectionResult(
    ControllerDecision Decision,
    ImmutableSortedDictionary<NodeId, GtidSet> Promisers,
    ImmutableArray<NodeId> InOrder);
