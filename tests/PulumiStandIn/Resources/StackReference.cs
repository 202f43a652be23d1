using System.Collections.Immutable;

namespace Pulumi;

/// <summary>The outputs of another stack, which the engine reads from its backend.</summary>
public class StackReference : CustomResource
{
    public StackReference(string name)
        : base("pulumi:pulumi:StackReference", name, new StackReferenceArgs { Name = name }, new CustomResourceOptions { Id = name })
    {
    }

    [Output("outputs")]
    public Output<ImmutableDictionary<string, object>> Outputs { get; private set; } = null!;

    [Output("secretOutputNames")]
    public Output<ImmutableArray<string>> SecretOutputNames { get; private set; } = null!;

    /// <summary>The result is secret only if this output is.</summary>
    public Output<object> RequireOutput(Input<string> name) =>
        Output.Tuple(name.ToOutput(), Output.Unsecret(Outputs), SecretOutputNames).Apply(known =>
        {
            var (key, outputs, secrets) = known;
            if (!outputs.TryGetValue(key, out var value))
            {
                throw new KeyNotFoundException($"the stack '{GetResourceName()}' has no output '{key}'");
            }

            var isSecret = !secrets.IsDefault && secrets.Contains(key);
            return isSecret ? Output.CreateSecret(value) : Output.Create(value);
        });
}

public sealed class StackReferenceArgs : ResourceArgs
{
    [Input("name", required: true)]
    public Input<string>? Name { get; set; }
}
