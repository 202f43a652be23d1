using MySqlHa.Infra.Plan;
using Pulumi;

namespace MySqlHa.Infra.Components;

/// <summary>A machine that has everything for the start of its agent, once <paramref name="Steps"/> have run.</summary>
/// <param name="Change">Changes whenever this node's desired state does. A trigger for all its steps.</param>
/// <param name="Steps">All steps that must finish before the agent starts.</param>
internal sealed record PreparedNode(NodeMachine Machine, Release Release, Output<string> Change, IReadOnlyList<Resource> Steps);
