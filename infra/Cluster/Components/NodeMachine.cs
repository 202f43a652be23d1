using MySqlHa.Infra.Plan;
using Pulumi;

namespace MySqlHa.Infra.Components;

/// <summary>One machine, with a separate data volume that a replacement machine takes over.</summary>
internal sealed class NodeMachine : ComponentResource
{
    private readonly NodeInstance _instance;

    /// <param name="previous">The machine that must be healthy before this one is touched; null: none.</param>
    public NodeMachine(PlannedNode node, ClusterPlan plan, MachineSetup setup, NodeMachine? previous, ComponentResourceOptions options)
        : base("mysqlha:infra:NodeMachine", plan.Resource(node.Name), options)
    {
        Node = node;
        var firstKey = new SshKeyPair($"{node.Name}-host-key", plan, protect: false, new ComponentResourceOptions { Parent = this });
        var volume = DataVolume.Of(plan, node, setup.Network, this);
        VolumeId = volume.Id;
        _instance = new NodeInstance(plan, node, setup, volume, firstKey, previous?.Ssh.Reached, this);
        Ssh = new RemoteSteps(plan, node, setup, _instance, firstKey.PublicKey, this);
        RegisterOutputs();
    }

    public PlannedNode Node { get; }

    /// <summary>The id of the data volume.</summary>
    public Output<string> VolumeId { get; }

    /// <summary>Null without a scratch volume.</summary>
    public ScratchVolume? Scratch => _instance.Scratch;

    /// <summary>The id of this node's current machine.</summary>
    public Output<string> InstanceId => _instance.Id;

    /// <summary>The public address, or else the private one. Stable for as long as the node is in the plan.</summary>
    public Output<string> Address => _instance.Address;

    public RemoteSteps Ssh { get; }
}
