namespace MySqlHa.Infra.Plan;

/// <summary>The stack's existing AWS resources. Configuration changes never move them.</summary>
/// <param name="Volumes">One for each node that has data.</param>
internal sealed record Found(IReadOnlyList<MadeVolume> Volumes, IReadOnlyList<PlannedSubnet> Subnets)
{
    /// <summary>Subnets that exist and are given to the cluster.</summary>
    public IReadOnlyList<PlannedSubnet> Given { get; init; } = [];

    /// <summary>Whether AWS has confirmed that no machine of the stack exists. The first run may have failed to start them.</summary>
    internal bool HasNoMachine { get; init; }

    public static Found Nothing { get; } = new([], []);

    /// <summary>Null: the node has no data yet.</summary>
    public MadeVolume? VolumeOf(string node) => Volumes.FirstOrDefault(volume => volume.Node == node);
}
