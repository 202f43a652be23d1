using MySqlHa.Infra.Components;
using Pulumi;
using Pulumi.Utilities;

namespace MySqlHa.Infra;

/// <summary>An entry of <see cref="StackOutputs"/>.</summary>
/// <param name="Meaning">Markdown, with links relative to docs/reference. The first sentence is also the property's comment.</param>
/// <param name="Type">The type of the value: string, string[] or int.</param>
internal abstract record StackOutput(string Name, string Meaning, Type Type)
{
    /// <summary>For the documentation. Pulumi derives the secrecy from the value, and a test compares the two.</summary>
    public bool IsSecret { get; init; }

    /// <summary>Whether this repository's stack leaves the output out.</summary>
    public bool OnlyOfComponent { get; init; }
}

/// <param name="Empty">The value if <paramref name="Value"/> returns null.</param>
internal sealed record StackOutput<T>(string Name, string Meaning, Func<Cluster, Output<T>?> Value, T Empty)
    : StackOutput(Name, Meaning, typeof(T))
{
    /// <param name="cluster">Null in a preview that does not know the cluster's arguments yet.</param>
    public Output<T> Of(Cluster? cluster) =>
        cluster is null ? OutputUtilities.CreateUnknown(Empty) : Value(cluster) ?? Output.Create(Empty);
}
