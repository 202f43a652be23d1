using MySqlHa.Cloud;
using MySqlHa.Model;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Standbys;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Standby;

/// <summary>One side runs, but cannot reach the bucket.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
public sealed class CutOffRegionTests(MinioServer server) : IClassFixture<MinioServer>
{
    [Fact(Skip = RegionPair.NeedsMinio, SkipUnless = nameof(Has.Minio), SkipType = typeof(Has))]
    public async Task A_cut_raises_alarms_a_replaced_primary_writes_until_it_ends_and_only_force_promotes_during_it()
    {
        await using var pair = new RegionPair(server);
        await pair.StartAsync();

        await RaiseAlarmsAsync(pair);
        await ReplaceCutOffPrimaryAsync(pair);
        await PromoteWithoutBucketAsync(pair);
    }

    /// <summary>An idle primary raises no alarm, and a broken archive raises one on both sides.</summary>
    private static async Task RaiseAlarmsAsync(RegionPair pair)
    {
        Region[] both = [pair.Primary, pair.Standby];
        await UntilBothAsync("the primary is shown as idle", IsIdle);
        for (var end = DateTimeOffset.UtcNow + (StandbyStatus.Late * 1.3); DateTimeOffset.UtcNow < end; await Task.Delay(1000))
        {
            var views = await Task.WhenAll(both.Select(region => region.ViewAsync()));
            Assert.All(views, view => Assert.False(HasAlarm(view), view.Standby?.Problem));
        }

        foreach (var region in both)
        {
            pair.Cut(region);
            await UntilBothAsync("an alarm", view => HasAlarm(view) && view.Standby is { Standbys: [{ Idle: false }] });
            pair.Connect(region);
            await pair.UntilEqualAsync();
            await UntilBothAsync("the alarm ends", IsIdle);
        }

        Task UntilBothAsync(string what, Func<ClusterView, bool> condition) =>
            Task.WhenAll(both.Select(region => region.UntilViewAsync(what, condition)));
    }

    private static async Task ReplaceCutOffPrimaryAsync(RegionPair pair)
    {
        var former = pair.Primary;
        await using var writers = new ShopWriters(former);
        await writers.UntilMoreAsync(40);

        pair.Cut(former, silently: true);
        _ = await pair.PromoteAsync("--accept-data-loss");
        await AssertClosesOnConnectionAsync(pair, writers, cutOff: former);
    }

    private static async Task PromoteWithoutBucketAsync(RegionPair pair)
    {
        await pair.UntilEqualAsync();
        var next = pair.Standby;
        pair.Cut(next, silently: true);
        await using var writers = new ShopWriters(pair.Primary);

        await next.RefusesAsync("--force", "promote", "--accept-data-loss");
        await Shop.AssertReadOnlyAsync(next);
        _ = await pair.PromoteAsync("--accept-data-loss", "--force");
        await AssertClosesOnConnectionAsync(pair, writers, cutOff: next);
    }

    private static bool HasAlarm(ClusterView view) => CloudMetrics.Of(view).Any(metric => metric is { Key: "StandbyProblem", Value: > 0 });

    private static bool IsIdle(ClusterView view) => !HasAlarm(view) && view.Standby is { Standbys: [{ Idle: true }] };

    /// <param name="writers">The clients of the former primary.</param>
    private static async Task AssertClosesOnConnectionAsync(RegionPair pair, ShopWriters writers, Region cutOff)
    {
        await pair.Primary.DoAsync(Shop.Note($"promoted {Guid.NewGuid():N}"));
        await writers.UntilMoreAsync(40);
        Assert.All(writers.Writes, entry => Assert.Equal(WriteOutcome.Acknowledged, entry.Outcome));

        pair.Connect(cutOff);
        await pair.Standby.UntilRowAsync("SELECT @@global.read_only", "1", seconds: 60);
        var closedAt = DateTimeOffset.UtcNow;
        Assert.InRange(await Shop.AssertListsLostAsync(pair.Standby, pair.Primary), 40, int.MaxValue);
        await writers.StopAsync();
        Assert.DoesNotContain(writers.Acknowledged, entry => entry.SentAt > closedAt);
        await writers.AssertKeptAsync(pair.Standby);

        await pair.RejoinAsync();
        await pair.UntilEqualAsync();
    }
}
