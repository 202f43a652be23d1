using MySqlHa.Model;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Clusters.Rolling;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Fixtures.Standbys;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Standby;

/// <summary>A primary and a standby that 0.5.0 has created are stopped and get the current agent, one after the other.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
public sealed class OlderStandbyTests
{
    [Theory(Skip = "needs git's whole history", SkipUnless = nameof(Has.Releases), SkipType = typeof(Has))]
    [InlineData(true)]
    [InlineData(false)]
    public async Task It_names_the_missing_settings_and_takes_over_only_after_they_are_decided(bool primaryFirst)
    {
        await using var pair = new RegionPair();
        await pair.PrepareAsync();
        await CreateAsync(pair.Primary, "--backup", pair.Folder);
        await RegionPair.OpenShopAsync(pair.Primary);
        _ = await pair.Primary.RunAsync("config", "set", "time_zone=+09:00");
        await CreateAsync(pair.Standby, "--standby-of", pair.Folder);
        Region[] inTurn = primaryFirst ? [pair.Primary, pair.Standby] : [pair.Standby, pair.Primary];
        foreach (var region in inTurn)
        {
            _ = await region.RunAsync("kill-node", "1");
            _ = await region.RunAsync("start", "1");
            await region.UntilWholeAsync();
            await pair.Primary.DoAsync($"CREATE TABLE shop.t{Array.IndexOf(inTurn, region)} (a INT)");
            await pair.Primary.DoAsync($"ALTER TABLE shop.t{Array.IndexOf(inTurn, region)} ADD id SERIAL");
            await pair.UntilEqualAsync();
        }

        foreach (var region in inTurn)
        {
            await region.UntilViewAsync("it names the setting", view => view.Standby?.Problem?.Contains("time_zone is") == true);
        }

        await pair.Standby.UntilViewAsync("it has backed itself up", view => view.Backups?.Copied is not null);
        await pair.Standby.RefusesAsync("lacks settings of the primary", "promote");
        Assert.Equal(["SYSTEM"], await pair.Standby.ReadAsync("SELECT @@global.time_zone"));

        _ = await pair.Standby.RunAsync("config", "set", "time_zone=+01:00");
        await pair.Primary.UntilViewAsync(
            "it is the operator's choice", view => view.Standby is { Standbys: [{ Settings: [{ Cause: DifferenceCause.Own }] }] });
        _ = await pair.Primary.RunAsync("config", "set", "time_zone=+08:00", "lock_wait_timeout=77");
        await pair.Standby.UntilRowAsync("SELECT @@global.time_zone, @@global.lock_wait_timeout", "+01:00 77");
    }

    private static async Task CreateAsync(Region region, params string[] options)
    {
        string[] words =
        [
            "sandbox", "up", "--base-ip", region.Place.BaseIp, "--nodes", "1", "--timing", Region.Timing,
            "--mysqld", MysqldOnThisMachine.Mysqld, .. options,
        ];
        var call = new ProgramCall(Path.Combine(Release.Named("0.5.0").Folder(), "mysqlha"), words) { Within = TimeSpan.FromMinutes(10) };
        call.Variables["MYSQLHA_SANDBOX_HOME"] = SandboxCluster.Home;
        _ = await call.RunAsync();
    }
}
