using System.Data.Common;
using System.Text.Json.Nodes;
using MySqlHa.Connections;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Standbys;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Standby;

/// <summary>A single node and a standby of three nodes, around one folder.</summary>
[Trait(Tier.Name, Tier.Full)]
[Collection(AgentCollection.Name)]
public sealed class StandbyStoryTests
{
    private const string Settings = "SELECT @@global.time_zone, @@global.div_precision_increment, @@global.lock_wait_timeout";
    private const string Search = "SELECT COUNT(*) FROM clock.words WHERE MATCH (t) AGAINST ('about' IN BOOLEAN MODE)";

    private static readonly ClientAccount Early = new("early", "Before-the-copy-1");
    private static readonly ClientAccount Late = new("late", "After-the-copy-2");

    [Fact]
    public async Task A_standby_follows_is_promoted_and_gets_its_lost_primary_as_a_standby()
    {
        await using var pair = new RegionPair();
        await pair.StartPrimaryAsync(nodes: 1);
        await CreateAsync(pair.Primary, Early);
        _ = await pair.Primary.RunAsync("config", "set", "time_zone=+09:00", "max_connections=250");
        await pair.StartStandbyAsync(pair.Standby, nodes: 3);

        await FollowAsync(pair);
        await FailOverAndProveAsync(pair);
        using var folder = new TemporaryDirectory();
        _ = await pair.Primary.RunAsync("dsn", "--write-ca", folder.File("of-primary.pem"));
        _ = await pair.Standby.RunAsync("dsn", "--write-ca", folder.File("of-standby.pem"));
        await PromoteAsPlannedAsync(pair, precision: 6);
        await AssertVerifiesAsync(pair.Primary, folder.File("of-primary.pem"));
        await AssertVerifiesAsync(pair.Standby, folder.File("of-standby.pem"));
        var (between, then) = (DateTimeOffset.UtcNow, (await pair.Primary.ViewAsync()).ClusterId);
        await PromoteAsPlannedAsync(pair, precision: 8);
        await AssertRestoresFromAsync(pair, between, then);
        await LoseAndRejoinAsync(pair);
    }

    private static async Task AssertVerifiesAsync(Region region, string authorityOfOther) => Assert.Equal(
        ["1"], await MysqlClient.LinesAsync(region.Nodes[0].Host, Early.User, Early.Password, "SELECT 1", 6450, authorityOfOther));

    private static Task CreateAsync(Region region, ClientAccount account) =>
        region.DoAsync($"CREATE USER {account.User} IDENTIFIED BY '{account.Password}'; GRANT SELECT ON shop.* TO {account.User}");

    private static async Task FollowAsync(RegionPair pair)
    {
        await CreateAsync(pair.Primary, Late);
        await pair.Primary.DoAsync(
            "CREATE DATABASE clock; CREATE TABLE clock.ticks (id SERIAL PRIMARY KEY, address VARCHAR(40));"
            + " CREATE EVENT clock.tick ON SCHEDULE EVERY 1 SECOND DO INSERT clock.ticks (address) VALUES (@@bind_address)");
        await pair.Primary.DoAsync(Shop.Ddl(0));
        await pair.Primary.DoAsync(
            "SET innodb_ft_enable_stopword = OFF; CREATE TABLE clock.words (id SERIAL, t TEXT, FULLTEXT (t));"
            + " INSERT clock.words VALUES (1, 'about'); SET innodb_ft_enable_stopword = DEFAULT");
        await pair.UntilEqualAsync();

        foreach (var account in new[] { Early, Late, pair.Primary.Account })
        {
            Assert.Equal(["1"], await pair.Standby.ReadAsync(Shop.CountOf("ddl 0"), account: account));
        }

        await Shop.AssertReadOnlyAsync(pair.Standby);
        await Shop.AssertReadOnlyAsync(pair.Standby, ClusterNode.LeaderPort);
        await Shop.AssertReadOnlyAsync(pair.Standby, port: 6450);
        foreach (var node in pair.Standby.Nodes)
        {
            await pair.Standby.UntilAsync(
                $"{node.Name} has the primary's stop words", async () => await pair.Standby.ReadAsync(Search, node) is ["1"]);
        }

        await pair.Standby.UntilWholeAsync();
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

    /// <param name="precision">The value of a setting that the primary gets just before.</param>
    private static async Task PromoteAsPlannedAsync(RegionPair pair, int precision)
    {
        var origin = await pair.Primary.ReadAsync(Shop.Origin);
        await using var former = new ShopWriters(pair.Primary);
        await using var next = new ShopWriters(pair.Standby);
        await former.UntilMoreAsync(10);
        _ = await pair.Primary.RunAsync("config", "set", $"div_precision_increment={precision}", $"lock_wait_timeout={precision}00");

        var promotion = await pair.PromoteAsync();
        var settings = await pair.Primary.ReadAsync(Settings, await pair.Primary.LeaderAsync());
        await pair.Primary.DoAsync("DELETE FROM clock.ticks");
        await next.UntilMoreAsync(10);
        await Task.WhenAll(former.StopAsync(), next.StopAsync());
        await pair.UntilEqualAsync();

        Assert.True((bool)promotion["planned"]!);
        Assert.Null(promotion["caveat"]);
        Assert.Equal([$"+09:00 {precision} {precision}00"], settings);
        await AssertWritersLeaveAsync(pair.Standby);
        former.AssertEndedBefore(next);
        await former.AssertKeptAsync(pair.Primary);
        await next.AssertKeptAsync(pair.Standby);
        Assert.Equal(origin, await pair.Standby.ReadAsync(Shop.Origin));
        await AssertOnlyPrimaryTicksAsync(pair);
    }

    /// <summary>A session is closed after a refused write, and one that only reads stays.</summary>
    private static async Task AssertWritersLeaveAsync(Region former)
    {
        var leader = await former.LeaderAsync();
        await using var reader = await former.ConnectAsync(leader, ClusterNode.LeaderPort);
        await Task.WhenAll(new[] { leader.MysqlPort, ClusterNode.LeaderPort, 6450 }.Select(async port =>
        {
            await using var writer = await former.ConnectAsync(leader, port);
            await former.UntilAsync($"the writer of port {port} is disconnected", async () =>
            {
                var failure = await Assert.ThrowsAnyAsync<Exception>(() => Region.QueryAsync(writer, Shop.Note("refused")));
                return failure is not DbException error || MysqlDriver.ErrorNumber(error) != WriterGroup.ReadOnlyError;
            });
        }));
        Assert.Equal(["1"], await Region.QueryAsync(reader, "SELECT 1"));
    }

    private static async Task AssertRestoresFromAsync(RegionPair pair, DateTimeOffset time, string cluster)
    {
        var (exit, output, errors) = await MysqlhaProgram.RunAsync(
            "restore", "--backups", pair.Folder, "--key", pair.Primary.Place.BackupKeyFile, "--to", $"{time:O}", "--dry-run", "--json");
        Assert.True(exit == 0, errors);
        Assert.Equal(cluster, (string?)JsonNode.Parse(output)!["cluster"]);
    }

    private static async Task AssertOnlyPrimaryTicksAsync(RegionPair pair)
    {
        var leader = await pair.Primary.LeaderAsync();
        await pair.Standby.UntilRowAsync("SELECT COUNT(*) >= 2 FROM clock.ticks", "1");
        Assert.Equal([leader.Host], await pair.Standby.ReadAsync("SELECT DISTINCT address FROM clock.ticks"));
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

        var promotion = await pair.PromoteAsync("--accept-data-loss");
        Assert.False((bool)promotion["planned"]!);
        await pair.Primary.DoAsync(Shop.Note("promoted"));
        await pair.Primary.UntilRowAsync(Shop.CountOf("promoted"), "1"); // what a follower lacks would count as lost

        pair.Connect(lost);
        await lost.StartAsync();
        Assert.InRange(await Shop.AssertListsLostAsync(lost, pair.Primary), 20, int.MaxValue);
        await writers.StopAsync();
        Assert.DoesNotContain(writers.Acknowledged, entry => entry.SentAt > lostAt);
        await writers.AssertKeptAsync(lost);

        await pair.RejoinAsync();
        await pair.UntilEqualAsync();
        await Shop.AssertReadOnlyAsync(lost);
    }
}
