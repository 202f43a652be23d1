namespace Pulumi.Aws.Sns;

/// <summary>A topic for notifications.</summary>
public class Topic(string name, TopicArgs args, CustomResourceOptions? options = null)
    : CustomResource("aws:sns/topic:Topic", name, args, options)
{
    [Output("arn")]
    public Output<string> Arn { get; private set; } = null!;
}

public sealed class TopicArgs : ResourceArgs
{
    [Input("name")]
    public Input<string>? Name { get; set; }

    [Input("tags")]
    public InputMap<string>? Tags { get; set; }
}
