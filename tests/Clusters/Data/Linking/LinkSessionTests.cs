using MySqlHa.Packets;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Clusters.Sessions;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Linking;

/// <summary>Clients of port 6450 while a link exists.</summary>
[Collection(LinkCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class LinkSessionTests(LinkCluster cluster, ITestOutputHelper output) : LinkStory(cluster, output)
{
    private const string Place = "SELECT @@bind_address";

    [Fact(Skip = "needs micromamba", SkipUnless = nameof(Has.Mysql80), SkipType = typeof(Has))]
    public async Task Sessions_on_RDS_8_0_get_no_error_in_changes_of_leader_and_of_direction()
    {
        await StartAsync(Programs.Mysql80!, isRds: true);
        using var writers = new SessionWriters(TimeSpan.FromMilliseconds(20));
        using var master = await RawClient.OpenAsync(SandboxCluster.AddressOf(2), new("admin", OldServer.Password), "d");
        using var pinned = await OpenAsync("CREATE TEMPORARY TABLE x SELECT 1");
        await SandboxProgram.RunAsync("switchover");
        var status = await Cluster.HealthyAsync(within: 120);
        _ = Signal.Send(LiveProcess.Read(status.Nodes[status.LeaderNumber - 1].MysqldPid)!, Signal.Kill);
        _ = await Cluster.OtherLeaderAsync(status.LeaderNumber, within: 120);
        _ = await Cluster.HealthyAsync(within: 120);
        Assert.Equal("1", await pinned.AskAsync("TABLE x"));

        foreach (var verb in (string[])["switch", "back", "switch", "back", "switch"])
        {
            using var late = await OpenAsync("SET @a = 'kept'");
            _ = await master.ExchangeAsync([(byte)CommandCode.ResetConnection]);
            _ = await ChangeAsync(verb);
            Assert.Equal("kept", await late.AskAsync("SELECT @a"));
            Assert.Equal("1", await master.AskAsync("SELECT COUNT(*) > 0 FROM written"));
            Assert.Equal(verb == "back", await late.AskAsync(Place) == OldServer.Host);
        }

        await SandboxProgram.RunAsync("switchover");
        await writers.AssertExactAsync(Old);
        _ = await LinkAsync(0, "end", "--yes");
        Assert.Equal(("1", RawClient.Closed), (await master.AskAsync("SELECT 1"), await pinned.AskAsync("TABLE x")));
    }

    [Fact]
    public async Task A_session_keeps_its_meaning_on_the_other_side_or_is_closed()
    {
        const string Hour = "SELECT HOUR(FROM_UNIXTIME(60))";
        Old.MachineZone = "Asia/Tokyo";
        await StartAsync(MysqldOnThisMachine.Mysqld, isRds: false, "--default-time-zone=SYSTEM");
        Assert.Equal(0, (await MysqlhaProgram.RunAsync(TimeSpan.FromMinutes(2), "config", "set", "time_zone=+09:00")).Exit);
        using var local = await OpenAsync();
        using var holder = await RawClient.OpenAsync(SandboxCluster.AddressOf(2), SessionWriters.Shop, from: "127.9.0.1");
        await holder.DoAsync("DO GET_LOCK('job', 0)");
        using var unlisted = await OpenAsync("CREATE TEMPORARY TABLE written (n INT) ENGINE = MEMORY");
        Assert.Equal("9", await local.AskAsync(Hour));

        _ = await ChangeAsync("switch");
        Assert.Equal("9", await local.AskAsync(Hour));
        Assert.Equal("1", await holder.AskAsync("SELECT IS_USED_LOCK('job') = CONNECTION_ID()"));
        Assert.Equal(RawClient.Closed, await unlisted.AskAsync("TABLE written"));

        using var utc = await OpenAsync("SET time_zone = SYSTEM");
        _ = await ChangeAsync("back");
        Assert.Equal("9", await local.AskAsync(Hour));
        Assert.Equal((RawClient.Closed, RawClient.Closed), (await holder.AskAsync("DO 1"), await utc.AskAsync(Hour)));

        using var caller = await OpenAsync("DO 1");
        await Task.Delay(3000); // the proxy's index is newer than the other session's last statement
        await Old.DoAsync("CREATE PROCEDURE d.hides() CREATE TEMPORARY TABLE written (n INT) ENGINE = MEMORY");
        await caller.DoAsync("CALL hides()");
        await Old.DoAsync("DROP PROCEDURE d.hides");
        _ = await ChangeAsync("switch");
        Assert.Equal((RawClient.Closed, "9"), (await caller.AskAsync("TABLE written"), await local.AskAsync(Hour)));
        _ = await ChangeAsync("back");

        await Old.RestartAsync();
        Assert.Equal(RawClient.Closed, await local.AskAsync(Hour));
        using var abandoned = await OpenAsync();
        _ = await LinkAsync(0, "end", "--abandon", "--yes");
        using var last = await OpenAsync("INSERT written () VALUES ()");
        Assert.Equal(RawClient.Closed, await abandoned.AskAsync(Hour));
        Assert.Equal("0", await Old.AskAsync("SELECT COUNT(*) FROM d.written"));
    }

    private static async Task<RawClient> OpenAsync(params string[] statements)
    {
        var client = await RawClient.OpenAsync(SandboxCluster.AddressOf(1), SessionWriters.Shop, "d");
        await client.DoAsync(statements);
        return client;
    }

    private async Task StartAsync(string mysqld, bool isRds, params string[] flags)
    {
        await Task.WhenAll(Old.StartAsync(mysqld, isRds, gtids: false, flags), NewClusterAsync());
        await Old.DoAsync("CREATE SCHEMA d", SessionWriters.Table, "CREATE USER shop IDENTIFIED BY 'shop'", "GRANT ALL ON d.* TO shop");
        _ = await LinkAsync(0, ["start", "--no-wait", .. Source]);
    }
}
