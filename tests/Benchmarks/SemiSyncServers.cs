using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Replication;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>Three servers that replicate as an agent sets them up, but run without agents. The first one leads.</summary>
internal sealed class SemiSyncServers(BenchmarkNetwork network, string home) : BareCluster(network, home)
{
    private const int Leader = 1;

    protected override IEnumerable<string> Settings(int node) => node == Leader
        ? ["super_read_only = OFF", "read_only = OFF", "rpl_semi_sync_source_enabled = ON"]
        : ["rpl_semi_sync_replica_enabled = ON"];

    public override async Task StartAsync()
    {
        await StartServersAsync();
        foreach (var node in Nodes.Where(node => node != Leader))
        {
            await using var root = await RootAsync(node);
            var order = new FollowOrder(
                BenchmarkNetwork.Address(Leader), 3306, GroupReplication.Recovery, Password, BenchmarkNetwork.Address(node),
                Acknowledge: true, OpenToReaders: true)
            {
                RowsOnly = true,
            };
            await root.ExecuteAsync(Statements.Follow(order));
            await root.ExecuteAsync(Statements.StartApplier);
            await root.ExecuteAsync(Statements.StartReceiver(order));
        }
    }

    public override void StartNode(int node) => throw NoFailover();

    protected override void RestartMysqld(int node) => throw NoFailover();

    public override Task SwitchoverAsync(int from, int to) => throw NoFailover();

    public override Task<bool> FollowsAsync(int node, int leader) => throw NoFailover();

    public override async Task<int> FindLeaderAsync()
    {
        await using var root = await RootAsync(Leader);
        var followers = await root.RowAsync("SHOW GLOBAL STATUS LIKE 'Rpl_semi_sync_source_clients'");
        return followers.Number("Value") == Nodes.Count - 1 ? Leader : 0;
    }

    private static NotSupportedException NoFailover() => new("servers without agents do not change their leader");
}
