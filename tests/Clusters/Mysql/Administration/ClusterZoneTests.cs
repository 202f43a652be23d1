using System.Data.Common;
using MySqlHa.Model;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Clusters.Rolling;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Administration;

/// <summary>Three machines in three time zones.</summary>
[Collection(AgentCollection.Name)]
public sealed class ClusterZoneTests : OwnCluster
{
    private static readonly Dictionary<string, string> SummerNoon = new()
    {
        ["Asia/Tokyo"] = "21:00", ["America/Denver"] = "06:00", ["Europe/Berlin"] = "14:00", ["+05:45"] = "17:45",
    };

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task A_new_cluster_has_one_zone_takes_emoji_and_refuses_a_MERGE_table()
    {
        var leader = await StartAsync();

        var zone = (await leader.ClusterViewAsync()).Configuration!.Defaults[SettingsRecord.ZoneKey];
        Assert.Contains(zone, Nodes.Select(node => node.Zone));
        Assert.All(await NoonsAsync(), noon => Assert.Equal(SummerNoon[zone], noon));
        await leader.DoAsync(3306, "CREATE DATABASE shop", "CREATE TABLE shop.t (v TEXT)", "INSERT shop.t VALUES ('😀')");
        Assert.Equal(["😀"], await leader.ReadAsync("TABLE shop.t"));

        var merge = await Assert.ThrowsAnyAsync<DbException>(
            () => leader.DoAsync(6450, "CREATE TABLE shop.m (v TEXT) ENGINE = MERGE UNION = (shop.t)"));
        Assert.StartsWith("Storage engine MERGE is disabled", merge.Message, StringComparison.Ordinal);
        await leader.DoAsync(6450, "CREATE TABLE shop.m (v TEXT) ENGINE = MyISAM");

        var refused = await leader.TryCliAsync("config", "set", "system_time_zone=Mars/Olympus");
        refused.Expect(4);
        Assert.Contains("is no time zone of this machine", refused.Output + refused.Error, StringComparison.Ordinal);
        await leader.RunCliAsync("config", "set", "system_time_zone=+05:45");
        await UntilAllHaveAsync("+05:45");
    }

    [Fact(Skip = "needs git's whole history", SkipUnless = nameof(Has.Releases), SkipType = typeof(Has))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_cluster_of_the_newest_release_takes_the_zone_of_the_node_that_led_when_its_upgrade_began()
    {
        var leader = await StartAsync(Release.All[^1]);
        var (first, second) = (Nodes.First(node => node != leader), Nodes.Last(node => node != leader));

        await UpgradeAsync(first);
        await first.UntilAsync(
            "it has a zone", async () => (await first.ClusterViewAsync()).Configuration!.Defaults.ContainsKey(SettingsRecord.ZoneKey), 60);
        await leader.RunCliAsync("switchover", "--to", second.Host);
        await UpgradeAsync(leader);
        await UpgradeAsync(second);

        await UntilAllHaveAsync(leader.Zone!);

        async Task UpgradeAsync(AgentNode node)
        {
            await node.StopAsync();
            node.Program = TestedAgent.Command;
            node.Start();
            await node.UntilFollowersAsync(2, within: 120);
        }
    }

    private Task<AgentNode> StartAsync(Release? release = null)
    {
        AddNodes([91, 92, 93]);
        foreach (var (node, zone) in Nodes.Zip(SummerNoon.Keys))
        {
            node.Zone = zone;
            node.Program = release is null ? node.Program : InstalledNode.CommandIn(release.Folder());
        }

        return StartAllAsync();
    }

    private async Task UntilAllHaveAsync(string zone)
    {
        await UntilAsync($"all servers run in {zone}", async () => (await NoonsAsync()).All(noon => noon == SummerNoon[zone]));
        await UntilAsync("no restart is pending", async () =>
            (await Nodes[0].ClusterViewAsync()).Configuration!.Members.All(member => member is { Version: not null, PendingRestart: [] }));
    }

    private async Task<IEnumerable<string>> NoonsAsync()
    {
        const string Noon = "SELECT DATE_FORMAT(FROM_UNIXTIME(1782907200), '%H:%i')";
        return (await Task.WhenAll(Nodes.Select(node => node.ReadAsync(Noon)))).Select(rows => rows[0]);
    }
}
