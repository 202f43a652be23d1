using System.Diagnostics;
using System.Globalization;
using MySqlHa.Tests.Fixtures.Acceptance;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Acceptance;

/// <summary>
/// Injects every fault of the matrix into real nodes under write load. Service must resume without an operator, the cluster must be healthy
/// after the repair, and <see cref="RowCheck"/> must find no violation.
/// </summary>
[Collection(FaultCollection.Name)]
public sealed class InjectedFaultTests(FaultCluster cluster, ITestOutputHelper output)
{
    /// <summary>The duration of tests/storm. If it is empty, the test is skipped.</summary>
    private const string Minutes = "MYSQLHA_STORM_MINUTES";

    public static TheoryData<string> Names => [.. InjectedFault.All.Where(b => b.SkipReason is null).Select(b => b.Name)];

    public static bool CanInjectAll => InjectedFault.All.All(fault => fault.SkipReason is null);

    public static bool IsRequested => Environment.GetEnvironmentVariable(Minutes) is { Length: > 0 };

    [Theory]
    [MemberData(nameof(Names))]
    [Trait(Tier.Name, Tier.Nightly)]
    public Task A_fault_is_survived(string name) => SurviveAsync([InjectedFault.All.Single(b => b.Name == name)], new Random(1));

    /// <summary>Reported as skipped, with the reasons, if this machine cannot run part of the matrix.</summary>
    [Fact(Skip = "some faults need root, nft, cgroup v1 or a C compiler", SkipUnless = nameof(CanInjectAll))]
    [Trait(Tier.Name, Tier.Nightly)]
    public void Every_fault_can_be_injected_here() => Assert.True(InjectedFault.All.Count >= 80);

    /// <summary>Repeatedly injects one to three faults, together or in quick succession.</summary>
    [Fact(Skip = "run tests/storm", SkipUnless = nameof(IsRequested))]
    [Trait(Tier.Name, Tier.Script)]
    public async Task Storm()
    {
        var minutes = double.Parse(Environment.GetEnvironmentVariable(Minutes)!, CultureInfo.InvariantCulture);
        var seed = int.Parse(Environment.GetEnvironmentVariable("MYSQLHA_STORM_SEED") ?? "1", CultureInfo.InvariantCulture);
        var random = new Random(seed);
        var supported = InjectedFault.All.Where(b => b.SkipReason is null).ToList();
        var began = Stopwatch.GetTimestamp();
        for (var round = 1; Stopwatch.GetElapsedTime(began).TotalMinutes < minutes; round++)
        {
            var faults = Enumerable.Range(0, 1 + random.Next(3)).Select(_ => supported[random.Next(supported.Count)]).ToList();
            var line = $"{Stopwatch.GetElapsedTime(began).TotalSeconds,7:0.0} s  round {round}: {string.Join("; ", faults)}";
            output.WriteLine(line);
            await File.AppendAllLinesAsync(Environment.GetEnvironmentVariable("MYSQLHA_STORM_LOG")!, [line]);
            await SurviveAsync(faults, random);
        }
    }

    private async Task SurviveAsync(IReadOnlyList<InjectedFault> faults, Random random)
    {
        var leader = (await cluster.ReadyAsync()).LeaderNumber;
        var epoch = await cluster.EpochAsync(leader);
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
            catch (Exception) when (!first)
            {
                output.WriteLine($"  refused: {fault}");
            }

            first = false;
        }

        var injected = Stopwatch.GetTimestamp();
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
                Assert.Equal(epoch, await cluster.EpochAsync(leader));
            }

            if (fault.Unfit >= 0)
            {
                Assert.DoesNotContain(firstFollowers[fault.Unfit], probe.Leaders(began));
            }
        }

        // On two busy cores, the writers may add rows as fast as a lagging follower applies them.
        probe.Slow(TimeSpan.FromMilliseconds(40));
        var repaired = Stopwatch.GetTimestamp();
        _ = await cluster.ReadyAsync(within: 90);
        await probe.ProgressAsync(repaired, within: 20);
        await probe.EveryRowIsEverywhereAsync(cluster, within: 60);
        Assert.True(probe.Count > 0);
    }
}
