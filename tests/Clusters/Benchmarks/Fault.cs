using System.Diagnostics;
using MySqlHa.Tests.Clusters.Acceptance;

namespace MySqlHa.Tests.Clusters.Benchmarks;

/// <summary>What a leader is struck by, and how its node is given back.</summary>
/// <param name="Mend">Null: nothing is to be done, the node comes back from the blow itself.</param>
internal sealed record Fault(
    string Name, Func<BenchmarkedCluster, int, Task> Strike, Func<BenchmarkedCluster, int, Task>? Mend = null)
{
    // Of each writer while the old leader returns: on one machine three nodes and writers at full speed leave nothing to catch up with.
    private static readonly TimeSpan Slowly = TimeSpan.FromMilliseconds(100);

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
    { Times = 5, Planned = true };

    /// <summary>The same, for writers that keep a connection to every node.</summary>
    public static Fault StandingSwitchover { get; } = Switchover with { Name = "switchover, standing connections", Standing = true };

    /// <summary>The same, for writers that know one address only: a proxy's.</summary>
    public static Fault ProxiedSwitchover { get; } = Switchover with { Name = "switchover, through one port", Proxied = true };

    /// <summary>
    /// The same under a load that followers cannot keep up with. The next leader first applies what it received, so it may take long, and
    /// the old one may be back sooner.
    /// </summary>
    public static Fault MysqldKilledWithLag { get; } =
        MysqldKilled with { Name = "mysqld killed, followers behind", HasLag = true, Timeout = 2, Longest = 300, Times = 1 };

    /// <summary>All that are measured with followers that keep up.</summary>
    public static IReadOnlyList<Fault> All { get; } =
        [MysqldKilled, NodeKilled, NodeCut, Switchover, StandingSwitchover, ProxiedSwitchover];

    /// <summary>Only a cluster that has proxies can be struck by it.</summary>
    public bool Proxied { get; init; }

    /// <summary>Its pause is so short that ordinary pauses matter, so <see cref="Pauses"/> are measured too.</summary>
    public bool Planned { get; init; }

    private bool Standing { get; init; }

    /// <summary>Followers are made to lag before it.</summary>
    private bool HasLag { get; init; }

    /// <summary>
    /// Seconds: of a cut-off node nothing comes, and what writers wait for it in vain is no part of a failover. Far above what any answer
    /// or login takes otherwise.
    /// </summary>
    private double Timeout { get; init; } = 0.25;

    /// <summary>Seconds within which each part of it has to be over.</summary>
    private double Longest { get; init; } = 90;

    /// <summary>How often a run measures it: what is over in milliseconds is scattered by whatever else the machine does.</summary>
    private int Times { get; init; } = 1;

    /// <summary>
    /// Strikes the leader under four writers. gap: the longest time without an acknowledged write until another node acknowledges.
    /// return: until the old leader follows in good order, from when its node was given back (from the blow, where nothing is to be done),
    /// with forty writes a second meanwhile. stall: the longest time without an acknowledged write in that time. lost: acknowledged rows
    /// that the new leader does not have. Of writers through one port also: statements that were refused and that ended without an answer
    /// since the blow, and the seconds that a login of the same client takes when nothing else goes on. lag: seconds that the best follower
    /// was behind when the leader was struck, where it was made to be.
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

    private static async Task<double> LoginAsync(BenchmarkedCluster cluster)
    {
        var times = new List<double>();
        for (var time = 0; time < 9; time++)
        {
            var began = Stopwatch.GetTimestamp();
            await using var connection = await cluster.ConnectThroughAsync(cluster.Nodes[0], within: 5);
            times.Add(Stopwatch.GetElapsedTime(began).TotalSeconds);
        }

        return times.Order().ElementAt(times.Count / 2);
    }

    private async Task<IReadOnlyList<(string Kind, double Value)>> MeasureOnceAsync(BenchmarkedCluster cluster)
    {
        var leader = await cluster.ReadyAsync(within: 60);
        await using var probe = Proxied
            ? await WritersProbe.StartAsync(
                cluster.ConnectThroughAsync, [cluster.Nodes[0]], cluster.Nodes[0], whose: cluster.WhoseAsync, timeout: Timeout)
            : await WritersProbe.StartAsync(cluster.ConnectAsync, cluster.Nodes, leader, standing: Standing, timeout: Timeout);
        // As steady as a service that nobody touches. The random part keeps the event from meeting periodic work in every run, or in none.
        await Task.Delay(Planned ? Random.Shared.Next(1500, 2500) : 1000);
        await using var load = HasLag ? await SerialLoad.StartAsync(cluster, leader) : null;
        var lag = load is null ? 0 : await load.UntilBehindAsync(probe, cluster.Nodes.Where(n => n != leader));
        var struck = Stopwatch.GetTimestamp();
        await Strike(cluster, leader);
        if (HasLag)
        {
            // Whichever node it is. What was answered before the end of mysqld does not count.
            await probe.ProgressAsync(Stopwatch.GetTimestamp(), Longest);
        }
        else
        {
            await probe.ProgressAsync(struck, Longest, notBy: leader);
        }

        var over = Stopwatch.GetTimestamp();
        var gap = probe.LargestGap(struck);
        probe.Slow(Slowly);
        var next = probe.Writable;
        var given = struck;
        if (Mend is not null)
        {
            given = Stopwatch.GetTimestamp();
            await Mend(cluster, leader);
        }

        await BenchmarkedCluster.UntilAsync(
            "the old leader is back in order",
            Longest,
            async () => next == leader ? await cluster.WholeAsync() == leader : await cluster.FollowsAsync(leader, next));
        var back = Stopwatch.GetElapsedTime(given);
        var stall = probe.LargestGap(over);
        await probe.StopAsync();
        if (HasLag)
        {
            // What is measured next, and the next start of the cluster, begin with followers that have all rows.
            await BenchmarkedCluster.UntilAsync("the followers have caught up", Longest, async () =>
                (await Task.WhenAll(cluster.Nodes.Select(probe.LagAsync))).Max() == 0);
        }

        (string, double)[] more = HasLag ? [("lag", lag)] : !Proxied ? [] :
        [
            ("refused", probe.Refused(struck)), ("unanswered", probe.Unanswered(struck)), ("login", await LoginAsync(cluster)),
        ];
        return
        [
            ("gap", gap.TotalSeconds), ("return", back.TotalSeconds), ("stall", stall.TotalSeconds), ("lost", await probe.LostAsync(next)),
            .. more, .. Planned ? new Pauses(probe.Acknowledgements).Of(leader, struck, over) : [],
        ];
    }
}
