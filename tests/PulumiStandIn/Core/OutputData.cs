using System.Collections.Immutable;

namespace Pulumi;

/// <summary>A resolved output.</summary>
/// <param name="Known">False in a preview if the value depends on a real deployment.</param>
/// <param name="Resources">The resources that the output depends on.</param>
internal sealed record OutputData(object? Value, bool Known, bool Secret, ImmutableHashSet<Resource> Resources)
{
    public static OutputData Plain(object? value) => new(value, true, false, []);

    public OutputData With(OutputData other, object? value) =>
        new(value, Known && other.Known, Secret || other.Secret, Resources.Union(other.Resources));
}

internal interface IOutput
{
    Task<OutputData> Data { get; }
}

internal interface IInput
{
    IOutput ToOutput();
}
