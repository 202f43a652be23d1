namespace Pulumi.Aws.S3.Inputs;

public sealed class BucketObjectLockConfigurationRuleArgs : ResourceArgs
{
    [Input("defaultRetention", required: true)]
    public Input<BucketObjectLockConfigurationRuleDefaultRetentionArgs> DefaultRetention { get; set; } = null!;
}

public sealed class BucketObjectLockConfigurationRuleDefaultRetentionArgs : ResourceArgs
{
    [Input("days")]
    public Input<int>? Days { get; set; }

    [Input("mode")]
    public Input<string>? Mode { get; set; }
}
