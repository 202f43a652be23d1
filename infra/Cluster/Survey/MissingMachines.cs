using System.Collections.Immutable;
using MySqlHa.Infra.Census;
using MySqlHa.Infra.Plan;
using Pulumi;

namespace MySqlHa.Infra.Survey;

/// <summary>Checks the nodes that have no running machine.</summary>
internal static class MissingMachines
{
    private static readonly string[] NotTerminated = ["pending", "running", "stopping", "stopped", "shutting-down"];

    /// <summary>The nodes that have neither a data volume nor a machine. A node whose look-up fails does not count as new.</summary>
    public static async Task<IReadOnlyList<PlannedNode>> NewNodesAsync(ClusterPlan plan, AwsState found, AwsQueries queries)
    {
        var nodes = new List<PlannedNode>();
        foreach (var node in plan.Nodes.Where(node => found.VolumeOf(node.Name) is null))
        {
            if (await HasNoneAsync(plan.Settings, queries, plan.NameOf(node.Name), NotTerminated))
            {
                nodes.Add(node);
            }
        }

        return nodes;
    }

    /// <summary>
    /// Whether the stack has no machine at all. A machine may have a former name of the stack in its tag, so the volumes are asked too.
    /// </summary>
    public static Task<bool> AreAllMissingAsync(Settings settings, AwsState found, AwsQueries queries) => queries.TryAsync(
        "which machines this stack has",
        async () =>
        {
            var machines = await queries.MachinesAsync(settings, NotTerminated);
            return machines.IsEmpty && (await queries.AttachedAsync(found.Volumes)).IsEmpty;
        });

    /// <summary>Returns one sentence for each node whose address something else has taken meanwhile.</summary>
    public static async Task<IEnumerable<string>> CheckAsync(Settings settings, AwsState found, AwsQueries queries)
    {
        var problems = new List<string>();
        var isComponent = settings.ResourcePrefix.Length > 0;
        foreach (var volume in isComponent || found.Given.Count > 0 ? found.Volumes : [])
        {
            if (isComponent && await IsMissingAsync(volume, "pending", "running"))
            {
                queries.Warn(
                    $"{volume.Node} has no running machine: run `pulumi up --refresh`, unless Pulumi.yaml has `refresh: always`");
            }

            if (volume.Address is { } address && found.Given.FirstOrDefault(subnet => subnet.Zone == volume.Zone)?.Id is { } subnet
                && await IsMissingAsync(volume, NotTerminated)
                && await queries.TryAsync($"who has {address}", () => GivenSubnets.HolderAsync(subnet, address, queries)) is { } holder)
            {
                problems.Add(
                    $"subnetIds '{subnet}': {volume.Node} has no machine, and {holder} has its address {address}: free the address, "
                    + $"or delete the tag {ExistingVolumes.AddressTag} of {volume.Id} if the node has never run");
            }
        }

        return problems;

        Task<bool> IsMissingAsync(ExistingVolume volume, params string[] states) =>
            HasNoneAsync(settings, queries, volume.Name[..^"-data".Length], states);
    }

    private static Task<bool> HasNoneAsync(Settings settings, AwsQueries queries, string name, string[] states) => queries.TryAsync(
        "which machines this stack has", async () => (await queries.MachinesAsync(settings, states, ("tag:Name", name))).IsEmpty);
}
