using System.Globalization;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using static MySqlHa.Tests.Clusters.Faults.ExpectedAlarm;

namespace MySqlHa.Tests.Clusters.Faults;

/// <summary>Processes killed, frozen and restarted.</summary>
internal static class ProcessFaults
{
    /// <summary>Well over a lease of the slowest timing that these faults are used with.</summary>
    private static readonly TimeSpan TwoLeases = TimeSpan.FromSeconds(7);

    public static IEnumerable<InjectedFault> All =>
    [
        new("the leader's mysqld is killed", None, (_, leader, _) => KillAsync(leader, "--mysqld")),
        new("the leader's agent is killed", Member, (_, leader, _) => KillAsync(leader, "--agent")),
        new("the leader's guard is killed", None, (_, leader, _) => KillAsync(leader, "--guard")),
        new("the leader's node is killed", Member, (_, leader, _) => KillAsync(leader, "--machine")),
        new("the leader's agent and guard are killed together", Member, (cluster, leader, _) =>
            Now(() => cluster[leader].SendSignal(Signal.Kill, agent: true, guard: true))),
        new("the leader's mysqld is frozen", None, (_, leader, _) => KillAsync(leader, "--mysqld", "--freeze")),
        new("the leader's agent is frozen", Member, (_, leader, _) => KillAsync(leader, "--agent", "--freeze")),
        new("the leader's node is frozen", Member, (_, leader, _) => KillAsync(leader, "--machine", "--freeze")),
        new("the leader's node is frozen, its guard too", Member, (cluster, leader, _) =>
            Now(() => cluster[leader].SendSignal(Signal.Stop, agent: true, mysqld: true, guard: true))),
        new("the leader's agent is frozen and its guard killed", Member, (cluster, leader, _) =>
            Now(() =>
            {
                cluster[leader].SendSignal(Signal.Stop, agent: true);
                cluster[leader].SendSignal(Signal.Kill, guard: true);
            })),
        new("the leader's mysqld is killed three times", None, async (cluster, leader, _) =>
        {
            for (var times = 0; times < 3; times++)
            {
                cluster[leader].SendSignal(Signal.Kill, mysqld: true);
                await Task.Delay(TimeSpan.FromSeconds(1.5));
            }
        }),
        new("a follower's mysqld is killed", None, (_, _, followers) => KillAsync(followers[0], "--mysqld")),
        new("a follower's agent is killed", Member, (_, _, followers) => KillAsync(followers[0], "--agent")),
        new("a follower's guard is killed", None, (_, _, followers) => KillAsync(followers[0], "--guard")),
        new("a follower's session proxy is killed", None, (_, _, followers) =>
            Now(() => FaultCluster.SignalProxy(followers[0], Signal.Kill))),
        new("a follower's session proxy is frozen", ExpectedAlarm.Sessions, (_, _, followers) =>
            Now(() => FaultCluster.SignalProxy(followers[0], Signal.Stop))),
        new("a follower's node is killed", Member, (_, _, followers) => KillAsync(followers[0], "--machine")),
        new("a follower's mysqld is frozen", None, (_, _, followers) => KillAsync(followers[0], "--mysqld", "--freeze")),
        new("a follower's agent is frozen", Member, (_, _, followers) => KillAsync(followers[0], "--agent", "--freeze")),
        new("a follower's node is frozen", Member, (_, _, followers) => KillAsync(followers[0], "--machine", "--freeze")),
        new("the mysqlds of the leader and a follower are killed together", None, (cluster, leader, followers) =>
            Now(() => Together([leader, followers[0]], n => cluster[n].SendSignal(Signal.Kill, mysqld: true)))),
        new("the leader's mysqld and a follower's agent are killed together", Member, (cluster, leader, followers) =>
            Now(() =>
            {
                cluster[leader].SendSignal(Signal.Kill, mysqld: true);
                cluster[followers[0]].SendSignal(Signal.Kill, agent: true);
            })),
        new("the leader's mysqld is killed while a follower's node is frozen", Member, async (cluster, leader, followers) =>
        {
            await KillAsync(followers[0], "--machine", "--freeze");
            cluster[leader].SendSignal(Signal.Kill, mysqld: true);
        }),
        new("the leader's node and a follower's mysqld are killed together", Member, (cluster, leader, followers) =>
            Now(() =>
            {
                cluster[leader].SendSignal(Signal.Kill, agent: true, mysqld: true, guard: true);
                cluster[followers[0]].SendSignal(Signal.Kill, mysqld: true);
            })),
        new("the mysqlds of both followers are killed together", None, (cluster, _, followers) =>
            Now(() => Together(followers, n => cluster[n].SendSignal(Signal.Kill, mysqld: true)))),
        new("the nodes of both followers are frozen", Outage, (_, _, followers) =>
            Task.WhenAll(followers.Select(f => KillAsync(f, "--machine", "--freeze")))) { NeedsRepair = true },
        new("all mysqlds are killed together", None, (cluster, leader, followers) =>
            Now(() => Together([leader, .. followers], n => cluster[n].SendSignal(Signal.Kill, mysqld: true)))),
        new("all agents are killed together", Outage, (cluster, leader, followers) =>
            Now(() => Together([leader, .. followers], n => cluster[n].SendSignal(Signal.Kill, agent: true)))) { NeedsRepair = true },
        new("all nodes are killed together", Outage, (cluster, leader, followers) =>
            Now(() => Together([leader, .. followers], n => cluster[n].SendSignal(Signal.Kill, agent: true, mysqld: true, guard: true))))
        { NeedsRepair = true },
        new("all nodes are frozen for two leases", Outage, async (cluster, leader, followers) =>
        {
            Together([leader, .. followers], n => cluster[n].SendSignal(Signal.Stop, agent: true, mysqld: true, guard: true));
            await Task.Delay(TwoLeases);
        }) { NeedsRepair = true },
        new("the agent of the leader restarts", None, (cluster, leader, _) => cluster.RestartAsync(leader)),
        new("the agent of a follower restarts", None, (cluster, _, followers) => cluster.RestartAsync(followers[0])),
        new("all agents restart together", None, (cluster, leader, followers) =>
            Task.WhenAll(followers.Append(leader).Select(cluster.RestartAsync))),
        new("a switchover", None, (_, _, followers) => SandboxProgram.RunAsync("switchover", Text(followers[0]))),
        new("the target of a switchover is killed in the middle of it", None, (_, _, followers) =>
            Task.WhenAll(SandboxProgram.TryAsync("switchover", Text(followers[0])), KillAsync(followers[0], "--mysqld"))),
        new("the leader is killed in the middle of a switchover", None, (_, leader, followers) =>
            Task.WhenAll(SandboxProgram.TryAsync("switchover", Text(followers[0])), KillAsync(leader, "--mysqld"))),
        new("the leader is killed, started, and killed again while it comes back", Member, async (cluster, leader, _) =>
        {
            await KillAsync(leader, "--machine");
            await cluster.StartAsync(leader);
            await KillAsync(leader, "--machine");
        }),
        new("the successor is killed as soon as it is chosen", None, async (cluster, leader, followers) =>
        {
            var epoch = await cluster[followers[0]].EpochAsync();
            cluster[leader].SendSignal(Signal.Kill, mysqld: true);
            var successor = await FaultCluster.SuccessorAsync(leader, epoch, within: 30);
            cluster[successor].SendSignal(Signal.Kill, mysqld: true);
        }),
        new("the successor's node is killed as soon as it is chosen, and the leader's is back",
            Member, async (cluster, leader, followers) =>
        {
            var epoch = await cluster[followers[0]].EpochAsync();
            cluster[leader].SendSignal(Signal.Kill, agent: true, mysqld: true, guard: true);
            var successor = await FaultCluster.SuccessorAsync(leader, epoch, within: 30);
            cluster[successor].SendSignal(Signal.Kill, agent: true, mysqld: true, guard: true);
            await cluster.StartAsync(leader);
        }),
        new("a follower is killed while it is made anew", Member, async (cluster, _, followers) =>
        {
            await SandboxProgram.RunAsync("reinit", Text(followers[0]), "--yes", "--no-wait");
            await FaultCluster.CloningAsync(followers[0]);
            cluster[followers[0]].SendSignal(Signal.Kill, agent: true, mysqld: true, guard: true);
        }),
        new("the leader is killed while a follower is made anew", None, async (cluster, leader, followers) =>
        {
            await SandboxProgram.RunAsync("reinit", Text(followers[0]), "--yes", "--no-wait");
            await FaultCluster.CloningAsync(followers[0]);
            cluster[leader].SendSignal(Signal.Kill, mysqld: true);
        }),
    ];

    private static Task KillAsync(int node, params string[] how) => SandboxProgram.RunAsync(["kill-node", Text(node), .. how]);

    private static Task Now(Action inject)
    {
        inject();
        return Task.CompletedTask;
    }

    private static void Together(IEnumerable<int> nodes, Action<int> inject) => _ = Parallel.ForEach(nodes, inject);

    private static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}
