namespace Pulumi.Aws.SecretsManager;

/// <summary>What a secret is.</summary>
public class SecretVersion : CustomResource
{
    public SecretVersion(string name, SecretVersionArgs args, CustomResourceOptions? options = null)
        : base("aws:secretsmanager/secretVersion:SecretVersion", name, args ?? new SecretVersionArgs(), options)
    {
    }
}

public sealed class SecretVersionArgs : ResourceArgs
{
    [Input("secretId", required: true)]
    public Input<string> SecretId { get; set; } = null!;

    [Input("secretString")]
    public Input<string>? SecretString { get; set; }

    [Input("region")]
    public Input<string>? Region { get; set; }
}
