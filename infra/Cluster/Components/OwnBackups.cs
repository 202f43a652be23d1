using MySqlHa.Infra.Plan;
using Pulumi;
using Pulumi.Utilities;
using Aws = Pulumi.Aws;
using Local = Pulumi.Command.Local;

namespace MySqlHa.Infra.Components;

/// <summary>
/// A bucket for the cluster's backups, and the machines' permissions on it. Bucket and key are retained when the stack is destroyed,
/// because they may be needed then.
/// </summary>
internal sealed class OwnBackups : ComponentResource
{
    private readonly ClusterPlan _plan;
    private readonly string _name;
    private readonly Aws.S3.Bucket _bucket;

    public OwnBackups(string name, ClusterPlan plan, ComponentResourceOptions? options = null)
        : base("mysqlha:infra:OwnBackups", plan.Resource(name), options)
    {
        (_plan, _name) = (plan, name);
        // Unique per bucket, because a retained bucket keeps its name.
        var id = RecordRegion().Id;
        _bucket = new Aws.S3.Bucket(plan.Resource($"{name}-bucket"), new Aws.S3.BucketArgs
        {
            BucketName = id.Apply(text => $"mysql-{plan.Settings.Group}-backups-{Release.Hash(text)}"),
            Region = Region,
            Tags = Tags.Of(plan, name),
        }, Retained(unchanged: "bucket"));
        Resource[] before = [.. Secured(), .. plan.Settings.Existing.InstanceProfile is null ? Rights() : []];
        Address = Output.All(before.OfType<CustomResource>().Select(resource => resource.Id).Append(_bucket.Id))
            .Apply(ids => $"s3://{ids[^1]}");
        _ = new Local.Command(plan.Resource($"{name}-kept"), new Local.CommandArgs
        {
            // Runs in any system's shell, so the text contains no shell metacharacters.
            Delete = _bucket.Id.Apply(bucket =>
                $"echo The backups stay in s3://{bucket} and their key in the secret {SecretOf(bucket)} of AWS Secrets Manager. "
                + "Delete both in AWS when nobody needs them any more."),
            Logging = Local.Logging.StdoutAndStderr,
            AddPreviousOutputInEnv = false,
        }, new CustomResourceOptions { Parent = this });
        RegisterOutputs();
    }

    /// <summary>The bucket's address. Resolves once the machines have access.</summary>
    public Output<string> Address { get; }

    /// <summary>The role of the machines; null: they use an existing one.</summary>
    public MachineRole? Role { get; private set; }

    /// <summary>Null: the provider's.</summary>
    private Input<string>? Region => _plan.Settings.OtherBackupRegion.OrNothing();

    /// <summary>Stores the key in Secrets Manager, because the stack's state is deleted with the stack.</summary>
    /// <param name="key">Secret.</param>
    public Resource StoreKey(Output<string> key)
    {
        var secret = new Aws.SecretsManager.Secret(_plan.Resource($"{_name}-key"), new Aws.SecretsManager.SecretArgs
        {
            Name = _bucket.Id.Apply(SecretOf),
            Region = Region,
            Description = "Opens the backups of a MySQL cluster. Without it they are lost.",
            Tags = Tags.Of(_plan, _name),
        }, Retained(unchanged: "name"));
        return new Aws.SecretsManager.SecretVersion(
            _plan.Resource($"{_name}-key-text"),
            new Aws.SecretsManager.SecretVersionArgs { SecretId = secret.Id, SecretString = key, Region = Region },
            Retained());
    }

    private static string SecretOf(string bucket) => $"mysqlha/{bucket}";

    /// <summary>
    /// Keeps the bucket's region in the state for as long as the bucket is there, and refuses another one, for which the provider would
    /// replace the bucket. A note without a text stands for the machines' region.
    /// </summary>
    private Local.Command RecordRegion()
    {
        var args = new Local.CommandArgs
        {
            Stdin = Region,
            Triggers = Array.Empty<object>(),
            Logging = Local.Logging.None,
            AddPreviousOutputInEnv = false,
        };
        var note = new Local.Command(
            _plan.Resource($"{_name}-change"), args, new CustomResourceOptions { Parent = this, IgnoreChanges = { "stdin" } });
        var exists = Blocking.Await(() => OutputUtilities.GetIsKnownAsync(note.Id));
        var recorded = Blocking.Await(() => OutputUtilities.GetValueAsync(note.Stdin));
        var first = string.IsNullOrEmpty(recorded) ? _plan.Settings.Region : recorded;
        var wanted = _plan.Settings.OtherBackupRegion ?? _plan.Settings.Region;
        if (exists && first != wanted)
        {
            throw new RunException($"backupRegion '{wanted}': this stack's bucket is in {first}, and cannot move: use {first}; "
                + "for a new bucket, run `pulumi up` with backup.to none, which keeps the old one, and then with backup.to new");
        }

        return note;
    }

    /// <param name="after">S3 refuses two changes of one bucket at a time.</param>
    private CustomResourceOptions Retained(Resource? after = null, string? unchanged = null) => new()
    {
        Parent = this,
        RetainOnDelete = true,
        DependsOn = new[] { after }.OfType<Resource>().ToArray(),
        IgnoreChanges = [.. new[] { unchanged }.OfType<string>()],
    };

    private IEnumerable<Resource> Secured()
    {
        string Name(string part) => _plan.Resource($"{_name}-{part}");
        var versions = new Aws.S3.BucketVersioning(Name("versions"), new Aws.S3.BucketVersioningArgs
        {
            Bucket = _bucket.Id,
            Region = Region,
            VersioningConfiguration = new Aws.S3.Inputs.BucketVersioningVersioningConfigurationArgs { Status = "Enabled" },
        }, Retained());
        yield return versions;
        yield return new Aws.S3.BucketServerSideEncryptionConfiguration(
            Name("encryption"),
            new Aws.S3.BucketServerSideEncryptionConfigurationArgs
            {
                Bucket = _bucket.Id,
                Region = Region,
                Rules =
                {
                    new Aws.S3.Inputs.BucketServerSideEncryptionConfigurationRuleArgs
                    {
                        ApplyServerSideEncryptionByDefault =
                            new Aws.S3.Inputs.BucketServerSideEncryptionConfigurationRuleApplyServerSideEncryptionByDefaultArgs
                            {
                                SseAlgorithm = "AES256",
                            },
                    },
                },
            }, Retained());
        var closed = new Aws.S3.BucketPublicAccessBlock(Name("closed"), new Aws.S3.BucketPublicAccessBlockArgs
        {
            Bucket = _bucket.Id,
            Region = Region,
            BlockPublicAcls = true,
            BlockPublicPolicy = true,
            IgnorePublicAcls = true,
            RestrictPublicBuckets = true,
        }, Retained());
        yield return closed;
        yield return new Aws.S3.BucketPolicy(Name("policy"), new Aws.S3.BucketPolicyArgs
        {
            Bucket = _bucket.Id,
            Region = Region,
            Policy = _bucket.Arn.Apply(arn => BackupRights.OfBucket(arn, _plan.Settings.Existing.InstanceRole)),
        }, Retained(after: closed));
        var cleaning = new Aws.S3.BucketLifecycleConfiguration(Name("cleaning"), new Aws.S3.BucketLifecycleConfigurationArgs
        {
            Bucket = _bucket.Id,
            Region = Region,
            Rules =
            {
                new Aws.S3.Inputs.BucketLifecycleConfigurationRuleArgs
                {
                    // Never expires current objects: only the agents know which are still needed.
                    Id = "old-versions-and-unfinished-uploads",
                    Status = "Enabled",
                    Filter = new Aws.S3.Inputs.BucketLifecycleConfigurationRuleFilterArgs { Prefix = "" },
                    Expiration = new Aws.S3.Inputs.BucketLifecycleConfigurationRuleExpirationArgs { ExpiredObjectDeleteMarker = true },
                    NoncurrentVersionExpiration =
                        new Aws.S3.Inputs.BucketLifecycleConfigurationRuleNoncurrentVersionExpirationArgs
                        {
                            NoncurrentDays = Backup.RecoverableDays,
                        },
                    AbortIncompleteMultipartUpload =
                        new Aws.S3.Inputs.BucketLifecycleConfigurationRuleAbortIncompleteMultipartUploadArgs { DaysAfterInitiation = 7 },
                },
            },
        }, Retained(after: versions));
        yield return cleaning;
        if (_plan.Settings.Backup?.LockDays is { } days)
        {
            yield return Lock(Name("lock"), days, cleaning);
        }
    }

    /// <summary>
    /// A resource of its own, because the bucket's argument for locks would replace the bucket. It is not retained: its deletion ends the
    /// locking of new objects, and existing locks stay.
    /// </summary>
    private Aws.S3.BucketObjectLockConfiguration Lock(string name, int days, Resource after) => new(
        name,
        new Aws.S3.BucketObjectLockConfigurationArgs
        {
            Bucket = _bucket.Id,
            Region = Region,
            Rule = new Aws.S3.Inputs.BucketObjectLockConfigurationRuleArgs
            {
                DefaultRetention =
                    new Aws.S3.Inputs.BucketObjectLockConfigurationRuleDefaultRetentionArgs { Mode = "COMPLIANCE", Days = days },
            },
        },
        new CustomResourceOptions { Parent = this, DependsOn = { after } });

    private IEnumerable<Resource> Rights()
    {
        Role = new MachineRole(_plan, _name, "backups, alarms and volumes", this);
        return [Role.Allow(_name, _bucket.Arn.Apply(arn => BackupRights.OfRole(arn, _plan.Settings.Restore?.Bucket)), this), Role.Profile];
    }
}
