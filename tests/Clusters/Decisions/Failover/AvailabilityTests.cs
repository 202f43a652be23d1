using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Failover;

/// <summary>
/// Checks the README's guarantees on real nodes under continuous writes. After every fault there is a leader without an operator's help,
/// the failed node returns as a follower, and every node has every acknowledged row exactly once.
/// </summary>
[Collection(ClusterCollection.Name)]
public sealed class AvailabilityTests(SandboxCluster cluster)
{
    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Rows_written_on_the_leader_reach_both_followers_and_followers_refuse_writes()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        await using var probe = await WritersProbe.StartAsync(cluster, leader);
        foreach (var follower in SandboxCluster.Numbers.Where(n => n != leader))
        {
            var refused = await Assert.ThrowsAnyAsync<DbException>(() => cluster.DoAsync(follower, "INSERT INTO t.probe (id) VALUES (-1)"));
            Assert.Contains("read-only", refused.Message, StringComparison.Ordinal);
        }

        await probe.EveryRowIsEverywhereAsync(cluster);
        Assert.True(probe.Count > 0);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public Task The_leaders_mysqld_is_killed() => FailLeaderAsync("--mysqld", startAgain: false);

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public Task The_leaders_agent_is_killed_and_started_again() => FailLeaderAsync("--agent", startAgain: true);

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public Task The_leaders_node_is_killed_and_started_again() => FailLeaderAsync("--machine", startAgain: true);

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public Task The_leaders_node_freezes_and_thaws() => FailLeaderAsync("--freeze", startAgain: true);

    [Fact(Skip = "needs root and nft", SkipUnless = nameof(Has.Partitions), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Full)]
    public async Task The_leader_is_cut_off_and_comes_back()
    {
        var (leader, epoch, probe) = await BeginAsync();
        await using var writers = probe;
        var cut = Stopwatch.GetTimestamp();
        await SandboxProgram.RunAsync("partition", Text(leader));
        var next = (await cluster.OtherLeaderAsync(leader, within: 40)).LeaderNumber;
        await probe.ProgressAsync(cut + (2 * Stopwatch.Frequency), within: 30);
        // Clients still reach the isolated leader, but it must acknowledge nothing.
        await Assert.ThrowsAnyAsync<Exception>(() => cluster.DoAsync(leader, "INSERT INTO t.probe (id) VALUES (-2)", within: 1));
        await SandboxProgram.RunAsync("heal");
        await ExpectRejoinAsync(probe, leader, epoch, within: 40);
        Assert.NotEqual(leader, next);
    }

    [Fact(Skip = "needs root and nft", SkipUnless = nameof(Has.Partitions), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_follower_is_cut_off_and_returns_without_affecting_the_leader_or_clients()
    {
        var (leader, epoch, probe) = await BeginAsync();
        await using var writers = probe;
        var follower = SandboxCluster.Numbers.First(n => n != leader);
        var cut = Stopwatch.GetTimestamp();
        await SandboxProgram.RunAsync("partition", Text(follower));
        _ = await cluster.ExpectAsync("the cut-off node is seen to be missing", 40, s => s.Nodes[follower - 1].Health != "ok");
        await probe.ProgressAsync(Stopwatch.GetTimestamp(), within: 30);
        await SandboxProgram.RunAsync("heal");
        var whole = await cluster.HealthyAsync(within: 40);
        await cluster.AssertAsync(leader == whole.LeaderNumber, $"node {leader} still leads, not node {whole.LeaderNumber}");
        Assert.Equal(epoch, await cluster[leader].EpochAsync());
        Assert.True(probe.LargestGap(cut).TotalSeconds < 3, $"a follower's absence cost the writers {probe.LargestGap(cut)}");
        await probe.EveryRowIsEverywhereAsync(cluster);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task All_nodes_are_killed_and_started_in_another_order()
    {
        var (leader, _, probe) = await BeginAsync();
        await using var writers = probe;
        await Task.WhenAll(SandboxCluster.Numbers.Select(n => SandboxProgram.RunAsync("kill-node", Text(n), "--machine")));
        var dead = Stopwatch.GetTimestamp();
        foreach (var node in SandboxCluster.Numbers.Where(n => n != leader).Reverse().Append(leader))
        {
            await SandboxProgram.RunAsync("start", Text(node), "--no-wait");
        }

        _ = await cluster.HealthyAsync(within: 60);
        await probe.ProgressAsync(dead, within: 30);
        await probe.EveryRowIsEverywhereAsync(cluster);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task The_agent_restarts_within_its_lease_and_no_client_notices()
    {
        var (leader, epoch, probe) = await BeginAsync();
        await using var writers = probe;
        var before = await cluster.StatusAsync();
        var restart = Stopwatch.GetTimestamp();
        await SandboxProgram.RunAsync("restart-agent", Text(leader));
        var after = await cluster.ExpectAsync(
            "a whole cluster with a new agent", 40, s => s.Whole && s.Nodes[leader - 1].AgentPid != before.Nodes[leader - 1].AgentPid);
        await probe.ProgressAsync(Stopwatch.GetTimestamp(), within: 30);
        var gap = probe.LargestGap(restart);
        await cluster.AssertAsync(leader == after.LeaderNumber, $"node {leader} still leads, not node {after.LeaderNumber}");
        Assert.Equal(before.Nodes[leader - 1].MysqldPid, after.Nodes[leader - 1].MysqldPid);
        Assert.Equal(epoch, await cluster[leader].EpochAsync());
        Assert.True(gap.TotalSeconds <= 1.5, $"the writers waited {gap}");
        await probe.EveryRowIsEverywhereAsync(cluster);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Events_run_only_on_the_current_leader()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        _ = await cluster.DoAsync(leader, "CREATE DATABASE clock");
        _ = await cluster.DoAsync(leader, "CREATE TABLE clock.ticks (id BIGINT AUTO_INCREMENT PRIMARY KEY, server INT UNSIGNED)");
        _ = await cluster.DoAsync(
            leader, "CREATE EVENT clock.tick ON SCHEDULE EVERY 1 SECOND DO INSERT INTO clock.ticks (server) VALUES (@@server_id)");
        await WaitForTicksAsync(leader);
        await SandboxProgram.RunAsync("kill-node", Text(leader), "--mysqld");
        var next = (await cluster.OtherServingLeaderAsync(leader, within: 40)).LeaderNumber;
        await WaitForTicksAsync(next);
        _ = await cluster.HealthyAsync(within: 40);
        Assert.Equal([0], await cluster.ReadAsync(leader, "SELECT COUNT(*) FROM information_schema.EVENTS WHERE STATUS = 'ENABLED'"));
        _ = await cluster.DoAsync(next, "DROP DATABASE clock");
    }

    private async Task WaitForTicksAsync(int node)
    {
        var server = (await cluster.ReadAsync(node, "SELECT @@server_id"))[0];
        await Eventually.HoldsAsync(
            $"events run on node {node}",
            async () => (await cluster.ReadAsync(node, $"SELECT COUNT(*) FROM clock.ticks WHERE server = {server}"))[0] > 1);
    }

    private async Task<(int Leader, long Epoch, WritersProbe Probe)> BeginAsync()
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        return (leader, await cluster[leader].EpochAsync(), await WritersProbe.StartAsync(cluster, leader));
    }

    /// <summary>
    /// Kills or freezes the leader and expects a failover. The old leader must then follow, after a start if it needs one.
    /// </summary>
    private async Task FailLeaderAsync(string fault, bool startAgain)
    {
        var (leader, epoch, probe) = await BeginAsync();
        await using var writers = probe;
        string[] words = fault == "--freeze" ? ["kill-node", Text(leader), "--machine", "--freeze"] : ["kill-node", Text(leader), fault];
        var injected = Stopwatch.GetTimestamp();
        await SandboxProgram.RunAsync(words);
        _ = await cluster.OtherLeaderAsync(leader, within: 40);
        await probe.ProgressAsync(injected + Stopwatch.Frequency, within: 30);
        if (startAgain)
        {
            await SandboxProgram.RunAsync("start", Text(leader), "--no-wait");
        }

        await ExpectRejoinAsync(probe, leader, epoch, within: 40);
    }

    private async Task ExpectRejoinAsync(WritersProbe probe, int old, long epoch, double within)
    {
        var whole = await cluster.HealthyAsync(within);
        await cluster.AssertAsync(old != whole.LeaderNumber, $"node {old} follows when it is back");
        Assert.True(await cluster[whole.LeaderNumber].EpochAsync() > epoch, "a new leader without a new epoch");
        await probe.ProgressAsync(Stopwatch.GetTimestamp(), within: 30);
        await probe.EveryRowIsEverywhereAsync(cluster);
    }

    private static string Text(int node) => node.ToString(CultureInfo.InvariantCulture);
}
