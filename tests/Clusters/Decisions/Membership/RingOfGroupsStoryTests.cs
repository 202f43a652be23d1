using System.Text.Json;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Membership;

/// <summary>Two groups of real nodes in one ring: each has its own leader and epochs, and sees the other's.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
[Trait(Lane.Name, Lane.Alone)]
public sealed class RingOfGroupsStoryTests(ITestOutputHelper output) : OwnCluster
{
    private static readonly int[] ProductionLasts = [111, 112, 113];
    private static readonly int[] StagingLasts = [121, 122, 123];
    private readonly List<AgentNode> _production = [];
    private readonly List<AgentNode> _staging = [];

    public override ValueTask InitializeAsync()
    {
        foreach (var last in ProductionLasts)
        {
            _production.Add(AddNode(last, ProductionLasts.Where(l => l != last)));
            Configure(_production[^1], "production");
        }

        foreach (var last in StagingLasts)
        {
            _staging.Add(AddNode(last, []));
            Configure(_staging[^1], "staging");
        }

        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Groups_in_one_ring_have_their_own_leaders_and_see_each_others_failovers_without_being_affected()
    {
        _production.ForEach(n => n.Start());
        _staging.ForEach(n => n.Start());
        var (observer, peer) = (_production[0], _staging[0]);
        _ = await LeaderKnownToAsync(observer, within: 120);
        var led = await LeaderKnownToAsync(peer, within: 120);
        Assert.Contains(led, _staging);
        var first = (await led.ViewAsync()).GetProperty("leader").GetString();
        await observer.UntilAsync(
            "production's census knows staging's leader",
            async () => await observer.GroupAsync("mysql.staging") is var group && LeaderOf(group) == first && Count(group, "alive") == 3,
            within: 20);
        var own = await observer.GroupAsync("mysql.production");
        Assert.Equal((3, 3), (Count(own, "alive"), Count(own, "voter")));
        Assert.NotEqual(
            own.GetProperty("cluster_id").GetString(), (await observer.GroupAsync("mysql.staging")).GetProperty("cluster_id").GetString());
        var (epoch, leader) = (own.GetProperty("epoch").GetInt64(), LeaderOf(own));
        var before = (await observer.GroupAsync("mysql.staging")).GetProperty("epoch").GetInt64();

        await led.KillAsync();
        await observer.UntilAsync(
            "production's census knows that another leads staging, and that one is dead",
            async () => await observer.GroupAsync("mysql.staging") is var group && LeaderOf(group) is { } next && next != first
                && group.GetProperty("epoch").GetInt64() > before && Count(group, "confirmed") == 1,
            within: 60);
        own = await observer.GroupAsync("mysql.production");
        Assert.Equal((epoch, leader, 3), (own.GetProperty("epoch").GetInt64(), LeaderOf(own), Count(own, "alive")));
        Assert.DoesNotContain("staging", await observer.ReasonsAsync(), StringComparison.Ordinal);
        output.WriteLine($"production stays in epoch {epoch}; staging went from epoch {before} on");

        // Editing the configuration cannot move a node from staging to production.
        Configure(led, "production");
        var (code, printed) = await led.RefusedAsync();
        Assert.Equal(1, code);
        Assert.Contains("group: 'production' is not the group of this node", printed, StringComparison.Ordinal);
    }

    /// <summary>Staging knows one address of the ring, and none of its own group's.</summary>
    private static void Configure(AgentNode node, string group) => node.Configure(
        MysqldOnThisMachine.Mysqld,
        group == "staging" ? [ProductionLasts[0]] : ProductionLasts.Where(l => l != node.Last),
        $"group: {group}");

    private static string? LeaderOf(JsonElement group) => group.GetProperty("leader_id").GetString();

    private static int Count(JsonElement group, string flag) =>
        group.GetProperty("population").EnumerateObject().Count(m => m.Value.GetProperty(flag).GetBoolean());
}
