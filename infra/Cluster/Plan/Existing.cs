namespace MySqlHa.Infra.Plan;

/// <summary>Existing AWS resources that the cluster uses. The stack never changes or deletes them.</summary>
internal sealed record Existing
{
    public static Existing Nothing { get; } = new();

    /// <summary>Null: a new network is made, unless there are subnets.</summary>
    public string? VpcId { get; init; }

    /// <summary>One in each zone; empty: they are made.</summary>
    public IReadOnlyList<string> SubnetIds { get; init; } = [];

    /// <summary>Additional security groups for the machines.</summary>
    public IReadOnlyList<string> SecurityGroupIds { get; init; } = [];

    /// <summary>By name.</summary>
    public string? InstanceProfile { get; init; }

    /// <summary>ARN of that profile's role; null: AWS was not asked.</summary>
    public string? InstanceRole { get; init; }

    /// <summary>By name.</summary>
    public string? PlacementGroup { get; init; }

    /// <summary>Id, alias or ARN of the key of all volumes; the ARN once AWS was asked.</summary>
    public string? KmsKeyId { get; init; }

    /// <summary>Whether the cluster uses an existing VPC.</summary>
    public bool HasNetwork => VpcId is not null || SubnetIds.Count > 0;
}
