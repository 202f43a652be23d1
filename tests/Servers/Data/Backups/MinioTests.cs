using MySqlHa.Backups;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups;

[CollectionDefinition(nameof(MinioCollection))]
public sealed class MinioCollection : ICollectionFixture<MinioServer>;

/// <summary>The searches in an archive, on a real S3 server behind the fault proxy.</summary>
[Trait(Tier.Name, Tier.Full)]
[Collection(nameof(MinioCollection))]
public sealed class MinioTests(MinioServer server) : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact(Skip = "needs tools/fetch-conda minio", SkipUnless = nameof(Has.Minio), SkipType = typeof(Has))]
    public async Task Deleted_objects_are_found_in_a_versioned_bucket_that_throttles()
    {
        await using var proxy = await S3Proxy.StartAsync(server.Address);
        await using var made = await LongArchive.MakeAsync(1);
        await using var storage = Open(proxy, "own/deep/er");
        var vault = new BackupVault(storage, made.Keys, LongArchive.Cluster);
        _ = await MadeUpBackups.CopyAsync(vault, LongArchive.At(900).Committed, LongArchive.UpTo(900), 2);
        await ArchiveAccess.EachAsync(Enumerable.Range(900, 200).Select(n => ObjectNames.Log(1, n)), 4, async name =>
            await vault.WriteAsync(name, await made.Vault.ReadAsync(name, default), default));
        await vault.DeleteAsync(ObjectNames.Log(1, 1001), default);

        proxy.Inject((_, before) => before is < 4 or (> 8 and < 13) ? Fault.Answer(503, "SlowDown") : Fault.None);
        await using var bucket = Open(proxy, "own");
        Assert.Equal([$"deep/er/{LongArchive.Cluster}"], await BackedUpClusters.ListAsync(bucket, default));
        var survey = await ArchiveSurvey.TakeAsync(new ArchiveReader(vault), null, default);

        Assert.Equal(LongArchive.At(1000).Committed, Assert.Single(survey.Periods()).Until);
        Assert.True(survey is { NeedsCopy: true, IsComplete: true });
        Assert.InRange((await StoredObjects.CountAsync(vault, onAws: false, default, default)).OldVersionBytes ?? 0, 400, 2000);
    }

    [Fact(Skip = "needs tools/fetch-conda minio", SkipUnless = nameof(Has.Minio), SkipType = typeof(Has))]
    public async Task A_service_that_refuses_the_checksum_header_gets_objects_without_it()
    {
        await using var proxy = await S3Proxy.StartAsync(server.Address);
        await using var storage = Open(proxy, "plain");
        var refusal = new Fault(FaultKind.Answer, 400, "InvalidArgument", "Unsupported header 'x-amz-checksum-sha256'");
        proxy.Inject((method, before) => (method, before) == ("PUT", 0) ? refusal : Fault.None);

        Assert.True(await storage.PutAsync("a", new byte[] { 1 }, default));
        Assert.Equal([1], await storage.GetAsync("a", default));
        Assert.Contains("checksum ,", proxy.BodyErrors.First(), StringComparison.Ordinal);

        proxy.Inject((_, _) => refusal with { Message = "another reason" });
        var error = await Assert.ThrowsAsync<BackupStorageException>(() => storage.GetAsync("a", default));
        Assert.Contains("another reason", error.Message, StringComparison.Ordinal);
    }

    [Fact(Skip = "needs tools/fetch-conda minio", SkipUnless = nameof(Has.Minio), SkipType = typeof(Has))]
    public async Task A_service_that_takes_one_write_a_second_for_a_name_gets_the_first_object()
    {
        await using var proxy = await S3Proxy.StartAsync(server.Address);
        await using var storage = Open(proxy, "slow");

        // The SDK makes three attempts at the second write, which probes the condition.
        proxy.Inject((method, before) => method == "PUT" && before is >= 1 and <= 3 ? Fault.Answer(429, "SlowDown") : Fault.None);

        Assert.True(await storage.PutAsync("a", new byte[] { 1 }, default));
        Assert.False(storage.IgnoresConditions);
    }

    private S3Storage Open(S3Proxy proxy, string prefix) => S3Server.Open(proxy.Address, prefix, _directory.File("credentials"));
}
