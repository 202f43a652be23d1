using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Configuration;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using Xunit;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>A fault of the leader, and its repair.</summary>
/// <param name="Repair">Null if the node recovers by itself.</param>
internal sealed record Fault(
    string Name, Func<BenchmarkedCluster, int, Task> Inject, Func<BenchmarkedCluster, int, Task>? Repair = null)
{
    // Each writer's pause while the old leader rejoins. On one machine, writers at full speed would leave it no capacity to catch up.
    private static readonly TimeSpan RejoinPause = TimeSpan.FromMilliseconds(100);

    public static Fault MysqldKilled { get; } = new("mysqld killed", (cluster, leader) => cluster.KillMysqldAsync(leader)) { Times = 3 };

    public static Fault NodeKilled { get; } = new(
        "node killed",
        (cluster, leader) => cluster.KillNodeAsync(leader),
        (cluster, leader) =>
        {
            cluster.StartNode(leader);
            return Task.CompletedTask;
        });

    public static Fault NodeCut { get; } = new(
        "node cut off",
        (cluster, leader) => cluster.CutAsync(leader),
        (cluster, leader) => cluster.HealAsync(leader));

    public static Fault Switchover { get; } = new(
        "switchover", (cluster, leader) => cluster.SwitchoverAsync(leader, (leader % cluster.Nodes.Count) + 1))
    { Times = 6, Planned = true };

    /// <summary>A switchover with writers that keep a connection to every node.</summary>
    public static Fault StandingSwitchover { get; } = Switchover with { Name = "switchover, standing connections", Standing = true };

    /// <summary>
    /// Kills mysqld under a load that followers cannot keep up with. The next leader must first apply its backlog, which may take longer
    /// than the old leader's restart.
    /// </summary>
    public static Fault MysqldKilledWithLag { get; } =
        MysqldKilled with { Name = "mysqld killed, followers behind", HasLag = true, Timeout = 2, Longest = 300, Times = 1 };

    /// <summary>The faults that are measured both directly and through port 6450.</summary>
    public static IReadOnlyList<Fault> All { get; } = [MysqldKilled, NodeKilled, NodeCut, Switchover];

    /// <summary>The writers use port 6450 of one node.</summary>
    private bool Proxied { get; init; }

    private bool Planned { get; init; }

    private bool Standing { get; init; }

    /// <summary>Followers are made to lag before the fault.</summary>
    private bool HasLag { get; init; }

    /// <summary>
    /// The writers' timeout in seconds. A cut-off node never replies, and waiting for it should not count as failover time. The value is
    /// far above any normal reply or login.
    /// </summary>
    private double Timeout { get; init; } = 0.25;

    /// <summary>The time limit of each phase, in seconds.</summary>
    private double Longest { get; init; } = 90;

    /// <summary>Repetitions per run. Other activity on the machine adds noise to events that take only milliseconds.</summary>
    private int Times { get; init; } = 1;

    /// <summary>
    /// Injects the fault into the leader under four writers, and returns:
    /// gap: the longest time without an acknowledged write until another node acknowledges.
    /// return: the time from the repair (or the fault, if it needs none) until the old leader is a healthy follower, at forty writes per
    /// second.
    /// stall: the longest time without an acknowledged write during the return.
    /// lost: acknowledged rows that the new leader lacks.
    /// errors: statements since the fault that were refused or got no reply.
    /// lag (only with forced lag): the best follower's lag in seconds at the time of the fault.
    /// </summary>
    public async Task<IReadOnlyList<(string Kind, double Value)>> MeasureAsync(BenchmarkedCluster cluster)
    {
        var all = new List<(string Kind, double Value)>();
        for (var time = 0; time < Times; time++)
        {
            all.AddRange(await MeasureOnceAsync(cluster));
        }

        return all;
    }

    /// <summary>The proxy holds statements, so the writers need no timeout of their own.</summary>
    public Fault ThroughProxy() => this with { Proxied = true, Timeout = 30, Times = Math.Max(Times, 3) };

    private static Task<DbConnection> ConnectToProxyAsync(BenchmarkedCluster cluster, int node, double within) =>
        ((AgentCluster)cluster).ConnectAsync(node, ProxySettings.SessionsPort, within);

    private static async Task<int> LeaderBehindProxyAsync(BenchmarkedCluster cluster, int node)
    {
        await using var connection = await ConnectToProxyAsync(cluster, node, within: 30);
        return await cluster.NodeOfAsync(connection);
    }

    private async Task<IReadOnlyList<(string Kind, double Value)>> MeasureOnceAsync(BenchmarkedCluster cluster)
    {
        var leader = await cluster.ReadyAsync(within: 60);
        // Switchovers go round the nodes, so node 1 is the old leader, the new one, and neither. A fault spares the proxy's node.
        var entry = Planned ? 1 : (leader % cluster.Nodes.Count) + 1;
        await using var probe = Proxied
            ? await WritersProbe.StartAsync((node, within) => ConnectToProxyAsync(cluster, node, within), [entry], entry, timeout: Timeout)
            : await WritersProbe.StartAsync(cluster.ConnectAsync, cluster.Nodes, leader, standing: Standing, timeout: Timeout);
        // Let the service reach a steady state. The random part keeps the fault from coinciding with periodic work in every run, or in
        // none.
        await Task.Delay(Planned ? Random.Shared.Next(1500, 2500) : 1000);
        await using var load = HasLag ? await SerialLoad.StartAsync(cluster, leader) : null;
        var lag = load is null ? 0 : await load.UntilBehindAsync(probe, cluster.Nodes.Where(n => n != leader));
        var injected = Stopwatch.GetTimestamp();
        await Inject(cluster, leader);
        if (HasLag || Proxied)
        {
            // Any node may lead next, and a proxy hides which. Replies from before the fault do not count.
            await probe.ProgressAsync(Stopwatch.GetTimestamp(), Longest);
        }
        else
        {
            await probe.ProgressAsync(injected, Longest, notBy: leader);
        }

        var over = Stopwatch.GetTimestamp();
        var gap = probe.LargestGap(injected);
        probe.Slow(RejoinPause);
        var next = Proxied ? await LeaderBehindProxyAsync(cluster, entry) : probe.Writable;
        var repaired = injected;
        if (Repair is not null)
        {
            repaired = Stopwatch.GetTimestamp();
            await Repair(cluster, leader);
        }

        await BenchmarkedCluster.UntilAsync(
            "the old leader is back in order",
            Longest,
            async () => next == leader ? await cluster.FindLeaderAsync() == leader : await cluster.FollowsAsync(leader, next));
        var back = Stopwatch.GetElapsedTime(repaired);
        var stall = probe.LargestGap(over);
        await probe.StopAsync();
        if (HasLag)
        {
            // The next measurement and the next cluster start need followers that have all rows.
            await BenchmarkedCluster.UntilAsync("the followers have caught up", Longest, async () =>
                (await Task.WhenAll(cluster.Nodes.Select(probe.LagAsync))).Max() == 0);
        }

        Assert.False(Planned && next == leader, "the same node leads after the switchover; measure on a quieter machine");
        (string, double)[] more = HasLag ? [("lag", lag)] : [];
        return
        [
            ("gap", gap.TotalSeconds), ("return", back.TotalSeconds), ("stall", stall.TotalSeconds), ("lost", await probe.LostAsync(next)),
            ("errors", probe.Refused(injected) + probe.Unanswered(injected)), .. more,
        ];
    }
}
