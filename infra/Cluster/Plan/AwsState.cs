namespace MySqlHa.Infra.Plan;

/// <summary>The stack's existing AWS resources. Configuration changes never move them.</summary>
/// <param name="Volumes">One for each node that has data.</param>
internal sealed record AwsState(IReadOnlyList<ExistingVolume> Volumes, IReadOnlyList<PlannedSubnet> Subnets)
{
    /// <summary>The existing subnets that the key subnetIds names.</summary>
    public IReadOnlyList<PlannedSubnet> Given { get; init; } = [];

    /// <summary>Whether AWS has confirmed that no machine of the stack exists. The first run may have created only the volumes.</summary>
    internal bool HasNoMachine { get; init; }

    public static AwsState Nothing { get; } = new([], []);

    /// <summary>Null: the node has no data yet.</summary>
    public ExistingVolume? VolumeOf(string node) => Volumes.FirstOrDefault(volume => volume.Node == node);
}
