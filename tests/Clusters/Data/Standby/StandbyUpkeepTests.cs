using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Fixtures.Standbys;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Standby;

/// <summary>An operator's rarer tasks, on a sandbox that follows a bucket.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
public sealed class StandbyUpkeepTests(MinioServer server) : IClassFixture<MinioServer>
{
    [Fact(Skip = RegionPair.NeedsMinio, SkipUnless = nameof(Has.Minio), SkipType = typeof(Has))]
    public async Task A_standby_is_proved_under_writes_gets_a_new_key_and_forgets_its_deleted_primary()
    {
        await using var pair = new RegionPair(server);
        await pair.StartPrimaryAsync(nodes: 1);
        await pair.StartStandbyByCommandAsync();
        var origin = await pair.Standby.ReadAsync(Shop.Origin);
        await using var writers = new ShopWriters(pair.Primary);
        await writers.UntilMoreAsync(20);

        AddKey(pair.Key);
        await writers.UntilMoreAsync(40);
        _ = await pair.Standby.RunAsync("backup", "verify", "--wait", "--queue");
        var promotion = await pair.PromoteAsync();
        await writers.StopAsync();
        await pair.Primary.DoAsync(Shop.Note("promoted"));
        await pair.UntilEqualAsync();

        Assert.True((bool)promotion["planned"]!);
        await writers.AssertKeptAsync(pair.Primary);
        Assert.Equal(origin, await pair.Primary.ReadAsync(Shop.Origin));
        await DeleteStandbyAsync(pair);
    }

    private static void AddKey(string file)
    {
        var next = $"{file}.new";
        BackupKeyFile.Create(next, new BackupKeys([BackupKey.Make(), .. BackupKeyFile.Read(file).All]));
        File.Move(next, file, overwrite: true);
    }

    private static async Task DeleteStandbyAsync(RegionPair pair)
    {
        var deleted = (await pair.Standby.ViewAsync()).ClusterId;
        _ = await pair.Standby.RunAsync("down");
        await pair.Primary.UntilViewAsync(
            "it names the command", view => view.Standby?.Problem?.Contains($"standby forget {deleted}", StringComparison.Ordinal) == true);

        _ = await pair.Primary.RunAsync("standby", "forget", deleted);

        await pair.Primary.UntilViewAsync("the alarm ends", view => view.Standby is null && !view.Verdict.Has(Alarm.Standby));
        await pair.Primary.DoAsync(Shop.Note("alone"));
    }
}
