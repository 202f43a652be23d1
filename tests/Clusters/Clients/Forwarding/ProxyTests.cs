using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Clusters.Sessions;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Forwarding;

/// <summary>Applications that know one address: a node's ports 6446, 6447 and 6451, with MySQL's protocol and TLS through them.</summary>
[Collection(ClusterCollection.Name)]
public sealed class ProxyTests(SandboxCluster cluster, ITestOutputHelper output)
{
    private const int ReadWrite = 6446;
    private const int ReadOnly = 6447;
    private const int Binlog = 6451;

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Writers_on_one_port_continue_through_switchovers_and_a_failover_and_lose_nothing()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        await using var probe = await WritersProbe.StartAsync(
            (node, within) => cluster.ConnectThroughAsync(node, ReadWrite, within), [1], 1, nodeOf: SandboxCluster.NodeOfAsync);
        var began = Stopwatch.GetTimestamp();
        for (var time = 0; time < 4; time++)
        {
            var next = SandboxCluster.Numbers.First(n => n != leader);
            await SandboxProgram.RunAsync("switchover", $"{next}");
            var switched = Stopwatch.GetTimestamp();
            await probe.ProgressAsync(switched, within: 15, notBy: leader);
            leader = (await cluster.HealthyAsync(within: 40)).LeaderNumber;
            output.WriteLine($"gap {probe.LargestGap(began).TotalSeconds:0.000} s, refused {probe.Refused(began)}, "
                + $"unanswered {probe.Unanswered(began)}");
        }

        await SandboxProgram.RunAsync("kill-node", "leader", "--mysqld");
        await probe.ProgressAsync(Stopwatch.GetTimestamp(), within: 30, notBy: leader);
        _ = await cluster.HealthyAsync(within: 40);
        await probe.EveryRowIsEverywhereAsync(cluster);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Each_node_routes_writers_to_the_leader_and_readers_to_the_followers()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var followers = SandboxCluster.Numbers.Where(n => n != leader).ToList();
        foreach (var node in SandboxCluster.Numbers)
        {
            // Each node routes by the reports that it has received, and the status shows those of only one node.
            await Eventually.HoldsAsync($"node {node} sees only healthy members", async () =>
            {
                var view = await cluster[node].ClusterViewAsync();
                return view.Members.All(member => member.Health == MemberHealth.Ok);
            });
            await using var writer = await cluster.ConnectThroughAsync(node, ReadWrite, within: 5);
            Assert.Equal(leader, await SandboxCluster.NodeOfAsync(writer));
            await using var first = await cluster.ConnectThroughAsync(node, ReadOnly, within: 5);
            await using var second = await cluster.ConnectThroughAsync(node, ReadOnly, within: 5);
            int[] read = [await SandboxCluster.NodeOfAsync(first), await SandboxCluster.NodeOfAsync(second)];
            Assert.Equal(followers, read.Order());

            // The manual's way to read one's own writes.
            await writer.ExecuteAsync($"CREATE DATABASE own_writes; CREATE TABLE own_writes.t (id INT PRIMARY KEY) SELECT {node} AS id");
            var written = (await writer.RowAsync("SELECT @@global.gtid_executed")).First;
            Assert.Equal("0", (await first.RowAsync($"SELECT WAIT_FOR_EXECUTED_GTID_SET('{written}', 20)")).First);
            Assert.Equal(node, (await first.RowAsync("SELECT id FROM own_writes.t")).Number("id"));
            await writer.ExecuteAsync("DROP DATABASE own_writes");
        }
    }

    [Fact(Skip = "needs root and nft", SkipUnless = nameof(Has.Partitions), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task The_readers_of_a_follower_that_is_cut_off_are_closed_after_their_snapshots()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var follower = SandboxCluster.Numbers.First(n => n != leader);
        await using var reader = await OnFollowerAsync();
        await using var dump = await OnFollowerAsync();
        await dump.ExecuteAsync("START TRANSACTION WITH CONSISTENT SNAPSHOT");

        var cut = Stopwatch.StartNew();
        await SandboxProgram.RunAsync("partition", $"{follower}");
        await Eventually.HoldsAsync("the reader is closed", () => IsClosedAsync(reader), seconds: 50);
        Assert.InRange(cut.Elapsed.TotalSeconds, 28, 50);
        Assert.False(await IsClosedAsync(dump));

        await dump.ExecuteAsync("COMMIT; START TRANSACTION WITH CONSISTENT SNAPSHOT");
        await Eventually.HoldsAsync("its next snapshot is not spared", () => IsClosedAsync(dump), seconds: 10);
        _ = await cluster.ReadyAsync();

        static async Task<bool> IsClosedAsync(DbConnection connection) =>
            await Record.ExceptionAsync(() => connection.ExecuteAsync("DO 0")) is DbException or IOException;

        // The proxy takes turns, and the connection to the other follower has to stay open for that.
        async Task<DbConnection> OnFollowerAsync()
        {
            var connection = await cluster.ConnectThroughAsync(follower, ReadOnly, within: 5);
            if (await SandboxCluster.NodeOfAsync(connection) == follower)
            {
                return connection;
            }

            await using (connection)
            {
                return await OnFollowerAsync();
            }
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task The_port_for_the_binary_log_never_leads_to_the_leader_also_when_its_follower_is_promoted()
    {
        var old = (await cluster.ReadyAsync()).LeaderNumber;
        await using var forwarded = await cluster.ConnectThroughAsync(old, Binlog, within: 10);
        var next = await SandboxCluster.NodeOfAsync(forwarded);
        var third = SandboxCluster.Numbers.Single(n => n != old && n != next);

        // A follower with short logs, as after a clone, sends readers to the other one, except those that come from there.
        var thirdHost = SandboxCluster.AddressOf(third);
        var account = (await cluster.ReadyAsync()).Client!;
        using var staying = await RawClient.OpenAsync(thirdHost, account, port: Binlog, from: SandboxCluster.AddressOf(next));
        Assert.Equal(thirdHost, await staying.AskAsync("SELECT @@bind_address"));
        await using var ofPlainPort = await cluster.ConnectAsync(next, within: 10);
        var asking = Task.Run(async () =>
        {
            while (true)
            {
                Assert.Equal([1L], await Column.ReadAsync(forwarded, "SELECT @@super_read_only", Convert.ToInt64));
            }
        });

        await SandboxProgram.RunAsync("switchover", $"{next}");

        var ended = await Record.ExceptionAsync(() => asking.WaitAsync(TimeSpan.FromSeconds(30)));
        Assert.True(ended is DbException or IOException, $"the connection was to end before the promotion: {ended}");
        Assert.Equal(thirdHost, await staying.AskAsync("SELECT @@bind_address"));
        Assert.Equal(next, await SandboxCluster.NodeOfAsync(ofPlainPort));
        foreach (var node in SandboxCluster.Numbers)
        {
            await using var reader = await cluster.ConnectThroughAsync(node, Binlog, within: 10);
            Assert.NotEqual(next, await SandboxCluster.NodeOfAsync(reader));
        }
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task The_mysql_client_prints_an_error_if_there_is_no_leader()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        foreach (var follower in SandboxCluster.Numbers.Where(n => n != leader))
        {
            await SandboxProgram.RunAsync("kill-node", $"{follower}");
        }

        // The remaining node is fenced when its lease expires.
        var error = await Eventually.ReadAsync(
            "the proxy gives up", ErrorAsync, text => text.Contains("no writable leader for 2 s", StringComparison.Ordinal), seconds: 60);
        Assert.Contains("ERROR 1053", error, StringComparison.Ordinal);
        _ = await cluster.ReadyAsync(within: 60);

        async Task<string> ErrorAsync()
        {
            var (user, password) = cluster.Client!;
            var host = cluster[leader].Host;
            var thrown = await Record.ExceptionAsync(() => MysqlClient.LinesAsync(host, user, password, "SELECT 1", ReadWrite));
            return thrown is null ? "" : Assert.IsType<IOException>(thrown, exactMatch: false).Message;
        }
    }
}
