using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.Acceptance;

namespace MySqlHa.Tests.Clusters.Acceptance;

/// <summary>Disks that reject or delay writes. Each node's agent and mysqld share one disk, as on a small machine.</summary>
internal static class DiskFaults
{
    /// <summary>
    /// Disk writes per second. A synced commit needs several, so throughput drops from hundreds of commits per second to a few. With 20,
    /// the leader also keeps its role, but no commit finishes within the writers' timeout of one second.
    /// </summary>
    private const int Writes = 100;

    public static IEnumerable<InjectedFault> All =>
        Basic.Select(b => b with { SkipReason = LoopDisk.SkipReason })
            .Concat(Slow.Select(b => b with { SkipReason = LoopDisk.SlowSkipReason }));

    private static IEnumerable<InjectedFault> Basic =>
    [
        new("the leader's disk is full", (cluster, leader, _) => Task.Run(cluster.Disk(leader).Fill)),
        new("the leader's disk is read-only", (cluster, leader, _) => Task.Run(cluster.Disk(leader).Break)),
        new("the leader's disk stands still", (cluster, leader, _) => Task.Run(cluster.Disk(leader).Stall)),
        new("the leader's disk stands still for two seconds", async (cluster, leader, _) =>
        {
            cluster.Disk(leader).Stall();
            await Task.Delay(TimeSpan.FromSeconds(2));
            cluster.Disk(leader).ClearFaults();
        }),
        new("the leader's disk stands still and its node is killed", async (cluster, leader, _) =>
        {
            cluster.Disk(leader).Stall();
            await Task.Delay(TimeSpan.FromSeconds(1));
            cluster.SendSignal(leader, Signal.Kill, agent: true, mysqld: true, guard: true);
        }),
        new("a follower's disk is full", (cluster, _, followers) => Task.Run(cluster.Disk(followers[0]).Fill)),
        new("a follower's disk is read-only", (cluster, _, followers) => Task.Run(cluster.Disk(followers[0]).Break)),
        new("a follower's disk stands still", (cluster, _, followers) => Task.Run(cluster.Disk(followers[0]).Stall)),
        new("the leader is killed while a follower's disk is full", async (cluster, leader, followers) =>
        {
            cluster.Disk(followers[0]).Fill();
            await Task.Delay(TimeSpan.FromSeconds(3));
            cluster.SendSignal(leader, Signal.Kill, mysqld: true);
        }),
    ];

    private static IEnumerable<InjectedFault> Slow =>
    [
        new("the leader's disk is slow", (cluster, leader, _) => SlowAsync(cluster, leader)),
        new("a follower's disk is slow", (cluster, _, followers) => SlowAsync(cluster, followers[0])),
        new("the leader is killed while a follower's disk is slow", async (cluster, leader, followers) =>
        {
            await SlowAsync(cluster, followers[0]);
            cluster.SendSignal(leader, Signal.Kill, mysqld: true);
        }),
    ];

    private static async Task SlowAsync(FaultCluster cluster, int node)
    {
        cluster.Disk(node).Slow(Writes);
        await Task.Delay(TimeSpan.FromSeconds(5));
    }
}
