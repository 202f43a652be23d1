using System.Diagnostics;
using System.Text.Json;
using MySqlHa.Tests.Fixtures.Acceptance;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Acceptance;

/// <summary>
/// Injects thirty faults of the matrix into a paused cluster. None may close the leader's epoch. After the repair and the end of the pause,
/// the cluster must be healthy and have every row.
/// </summary>
[Collection(FaultCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class PauseTests(FaultCluster cluster)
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

    public static TheoryData<string> Names => [.. Faults.Where(n => InjectedFault.All.Single(b => b.Name == n).SkipReason is null)];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task A_paused_cluster_keeps_its_leader_and_is_healthy_after_resuming(string name)
    {
        var fault = InjectedFault.All.Single(b => b.Name == name);
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var epoch = await cluster.EpochAsync(leader);
        await using var probe = await WritersProbe.StartAsync(cluster, leader);
        await RunCliAsync("pause");
        await fault.Inject(cluster, leader, [.. SandboxCluster.Numbers.Where(n => n != leader)]);
        await Task.Delay(Watched); // only waiting can show that no failover happens
        await SameEpochAsync(epoch);
        await cluster.HealAsync();
        foreach (var node in SandboxCluster.Numbers)
        {
            await cluster.StartAsync(node);
        }

        await Task.Delay(Watched / 2);
        await SameEpochAsync(epoch);
        await RunCliAsync("resume");
        probe.Slow(TimeSpan.FromMilliseconds(40));
        _ = await cluster.ReadyAsync(within: 90);
        await probe.EveryRowIsEverywhereAsync(cluster, within: 60);
        Assert.True(probe.Count > 0);
    }

    /// <summary>Checks every node that responds and has the Raft log. A failed node may do neither.</summary>
    private async Task SameEpochAsync(long epoch)
    {
        foreach (var node in SandboxCluster.Numbers)
        {
            if (await ViewAsync(node) is { } view && view.GetProperty("epoch").GetInt64() > 0)
            {
                Assert.Equal((node, epoch, true), (node, view.GetProperty("epoch").GetInt64(), view.GetProperty("epochOpen").GetBoolean()));
            }
        }
    }

    private async Task<JsonElement?> ViewAsync(int node)
    {
        try
        {
            return await cluster.ViewAsync(node);
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
        {
            return null;
        }
    }

    /// <summary>Retries, because the cluster may briefly have no controller after a fault.</summary>
    private static async Task RunCliAsync(string verb)
    {
        var asked = Stopwatch.GetTimestamp();
        while (await MysqlhaProgram.RunAsync(verb) is { Exit: not 0 } refused)
        {
            Assert.True(Stopwatch.GetElapsedTime(asked).TotalSeconds < 60, $"'{verb}' was not accepted within 60 s: {refused.Errors}");
            await Task.Delay(200);
        }
    }
}
