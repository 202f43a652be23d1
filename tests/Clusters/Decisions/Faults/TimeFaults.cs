using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using static MySqlHa.Tests.Clusters.Faults.ExpectedAlarm;

namespace MySqlHa.Tests.Clusters.Faults;

/// <summary>Wrong clocks and lagging followers.</summary>
internal static class TimeFaults
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    /// <summary>The followers' lag when the leader fails. They have received everything from this period, and applied none of it.</summary>
    private static readonly TimeSpan Behind = TimeSpan.FromSeconds(30);

    public static IEnumerable<InjectedFault> All =>
        Clocks.Select(b => b with { SkipReason = NodeClock.SkipReason })
            .Append(new("the leader is killed when a follower is 30 s behind", Member, async (cluster, leader, followers) =>
            {
                await cluster.BlockApplierAsync(followers[0]);
                await Task.Delay(Behind);
                cluster[leader].SendSignal(Signal.Kill, agent: true, mysqld: true, guard: true);
            })
            { Unfit = 0 })
            .Append(new("the leader's mysqld is killed when both followers are 30 s behind", None, async (cluster, leader, followers) =>
            {
                await Task.WhenAll(followers.Select(cluster.BlockApplierAsync));
                await Task.Delay(Behind);
                cluster[leader].SendSignal(Signal.Kill, mysqld: true);
                await Task.Delay(TimeSpan.FromSeconds(2));
                cluster.UnblockAppliers();
            }))
            .Append(new("a switchover to a follower that is 30 s behind", None, async (cluster, leader, followers) =>
            {
                await cluster.BlockApplierAsync(followers[0]);
                await Task.Delay(Behind);
                _ = await SandboxProgram.TryAsync("switchover", $"{followers[0]}"); // is refused or times out
            })
            { Unfit = 0 });

    private static IEnumerable<InjectedFault> Clocks =>
    [
        new("the leader's clock jumps an hour ahead", None, (cluster, leader, _) =>
            cluster.SetClockAsync(leader, Hour)) { Harmless = true },
        new("the leader's clock jumps an hour back", None, (cluster, leader, _) =>
            cluster.SetClockAsync(leader, -Hour)) { Harmless = true },
        new("a follower's clock jumps an hour ahead", None, (cluster, _, followers) =>
            cluster.SetClockAsync(followers[0], Hour)) { Harmless = true },
        new("a follower's clock jumps an hour back", None, (cluster, _, followers) =>
            cluster.SetClockAsync(followers[0], -Hour)) { Harmless = true },
        new("the clocks jump to and fro", None, async (cluster, leader, followers) =>
        {
            foreach (var offset in (TimeSpan[])[Hour, -Hour, Hour])
            {
                await Task.WhenAll(cluster.SetClockAsync(leader, offset), cluster.SetClockAsync(followers[0], -offset));
            }
        }) { Harmless = true },
        new("the leader's mysqld is killed when the clocks are two hours apart", None, async (cluster, leader, followers) =>
        {
            await SkewClocksAsync(cluster, leader, followers);
            cluster[leader].SendSignal(Signal.Kill, mysqld: true);
        }),
        new("the leader's node is killed when the clocks are two hours apart, and comes back", None, async (cluster, leader, followers) =>
        {
            await SkewClocksAsync(cluster, leader, followers);
            cluster[leader].SendSignal(Signal.Kill, agent: true, mysqld: true, guard: true);
            await Task.Delay(TimeSpan.FromSeconds(1));
            await cluster.StartAsync(leader);
        }),
    ];

    private static Task SkewClocksAsync(FaultCluster cluster, int leader, int[] followers) =>
        Task.WhenAll(cluster.SetClockAsync(leader, Hour), cluster.SetClockAsync(followers[0], -Hour));
}
