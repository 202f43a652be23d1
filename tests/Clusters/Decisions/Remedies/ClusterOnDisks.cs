using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Acceptance;
using MySqlHa.Tests.Fixtures.RealMysqld;
using Xunit;

namespace MySqlHa.Tests.Clusters.Remedies;

/// <summary>Three nodes, each on a disk of its own, with the tables of <see cref="HarmfulStatement.Schema"/>.</summary>
/// <param name="mount">Mounts a disk at a folder.</param>
internal sealed class ClusterOnDisks<TDisk>(Func<string, TDisk> mount, ITestOutputHelper output) : IAsyncDisposable
    where TDisk : IDisposable
{
    private static readonly int[] Lasts = [71, 72, 73];
    private readonly Dictionary<AgentNode, TDisk> _disks = [];
    private int _acknowledged;

    public string Home { get; } = Directory.CreateTempSubdirectory("ha").FullName;

    public List<AgentNode> Nodes => [.. _disks.Keys];

    public TDisk DiskOf(AgentNode node) => _disks[node];

    /// <summary>Returns the leader.</summary>
    /// <param name="configuration">Further lines for agent.yaml.</param>
    public async Task<AgentNode> StartAsync(params string[] configuration)
    {
        foreach (var last in Lasts)
        {
            var others = Lasts.Where(l => l != last).ToList();
            var node = new AgentNode(Home, last, others);
            node.Configure(MysqldOnThisMachine.Mysqld, others, configuration);
            _disks[node] = mount(node.Data);
        }

        var leader = await AgentNode.StartAsync(Nodes);
        await leader.DoAsync(NodeClients.SessionPort, HarmfulStatement.Schema);
        return leader;
    }

    /// <summary>Waits until two nodes follow, and returns the leader.</summary>
    public async Task<AgentNode> HealedAsync()
    {
        foreach (var node in Nodes)
        {
            await node.UntilAsync("two nodes follow", async () => await node.FollowersAsync() == 2, within: 90);
        }

        var host = await Nodes[0].LeaderAsync();
        return Nodes.Single(n => n.Host == host);
    }

    public Task WriteAsync(AgentNode through, int port = NodeClients.SessionPort) =>
        through.DoAsync(port, $"INSERT INTO t.kept VALUES ({++_acknowledged})");

    public Task UntilItHasAllRowsAsync(AgentNode node, double within = 120) => node.UntilAsync(
        "it has every acknowledged row", async () => (await node.ReadAsync("SELECT id FROM t.kept")).Count == _acknowledged, within);

    public async ValueTask DisposeAsync()
    {
        foreach (var (node, disk) in _disks)
        {
            await node.DisposeAsync();
            if (TestContext.Current.TestState?.Result == TestResult.Failed)
            {
                output.WriteLine(string.Join('\n', File.ReadLines(Path.Combine(node.Data, "mysqld.log")).TakeLast(60)));
            }

            disk.Dispose();
        }

        Directory.Delete(Home, recursive: true);
    }
}

/// <summary>What the stories of harmful statements do with one node.</summary>
internal static class NodeClients
{
    public const int SessionPort = 6450;

    public static async Task<DbConnection> ConnectAsync(this AgentNode node, int port)
    {
        var (user, password) = node.Account();
        var connection = MysqlDriver.Remote(node.Host, port, user, password);
        await MysqlDriver.OpenAsync(connection).WaitAsync(TimeSpan.FromSeconds(30));
        return connection;
    }

    public static async Task DoAsync(this AgentNode node, int port, params string[] statements)
    {
        await using var connection = await node.ConnectAsync(port);
        foreach (var statement in statements)
        {
            await connection.ExecuteAsync(statement).WaitAsync(TimeSpan.FromMinutes(2));
        }
    }

    public static LiveProcess Mysqld(this AgentNode node) =>
        LiveProcess.All().Single(p => p.Arguments.Contains($"--datadir={node.MysqlDirectory}"));

    public static void SignalMysqld(this AgentNode node, int signal) => Assert.True(Signal.Send(node.Mysqld(), signal));
}
