using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MySqlHa.Infra.Plan;

/// <summary>IAM's policies for the bucket of the backups.</summary>
internal static class BackupRights
{
    private static readonly JsonSerializerOptions Plain = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>Lets EC2 assume the role.</summary>
    public const string Machines = """
        {"Version":"2012-10-17","Statement":[{"Effect":"Allow","Principal":{"Service":"ec2.amazonaws.com"},"Action":"sts:AssumeRole"}]}
        """;

    /// <summary>The permissions of the machines' role.</summary>
    /// <param name="bucket">The bucket's ARN.</param>
    /// <param name="restored">Name of the bucket to restore from, or null.</param>
    public static string OfRole(string bucket, string? restored)
    {
        var other = $"{bucket[..(bucket.LastIndexOf(':') + 1)]}{restored}";
        JsonObject[] read = restored is null ? [] :
        [
            new()
            {
                ["Sid"] = "Restore",
                ["Effect"] = "Allow",
                ["Action"] = new JsonArray("s3:ListBucket", "s3:ListBucketVersions", "s3:GetObject", "s3:GetObjectVersion"),
                ["Resource"] = new JsonArray(other, $"{other}/*"),
            },
        ];
        return Policy([.. Use(bucket), .. read]);
    }

    /// <summary>Denies requests without TLS.</summary>
    /// <param name="role">ARN of an existing role, or null. The stack does not modify the role, so the bucket grants it access.</param>
    public static string OfBucket(string bucket, string? role)
    {
        var guard = new JsonObject
        {
            ["Sid"] = "TlsOnly",
            ["Effect"] = "Deny",
            ["Principal"] = "*",
            ["Action"] = "s3:*",
            ["Resource"] = new JsonArray(bucket, $"{bucket}/*"),
            ["Condition"] = new JsonObject { ["Bool"] = new JsonObject { ["aws:SecureTransport"] = "false" } },
        };
        var use = role is null ? [] : Use(bucket);
        foreach (var statement in use)
        {
            statement["Principal"] = new JsonObject { ["AWS"] = role };
        }

        return Policy([guard, .. use]);
    }

    /// <summary>The permissions of a standby's machines on the place that they share with the primary.</summary>
    /// <param name="place">Like s3://my-backups/mysql.</param>
    internal static string OfStandby(string place, string region)
    {
        var partition = region.Split('-') switch
        {
            ["cn", ..] => "aws-cn",
            ["us", "gov", ..] => "aws-us-gov",
            _ => "aws",
        };
        var folder = $"arn:{partition}:s3:::{place["s3://".Length..].TrimEnd('/')}";
        return Policy(Use(folder.Split('/')[0], folder));
    }

    /// <summary>
    /// The right to list has no condition on the prefix. Agents ask for objects that do not exist yet, and S3 answers that with 404 only
    /// if the caller may list the bucket.
    /// </summary>
    private static JsonObject[] Use(string bucket, string? folder = null) =>
    [
        new()
        {
            ["Sid"] = "List",
            ["Effect"] = "Allow",
            ["Action"] = new JsonArray("s3:ListBucket", "s3:ListBucketVersions"),
            ["Resource"] = bucket,
        },
        new()
        {
            ["Sid"] = "Use",
            ["Effect"] = "Allow",
            ["Action"] = new JsonArray("s3:GetObject", "s3:GetObjectVersion", "s3:PutObject", "s3:DeleteObject"),
            ["Resource"] = $"{folder ?? bucket}/*",
        },
        new()
        {
            // Whatever else the role may do, a stolen machine cannot end old versions, change the bucket's rules, or choose a lock.
            ["Sid"] = "KeepVersions",
            ["Effect"] = "Deny",
            ["Action"] = new JsonArray(
                "s3:DeleteObjectVersion", "s3:PutBucket*", "s3:DeleteBucket*", "s3:PutLifecycleConfiguration",
                "s3:PutEncryptionConfiguration", "s3:PutReplicationConfiguration", "s3:Replicate*",
                "s3:PutObjectRetention", "s3:PutObjectLegalHold", "s3:BypassGovernanceRetention"),
            ["Resource"] = new JsonArray(bucket, $"{bucket}/*"),
        },
    ];

    internal static string Policy(JsonObject[] statements) =>
        new JsonObject { ["Version"] = "2012-10-17", ["Statement"] = new JsonArray([.. statements]) }.ToJsonString(Plain);
}
