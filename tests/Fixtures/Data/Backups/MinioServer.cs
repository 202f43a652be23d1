using System.Diagnostics;
using Amazon.S3;
using Amazon.S3.Model;
using Amazon.SecurityToken;
using Amazon.SecurityToken.Model;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Fixtures.Backups;

/// <summary>MinIO with a versioned bucket. Unlike moto it checks signatures, so a proxy cannot change its requests.</summary>
public sealed class MinioServer : S3Server
{
    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("ha-minio");

    protected override bool IsInstalled => Has.Minio;

    /// <summary>Returns a time after all changes so far, and before all later ones.</summary>
    public static async Task<DateTimeOffset> NextSecondAsync()
    {
        var next = DateTimeOffset.FromUnixTimeSeconds(DateTimeOffset.UtcNow.ToUnixTimeSeconds() + 1);
        await Eventually.HoldsAsync("a new second has begun", () => Task.FromResult(DateTimeOffset.UtcNow > next.AddMilliseconds(20)), 10);
        return next;
    }

    /// <summary>Returns temporary credentials that may do only what this policy allows.</summary>
    public async Task<Credentials> LoginAsync(string policy)
    {
        var config = new AmazonSecurityTokenServiceConfig { ServiceURL = $"{Address}", AuthenticationRegion = "us-east-1" };
        using var tokens = new AmazonSecurityTokenServiceClient(KeyId, Secret, config);
        var request = new AssumeRoleRequest { RoleArn = "arn:aws:iam::123456789012:role/node", RoleSessionName = "node", Policy = policy };
        return (await tokens.AssumeRoleAsync(request)).Credentials;
    }

    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        _home.Delete(recursive: true);
    }

    protected override ProcessStartInfo Command() =>
        new(Programs.Minio!, ["server", "--quiet", "--address", Address.Authority, _home.CreateSubdirectory("data").FullName])
        {
            Environment =
            {
                ["HOME"] = _home.FullName, ["MINIO_ROOT_USER"] = KeyId, ["MINIO_ROOT_PASSWORD"] = Secret,
                ["MINIO_UPDATE"] = "off", ["MINIO_BROWSER"] = "off",
            },
        };

    protected override Task PrepareAsync(IAmazonS3 client) => client.PutBucketVersioningAsync(
        new PutBucketVersioningRequest { BucketName = Bucket, VersioningConfig = new() { Status = VersionStatus.Enabled } });
}
