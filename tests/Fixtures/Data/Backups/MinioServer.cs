using System.Diagnostics;
using Amazon.S3;
using Amazon.S3.Model;
using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Fixtures.Backups;

/// <summary>MinIO with a versioned bucket. Unlike moto it checks signatures, so a proxy cannot change its requests.</summary>
public sealed class MinioServer : S3Server
{
    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("ha-minio");

    protected override bool IsInstalled => Has.Minio;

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
