using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Linking;

[Collection(LinkCollection.Name)]
[Trait(Tier.Name, Tier.Nightly)]
public sealed class MovingInTests(LinkCluster cluster, ITestOutputHelper output) : LinkStory(cluster, output)
{
    [Fact(Skip = "needs micromamba", SkipUnless = nameof(Has.Mysql80), SkipType = typeof(Has))]
    [Trait(Lane.Name, Lane.Alone)]
    public Task RDS_8_0_without_GTIDs_moves_in_and_back_five_times() => MoveAsync(Programs.Mysql80!, gtids: false);

    [Fact]
    [Trait(Lane.Name, Lane.Alone)]
    public Task RDS_of_the_same_series_with_GTIDs_moves_in_and_back_five_times() => MoveAsync(MysqldOnThisMachine.Mysqld, gtids: true);

    [Fact]
    public async Task A_change_of_direction_is_finished_or_undone_after_a_kill()
    {
        await Old.StartAsync(MysqldOnThisMachine.Mysqld, isRds: false, gtids: false);
        await Old.DoAsync([.. OldShop.Statements(1)]);
        await using var customers = new Customers(perSecond: 30);
        await NewClusterAsync(["--link-from", .. Source]);
        using var folder = new TemporaryDirectory();
        await SandboxProgram.RunAsync("dsn", "--write-ca", folder.File("ca.pem"));
        for (var round = 0; round < 6; round++)
        {
            var (status, link) = (await Cluster.HealthyAsync(within: 180), await ReadyAsync());
            await AssertVerifiesAsync(await File.ReadAllTextAsync(folder.File("ca.pem")));
            var leader = status.Nodes[status.LeaderNumber - 1];
            var victim = LiveProcess.Read(round % 2 == 0 ? leader.MysqldPid : leader.AgentPid)!;
            var changing = LinkAsync(link.ReadOnly ? "switch" : "back");
            await Eventually.HoldsAsync(
                "the link changes its direction",
                async () => changing.IsCompleted || await PhaseAsync(Cluster[status.LeaderNumber]) is "switching" or "returning",
                seconds: 180,
                every: TimeSpan.FromMilliseconds(5));
            await Task.Delay(round % 3 * 40, TestContext.Current.CancellationToken);
            _ = Signal.Send(victim, Signal.Kill);
            await Cluster.StartAsync(status.LeaderNumber);
            _ = await changing;
            _ = await Cluster.ReadyAsync(within: 180);
            await WritesGoOnAsync(customers);
            await (round == 2 && (await ReadyAsync()).ReadOnly ? ChangeAsync("switch", customers) : Task.CompletedTask);
        }

        await SandboxProgram.RunAsync("switchover");
        _ = await Cluster.HealthyAsync(within: 180);
        await AssertEqualAsync(customers);
    }

    /// <summary>A login is refused only after the client has accepted the server. Before the switch, that is the source.</summary>
    private static Task AssertVerifiesAsync(string authority) => Eventually.HoldsAsync("a client verifies port 6446", async () =>
    {
        var host = SandboxCluster.AddressOf(1);
        await using var client = MysqlDriver.Remote(host, ClusterNode.LeaderPort, "nobody", "wrong", SourceTrust.Of(host, authority));
        return MysqlDriver.ErrorNumber(await Assert.ThrowsAnyAsync<DbException>(() => MysqlDriver.OpenAsync(client))) == 1045;
    });

    private static Task WritesGoOnAsync(Customers customers)
    {
        var before = customers.Count;
        return Eventually.HoldsAsync("clients write", () => Task.FromResult(customers.Count > before + 20));
    }

    private async Task MoveAsync(string mysqld, bool gtids)
    {
        await Old.StartAsync(mysqld, isRds: true, gtids);
        await Old.DoAsync([.. OldShop.Statements(Scale.Number("LINK_MEGABYTES") ?? Scale.Of(nightly: 20, soak: 2048))]);
        await NewClusterAsync();
        await using var customers = new Customers(Scale.Number("LINK_WRITES") ?? 200);
        _ = await LinkAsync(0, ["start", "--no-wait", .. Source]);
        _ = await UntilAsync("rows are being copied", link => link.Copied > 0.01);
        await Old.DoAsync(
            "USE my_shop", "ALTER TABLE `bulk é`.`a``b` ADD later INT DEFAULT 7", "ALTER TABLE kinds ADD KEY (c0), FORCE",
            "CREATE TABLE late SELECT id, c6 FROM kinds");
        _ = await UntilAsync("the cluster follows", link => link is { Phase: LinkPhase.Following, LagSeconds: not null });
        Assert.NotEqual(0, (await SandboxProgram.TryAsync("mysql", "--", "-e", "DELETE FROM my_shop.kinds")).Exit);

        await SandboxProgram.RunAsync("kill-node", "leader");
        _ = await Cluster.ReadyAsync(within: 600);
        await Old.DoAsync("CREATE USER late IDENTIFIED BY 'late'", "CREATE DEFINER = shop PROCEDURE my_shop.late() DO 1");
        for (var round = 0; round < 10; round++)
        {
            await ChangeAsync(round % 2 == 0 ? "switch" : "back", customers);
            await WritesGoOnAsync(customers);
            await Eventually.HoldsAsync("the event runs where the writes are", async () =>
                await Old.AskAsync("SELECT server FROM my_shop.ticks ORDER BY id DESC LIMIT 1") == OldServer.Host == (round % 2 == 1));
        }

        await AssertEqualAsync(customers);
        await SandboxProgram.RunAsync("mysql", "--", "-ulate", "-plate", "-e", "DO 1");
    }

    private static async Task<string?> PhaseAsync(ClusterNode node) =>
        (await node.ViewAsync()).GetProperty("link").GetProperty("phase").GetString();
}
