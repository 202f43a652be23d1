using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Tests.Clusters.Failover;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Standbys;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Standby;

/// <summary>A standby whose data the archived log cannot continue.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
public sealed class NewCopyTests(MinioServer server) : IClassFixture<MinioServer>
{
    [Fact(Skip = RegionPair.NeedsMinio, SkipUnless = nameof(Has.Minio), SkipType = typeof(Has))]
    public async Task A_planted_difference_and_a_deleted_damaged_or_expired_object_each_lead_to_a_new_copy()
    {
        await using var pair = new RegionPair(server);
        await pair.StartAsync();
        await using var bucket = pair.OpenBucket();
        await pair.Primary.DoAsync(Shop.Note("old"));

        await PlantDifferenceAsync(pair);
        await LoseObjectAsync(pair, bucket, isDamaged: false);
        await LoseObjectAsync(pair, bucket, isDamaged: true);
        await StayAwayBeyondRetentionAsync(pair, bucket);
    }

    private static async Task LoseObjectAsync(RegionPair pair, IBackupStorage bucket, bool isDamaged)
    {
        var name = await MissObjectAsync(pair, bucket);

        var content = (await bucket.GetAsync(name, default))!;
        await bucket.DeleteAsync(name, default);
        if (isDamaged)
        {
            content[content.Length / 2] ^= 1;
            Assert.True(await bucket.PutAsync(name, content, default));
        }

        await AssertCopiesAgainAsync(pair);
    }

    private static async Task StayAwayBeyondRetentionAsync(RegionPair pair, IBackupStorage bucket)
    {
        _ = await MissObjectAsync(pair, bucket);
        await pair.Standby.LoseAsync();

        // The shortest retention is a day, so the test deletes what is older than the newest base copy.
        List<StoredObject> expired = [.. await ListAsync(pair, bucket, "base"), .. await ListAsync(pair, bucket, "log")];
        _ = await pair.Primary.RunAsync("backup", "now", "--queue");
        foreach (var stored in expired)
        {
            await bucket.DeleteAsync(stored.Name, default);
        }

        await pair.Standby.StartAsync();
        await pair.Standby.UntilRowAsync(Shop.CountOf("old"), "1");
        await AssertCopiesAgainAsync(pair);
    }

    private static async Task PlantDifferenceAsync(RegionPair pair)
    {
        var standby = pair.Standby;
        _ = await standby.RunAsync("backup", "verify", "--wait", "--queue");
        await PlantAsync(standby, Shop.Note("planted"));
        Assert.Equal(["1"], await standby.ReadAsync(Shop.CountOf("planted")));

        // The standby's own backups get the row too, so only a comparison with the primary's can find it.
        _ = await standby.RunAsync("backup", "now", "--queue");
        await standby.RefusesAsync("notes", "backup", "verify", "--wait", "--queue");
        await pair.Primary.UntilViewAsync(
            "it shows the difference", view => view.Standby is { Standbys: [{ EqualAt: null, Problem: not null }] });

        _ = await standby.RunAsync("standby", "recopy");
        await standby.UntilRowAsync(Shop.CountOf("planted"), "0", seconds: 400);
        await pair.UntilEqualAsync();
    }

    /// <summary>No account of a user can change a standby's rows, so this takes the agent's.</summary>
    private static async Task PlantAsync(Region standby, string sql)
    {
        var (connection, _) = await RewindStoryTests.ConnectAsAgentAsync(standby.Nodes[0].MysqlDirectory);
        await using (connection)
        {
            _ = await SqlClient.DoAsync(connection, $"SET sql_log_bin = 0; {sql}", within: 30);
        }
    }

    private static async Task<List<StoredObject>> ListAsync(RegionPair pair, IBackupStorage bucket, string folder)
    {
        var cluster = (await pair.Primary.ViewAsync()).ClusterId;
        return await bucket.ListAsync($"{cluster}/{folder}/", "", default).ToListAsync();
    }

    /// <summary>Cuts the standby off, and returns the name of a log object with rows that it lacks.</summary>
    private static async Task<string> MissObjectAsync(RegionPair pair, IBackupStorage bucket)
    {
        await pair.UntilEqualAsync();
        pair.Cut(pair.Standby);
        var earlier = (await ListAsync(pair, bucket, "log")).Count;
        await pair.Primary.DoAsync(Shop.Files(megabytes: 1));
        List<StoredObject> large = [];
        await pair.Primary.UntilAsync("the rows are archived", async () =>
        {
            large = [.. (await ListAsync(pair, bucket, "log")).Skip(earlier).Where(stored => stored.Length > 500_000)];
            return large.Count > 0;
        });
        return large[0].Name;
    }

    private static async Task AssertCopiesAgainAsync(RegionPair pair)
    {
        var standby = pair.Standby;
        var origin = await standby.ReadAsync(Shop.Origin);
        var afterGap = $"after the gap {Guid.NewGuid():N}";
        await pair.Primary.DoAsync(Shop.Note(afterGap));
        pair.Connect(standby);
        await standby.UntilViewAsync("a new copy begins", view => view.Standby?.Phase == StandbyPhase.Copying);

        // A read may fail only when the copy is complete, and the server restarts on it.
        var reads = 0;
        await standby.UntilAsync(
            "the copy is complete",
            async () =>
            {
                var failure = await Record.ExceptionAsync(async () => Assert.Equal(
                    ["old"], await standby.ReadAsync($"SELECT name FROM shop.notes WHERE name IN ('old', '{afterGap}')")));
                if ((await standby.ViewAsync()).Standby?.Phase != StandbyPhase.Copying)
                {
                    return true;
                }

                Assert.Null(failure);
                reads++;
                return false;
            },
            seconds: 900);

        Assert.NotEqual(0, reads);
        await pair.UntilEqualAsync();
        Assert.NotEqual(origin[0], (await standby.ReadAsync(Shop.Origin))[0]);
    }
}
