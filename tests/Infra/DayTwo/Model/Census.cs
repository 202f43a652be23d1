using MySqlHa.Infra.Census;
using MySqlHa.Infra.Plan;

namespace MySqlHa.Tests.Infra.DayTwo.Model;

/// <summary>Finds the leader among the nodes that are reachable at the addresses known to the program.</summary>
internal sealed class Census(Cloud cloud) : ICensus
{
    public Task<CensusNode> LeaderAsync(IReadOnlyList<CensusNode> nodes, TimeSpan timeout) => Task.FromResult(
        Answering(nodes).FirstOrDefault(node => node.Name == cloud.State.Cluster?.Leader)
        ?? throw new NoLeaderException($"No node leads after {timeout.TotalSeconds:0} s. Last answers: nothing."));

    public Task<CensusNode?> MemberAsync(IReadOnlyList<CensusNode> nodes)
    {
        var members = Answering(nodes).ToList();
        return Task.FromResult(members.FirstOrDefault(node => node.Name == cloud.State.Cluster?.Leader) ?? members.FirstOrDefault());
    }

    public Task<IReadOnlyList<CensusNode>> UnhealthyAsync(IReadOnlyList<CensusNode> nodes) => Task.FromResult<IReadOnlyList<CensusNode>>(
        [.. nodes.Where(node => !cloud.Admits(Ports.Http) || !Rules.Serves(cloud.State, node.Name[(node.Name.LastIndexOf('-') + 1)..]))]);

    /// <summary>What the nodes answer about reboots.</summary>
    public Func<IReadOnlyList<CensusNode>, IReadOnlyList<PendingReboot>> Reboots { get; set; } = _ => [];

    public Task<IReadOnlyList<PendingReboot>> PendingRebootsAsync(IReadOnlyList<CensusNode> nodes) => Task.FromResult(Reboots(nodes));

    public Task<Cidr?> JumpHostAddressAsync() => Task.FromResult<Cidr?>(null);

    private IEnumerable<CensusNode> Answering(IReadOnlyList<CensusNode> nodes)
    {
        var now = cloud.State;
        return nodes.Where(node => cloud.Admits(Ports.Http) && Rules.Serves(now, node.Name)
            && now.Hosts.Any(h => h.Value.Node == node.Name && Effects.PublicIp(now, h.Key) == node.Address));
    }
}
