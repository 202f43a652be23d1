using System.Diagnostics;
using System.Globalization;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.Acceptance;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Acceptance;

/// <summary>
/// A healthy cluster on a bad host: all cores are busy, packets are lost, and processes or nodes pause briefly in turn. With the preset
/// <c>balanced</c>, none of this may change the leader.
/// </summary>
[Collection(FaultCollection.Name)]
[Trait(Tier.Name, Tier.Script)]
public sealed class SoakTests(FaultCluster cluster, ITestOutputHelper output)
{
    private const string Minutes = "MYSQLHA_SOAK_MINUTES";
    private static readonly string? Log = Environment.GetEnvironmentVariable("MYSQLHA_SOAK_LOG");

    /// <summary>The timing preset of the soak test, or null if it does not run.</summary>
    internal static string? Timing { get; } = GetEnv(Minutes, "") is "" ? null : GetEnv("MYSQLHA_SOAK_TIMING", "balanced");

    public static bool IsRequested => Has.Partitions && Timing is not null;

    [Fact(Skip = "run tests/soak as root", SkipUnless = nameof(IsRequested))]
    public async Task Soak()
    {
        var minutes = double.Parse(GetEnv(Minutes, "10"), CultureInfo.InvariantCulture);
        var pause = TimeSpan.FromSeconds(double.Parse(GetEnv("MYSQLHA_SOAK_PAUSE", "1"), CultureInfo.InvariantCulture));
        var loss = int.Parse(GetEnv("MYSQLHA_SOAK_LOSS", "2"), CultureInfo.InvariantCulture);
        var random = new Random(int.Parse(GetEnv("MYSQLHA_SOAK_SEED", "1"), CultureInfo.InvariantCulture));
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var epoch = await cluster.EpochAsync(leader);
        await using var probe = await WritersProbe.StartAsync(cluster, leader);
        await cluster.Packets.LoseAsync(loss, clientsToo: true);
        var began = Stopwatch.GetTimestamp();
        var pauses = 0;
        var busy = Enumerable.Range(0, Environment.ProcessorCount)
            .Select(_ => Process.Start("/bin/sh", ["-c", "while :; do :; done"])).ToList();
        try
        {
            while (Stopwatch.GetElapsedTime(began).TotalMinutes < minutes)
            {
                await Task.Delay(random.Next(200, 3_000));
                var node = 1 + random.Next(SandboxCluster.Numbers.Count);
                var what = random.Next(3);
                var (agent, mysqld, guard) = (what != 1, what != 0, what == 2);
                cluster.SendSignal(node, Signal.Stop, agent, mysqld, guard);
                await Task.Delay(pause);
                cluster.SendSignal(node, Signal.Continue, agent, mysqld, guard);
                pauses++;
                await LogAsync($"{Stopwatch.GetElapsedTime(began).TotalSeconds,7:0.0} s  paused"
                    + $" {(what == 0 ? "agent" : what == 1 ? "mysqld" : "all")} of node {node}{(node == leader ? ", the leader" : "")};"
                    + $" {probe.Count} rows, longest gap {probe.LargestGap(began).TotalSeconds:0.00} s");
                if (probe.Leaders(began).Except([leader]).Any())
                {
                    break;
                }
            }
        }
        finally
        {
            foreach (var process in busy)
            {
                process.Kill();
                await process.WaitForExitAsync();
                process.Dispose();
            }
        }

        var led = probe.Leaders(began);
        await LogAsync($"{pauses} pauses of {pause.TotalSeconds} s, {loss} % of packets lost, timing {Timing}: {probe.Count} rows"
            + $" acknowledged by node {string.Join(", ", led)}; longest gap {probe.LargestGap(began).TotalSeconds:0.00} s");
        _ = await cluster.ReadyAsync(within: 90);
        var after = await cluster.EpochAsync(leader);
        await probe.EveryRowIsEverywhereAsync(cluster, within: 60);
        Assert.True(led is [var only] && only == leader, $"node {leader} led, and then acknowledged: {string.Join(", ", led)}");
        Assert.Equal(epoch, after);
    }

    private async Task LogAsync(string line)
    {
        output.WriteLine(line);
        if (Log is not null)
        {
            await File.AppendAllLinesAsync(Log, [line]);
        }
    }

    private static string GetEnv(string name, string otherwise) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : otherwise;
}
