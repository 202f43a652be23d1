using MySqlHa.Connections;
using MySqlHa.Machines.Hosts;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Links;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Machines;

/// <summary>Keys that are added to one running stack and removed again. A link needs an empty cluster, so it comes first.</summary>
[Collection("machines")]
[TestMethodOrderer(typeof(StoryOrder))]
[Trait(Tier.Name, Tier.Nightly)]
public sealed partial class AddedKeysOnMachinesTests(BackedUpStack stack) : IClassFixture<BackedUpStack>
{
    private const string Link = "sudo /usr/local/bin/mysqlha link";

    [Fact(Skip = "see tools/machine-root --can", SkipUnless = nameof(Has.Machines), SkipType = typeof(Has))]
    [Step(1)]
    public async Task LinkFrom_moves_a_server_in_and_is_ignored_afterwards()
    {
        var fixture = stack.Fixture;

        // The old server listens on the machines' bridge, which the first run creates.
        _ = await UpAsync([]);
        await using var old = new OldServer { BindAddress = MachineNetwork.Gateway(fixture.Network).ToString() };
        await old.StartAsync(MysqldOnThisMachine.Mysqld, isRds: true, gtids: false);
        await old.DoAsync([.. OldShop.Statements(1), "SET sql_log_bin = 1", "DROP EVENT tick"]);
        var keys = new Dictionary<string, string>
        {
            ["linkFrom"] = $"admin@{old.BindAddress}", ["linkPassword"] = OldServer.Password,
            ["linkCa"] = await File.ReadAllTextAsync(old.CaFile, TestContext.Current.CancellationToken),
        };
        var told = await UpAsync(keys);
        Assert.Contains("is being copied", told, StringComparison.Ordinal);
        Assert.DoesNotContain(OldServer.Password, told, StringComparison.Ordinal);

        var (node, said) = (fixture.Machines[0], "");
        await Eventually.HoldsAsync(
            "the link switches", SwitchAsync, seconds: 180, StackFixture.Pause, explain: () => Task.FromResult(said));
        _ = await fixture.ExecAsync(node, $"{Link} end --yes");
        await using var application =
            await SqlClient.OpenAsync(MysqlDriver.Remote(node.Record.Address, 6450, "admin", OldServer.Password), within: 30);
        await using (var before = await old.ConnectAsync())
        await using (var after = await fixture.ConnectToLiveLeaderAsync())
        {
            Assert.Equal(await OldShop.ReadAsync(before), await OldShop.ReadAsync(after));
        }

        File.Delete(fixture.Place.SettingsFile); // removes the keys
        _ = await UpAsync([]);
        Assert.Contains("already has tables", await UpAsync(keys), StringComparison.Ordinal);
        File.Delete(fixture.Place.SettingsFile);

        async Task<bool> SwitchAsync()
        {
            var result = await fixture.SshAsync(node, $"{Link} switch {string.Join(' ', OldServer.AcceptedDifferences)}");
            said = result.Error;
            return result.Good;
        }
    }

    private async Task<string> UpAsync(Dictionary<string, string> keys)
    {
        var (good, told) = await stack.Fixture.UpAsync(new Dictionary<string, string>(keys) { ["timing"] = "wan" });
        Assert.True(good, told);
        return told;
    }
}
