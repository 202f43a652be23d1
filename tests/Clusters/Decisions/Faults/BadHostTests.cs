using System.Diagnostics;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Faults;

/// <summary>
/// A healthy cluster on a bad host: all cores are busy, packets are lost, and processes or nodes pause briefly in turn. With the preset
/// <c>balanced</c>, none of this may change the leader or raise an alarm.
/// </summary>
[Collection(FaultCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
[Trait(Lane.Name, Lane.Alone)]
public sealed class BadHostTests(FaultCluster cluster, ITestOutputHelper output)
{
    private const int LossPercent = 2;
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    [Fact(Skip = "needs root and nft", SkipUnless = nameof(Has.Partitions), SkipType = typeof(Has))]
    public async Task Busy_cores_lost_packets_and_short_pauses_change_no_leader()
    {
        output.WriteLine($"TEST_SEED={Scale.Seed}");
        var random = new Random(Scale.Seed);
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var epoch = await cluster[leader].EpochAsync();
        await using var probe = await WritersProbe.StartAsync(cluster, leader);
        await cluster.Packets.LoseAsync(LossPercent, clientsToo: true);
        var began = Stopwatch.GetTimestamp();
        var pauses = 0;
        await StackAlarms.OfSandbox.QuietDuringAsync(PauseInTurnAsync());

        async Task PauseInTurnAsync()
        {
            using var load = BusyMachine.Spinning(processesPerCore: 1);
            while (Stopwatch.GetElapsedTime(began) < Scale.Minutes(nightly: 1, soak: 60))
            {
                await Task.Delay(random.Next(200, 3_000));
                var node = 1 + random.Next(SandboxCluster.Numbers.Count);
                var what = random.Next(3);
                var (agent, mysqld, guard) = (what != 1, what != 0, what == 2);
                cluster[node].SendSignal(Signal.Stop, agent, mysqld, guard);
                await Task.Delay(Pause);
                cluster[node].SendSignal(Signal.Continue, agent, mysqld, guard);
                pauses++;
                output.WriteLine($"{Stopwatch.GetElapsedTime(began).TotalSeconds,7:0.0} s  paused"
                    + $" {(what == 0 ? "agent" : what == 1 ? "mysqld" : "all")} of node {node}{(node == leader ? ", the leader" : "")};"
                    + $" {probe.Count} rows, longest gap {probe.LargestGap(began).TotalSeconds:0.00} s");
                if (probe.Leaders(began).Except([leader]).Any())
                {
                    break;
                }
            }
        }

        var led = probe.Leaders(began);
        output.WriteLine($"{pauses} pauses of {Pause.TotalSeconds} s, {LossPercent} % of packets lost: {probe.Count} rows"
            + $" acknowledged by node {string.Join(", ", led)}; longest gap {probe.LargestGap(began).TotalSeconds:0.00} s");
        _ = await cluster.ReadyAsync(within: 90);
        var after = await cluster[leader].EpochAsync();
        await probe.EveryRowIsEverywhereAsync(cluster, within: 60);
        Assert.True(led is [var only] && only == leader, $"node {leader} led, and then acknowledged: {string.Join(", ", led)}");
        Assert.Equal(epoch, after);
    }
}
