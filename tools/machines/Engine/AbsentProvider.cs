using System.Text.Json.Nodes;
using MySqlHa.Machines.Hosts;

namespace MySqlHa.Machines.Engine;

/// <summary>Rejects the AWS resources for backups. If they were only recorded, the agents would contact the real S3.</summary>
public sealed class AbsentProvider : IProvider
{
    public static IReadOnlyList<string> Types { get; } =
    [
        "aws:s3/bucket:Bucket", "aws:s3/bucketVersioning:BucketVersioning", "aws:s3/bucketPolicy:BucketPolicy",
        "aws:s3/bucketServerSideEncryptionConfiguration:BucketServerSideEncryptionConfiguration",
        "aws:s3/bucketPublicAccessBlock:BucketPublicAccessBlock", "aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration",
        "aws:s3/bucketObjectLockConfiguration:BucketObjectLockConfiguration",
        "aws:iam/role:Role", "aws:iam/rolePolicy:RolePolicy", "aws:iam/instanceProfile:InstanceProfile",
        "aws:secretsmanager/secret:Secret", "aws:secretsmanager/secretVersion:SecretVersion",
    ];

    private static MachinesException Refusal =>
        new("backup.to 'new': there is no S3 without AWS: set backup.to to none or to a reachable bucket");

    public bool MustReplace(string input, ResourceState old, JsonObject inputs) => false;

    public Task<(string Id, JsonObject Outputs)> CreateAsync(
        string name, JsonObject inputs, StateFile state, CancellationToken cancellation) => throw Refusal;

    public Task<JsonObject> UpdateAsync(ResourceState old, JsonObject inputs, CancellationToken cancellation) => throw Refusal;

    public Task DeleteAsync(ResourceState old, CancellationToken cancellation) => Task.CompletedTask;

    public JsonObject Foreseen(ResourceState old) => old.Outputs;

    public Task<ResourceState?> ReadAsync(ResourceState old) => Task.FromResult<ResourceState?>(old);
}
