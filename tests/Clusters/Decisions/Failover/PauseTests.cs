using System.Text.Json;
using MySqlHa.Tests.Clusters.Faults;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Failover;

/// <summary>
/// Injects thirty faults of the matrix into a paused cluster. None may close the leader's epoch. After the repair and the end of the pause,
/// the cluster must be healthy and have every row.
/// </summary>
[Collection(FaultCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class PauseTests(FaultCluster cluster) : IAsyncDisposable
{
    /// <summary>Longer than a lease, and than any failover in a cluster that is not paused.</summary>
    private static readonly TimeSpan Watched = TimeSpan.FromSeconds(8);

    private static readonly string[] Faults =
    [
        "the leader's mysqld is killed", "the leader's agent is killed", "the leader's guard is killed", "the leader's node is killed",
        "the leader's agent and guard are killed together", "the leader's mysqld is frozen", "the leader's agent is frozen",
        "the leader's node is frozen", "the leader's agent is frozen and its guard killed", "the leader's mysqld is killed three times",
        "a follower's mysqld is killed", "a follower's agent is killed", "a follower's node is killed", "a follower's node is frozen",
        "the mysqlds of the leader and a follower are killed together", "the leader's mysqld and a follower's agent are killed together",
        "all mysqlds are killed together", "all agents are killed together", "all nodes are killed together",
        "the agent of the leader restarts", "all agents restart together",
        "the leader is cut off", "nobody hears the leader", "the leader hears nobody", "the leader's agent is cut off",
        "the leader's mysqld is cut off", "a follower is cut off", "the link from the leader to a follower is cut",
        "all agents are cut off from each other for six seconds", "the leader's links flap",
    ];

    private bool _isPaused;

    public static TheoryData<string> Names => [.. Faults];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task A_paused_cluster_keeps_its_leader_and_is_healthy_after_resuming(string name)
    {
        var fault = InjectedFault.OrSkip(name);
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var epoch = await cluster[leader].EpochAsync();
        await using var probe = await WritersProbe.StartAsync(cluster, leader);
        _isPaused = true;
        await RunCliAsync("pause");
        await fault.Inject(cluster, leader, [.. SandboxCluster.Numbers.Where(n => n != leader)]);
        probe.ScaleDown();
        await Task.Delay(Watched); // only waiting can show that no failover happens
        var answers = await CountNodesInEpochAsync(epoch);
        Assert.True(answers > 0 || fault.NeedsRepair, "no node answered, although some were not harmed");
        await RepairAsync();
        await Task.Delay(Watched / 2);
        await Eventually.HoldsAsync("all nodes answer", async () => await CountNodesInEpochAsync(epoch) == SandboxCluster.Numbers.Count);
        await RunCliAsync("resume");
        _isPaused = false;
        probe.Slow(TimeSpan.FromMilliseconds(40));
        _ = await cluster.ReadyAsync(within: 90);
        await probe.EveryRowIsEverywhereAsync(cluster, within: 60);
        Assert.True(probe.Count > 0);
    }

    /// <summary>A failed test must not leave the cluster paused for the next ones.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_isPaused)
        {
            await RepairAsync();
            await RunCliAsync("resume");
        }
    }

    private async Task RepairAsync()
    {
        await cluster.HealAsync();
        foreach (var node in SandboxCluster.Numbers)
        {
            await cluster.StartAsync(node);
        }
    }

    /// <summary>Counts the nodes that respond and have the Raft log. Fails if one of them has left the epoch.</summary>
    private async Task<int> CountNodesInEpochAsync(long epoch)
    {
        var count = 0;
        foreach (var node in SandboxCluster.Numbers)
        {
            if (await ViewAsync(node) is { } view && view.GetProperty("epoch").GetInt64() > 0)
            {
                Assert.Equal((node, epoch, true), (node, view.GetProperty("epoch").GetInt64(), view.GetProperty("epochOpen").GetBoolean()));
                count++;
            }
        }

        return count;
    }

    private async Task<JsonElement?> ViewAsync(int node)
    {
        try
        {
            return await cluster[node].ViewAsync();
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
        {
            return null;
        }
    }

    /// <summary>Retries, because the cluster may briefly have no controller after a fault.</summary>
    private static async Task RunCliAsync(string verb) => _ = await Eventually.ReadAsync(
        $"'{verb}' is accepted", () => MysqlhaProgram.RunAsync(verb), run => run.Exit == 0, seconds: 60, TimeSpan.FromMilliseconds(200));
}
