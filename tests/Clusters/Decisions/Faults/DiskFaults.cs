using MySqlHa.Sandbox;
using static MySqlHa.Tests.Clusters.Faults.ExpectedAlarm;

namespace MySqlHa.Tests.Clusters.Faults;

/// <summary>Disks that reject or delay writes. Each node's agent and mysqld share one disk, as on a small machine.</summary>
internal static class DiskFaults
{
    /// <summary>
    /// Disk writes per second. A synced commit needs several, so throughput drops from hundreds of commits per second to a few.
    /// </summary>
    private const int Writes = 100;

    public static IEnumerable<InjectedFault> All =>
        Basic.Select(b => b with { SkipReason = LoopDisk.SkipReason })
            .Concat(PowerCuts.Select(b => b with { SkipReason = LoopDisk.SkipReason ?? NodeClock.SkipReason }))
            .Concat(Slow.Select(b => b with { SkipReason = LoopDisk.SlowSkipReason }));

    private static IEnumerable<InjectedFault> Basic =>
    [
        new("the leader's disk is full", Member, (cluster, leader, _) => Task.Run(cluster.Disk(leader).Fill)),
        new("the leader's disk is read-only", Member, (cluster, leader, _) => Task.Run(cluster.Disk(leader).Break)),
        new("the leader's disk stands still", Member, (cluster, leader, _) => Task.Run(cluster.Disk(leader).Stall)),
        new("the leader's disk stands still for two seconds", None, async (cluster, leader, _) =>
        {
            cluster.Disk(leader).Stall();
            await Task.Delay(TimeSpan.FromSeconds(2));
            cluster.Disk(leader).ClearFaults();
        }) { Harmless = true },
        new("the leader's disk stands still and its node is killed", Member, async (cluster, leader, _) =>
        {
            cluster.Disk(leader).Stall();
            await Task.Delay(TimeSpan.FromSeconds(1));
            cluster[leader].SendSignal(Signal.Kill, agent: true, mysqld: true, guard: true);
        }),
        new("a follower's disk is full", Member, (cluster, _, followers) => Task.Run(cluster.Disk(followers[0]).Fill)),
        new("a follower's disk is read-only", Member, (cluster, _, followers) => Task.Run(cluster.Disk(followers[0]).Break)),
        new("a follower's disk stands still", Member, (cluster, _, followers) => Task.Run(cluster.Disk(followers[0]).Stall)),
        new("the leader is killed while a follower's disk is full", Member, async (cluster, leader, followers) =>
        {
            cluster.Disk(followers[0]).Fill();
            await Task.Delay(TimeSpan.FromSeconds(3));
            cluster[leader].SendSignal(Signal.Kill, mysqld: true);
        }),
    ];

    private static IEnumerable<InjectedFault> PowerCuts =>
    [
        new("the leader loses its power", Member, (cluster, leader, _) => Task.Run(() => cluster.CutPower(leader))),
        new("both followers lose their power", Outage, (cluster, _, followers) =>
            Task.Run(() => cluster.CutPower(followers))) { NeedsRepair = true },
        new("the leader and a follower lose their power", Outage, (cluster, leader, followers) =>
            Task.Run(() => cluster.CutPower(leader, followers[0])))
        { NeedsRepair = true },
        new("all nodes lose their power", Outage, (cluster, leader, followers) => Task.Run(() => cluster.CutPower([leader, .. followers])))
        { NeedsRepair = true },
    ];

    private static IEnumerable<InjectedFault> Slow =>
    [
        new("the leader's disk is slow", SlowDisk, (cluster, leader, _) => SlowAsync(cluster, leader)),
        new("the leader's disk is so slow that it hands over", SlowDisk, async (cluster, leader, followers) =>
        {
            // A cluster does that once an hour at most.
            cluster.Disk(leader).Slow(Writes / 5);
            await FaultCluster.ReactionAsync("a leader has handed over for its disk", within: 120, async () =>
            {
                await Task.Delay(500);
                return (await cluster[followers[0]].ViewAsync()).GetProperty("history").GetRawText().Contains(
                    "far slower", StringComparison.Ordinal);
            });
        }) { NeedsRepair = true },
        new("a follower's disk is slow", SlowDisk, (cluster, _, followers) => SlowAsync(cluster, followers[0])),
        new("the leader is killed while a follower's disk is slow", SlowDisk, async (cluster, leader, followers) =>
        {
            await SlowAsync(cluster, followers[0]);
            cluster[leader].SendSignal(Signal.Kill, mysqld: true);
        }),
    ];

    private static async Task SlowAsync(FaultCluster cluster, int node)
    {
        cluster.Disk(node).Slow(Writes);
        await Task.Delay(TimeSpan.FromSeconds(5));
    }
}
