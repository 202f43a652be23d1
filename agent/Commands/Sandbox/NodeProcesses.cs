namespace MySqlHa.Sandbox;

/// <summary>The processes of one node at this moment, as /proc shows them.</summary>
/// <param name="Guards">There is one for each agent. It keeps running if its agent dies.</param>
public sealed record NodeProcesses(
    IReadOnlyList<LiveProcess> Agents, IReadOnlyList<LiveProcess> Mysqlds, IReadOnlyList<LiveProcess> Guards)
{
    /// <summary>0: none.</summary>
    public int AgentPid => Agents.Count > 0 ? Agents[0].Pid : 0;

    /// <summary>0: none.</summary>
    public int MysqldPid => Mysqlds.Count > 0 ? Mysqlds[0].Pid : 0;

    /// <summary>The session proxy, and earlier ones that still have clients.</summary>
    public IReadOnlyList<LiveProcess> Proxies { get; init; } = [];

    public IEnumerable<LiveProcess> All => Agents.Concat(Guards).Concat(Proxies).Concat(Mysqlds);

    public static NodeProcesses Of(SandboxNode node) => Of([node])[node];

    /// <summary>Reads /proc once for all nodes.</summary>
    public static IReadOnlyDictionary<SandboxNode, NodeProcesses> Of(IReadOnlyCollection<SandboxNode> nodes)
    {
        var all = LiveProcess.All().Where(p => p.Pid != Environment.ProcessId).ToList();
        return nodes.ToDictionary(
            node => node,
            node => new NodeProcesses(
                [.. all.Where(p => p.IsAgentOf(node))], [.. all.Where(p => p.IsMysqldOf(node))], [.. all.Where(p => p.IsGuardOf(node))])
            {
                Proxies = [.. all.Where(p => p.IsProxyOf(node.DataDirectory))],
            });
    }
}
