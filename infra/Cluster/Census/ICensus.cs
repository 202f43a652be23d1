using MySqlHa.Infra.Plan;

namespace MySqlHa.Infra.Census;

/// <summary>Queries the nodes for the leader and their health.</summary>
public interface ICensus
{
    /// <summary>Waits for a writable leader. On timeout, throws <see cref="NoLeaderException"/> with each node's last answer.</summary>
    /// <param name="nodes">Name and address of every node.</param>
    Task<CensusNode> LeaderAsync(IReadOnlyList<CensusNode> nodes, TimeSpan timeout);

    /// <summary>A node whose agent answers: the leader, or else the node with the newest epoch. Null if none answers.</summary>
    Task<CensusNode?> MemberAsync(IReadOnlyList<CensusNode> nodes);

    /// <summary>The nodes that do not say that they are healthy.</summary>
    Task<IReadOnlyList<CensusNode>> UnhealthyAsync(IReadOnlyList<CensusNode> nodes);

    /// <summary>The nodes that say they need a reboot. Throws <see cref="HttpRequestException"/> if no agent is reachable.</summary>
    Task<IReadOnlyList<PendingReboot>> PendingRebootsAsync(IReadOnlyList<CensusNode> nodes);

    /// <summary>The jump host's own address, which may differ from the one that this computer dials; null: it does not tell.</summary>
    Task<Cidr?> JumpHostAddressAsync();
}

/// <summary>A node with updates that take effect only after a reboot.</summary>
public sealed record PendingReboot(string Node, DateTimeOffset Since);

/// <summary>A node as the stack knows it.</summary>
/// <param name="Address">The address of its census.</param>
public sealed record CensusNode(string Name, string Address, string PrivateIp);
