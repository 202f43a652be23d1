using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Replication;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Servers.Harness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Administration;

/// <summary>A leader rotates its binary log while the acknowledgement of a commit is lost.</summary>
[Trait(Tier.Name, Tier.Full)]
public sealed class RotationTests(MysqldTemplate template) : IClassFixture<MysqldTemplate>
{
    [Fact]
    public async Task No_marker_frees_a_commit_that_a_rotation_waits_for()
    {
        await using var nodes = await TestNodes.StartAsync(template, 2);
        var (leader, follower) = (nodes[0], nodes[1]);
        await leader.LeadAsync(acknowledgements: 0);
        await leader.ClientDoesAsync("CREATE DATABASE t", "CREATE TABLE t.a (id INT PRIMARY KEY, body TEXT)");
        using var proxy = new HeldConnection(leader.Options.Host, leader.Options.Port);
        var order = follower.OrderTo(leader) with { Host = "127.0.0.1", Port = proxy.Port };
        _ = (await follower.Server.FollowAsync(order, TestNode.Within(40))).OrThrow();
        _ = (await leader.Server.SetAcknowledgementsAsync(1, TestNode.Within(40))).OrThrow();
        await leader.ClientDoesAsync("INSERT INTO t.a VALUES (0, 'acknowledged')");
        await leader.AgentDoesAsync("SET GLOBAL max_binlog_size = 4096");

        // The first commit fills the file and is acknowledged. The second acknowledgement is lost with the connection.
        proxy.Hold();
        var first = leader.ClientDoesAsync("INSERT INTO t.a VALUES (1, REPEAT('x', 10000))");
        await Eventually.HoldsAsync("the first one is acknowledged", () => proxy.Held == 1);
        var second = leader.ClientDoesAsync("INSERT INTO t.a VALUES (2, 'lost')");
        await Eventually.HoldsAsync("the second one is acknowledged", () => proxy.Held == 2);
        await proxy.PassOneAsync();
        _ = await leader.UntilAsync("only the second one waits", s => s.UnderWay.Count == 1);
        proxy.Drop();

        _ = await leader.UntilAsync("the follower is back", s => s.SemiSync.SourceClients == 1);
        _ = Assert.IsType<Outcome<MarkerCommitted>.Unknown>(await leader.Server.MarkerAsync(4, TestNode.Within(2)));
        var waiting = (await leader.StatusAsync()).UnderWay;
        Assert.Equal(1, waiting.Count);
        Assert.True((await follower.StatusAsync()).Held.Contains(waiting), "the follower holds what the leader waits for");
        Assert.False(first.IsCompleted || second.IsCompleted);
        await leader.KillAsync();
        _ = await Assert.ThrowsAnyAsync<DbException>(() => first.WaitAsync(TestNode.Within(40)));
        _ = await Assert.ThrowsAnyAsync<DbException>(() => second.WaitAsync(TestNode.Within(40)));
    }
}
