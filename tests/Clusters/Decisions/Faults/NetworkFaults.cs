using System.Diagnostics;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using static MySqlHa.Tests.Clusters.Faults.ExpectedAlarm;

namespace MySqlHa.Tests.Clusters.Faults;

/// <summary>Faults that drop packets between nodes.</summary>
internal static class NetworkFaults
{
    private static readonly TimeSpan Flapping = TimeSpan.FromSeconds(6);

    public static IEnumerable<InjectedFault> All =>
        Faults.Select(b => b with { SkipReason = Has.Partitions ? null : "a partition needs root and nft" });

    private static IEnumerable<InjectedFault> Faults =>
    [
        new("the leader is cut off", Member, (cluster, leader, followers) => cluster.Packets.CutBothWaysAsync([leader], followers)),
        new("the leader is cut off from clients too", Member, (cluster, leader, _) => cluster.Packets.IsolateAsync(leader)),
        new("a follower is cut off", Member, (cluster, leader, followers) =>
            cluster.Packets.CutBothWaysAsync([followers[0]], [leader, followers[1]])),
        new("nobody hears the leader", Member, (cluster, leader, followers) => cluster.Packets.CutAsync([leader], followers)),
        new("the leader hears nobody", Member, (cluster, leader, followers) => cluster.Packets.CutAsync(followers, [leader])),
        new("no agent hears the leader's", Member, (cluster, leader, followers) =>
            cluster.Packets.CutAsync([leader], followers, Plane.Ring)),
        new("the leader's agent hears no other", Member, (cluster, leader, followers) =>
            cluster.Packets.CutAsync(followers, [leader], Plane.Ring)),
        new("the leader's agent is cut off", Member, (cluster, leader, followers) =>
            cluster.Packets.CutBothWaysAsync([leader], followers, Plane.Ring)),
        new("no mysqld hears the leader's", Member, (cluster, leader, followers) =>
            cluster.Packets.CutAsync([leader], followers, Plane.Data)),
        new("the leader's mysqld hears no other", Member, (cluster, leader, followers) =>
            cluster.Packets.CutAsync(followers, [leader], Plane.Data)),
        new("the leader's mysqld is cut off", Member, (cluster, leader, followers) =>
            cluster.Packets.CutBothWaysAsync([leader], followers, Plane.Data)),
        new("nobody hears a follower", Member, (cluster, leader, followers) =>
            cluster.Packets.CutAsync([followers[0]], [leader, followers[1]])),
        new("a follower hears nobody", Member, (cluster, leader, followers) =>
            cluster.Packets.CutAsync([leader, followers[1]], [followers[0]])),
        new("a follower's agent is cut off", Member, (cluster, leader, followers) =>
            cluster.Packets.CutBothWaysAsync([followers[0]], [leader, followers[1]], Plane.Ring)),
        new("a follower's mysqld is cut off", Member, (cluster, leader, followers) =>
            cluster.Packets.CutBothWaysAsync([followers[0]], [leader, followers[1]], Plane.Data)),
        new("the link from the leader to a follower is cut", Member, (cluster, leader, followers) =>
            cluster.Packets.CutBothWaysAsync([leader], [followers[0]])),
        new("one way of the link from the leader to a follower is cut", Member, (cluster, leader, followers) =>
            cluster.Packets.CutAsync([leader], [followers[0]])),
        new("the link between the followers is cut", Member, (cluster, _, followers) =>
            cluster.Packets.CutBothWaysAsync([followers[0]], [followers[1]])),
        new("all mysqlds are cut off from each other for six seconds", None, async (cluster, leader, followers) =>
        {
            int[] all = [leader, .. followers];
            await cluster.Packets.CutAsync(all, all, Plane.Data);
            await Task.Delay(Flapping);
            await cluster.Packets.ClearAsync();
        }),
        new("all agents are cut off from each other for six seconds", None, async (cluster, leader, followers) =>
        {
            int[] all = [leader, .. followers];
            await cluster.Packets.CutAsync(all, all, Plane.Ring);
            await Task.Delay(Flapping);
            await cluster.Packets.ClearAsync();
        }),
        new("the leader's links flap", None, (cluster, leader, followers) =>
            FlapAsync(cluster, () => cluster.Packets.CutBothWaysAsync([leader], followers))),
        new("one way of the leader's links flaps", None, (cluster, leader, followers) =>
            FlapAsync(cluster, () => cluster.Packets.CutAsync([leader], followers))),
        new("a follower's links flap", None, (cluster, leader, followers) =>
            FlapAsync(cluster, () => cluster.Packets.CutBothWaysAsync([followers[0]], [leader, followers[1]]))),
        new("one link after the other flaps, one way, of one plane", None, (cluster, _, _) => FlapAsync(cluster, () =>
        {
            var ends = SandboxCluster.Numbers.OrderBy(_ => Random.Shared.Next()).ToArray();
            return cluster.Packets.CutAsync([ends[0]], [ends[1]], (Plane)Random.Shared.Next(3));
        })),
        new("a fifth of all packets between nodes is lost for six seconds", None, async (cluster, _, _) =>
        {
            await cluster.Packets.LoseAsync(20, clientsToo: false);
            await Task.Delay(Flapping);
            await cluster.Packets.ClearAsync();
        }),
        new("the leader's mysqld is killed while the link between the followers is cut", Member, async (cluster, leader, followers) =>
        {
            await cluster.Packets.CutBothWaysAsync([followers[0]], [followers[1]]);
            cluster[leader].SendSignal(Signal.Kill, mysqld: true);
        }),
        new("the leader's mysqld is killed while a follower is cut off", Member, async (cluster, leader, followers) =>
        {
            await cluster.Packets.CutBothWaysAsync([followers[0]], [leader, followers[1]]);
            cluster[leader].SendSignal(Signal.Kill, mysqld: true);
        }),
        new("all but the leader's node lose each other while it is killed", Outage, async (cluster, leader, followers) =>
        {
            await cluster.Packets.CutBothWaysAsync([followers[0]], [followers[1]]);
            cluster[leader].SendSignal(Signal.Kill, agent: true, mysqld: true, guard: true);
        }) { NeedsRepair = true },
    ];

    /// <summary>Cuts and restores links every few hundred milliseconds, and leaves the network intact.</summary>
    private static async Task FlapAsync(FaultCluster cluster, Func<Task> cut)
    {
        var since = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(since) < Flapping)
        {
            await cut();
            await Task.Delay(Random.Shared.Next(100, 600));
            await cluster.Packets.ClearAsync();
            await Task.Delay(Random.Shared.Next(100, 600));
        }
    }
}
