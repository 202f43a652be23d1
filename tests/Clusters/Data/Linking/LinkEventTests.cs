using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Linking;

/// <summary>Each event writes its name every second, so the rows tell which ones run.</summary>
[Collection(LinkCollection.Name)]
public sealed class LinkEventTests(LinkCluster cluster, ITestOutputHelper output) : LinkStory(cluster, output)
{
    private const string SchedulerOn = "SET GLOBAL event_scheduler = ON", SchedulerOff = "SET GLOBAL event_scheduler = OFF";
    private const string CannotAlterEvents = "REVOKE SET_ANY_DEFINER ON *.* FROM rds_superuser_role";
    private const string Names = "SELECT COALESCE(GROUP_CONCAT(DISTINCT name ORDER BY name), '') FROM d.runs WHERE name <> 'clock'";

    [Fact]
    [Trait(Tier.Name, Tier.Full)]
    public async Task Switch_and_back_keep_sessions_and_start_no_event_of_a_source_without_a_scheduler()
    {
        Assert.Contains("stay disabled: `d`.`copied`", await StartAsync(), StringComparison.Ordinal);
        using var writers = new SessionWriters(TimeSpan.FromMilliseconds(200));
        await Old.DoAsync(Event("replicated"));
        Assert.Matches("stay disabled: .*`copied`", await ChangeAsync("switch"));
        Assert.Equal("", await RunInClusterAsync());

        _ = await InClusterAsync(Event("wanted"));
        _ = await ChangeAsync("back");
        await Old.DoAsync(SchedulerOn);
        _ = await ChangeAsync("switch");
        Assert.Equal("wanted", await RunInClusterAsync());
        Assert.Equal("wanted", await Old.AskAsync(Names));
        await writers.AssertExactAsync(Old);
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task Events_that_ran_until_the_link_asked_to_stop_the_scheduler_start_under_any_leader()
    {
        _ = await StartAsync(CannotAlterEvents, SchedulerOn);
        await Old.DoAsync(SchedulerOff);
        await ChangeLeaderAsync();
        await Old.DoAsync(Event("late"));
        _ = await ChangeAsync("switch");
        Assert.Equal("copied", await RunInClusterAsync());

        _ = await ChangeAsync("back");
        _ = await ChangeAsync("switch");
        await ChangeLeaderAsync();
        Assert.Equal("copied", await RunInClusterAsync());
    }

    [Fact]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task An_abandoned_link_starts_no_event_that_never_ran()
    {
        _ = await StartAsync();
        await Old.DoAsync(Event("replicated"));
        await Eventually.HoldsAsync("the cluster has both events", async () =>
            await Cluster.ReadAsync(1, "SELECT COUNT(*) FROM information_schema.EVENTS") is [2]);
        await Old.DoAsync("SHUTDOWN");
        _ = await LinkAsync(0, "end", "--abandon", "--yes");
        Assert.Equal("", await RunInClusterAsync());
        await ChangeLeaderAsync();
        Assert.Equal("", await RunInClusterAsync());
    }

    private static string Event(string name) =>
        $"CREATE DEFINER = shop EVENT d.{name} ON SCHEDULE EVERY 1 SECOND DO INSERT d.runs (name) VALUES ('{name}')";

    private static async Task<string> InClusterAsync(string sql)
    {
        await using var connection = await SqlClient.OpenAsync(
            MysqlDriver.Remote(SandboxCluster.AddressOf(1), 6446, "shop", "shop"), within: 30);
        return await connection.QueryAsync(sql) is [var row] ? row.First : "";
    }

    /// <summary>The events that run while a new one runs three times.</summary>
    private static async Task<string> RunInClusterAsync()
    {
        var since = await InClusterAsync("SELECT COALESCE(MAX(id), 0) FROM d.runs");
        _ = await InClusterAsync(Event("clock"));
        await Eventually.HoldsAsync("the cluster runs events", async () =>
            await InClusterAsync($"SELECT COUNT(*) >= 3 FROM d.runs WHERE name = 'clock' AND id > {since}") == "1");
        _ = await InClusterAsync("DROP EVENT d.clock");
        return await InClusterAsync($"{Names} AND id > {since}");
    }

    private async Task<string> StartAsync(params string[] preparations)
    {
        await Task.WhenAll(
            Old.StartAsync(MysqldOnThisMachine.Mysqld, isRds: true, gtids: false, "--event-scheduler=OFF"), NewClusterAsync());
        await Old.DoAsync(
        [
            "CREATE SCHEMA d", "CREATE TABLE d.runs (id SERIAL PRIMARY KEY, name VARCHAR(20))", "CREATE USER shop IDENTIFIED BY 'shop'",
            "GRANT ALL ON d.* TO shop", SessionWriters.Table, Event("copied"), .. preparations,
        ]);
        var said = await LinkAsync(0, ["start", "--no-wait", .. Source]);
        _ = await UntilAsync("the rows are equal", link => link.EqualAt is not null);
        return said;
    }

    private async Task ChangeLeaderAsync()
    {
        await SandboxProgram.RunAsync("switchover");
        _ = await Cluster.HealthyAsync(within: 120);
    }
}
