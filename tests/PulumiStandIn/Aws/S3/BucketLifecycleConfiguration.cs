namespace Pulumi.Aws.S3;

/// <summary>What a bucket deletes by itself, and when.</summary>
public class BucketLifecycleConfiguration : CustomResource
{
    public BucketLifecycleConfiguration(string name, BucketLifecycleConfigurationArgs args, CustomResourceOptions? options = null)
        : base(
            "aws:s3/bucketLifecycleConfiguration:BucketLifecycleConfiguration", name, args ?? new BucketLifecycleConfigurationArgs(),
            options)
    {
    }
}

public sealed class BucketLifecycleConfigurationArgs : ResourceArgs
{
    [Input("rules")]
    private InputList<Inputs.BucketLifecycleConfigurationRuleArgs>? _rules;

    [Input("bucket", required: true)]
    public Input<string> Bucket { get; set; } = null!;

    public InputList<Inputs.BucketLifecycleConfigurationRuleArgs> Rules
    {
        get => _rules ??= new();
        set => _rules = value;
    }

    [Input("region")]
    public Input<string>? Region { get; set; }
}
