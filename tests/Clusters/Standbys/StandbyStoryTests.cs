using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Acceptance;
using MySqlHa.Tests.Fixtures.Standbys;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Standbys;

/// <summary>A single node and a standby of three nodes, around one folder.</summary>
[Trait(Tier.Name, Tier.Full)]
[Collection(AgentCollection.Name)]
public sealed class StandbyStoryTests
{
    private static readonly ClientAccount Early = new("early", "Before-the-copy-1");
    private static readonly ClientAccount Late = new("late", "After-the-copy-2");

    [Fact]
    public async Task A_standby_follows_is_promoted_and_gets_its_lost_primary_as_a_standby()
    {
        await using var pair = new RegionPair();
        await pair.StartPrimaryAsync(nodes: 1);
        await CreateAsync(pair.Primary, Early);
        await pair.StartStandbyAsync(pair.Standby, nodes: 3);

        await FollowAsync(pair);
        await FailOverAndProveAsync(pair);
        await PromoteAsPlannedAsync(pair);
        await PromoteAsPlannedAsync(pair);
        await LoseAndRejoinAsync(pair);
    }

    private static Task CreateAsync(Region region, ClientAccount account) =>
        region.DoAsync($"CREATE USER {account.User} IDENTIFIED BY '{account.Password}'; GRANT SELECT ON shop.* TO {account.User}");

    private static async Task FollowAsync(RegionPair pair)
    {
        await CreateAsync(pair.Primary, Late);
        await pair.Primary.DoAsync(
            "CREATE DATABASE clock; CREATE TABLE clock.ticks (id SERIAL PRIMARY KEY, address VARCHAR(40));"
            + " CREATE EVENT clock.tick ON SCHEDULE EVERY 1 SECOND DO INSERT clock.ticks (address) VALUES (@@bind_address)");
        await pair.Primary.DoAsync(Shop.Ddl(0));
        await pair.UntilEqualAsync();

        foreach (var account in new[] { Early, Late, pair.Primary.Account })
        {
            Assert.Equal(["1"], await pair.Standby.ReadAsync(Shop.CountOf("ddl 0"), account: account));
        }

        await Shop.AssertReadOnlyAsync(pair.Standby);
        await Shop.AssertReadOnlyAsync(pair.Standby, Region.LeaderPort);
        await Shop.AssertReadOnlyAsync(pair.Standby, port: 6450);
    }

    private static async Task FailOverAndProveAsync(RegionPair pair)
    {
        await using var writers = new ShopWriters(pair.Primary, withDdl: true);
        await writers.UntilMoreAsync(20);
        await pair.Standby.FailOverAsync();
        await writers.StopAsync();
        await pair.UntilEqualAsync();
        await writers.AssertKeptAsync(pair.Standby);
        await AssertOnlyPrimaryTicksAsync(pair);

        _ = await pair.Standby.RunAsync("backup", "verify", "--wait", "--queue");
        await pair.Primary.UntilViewAsync("it shows the proof", view => view.Standby is { Standbys: [{ EqualAt: not null }] });
    }

    private static async Task PromoteAsPlannedAsync(RegionPair pair)
    {
        var origin = await pair.Primary.ReadAsync(Shop.Origin);
        await using var former = new ShopWriters(pair.Primary);
        await using var next = new ShopWriters(pair.Standby);
        await former.UntilMoreAsync(10);

        var promotion = await pair.PromoteAsync();
        await pair.Primary.DoAsync("DELETE FROM clock.ticks");
        await next.UntilMoreAsync(10);
        await Task.WhenAll(former.StopAsync(), next.StopAsync());
        await pair.UntilEqualAsync();

        Assert.True((bool)promotion["planned"]!);
        former.AssertEndedBefore(next);
        await former.AssertKeptAsync(pair.Primary);
        await next.AssertKeptAsync(pair.Standby);
        Assert.Equal(origin, await pair.Standby.ReadAsync(Shop.Origin));
        await AssertOnlyPrimaryTicksAsync(pair);
    }

    private static async Task AssertOnlyPrimaryTicksAsync(RegionPair pair)
    {
        var leader = await pair.Primary.LeaderAsync();
        await pair.Standby.UntilRowAsync("SELECT COUNT(*) >= 2 FROM clock.ticks", "1");
        Assert.Equal([leader.Ip], await pair.Standby.ReadAsync("SELECT DISTINCT address FROM clock.ticks"));
        await pair.Standby.UntilRowAsync("SELECT @@global.event_scheduler", "OFF", seconds: 10);
    }

    private static async Task LoseAndRejoinAsync(RegionPair pair)
    {
        var lost = pair.Primary;
        await lost.DoAsync("DROP EVENT clock.tick");
        await pair.UntilEqualAsync();
        await using var writers = new ShopWriters(lost);
        pair.Cut(lost);
        await writers.UntilMoreAsync(20);
        await lost.LoseAsync();
        var lostAt = DateTimeOffset.UtcNow;

        var promotion = await pair.PromoteAsync("--yes");
        Assert.False((bool)promotion["planned"]!);
        await pair.Primary.DoAsync(Shop.Note("promoted"));
        await pair.Primary.UntilRowAsync(Shop.CountOf("promoted"), "1"); // what a follower lacks would count as lost

        pair.Connect(lost);
        await lost.StartAsync();
        Assert.InRange(await Shop.AssertListsLostAsync(lost, pair.Primary), 20, int.MaxValue);
        await writers.StopAsync();
        Assert.DoesNotContain(writers.Acknowledged, entry => entry.Begun > lostAt);
        await writers.AssertKeptAsync(lost);

        await pair.RejoinAsync();
        await pair.UntilEqualAsync();
        await Shop.AssertReadOnlyAsync(lost);
    }
}
