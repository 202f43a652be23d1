namespace Pulumi.Aws.Sns;

/// <summary>A receiver of a topic.</summary>
public class TopicSubscription(string name, TopicSubscriptionArgs args, CustomResourceOptions? options = null)
    : CustomResource("aws:sns/topicSubscription:TopicSubscription", name, args, options);

public sealed class TopicSubscriptionArgs : ResourceArgs
{
    [Input("topic", required: true)]
    public Input<string> Topic { get; set; } = null!;

    [Input("protocol", required: true)]
    public Input<string> Protocol { get; set; } = null!;

    [Input("endpoint", required: true)]
    public Input<string> Endpoint { get; set; } = null!;
}
