using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Fixtures.Standbys;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Standby;

/// <summary>Two single nodes lose their regions in turn.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
public sealed class LostRegionTests(MinioServer server, ITestOutputHelper output) : IClassFixture<MinioServer>
{
    private static readonly int Losses = Scale.Of(nightly: 3, soak: 10);

    [Fact(Skip = RegionPair.NeedsMinio, SkipUnless = nameof(Has.Minio), SkipType = typeof(Has))]
    public async Task The_standby_has_exactly_the_commits_up_to_the_named_moment_and_the_returning_side_keeps_the_rest()
    {
        await using var pair = new RegionPair(server);
        await pair.StartAsync();
        for (var loss = 1; loss <= Losses; loss++)
        {
            var firstCommit = await LoseAndReturnAsync(pair, loss);
            var beforeRejoin = await pair.Standby.NumbersAsync(Shop.Entries);
            await pair.RejoinAsync();
            await pair.UntilEqualAsync();

            // The new primary's data is from its first copy, from a rejoin, and from many of them.
            if (loss is 1 or 2 || loss == Losses)
            {
                await AssertRestoresAsync(pair, pair.Primary, firstCommit, await pair.Primary.NumbersAsync(Shop.Entries));
                Assert.Equal(["1"], await pair.Third.ReadAsync(Shop.CountOf($"first {loss}")));
                _ = await pair.Third.RunAsync("down");
            }

            // The rejoin has removed the lost commits from the server, but not from its backups.
            if (loss == 1)
            {
                await AssertRestoresAsync(pair, pair.Standby, firstCommit, beforeRejoin);
                _ = await pair.Third.RunAsync("down");
            }
        }
    }

    private static async Task AssertRestoresAsync(RegionPair pair, Region region, DateTimeOffset moment, HashSet<long> entries)
    {
        await pair.RestoreAsync(region, moment);
        await pair.Third.UntilWholeAsync();
        await pair.Third.UntilRowAsync("SELECT 1", "1");
        Assert.Equal(entries, await pair.Third.NumbersAsync(Shop.Entries));
    }

    /// <summary>Returns a moment just after the new primary's first commit.</summary>
    private async Task<DateTimeOffset> LoseAndReturnAsync(RegionPair pair, int loss)
    {
        var lost = pair.Primary;
        await using var writers = new ShopWriters(lost, count: 5);
        await writers.UntilMoreAsync(300);
        await Task.Delay(loss * 100); // each loss hits another part of the archiver's cycle
        if (loss % 3 == 1)
        {
            pair.Cut(lost, silently: true);
            await writers.UntilMoreAsync(50);
        }

        await lost.LoseAsync();
        var lostAt = DateTimeOffset.UtcNow;
        if (loss == 1)
        {
            await pair.Standby.RefusesAsync("--accept-data-loss", "promote", "--yes");
            await Shop.AssertReadOnlyAsync(pair.Standby);
        }

        var until = (DateTimeOffset)(await pair.PromoteAsync("--accept-data-loss"))["until"]!;
        await pair.Primary.DoAsync(Shop.Note($"first {loss}"));
        var firstCommit = DateTimeOffset.UtcNow;
        var found = await pair.Primary.NumbersAsync(Shop.Entries);
        Assert.InRange(until, writers.Acknowledged.First().EndedAt, lostAt);
        Assert.DoesNotContain(writers.Acknowledged, entry => entry.EndedAt < until && !found.Contains(entry.Id));
        Assert.DoesNotContain(writers.Writes, entry => entry.SentAt > until && found.Contains(entry.Id));

        pair.Connect(lost);
        await lost.StartAsync();
        var rest = await Shop.AssertListsLostAsync(lost, pair.Primary);
        await writers.StopAsync();
        Assert.DoesNotContain(writers.Acknowledged, entry => entry.SentAt > lostAt);
        await writers.AssertKeptAsync(lost);
        Assert.Equal(found, await pair.Primary.NumbersAsync(Shop.Entries));
        output.WriteLine($"loss {loss}: the standby lacks {rest} commits of the last {(lostAt - until).TotalSeconds:0.00} s");
        return firstCommit;
    }
}
