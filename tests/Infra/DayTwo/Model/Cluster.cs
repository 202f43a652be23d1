using System.Collections.Immutable;

namespace MySqlHa.Tests.Infra.DayTwo.Model;

/// <summary>A cluster that was founded.</summary>
/// <param name="Id">Identifies the cluster's data.</param>
/// <param name="Group">An agent with a different group does not start.</param>
/// <param name="ClientUser">The only client account, created when the cluster was founded.</param>
internal sealed record Cluster(string Id, string Group, string ClientUser, ImmutableSortedSet<string> Members, int Voters, string? Leader);
