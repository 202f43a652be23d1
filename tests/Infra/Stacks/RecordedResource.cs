using System.Collections.Immutable;
using Pulumi;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>A resource as an engine would receive it: only known inputs, with secrets as plain values.</summary>
/// <param name="Position">The index in the order of registration.</param>
internal sealed record RecordedResource(string Type, string Name, ImmutableDictionary<string, object> Inputs, int Position)
{
    /// <summary>The original arguments, which the engine sees but its mocks do not.</summary>
    public required ResourceArgs Args { get; init; }

    public required ResourceOptions Options { get; init; }

    /// <summary>Types of its parent components, the outermost first.</summary>
    public IReadOnlyList<string> Parents { get; init; } = [];

    public string Text(string input) => (string)Inputs[input];

    public ImmutableDictionary<string, object> Map(string input) => (ImmutableDictionary<string, object>)Inputs[input];

    public IEnumerable<T> List<T>(string input) =>
        Inputs.TryGetValue(input, out var list) ? ((ImmutableArray<object>)list).Cast<T>() : [];

    /// <summary>Every string in the inputs with its path, such as connection.privateKey or triggers.0.</summary>
    public IEnumerable<(string Path, string Text)> Texts() => Inputs.SelectMany(input => TextsIn(input.Key, input.Value));

    private static IEnumerable<(string Path, string Text)> TextsIn(string path, object? value) => value switch
    {
        string text => [(path, text)],
        ImmutableDictionary<string, object> map => map.SelectMany(entry => TextsIn($"{path}.{entry.Key}", entry.Value)),
        ImmutableArray<object> list => list.SelectMany((item, index) => TextsIn($"{path}.{index}", item)),
        _ => [],
    };
}
