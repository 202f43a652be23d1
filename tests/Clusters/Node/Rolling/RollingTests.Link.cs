using System.Text.Json;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Tests.Clusters.Linking;
using MySqlHa.Tests.Clusters.Sessions;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Rolling;

public sealed partial class RollingTests
{
    public static MatrixTheoryData<string, string> Links =>
        new(Release.All.Select(release => release.Version).SkipWhile(version => version != "0.4.0"), ["copying", "following"]);

    /// <summary>A lock on the source keeps the release's copy from ending.</summary>
    [Theory(Skip = "needs git's whole history", SkipUnless = nameof(Has.Releases), SkipType = typeof(Has))]
    [MemberData(nameof(Links))]
    [Trait(Tier.Name, Tier.Nightly)]
    public async Task A_link_that_a_release_began_is_finished(string version, string phase)
    {
        var release = Release.Named(version);
        await using var old = new OldServer();
        await Task.WhenAll(old.StartAsync(MysqldOnThisMachine.Mysqld, isRds: false, gtids: false), CreateClusterAsync(release));
        await old.DoAsync([.. OldShop.Statements(phase == "copying" ? 20 : 1), "ALTER EVENT my_shop.tick DISABLE"]);
        var leader = await LeaderAsync();
        _ = await leader.TypeAsync($"mysqlha link start admin@{OldServer.Host} --password-file {old.PasswordFile}");
        await using (var locking = await old.ConnectAsync())
        {
            await UntilLinkAsync(phase, link => link.Copied > 0);
            await locking.ExecuteAsync("LOCK TABLES my_shop.orders WRITE, my_shop.ticks WRITE");
            if (release == Newest)
            {
                foreach (var node in _nodes.OrderBy(node => node == leader))
                {
                    await UntilLinkAsync(phase, _ => true);
                    await UpgradeAsync(node, Today);
                }
            }
            else
            {
                await UpgradeStoppedAsync();
                await UntilLinkAsync(phase, _ => true);
            }
        }

        leader = await ElectedAsync();
        using var session = await RawClient.OpenAsync(leader.Agent.Host, SessionWriters.Shop, "my_shop");
        await session.DoAsync("SET @a = 'kept'", "INSERT orders (token, writer) VALUES (1, 1)");
        _ = await leader.TypeAsync("mysqlha config set time_zone=+02:00");
        await UntilLinkAsync("following", link => link.WaitsFor.IsEmpty);
        _ = await leader.TypeAsync("mysqlha link switch");
        _ = await leader.TypeAsync("mysqlha link end --yes");

        Assert.Equal($"kept {leader.Agent.Host}", await session.AskAsync("SELECT @a, @@report_host"));
        await using var source = await old.ConnectAsync();
        await using var copy = await SqlClient.OpenAsync(MysqlDriver.Remote(leader.Agent.Host, 3306, "shop", "shop"), within: 30);
        Assert.Equal(await OldShop.ReadAsync(source), await OldShop.ReadAsync(copy));
    }

    /// <summary>The leader of a linked cluster is not writable.</summary>
    private async Task<InstalledNode> ElectedAsync()
    {
        var view = await Nodes[0].UntilAsync("there is a leader", Nodes[0].ViewAsync, seen => HostIn(seen) is not null, within: 30);
        return _nodes.Single(node => node.Agent.Host == HostIn(view));

        static string? HostIn(JsonElement view) => view.GetProperty("members").EnumerateArray()
            .Where(member => member.GetProperty("role").GetString() == "leader")
            .Select(member => member.GetProperty("address").GetProperty("host").GetString()).FirstOrDefault();
    }

    private Task UntilLinkAsync(string phase, Func<LinkView, bool> holds) => Nodes[0].UntilAsync(
        $"the link is {phase}",
        async () => (await Nodes[0].ViewAsync()).GetProperty("link").Deserialize(ViewJson.Default.LinkView) is { } link
            && link.Phase == Enum.Parse<LinkPhase>(phase, ignoreCase: true) && holds(link),
        within: 240);
}
