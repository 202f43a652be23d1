using System.ComponentModel;
using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Faults;

/// <summary>
/// Injects every fault of the matrix into real nodes under write load. Service must resume without an operator, the cluster must be healthy
/// after the repair, and <see cref="RowCheck"/> must find no violation. The fault's alarm must hold until the repair, and none after it.
/// </summary>
[Collection(FaultCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class InjectedFaultTests(FaultCluster cluster, ITestOutputHelper output)
{
    public static TheoryData<string> Names => [.. InjectedFault.All.Select(fault => fault.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public Task A_fault_is_survived(string name) => SurviveAsync([InjectedFault.OrSkip(name)], new Random(1));

    /// <summary>Repeatedly injects one to three faults, together or in quick succession.</summary>
    [Fact]
    public async Task A_storm_of_random_faults_is_survived()
    {
        output.WriteLine($"TEST_SEED={Scale.Seed}");
        var random = new Random(Scale.Seed);
        var supported = InjectedFault.All.Where(b => b.SkipReason is null).ToList();
        var clock = Stopwatch.StartNew();
        for (var round = 1; clock.Elapsed < Scale.Minutes(nightly: 2, soak: 60); round++)
        {
            var faults = Enumerable.Range(0, 1 + random.Next(3)).Select(_ => supported[random.Next(supported.Count)]).ToList();
            output.WriteLine($"{clock.Elapsed.TotalSeconds,7:0.0} s  round {round}: {string.Join("; ", faults)}");
            await SurviveAsync(faults, random);
        }
    }

    /// <summary>
    /// What an earlier fault can put in the way of the next: a command that is refused, a node or a disk that does not answer, or a
    /// reaction that does not come. A failed assertion is none of these.
    /// </summary>
    private static bool IsObstacle(Exception e) => e is InvalidOperationException or TimeoutException or TaskCanceledException
        or DbException or HttpRequestException or IOException or Win32Exception;

    private async Task SurviveAsync(IReadOnlyList<InjectedFault> faults, Random random)
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var epoch = await cluster[leader].EpochAsync();
        await using var probe = await WritersProbe.StartAsync(cluster, leader);
        var first = true;
        var began = Stopwatch.GetTimestamp();
        int[] firstFollowers = [];
        foreach (var fault in faults)
        {
            if (!first)
            {
                await Task.Delay(random.Next(0, 3_000)); // spaces the faults out; waits for no condition
            }

            // Later faults target the current leader, if it is known. A fault whose target is already dead is refused.
            var now = first ? leader : (await cluster.StatusAsync()).LeaderNumber is > 0 and var known ? known : leader;
            var followers = SandboxCluster.Numbers.Where(n => n != now).OrderBy(_ => random.Next()).ToArray();
            firstFollowers = first ? followers : firstFollowers;
            try
            {
                await fault.Inject(cluster, now, followers);
            }
            catch (Exception e) when (!first && IsObstacle(e))
            {
                output.WriteLine($"  refused: {fault}: {e.Message}");
            }

            first = false;
        }

        var injected = Stopwatch.GetTimestamp();
        probe.ScaleDown();
        if (faults is [{ NeedsRepair: false }])
        {
            // Writes must succeed without an operator, even after the lease of a frozen or silent leader has expired.
            await probe.ProgressAsync(injected + (4 * Stopwatch.Frequency), within: 40);
            output.WriteLine($"longest gap {probe.LargestGap(began).TotalSeconds:0.00} s");
            await AssertLeadersAsync(faults[0]);
        }

        async Task AssertLeadersAsync(InjectedFault fault)
        {
            if (fault.Harmless)
            {
                Assert.Equal([leader], probe.Leaders(began));
                Assert.Equal(epoch, await cluster[leader].EpochAsync());
            }

            if (fault.Unfit >= 0)
            {
                Assert.DoesNotContain(firstFollowers[fault.Unfit], probe.Leaders(began));
            }
        }

        // On two busy cores, the writers may add rows as fast as a lagging follower applies them.
        probe.Slow(TimeSpan.FromMilliseconds(40));
        if (faults is [var only])
        {
            cluster.DelayEachSyncOfSlowDisks();
            await only.Alarm.CheckAsync();
        }

        var repaired = Stopwatch.GetTimestamp();
        _ = await cluster.ReadyAsync(within: 90);
        await probe.ProgressAsync(repaired, within: 20);
        await probe.EveryRowIsEverywhereAsync(cluster, within: 60);
        Assert.True(probe.Count > 0);
        await StackAlarms.OfSandbox.AllEndAsync();
    }
}
