using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using Xunit;

namespace MySqlHa.Tests.Clusters.Harness;

/// <summary>Agents that a test starts itself, in a folder of its own. Both are removed after the test.</summary>
public abstract class OwnCluster : Cluster<AgentNode>, IAsyncLifetime
{
    internal string Home { get; } = Directory.CreateTempSubdirectory("ha").FullName;

    internal override List<AgentNode> Nodes { get; } = [];

    public virtual ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public virtual async ValueTask DisposeAsync()
    {
        foreach (var node in Nodes)
        {
            await node.DisposeAsync();
        }

        await ReleaseAsync();
        if (!MysqldTemplate.KeepsData)
        {
            Directory.Delete(Home, recursive: true);
        }
    }

    /// <param name="last">The last byte of the node's address.</param>
    private protected AgentNode AddNode(int last, IEnumerable<int> peers)
    {
        var node = new AgentNode(Home, last, peers);
        Nodes.Add(node);
        return node;
    }

    /// <summary>Adds nodes that have each other as peers.</summary>
    /// <param name="configuration">Further lines for agent.yaml.</param>
    private protected void AddNodes(IReadOnlyList<int> lasts, params string[] configuration)
    {
        foreach (var last in lasts)
        {
            AddNode(last, lasts.Except([last])).Configure(configuration);
        }
    }

    /// <inheritdoc cref="AgentNode.StartAsync"/>
    private protected Task<AgentNode> StartAllAsync() => AgentNode.StartAsync(Nodes);

    /// <summary>Ends what the nodes have used, such as disks. The nodes have ended, and their folder is deleted next.</summary>
    private protected virtual ValueTask ReleaseAsync() => ValueTask.CompletedTask;
}
