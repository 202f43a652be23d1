using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using Xunit;

namespace MySqlHa.Tests.Clusters.Remedies;

/// <summary>Three nodes, each on a disk of its own, with the tables of <see cref="HarmfulStatement.Schema"/>.</summary>
/// <param name="mount">Mounts a disk at a folder.</param>
internal sealed class ClusterOnDisks<TDisk>(Func<string, TDisk> mount, ITestOutputHelper output) : OwnCluster
    where TDisk : IDisposable
{
    private static readonly int[] Lasts = [71, 72, 73];
    private readonly Dictionary<AgentNode, TDisk> _disks = [];
    private int _acknowledged;

    public TDisk DiskOf(AgentNode node) => _disks[node];

    /// <summary>Returns the leader.</summary>
    /// <param name="configuration">Further lines for agent.yaml.</param>
    public async Task<AgentNode> StartAsync(params string[] configuration)
    {
        AddNodes(Lasts, configuration);
        Nodes.ForEach(node => _disks[node] = mount(node.Data));
        var leader = await StartAllAsync();
        await leader.DoAsync(ClusterNode.SessionPort, HarmfulStatement.Schema);
        return leader;
    }

    /// <summary>Waits until two nodes follow, and returns the leader.</summary>
    public async Task<AgentNode> HealedAsync()
    {
        await UntilAllFollowAsync(within: 90);
        var host = await Nodes[0].LeaderAsync();
        return Nodes.Single(n => n.Host == host);
    }

    public Task WriteAsync(AgentNode through, int port = ClusterNode.SessionPort) =>
        through.DoAsync(port, $"INSERT INTO t.kept VALUES ({++_acknowledged})");

    public Task UntilItHasAllRowsAsync(AgentNode node, double within = 120) => node.UntilAsync(
        "it has every acknowledged row", async () => (await node.ReadAsync("SELECT id FROM t.kept")).Count == _acknowledged, within);

    private protected override ValueTask ReleaseAsync()
    {
        foreach (var (node, disk) in _disks)
        {
            if (TestContext.Current.TestState?.Result == TestResult.Failed)
            {
                output.WriteLine(string.Join('\n', File.ReadLines(Path.Combine(node.Data, "mysqld.log")).TakeLast(60)));
            }

            disk.Dispose();
        }

        return ValueTask.CompletedTask;
    }
}
