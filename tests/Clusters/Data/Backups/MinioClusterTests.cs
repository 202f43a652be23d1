using MySqlHa.Backups;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Backups;

/// <summary>A cluster backs up to MinIO, and is restored from it.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
public sealed class MinioClusterTests(MinioServer server, ITestOutputHelper output) : IClassFixture<MinioServer>
{
    [Fact(Skip = "needs tools/fetch-conda minio", SkipUnless = nameof(Has.Minio), SkipType = typeof(Has))]
    public async Task A_damaged_copy_is_replaced_and_a_restore_falls_back_to_an_older_one_across_a_failover()
    {
        await using var cluster = new BucketCluster(await S3Proxy.StartAsync(server.Address), output);
        await cluster.StartAsync();
        await using var bucket = cluster.OpenBucket();
        var (first, part) = (await cluster.CopiedAsync(), await NewestPartAsync());
        var content = await bucket.GetAsync(part, default);

        await bucket.DeleteAsync(part, default);
        _ = await cluster.WriteUntilAsync("another base copy", async () => await cluster.CopiedAsync() > first, within: 900);
        await cluster.AcceptLossAsync($"the base copy {part.Split('/')[2]} was deleted or damaged");
        await cluster.LoseLeaderAsync();
        var last = await cluster.UntilCaughtUpAsync();
        await cluster.LoseAllAsync();

        // An operator brings the old version back, and the new copy is damaged.
        var newest = await NewestPartAsync();
        await bucket.DeleteAsync(newest, default);
        Assert.True(await bucket.PutAsync(part, content, default) && await bucket.PutAsync(newest, new byte[99], default));
        await cluster.RestoresExactlyAsync(last);

        async Task<string> NewestPartAsync() => (await bucket.ListAsync("", "", default)
            .LastAsync(o => o.Name.Split('/') is [_, "base", _, "00000001"])).Name;
    }

    [Fact(Skip = "needs tools/fetch-conda minio", SkipUnless = nameof(Has.Minio), SkipType = typeof(Has))]
    public async Task The_backups_of_the_last_release_are_continued_and_restored()
    {
        Assert.SkipUnless(Has.Releases, "needs git's whole history");
        await using var cluster = new BucketCluster(await S3Proxy.StartAsync(server.Address), output);
        await cluster.StartAsync(Rolling.Release.All[^1].Folder());
        await cluster.LoseLeaderAsync();
        var released = await cluster.UntilCaughtUpAsync();
        await cluster.LoseAllAsync();
        await cluster.RestoresExactlyAsync(released);

        cluster.StartLost();
        var continued = await cluster.UntilCaughtUpAsync();
        await cluster.LoseAllAsync();
        await cluster.RestoresExactlyAsync(continued);
    }
}
