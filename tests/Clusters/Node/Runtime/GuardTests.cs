using System.Data.Common;
using System.Globalization;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Runtime;

/// <summary>
/// The guard on real nodes: however a leader's agent fails, clients cannot read stale data there once another node leads.
/// </summary>
[Collection(ClusterCollection.Name)]
public sealed class GuardTests(SandboxCluster cluster)
{
    [Theory]
    [InlineData("--agent")]
    [InlineData("--machine")]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_frozen_leaders_mysqld_is_dead_when_another_leads_and_cannot_be_read(string what)
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var mysqld = (await cluster.StatusAsync()).Nodes[leader - 1].MysqldPid;
        _ = await cluster.DoAsync(leader, "CREATE DATABASE IF NOT EXISTS guarded");
        await SandboxProgram.RunAsync("kill-node", Text(leader), what, "--freeze");
        var next = (await cluster.OtherLeaderAsync(leader, within: 20)).LeaderNumber;
        await UntilAsync(
            "the next leader is writable", async () => (await cluster[next].ViewAsync()).GetProperty("leaderWritable").GetBoolean());
        // A direct connection to the old leader fails.
        await Assert.ThrowsAnyAsync<DbException>(() => cluster.ReadAsync(leader, "SELECT 1"));
        await UntilAsync("the killed mysqld is gone", () => Task.FromResult(LiveProcess.Read(mysqld) is null));
        await SandboxProgram.RunAsync("start", Text(leader), "--no-wait");
        var whole = await cluster.HealthyAsync(within: 40);
        Assert.NotEqual(leader, whole.LeaderNumber);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_killed_or_frozen_guard_is_replaced_without_a_leader_change()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var (epoch, before) = (await cluster[leader].EpochAsync(), (await cluster.StatusAsync()).Nodes[leader - 1]);
        var first = await GuardAsync(leader, than: 0);
        await SandboxProgram.RunAsync("kill-node", Text(leader), "--guard");
        var second = await GuardAsync(leader, than: first);
        await SandboxProgram.RunAsync("kill-node", Text(leader), "--guard", "--freeze");
        _ = await GuardAsync(leader, than: second);
        _ = await cluster.DoAsync(leader, "CREATE DATABASE IF NOT EXISTS guarded");
        var after = (await cluster.StatusAsync()).Nodes[leader - 1];
        Assert.Equal((before.AgentPid, before.MysqldPid), (after.AgentPid, after.MysqldPid));
        Assert.Equal(epoch, await cluster[leader].EpochAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_guard_outlives_its_agent_and_continues_with_the_next_one()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var follower = SandboxCluster.Numbers.First(n => n != leader);
        var mysqld = (await cluster.StatusAsync()).Nodes[follower - 1].MysqldPid;
        var guard = await GuardAsync(follower, than: 0);
        await SandboxProgram.RunAsync("kill-node", Text(follower), "--agent");
        Assert.NotNull(LiveProcess.Read(guard));
        await SandboxProgram.RunAsync("start", Text(follower), "--no-wait");
        var whole = await cluster.HealthyAsync(within: 40);
        Assert.Equal(guard, await GuardAsync(follower, than: 0));
        // A follower's mysqld has no deadline.
        Assert.Equal(mysqld, whole.Nodes[follower - 1].MysqldPid);
    }

    private static Task UntilAsync(string what, Func<Task<bool>> condition) =>
        Eventually.HoldsAsync(what, condition, seconds: 20, every: TimeSpan.FromMilliseconds(5));

    /// <summary>Waits until the node's guard has a pid other than the given one, and returns that pid.</summary>
    private static async Task<int> GuardAsync(int node, int than)
    {
        var found = 0;
        await UntilAsync($"one guard runs on node {node}, and it is not {than}", () =>
        {
            var guards = LiveProcess.All().Where(p => p.Arguments is [_, "guard", "--data", var at, ..]
                && at.EndsWith($"/{SandboxCluster.AddressOf(1)}/node{Text(node)}/data", StringComparison.Ordinal)).ToList();
            found = guards is [{ Stopped: false } one] ? one.Pid : 0;
            return Task.FromResult(found != 0 && found != than);
        });
        return found;
    }

    private static string Text(int node) => node.ToString(CultureInfo.InvariantCulture);
}
