using MySqlHa.Backups;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Fixtures.Standbys;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Standby;

/// <summary>Mistakes of an operator.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
public sealed class StandbyRefusalTests(MinioServer server) : IClassFixture<MinioServer>
{
    [Fact]
    public async Task A_wrong_place_and_a_wrong_key_are_refused()
    {
        using var other = new TemporaryDirectory();
        await using var pair = new RegionPair();
        await pair.StartPrimaryAsync(nodes: 1);
        var key = other.File("backup.key");
        BackupKeyFile.Create(key, new BackupKeys([BackupKey.Make()]));

        var empty = Directory.CreateDirectory(other.File("empty")).FullName;
        await pair.Standby.RefusesAsync("has no backups", "up", "--nodes", "1", "--standby-of", empty);
        await pair.Standby.RefusesAsync("the primary's backup key", "up", "--nodes", "1", "--standby-of", pair.Folder, "--key", key);
        Assert.Empty(pair.Standby.Nodes);
        Assert.Empty(Directory.GetDirectories(pair.Folder, "turn", SearchOption.AllDirectories));
    }

    [Fact(Skip = "needs micromamba and the newest MySQL", SkipUnless = nameof(Has.ThreeMysqlVersions), SkipType = typeof(Has))]
    public async Task An_older_series_of_mysql_is_refused()
    {
        await using var pair = new RegionPair();
        await pair.PrepareAsync();
        _ = await pair.Primary.RunAsync("up", "--nodes", "1", "--backup", pair.Folder, "--mysqld", Programs.NewestMysql!);
        _ = await pair.Primary.RunAsync("backup", "now", "--queue");

        await pair.Standby.RefusesAsync(
            "this standby the older 8.4", "up", "--nodes", "1", "--standby-of", pair.Folder, "--mysqld", Programs.Mysql840!);
    }

    [Fact(Skip = RegionPair.NeedsMinio, SkipUnless = nameof(Has.Minio), SkipType = typeof(Has))]
    public async Task Of_two_promotions_at_once_one_is_refused_and_its_cluster_follows_the_other()
    {
        await using var pair = new RegionPair(server);
        await pair.StartAsync();
        await pair.StartStandbyAsync(pair.Third, nodes: 1);
        await pair.Primary.RefusesAsync("is the primary already", "promote");
        Region[] rivals = [pair.Standby, pair.Third];
        HoldTurnsUntilAllAsk([.. rivals.Select(pair.ProxyOf)]);
        await using var former = new ShopWriters(pair.Primary);
        await using var first = new ShopWriters(rivals[0]);
        await using var second = new ShopWriters(rivals[1]);
        ShopWriters[] writers = [first, second];
        await former.UntilMoreAsync(20);

        var answers = await Task.WhenAll(rivals.Select(region => region.TryAsync("promote")));

        _ = Assert.Single(answers, answer => answer.Exit == 0);
        var winner = answers[0].Exit == 0 ? 0 : 1;
        var loser = 1 - winner;
        Assert.Matches("is under way|has just been promoted", answers[loser].Output + answers[loser].Errors);
        await writers[winner].UntilMoreAsync(40);
        await Task.WhenAll(former.StopAsync(), first.StopAsync(), second.StopAsync());
        Assert.Empty(writers[loser].Acknowledged);
        former.AssertEndedBefore(writers[winner]);
        await Shop.UntilEqualAsync(rivals[winner], rivals[loser]);
        await Shop.UntilEqualAsync(rivals[winner], pair.Primary);
        await former.AssertKeptAsync(rivals[winner]);
        await writers[winner].AssertKeptAsync(rivals[loser]);
    }

    /// <summary>Makes the clusters behind these proxies write the same turn at the same time.</summary>
    private static void HoldTurnsUntilAllAsk(S3Proxy[] proxies)
    {
        var arrivals = proxies.ToDictionary(proxy => proxy, _ => new TaskCompletionSource());
        var all = Task.WhenAll(arrivals.Values.Select(arrival => arrival.Task));
        foreach (var proxy in proxies)
        {
            proxy.BeforeStore = async (method, path) =>
            {
                if (RegionPair.WritesTurn(method, path))
                {
                    _ = arrivals[proxy].TrySetResult();
                    await all.WaitAsync(TimeSpan.FromSeconds(30));
                }
            };
        }
    }
}
