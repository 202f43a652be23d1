using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using MySqlHa.Backups;
using MySqlHa.Infra.Plan;
using MySqlHa.Tests.Fixtures.Backups;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Servers.Backups;

/// <summary>What stays of the backups in MinIO after somebody has used the rights that the stack gives its nodes.</summary>
[Trait(Tier.Name, Tier.Full)]
[Collection(nameof(MinioCollection))]
public sealed class OldVersionTests(MinioServer server) : IDisposable
{
    private const string NeedsMinio = "needs tools/fetch-conda minio";

    private static readonly string Cluster = new('a', 32);
    private readonly TemporaryDirectory _home = new();
    private readonly BackupKeys _keys = new([BackupKey.Make()]);

    public void Dispose() => _home.Dispose();

    [Fact(Skip = NeedsMinio, SkipUnless = nameof(Has.Minio), SkipType = typeof(Has))]
    public async Task Every_moment_is_read_as_it_was_before_a_node_deleted_and_forged_all_objects()
    {
        const string Place = $"s3://{S3Server.Bucket}/stolen";
        var options = await NodeOfAsync(BackupRights.OfRole($"arn:aws:s3:::{S3Server.Bucket}", null));
        await using var storage = BackupAddress.Parse(Place).Open(options);
        var vault = new BackupVault(storage, _keys, Cluster);
        var now = DateTimeOffset.UtcNow;
        var ids = await HourlyArchive.WriteAsync(vault, days: 2, now);
        await vault.DeleteAsync(ObjectNames.Log(1, 1), default);
        var listed = await RunAsync(Place, options, "backup", "list");
        var before = await MinioServer.NextSecondAsync();

        _ = await vault.DeleteAsync(vault.ListAsync("", "", default), default);
        _ = await MadeUpBackups.CopyAsync(vault, now.AddDays(-1), HourlyArchive.UpTo(7), parts: 3);
        await HourlyArchive.WriteLogAsync(vault, 30, now.AddYears(-1), lost: 500);
        await HourlyArchive.WriteLogAsync(vault, 1, now, epoch: 2);
        await HourlyArchive.WriteLogAsync(vault.Of(new string('b', 32)), 1, now);
        await vault.WriteAsync($"{ObjectNames.Log(1, 9)} \u0001+%", default, default);

        var reader = await NodeOfAsync(BackupRights.OfRole("arn:aws:s3:::of-the-new-stack", S3Server.Bucket));
        string[] asBefore = ["--as-stored-at", RestorePoint.TextOf(before)];
        Assert.Contains(ids[0], listed, StringComparison.Ordinal);
        Assert.Equal(listed, await RunAsync(Place, reader, ["backup", "list", .. asBefore]));
        await using var past = BackupAddress.Parse(Place).Open(reader with { AsStoredAt = before });
        var archive = new ArchiveReader(new BackupVault(past, _keys, Cluster));
        var plan = await archive.PlanAsync(new RestorePoint.AtTime(now.AddMinutes(-90)), default);
        Assert.Equal((ids[0], HourlyArchive.UpTo(46)), (plan.Copy.Id, plan.Transactions));
        Assert.Equal(22, await archive.LogOfAsync(plan, default).CountAsync());
        Assert.Equal(HourlyArchive.UpTo(48), (await archive.PlanAsync(new RestorePoint.Latest(), default)).Transactions);
        Assert.Null(await archive.Vault.ReadAsync(ObjectNames.Log(1, 1), default));
        _ = await Assert.ThrowsAsync<BackupStorageException>(() => past.DeleteAsync("anything", default));
    }

    [Fact(Skip = NeedsMinio, SkipUnless = nameof(Has.Minio), SkipType = typeof(Has))]
    public async Task Long_runs_of_earlier_and_later_objects_hide_none_of_that_time()
    {
        int[] kept = [7, 8, 40, 72, 99];
        await using var bucket = S3Server.Open(server.Address, "runs", _home.File("credentials"));
        await WriteAsync([.. Enumerable.Range(1, 9), .. kept[2..]]);
        await ArchiveAccess.EachAsync([1, 2, 3, 4, 5, 6, 9], 4, number => bucket.DeleteAsync(NameOf(number), default));
        var time = await MinioServer.NextSecondAsync();
        await WriteAsync([.. Enumerable.Range(1, 99).Except(kept)]);

        await using var past = new PastBucket(bucket, time) { RangeLength = 2 };

        Assert.Equal(kept.Select(NameOf), await past.ListAsync("log/", "", default).Select(found => found.Name).ToListAsync());
        Assert.Equal(NameOf(72), (await past.ListAsync("log/", NameOf(40), default).FirstAsync()).Name);
        var found = await past.FindAsync([.. Enumerable.Range(8, 33).Select(NameOf)], default);
        Assert.Equal([NameOf(8), NameOf(40)], found.Select(one => one.Name));

        static string NameOf(int number) => FormattableString.Invariant($"log/{number:D2}");

        Task WriteAsync(int[] numbers) => ArchiveAccess.EachAsync(numbers, 4, n => bucket.PutAsync(NameOf(n), new byte[1], default));
    }

    [Fact(Skip = NeedsMinio, SkipUnless = nameof(Has.Minio), SkipType = typeof(Has))]
    public async Task A_node_ends_no_version_and_changes_no_rule_even_if_its_role_may_do_everything_else()
    {
        const string Bucket = "wide-role";
        using var owner = await LockableAsync(Bucket);
        var everything = """{"Effect":"Allow","Action":["s3:*"],"Resource":["arn:aws:s3:::*"]},""";
        var policy = BackupRights.OfRole($"arn:aws:s3:::{Bucket}", null);
        using var node = ClientOf(await server.LoginAsync(policy.Insert(policy.IndexOf('[', StringComparison.Ordinal) + 1, everything)));
        var version = (await node.PutObjectAsync(new() { BucketName = Bucket, Key = "a", ContentBody = "a" })).VersionId;
        var rule = new LifecycleRule
        {
            Status = LifecycleRuleStatus.Enabled, Filter = new(), NoncurrentVersionExpiration = new() { NoncurrentDays = 1 },
        };
        var forYears = DateTime.UtcNow.AddYears(9);
        Func<Task>[] attempts =
        [
            () => node.DeleteObjectAsync(Bucket, "a", version),
            () => node.PutBucketVersioningAsync(
                new() { BucketName = Bucket, VersioningConfig = new() { Status = VersionStatus.Suspended } }),
            () => node.PutLifecycleConfigurationAsync(Bucket, new LifecycleConfiguration { Rules = [rule] }),
            () => node.DeleteBucketPolicyAsync(Bucket),
            () => node.DeleteBucketAsync(Bucket),
            () => LockAsync(node, Bucket, days: 3650),
            () => node.PutObjectRetentionAsync(new()
            {
                BucketName = Bucket, Key = "a", Retention = new() { Mode = ObjectLockRetentionMode.Compliance, RetainUntilDate = forYears },
            }),
            () => node.PutObjectAsync(new()
            {
                BucketName = Bucket, Key = "b", ContentBody = "b", ObjectLockMode = ObjectLockMode.Compliance,
                ObjectLockRetainUntilDate = forYears,
            }),
            () => node.PutObjectLegalHoldAsync(
                new() { BucketName = Bucket, Key = "a", LegalHold = new() { Status = ObjectLockLegalHoldStatus.On } }),
        ];

        await Assert.AllAsync(attempts, async attempt =>
            Assert.Equal(HttpStatusCode.Forbidden, (await Assert.ThrowsAsync<AmazonS3Exception>(attempt)).StatusCode));
        Assert.Equal(version, Assert.Single((await owner.ListVersionsAsync(Bucket)).Versions).VersionId);
    }

    [Fact(Skip = NeedsMinio, SkipUnless = nameof(Has.Minio), SkipType = typeof(Has))]
    public async Task In_a_locked_bucket_a_node_writes_and_retires_and_not_even_the_owner_ends_a_version()
    {
        const string Bucket = "locked";
        using var owner = await LockableAsync(Bucket);
        _ = await LockAsync(owner, Bucket, days: 22);
        var options = await NodeOfAsync(BackupRights.OfRole($"arn:aws:s3:::{Bucket}", null));
        await using var storage = BackupAddress.Parse($"s3://{Bucket}").Open(options);
        Assert.True(await storage.PutAsync("a", new byte[] { 7 }, default));
        var time = await MinioServer.NextSecondAsync();

        await storage.DeleteAsync("a", default);

        Assert.Null(await storage.GetAsync("a", default));
        var version = (await owner.ListVersionsAsync(Bucket)).Versions.Single(one => one.IsDeleteMarker != true).VersionId;
        var refusal = await Assert.ThrowsAsync<AmazonS3Exception>(() => owner.DeleteObjectAsync(Bucket, "a", version));
        Assert.Contains("WORM", refusal.Message, StringComparison.Ordinal);
        await using var past = BackupAddress.Parse($"s3://{Bucket}").Open(options with { AsStoredAt = time });
        Assert.Equal([7], await past.GetAsync("a", default));
    }

    private static Task<PutObjectLockConfigurationResponse> LockAsync(AmazonS3Client client, string bucket, int days) =>
        client.PutObjectLockConfigurationAsync(new()
        {
            BucketName = bucket,
            ObjectLockConfiguration = new()
            {
                ObjectLockEnabled = ObjectLockEnabled.Enabled,
                Rule = new() { DefaultRetention = new() { Mode = ObjectLockRetentionMode.Compliance, Days = days } },
            },
        });

    private AmazonS3Client ClientOf(AWSCredentials credentials) =>
        new(credentials, new AmazonS3Config { ServiceURL = $"{server.Address}", ForcePathStyle = true });

    /// <summary>Creates a bucket, and returns its owner.</summary>
    private async Task<AmazonS3Client> LockableAsync(string bucket)
    {
        var owner = ClientOf(new BasicAWSCredentials(S3Server.KeyId, S3Server.Secret));
        _ = await owner.PutBucketAsync(new PutBucketRequest { BucketName = bucket, ObjectLockEnabledForBucket = true });
        return owner;
    }

    private async Task<S3Options> NodeOfAsync(string policy)
    {
        var login = await server.LoginAsync(policy);
        var file = _home.File(login.AccessKeyId);
        await File.WriteAllLinesAsync(
            file,
            [
                "[default]", $"aws_access_key_id = {login.AccessKeyId}", $"aws_secret_access_key = {login.SecretAccessKey}",
                $"aws_session_token = {login.SessionToken}",
            ]);
        return new S3Options(server.Address, null, file);
    }

    private async Task<string> RunAsync(string place, S3Options options, params string[] words)
    {
        var key = _home.File("key");
        if (!File.Exists(key))
        {
            BackupKeyFile.Create(key, _keys);
        }

        var (exit, output, errors) = await MysqlhaProgram.RunAsync(
            [.. words, "--backups", place, "--key", key, "--endpoint", $"{server.Address}", "--credentials", options.Credentials!]);
        Assert.True(exit == 0, errors);
        return output;
    }
}
