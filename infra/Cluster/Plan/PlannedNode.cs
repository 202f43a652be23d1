namespace MySqlHa.Infra.Plan;

/// <summary>One machine of the plan.</summary>
/// <param name="Name">node1, node2, …: also what the agents call it.</param>
/// <param name="PrivateIp">Stays for as long as the node is in the plan, even if its machine is replaced.</param>
internal sealed record PlannedNode(string Name, string Zone, string PrivateIp, bool Voter)
{
    /// <summary>The instance type to keep in this run; null: use the configured type.</summary>
    public string? KeepsType { get; init; }
}

/// <summary>The part of the network that is in one zone.</summary>
internal sealed record PlannedSubnet(string Zone, string Range)
{
    /// <summary>The id of an existing subnet; null: the stack creates it.</summary>
    public string? Id { get; init; }

    /// <summary>Unused addresses in an existing subnet.</summary>
    public IReadOnlyList<string> Free { get; init; } = [];
}
