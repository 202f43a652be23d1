using Pulumi;

namespace MySqlHa.Infra.Components;

/// <summary>What all machines of a cluster share.</summary>
/// <param name="Image">The image of new machines.</param>
/// <param name="Profile">The instance profile; null: none.</param>
internal sealed record MachineSetup(ClusterNetwork Network, ClusterFirewall Firewall, Login Login, string Image, Input<string>? Profile);
