namespace Pulumi.Aws.S3;

/// <summary>How long nobody can delete the new objects of a bucket.</summary>
public class BucketObjectLockConfiguration : CustomResource
{
    public BucketObjectLockConfiguration(string name, BucketObjectLockConfigurationArgs args, CustomResourceOptions? options = null)
        : base("aws:s3/bucketObjectLockConfiguration:BucketObjectLockConfiguration", name, args, options)
    {
    }
}

public sealed class BucketObjectLockConfigurationArgs : ResourceArgs
{
    [Input("bucket", required: true)]
    public Input<string> Bucket { get; set; } = null!;

    [Input("rule")]
    public Input<Inputs.BucketObjectLockConfigurationRuleArgs>? Rule { get; set; }

    [Input("region")]
    public Input<string>? Region { get; set; }
}
