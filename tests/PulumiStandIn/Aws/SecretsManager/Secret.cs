namespace Pulumi.Aws.SecretsManager;

/// <summary>A place for a secret.</summary>
public class Secret : CustomResource
{
    public Secret(string name, SecretArgs? args = null, CustomResourceOptions? options = null)
        : base("aws:secretsmanager/secret:Secret", name, args ?? new SecretArgs(), options)
    {
    }

    [Output("name")]
    public Output<string> Name { get; private set; } = null!;
}

public sealed class SecretArgs : ResourceArgs
{
    [Input("tags")]
    private InputMap<string>? _tags;

    [Input("description")]
    public Input<string>? Description { get; set; }

    [Input("name")]
    public Input<string>? Name { get; set; }

    public InputMap<string> Tags
    {
        get => _tags ??= new();
        set => _tags = value;
    }

    [Input("region")]
    public Input<string>? Region { get; set; }
}
