using System.Diagnostics;
using System.Globalization;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Faults;

/// <summary>
/// A cluster with the LAN lease keeps its leader under write load while packets are lost between all nodes, in both directions.
/// </summary>
[Collection(LossyCollection.Name)]
[Trait(Lane.Name, Lane.Alone)]
public sealed class LossyNetworkTests(ShortLeaseCluster cluster, ITestOutputHelper output) : IAsyncLifetime
{
    private readonly PacketRules _packets = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => new(Has.Partitions ? _packets.ClearAsync() : Task.CompletedTask);

    [Fact(Skip = "needs root and nft", SkipUnless = nameof(Has.Partitions), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public Task Ten_percent_packet_loss_changes_no_leader() => LoseAsync(10, Scale.Minutes(nightly: 1, soak: 30), written: 0.9);

    [Fact(Skip = "needs root and nft", SkipUnless = nameof(Has.Partitions), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public Task Most_writes_succeed_at_25_percent_loss() =>
        LoseAsync(25, Scale.Minutes(nightly: 1, soak: 10), written: 0.5, mayChange: true);

    /// <param name="written">The minimum share of seconds in which a row must be acknowledged.</param>
    private async Task LoseAsync(int percent, TimeSpan duration, double written, bool mayChange = false)
    {
        var leader = (await cluster.ReadyAsync(within: 90)).LeaderNumber;
        var (epoch, killed) = (await cluster[leader].EpochAsync(), new KilledServers());
        await using var probe = await WritersProbe.StartAsync(cluster, leader);
        var (began, busy, seconds) = (Stopwatch.GetTimestamp(), 0, 0);
        await _packets.LoseAsync(percent, clientsToo: false);
        var sampling = SampleAsync();
        await (mayChange ? sampling : StackAlarms.OfSandbox.QuietDuringAsync(sampling));

        var led = probe.Leaders(began);
        var gap = probe.LargestGap(began);
        await _packets.ClearAsync();
        _ = await cluster.ReadyAsync(within: 90);
        var epochs = await cluster[leader].EpochAsync() - epoch;
        var summary = string.Create(
            CultureInfo.InvariantCulture,
            $"{percent} % lost for {duration.TotalMinutes} minutes: {epochs} changes of leader, led by"
                + $" {string.Join(", ", led)}; writes in {busy} of {seconds} s, longest gap {gap.TotalSeconds:0.0} s");
        output.WriteLine(summary);
        await probe.EveryRowIsEverywhereAsync(cluster, within: 60);
        Assert.True(busy >= seconds * written, summary);
        Assert.True(mayChange || epochs == 0, summary);
        Repository.None(killed.Needless());
        await StackAlarms.OfSandbox.AllEndAsync();

        async Task SampleAsync()
        {
            for (var last = began; Stopwatch.GetElapsedTime(began) < duration; seconds++)
            {
                await Task.Delay(TimeSpan.FromSeconds(1)); // one sample per second
                var now = Stopwatch.GetTimestamp();
                busy += probe.Between(last, now) > 0 ? 1 : 0;
                last = now;
            }
        }
    }
}

/// <summary>Runs alone, because a short lease is unreliable on a machine shared by many tests.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class LossyCollection : ICollectionFixture<ShortLeaseCluster>
{
    public const string Name = "cluster in a lossy network";
}

/// <summary>The sandbox's cluster with the timing of a local network.</summary>
public sealed class ShortLeaseCluster : SandboxCluster
{
    protected override string Timing => "lan";
}
