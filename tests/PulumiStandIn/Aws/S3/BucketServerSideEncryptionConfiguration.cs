namespace Pulumi.Aws.S3;

/// <summary>How a bucket encrypts objects that come without a word.</summary>
public class BucketServerSideEncryptionConfiguration : CustomResource
{
    public BucketServerSideEncryptionConfiguration(
        string name, BucketServerSideEncryptionConfigurationArgs args, CustomResourceOptions? options = null)
        : base(
            "aws:s3/bucketServerSideEncryptionConfiguration:BucketServerSideEncryptionConfiguration", name,
            args ?? new BucketServerSideEncryptionConfigurationArgs(), options)
    {
    }
}

public sealed class BucketServerSideEncryptionConfigurationArgs : ResourceArgs
{
    [Input("rules", required: true)]
    private InputList<Inputs.BucketServerSideEncryptionConfigurationRuleArgs>? _rules;

    [Input("bucket", required: true)]
    public Input<string> Bucket { get; set; } = null!;

    public InputList<Inputs.BucketServerSideEncryptionConfigurationRuleArgs> Rules
    {
        get => _rules ??= new();
        set => _rules = value;
    }

    [Input("region")]
    public Input<string>? Region { get; set; }
}
