using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Standbys;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Standby;

/// <summary>The manual's drill, its one address for both regions, and a promotion between two series of MySQL.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
public sealed class StandbyDrillTests
{
    private const string Balancer = "127.0.6.51";

    [Fact(Skip = "needs haproxy", SkipUnless = nameof(Has.Haproxy), SkipType = typeof(Has))]
    public async Task A_drill_leaves_production_alone_and_one_address_follows_the_writes()
    {
        await using var pair = new RegionPair();
        await pair.StartAsync(primaryNodes: 1, standbyNodes: 3);
        await DrillAsync(pair);

        // The drill's copy has left backups in the place, so 'auto' no longer tells the primary.
        var replaced = pair.Standby.Nodes.Except([await pair.Standby.LeaderAsync()]).First();
        _ = await pair.Standby.RunAsync("kill-node", replaced.Name);
        Directory.Delete(replaced.Data, recursive: true);
        var lines = await File.ReadAllLinesAsync(replaced.ConfigFile, TestContext.Current.CancellationToken);
        await File.WriteAllLinesAsync(replaced.ConfigFile, lines.Select(WithAuto), TestContext.Current.CancellationToken);
        _ = await pair.Standby.RunAsync("start", replaced.Name, "--wait");
        await pair.UntilEqualAsync();

        await FollowWritesAsync(pair);

        static string WithAuto(string line) => line.StartsWith("standby-of:", StringComparison.Ordinal) ? "standby-of: auto" : line;
    }

    [Fact(Skip = "needs micromamba and the newest MySQL", SkipUnless = nameof(Has.ThreeMysqlVersions), SkipType = typeof(Has))]
    public async Task A_promotion_to_a_newer_series_says_that_there_is_no_way_back()
    {
        await using var pair = new RegionPair();
        await pair.PrepareAsync();
        _ = await pair.Primary.RunAsync("up", "--nodes", "1", "--backup", pair.Folder, "--mysqld", Programs.Mysql840!);
        await RegionPair.OpenShopAsync(pair.Primary);
        _ = await pair.Standby.RunAsync("up", "--nodes", "1", "--standby-of", pair.Folder, "--mysqld", Programs.NewestMysql!);

        // The two builds have other default character sets, but the clusters have the same.
        await pair.Primary.UntilViewAsync(
            "it names only the series", view => view.Standby is { Problem: null, Standbys: [{ LacksWayBack: true, Settings: null }] });
        await pair.Standby.UntilViewAsync("it knows the series too", view => view.Standby is { Standbys: [{ LacksWayBack: true }] });
        await pair.Standby.RefusesAsync("there is no way back", "promote", "--dry-run");

        var said = await pair.Standby.RunAsync("promote");

        Assert.StartsWith("warning: there is no way back", said, StringComparison.Ordinal);
        Assert.DoesNotContain("nothing is lost", said, StringComparison.Ordinal);
        Assert.DoesNotContain("To go back", said, StringComparison.Ordinal);
    }

    private static async Task DrillAsync(RegionPair pair)
    {
        await using var writers = new ShopWriters(pair.Primary);
        await pair.Primary.DoAsync(Shop.Note("before the drill"));
        await pair.Standby.UntilRowAsync(Shop.CountOf("before the drill"), "1");
        var applied = DateTimeOffset.UtcNow;
        await pair.Standby.UntilViewAsync(
            "it is ready", view => view.Backups?.ArchivedUntil > applied && view.Standby is { Standbys: [{ Caveat: null }] });

        Assert.Contains("are in order", await pair.Standby.RunAsync("promote", "--dry-run"), StringComparison.Ordinal);
        var own = Path.Combine(pair.Folder, (await pair.Standby.ViewAsync()).ClusterId);
        _ = await pair.Third.RunAsync("up", "--nodes", "1", "--restore-from", own, "--backup", pair.Folder);
        await pair.Third.DoAsync(Shop.Note("only in the drill"));
        Assert.Equal(["1"], await pair.Third.ReadAsync(Shop.CountOf("before the drill")));
        _ = await pair.Third.RunAsync("backup", "now", "--queue");
        _ = await pair.Third.RunAsync("down");

        await writers.StopAsync();
        Assert.All(writers.Writes, entry => Assert.Equal(WriteOutcome.Acknowledged, entry.Outcome));
        Assert.Equal(["0"], await pair.Primary.ReadAsync(Shop.CountOf("only in the drill")));
        Assert.Equal(StandbyPhase.Following, (await pair.Standby.ViewAsync()).Standby?.Phase);
    }

    /// <summary>The example of the manual gets the nodes of both regions.</summary>
    private static async Task FollowWritesAsync(RegionPair pair)
    {
        using var home = new TemporaryDirectory();
        var servers = pair.Primary.Nodes.Concat(pair.Standby.Nodes)
            .Select(node => $"    server {node.Host} {node.Host}:3306 check port 9631");
        var example = Repository.Lines("docs/haproxy.cfg").TakeWhile(line => !line.Contains("server node1", StringComparison.Ordinal));
        var local = example.Select(line => line.Replace("bind *:", $"bind {Balancer}:", StringComparison.Ordinal));
        await File.WriteAllLinesAsync(home.File("haproxy.cfg"), local.Concat(servers));
        using var haproxy = Process.Start(Programs.Haproxy!, ["-db", "-q", "-f", home.File("haproxy.cfg")]);
        try
        {
            await UntilWritesReachPrimaryAsync(pair, "first");
            _ = await pair.PromoteAsync();
            await UntilWritesReachPrimaryAsync(pair, "planned");
            await pair.UntilEqualAsync();
            await pair.Primary.LoseAsync();
            _ = await pair.PromoteAsync("--accept-data-loss");
            await UntilWritesReachPrimaryAsync(pair, "after a loss");
        }
        finally
        {
            haproxy.Kill();
            await haproxy.WaitForExitAsync();
        }
    }

    private static Task UntilWritesReachPrimaryAsync(RegionPair pair, string note) => pair.Primary.UntilAsync(note, async () =>
    {
        var (user, password) = pair.Primary.Account;
        await using var connection = await SqlClient.OpenAsync(MysqlDriver.Remote(Balancer, ClusterNode.LeaderPort, user, password), 5);
        var address = await Region.QueryAsync(connection, $"REPLACE shop.notes VALUES ('{note}'); SELECT @@bind_address");
        return address is [var found] && found == (await pair.Primary.LeaderAsync()).Host;
    });
}
