using System.Text.RegularExpressions;
using MySqlHa.Infra;
using MySqlHa.Infra.Plan;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>
/// Generates the typed properties of keys and outputs. Pulumi finds them by their attributes, so they have to exist at compile time.
/// </summary>
internal static partial class StackCode
{
    public const string Rewrite = $"UPDATE_APPROVED=1 ./test {nameof(GeneratedCodeTests)} GeneratedPageTests";

    private const int LongestLine = 140;

    /// <summary>The texts by path.</summary>
    public static IReadOnlyDictionary<string, Func<string>> Files { get; } = new Dictionary<string, Func<string>>
    {
        ["infra/Provisioning/MySqlClusterArgs.cs"] = Arguments,
        ["infra/Provisioning/MySqlClusterArgs.Given.cs"] = GivenArguments,
        ["infra/Provisioning/MySqlCluster.Outputs.cs"] = ComponentOutputs,
        ["infra/ClusterStack.Outputs.cs"] = OutputsOfStack,
    };

    private static string Arguments() => $$"""
        {{Header(nameof(StackKeys))}}
        using Pulumi;

        namespace MySqlHa.Provisioning;

        /// <summary>The arguments of a <see cref="MySqlCluster"/>. All are optional; docs/reference/stack.md describes them.</summary>
        public sealed partial class MySqlClusterArgs : ResourceArgs
        {
        {{Paragraphs(StackKeys.All.Select(Argument))}}
        }

        """;

    private static string GivenArguments() => $$"""
        {{Header(nameof(StackKeys))}}
        using MySqlHa.Infra.Plan;
        using Pulumi;

        namespace MySqlHa.Provisioning;

        public sealed partial class MySqlClusterArgs
        {
            // Null: not given, which is not the same as an empty collection.
        {{Lines(StackKeys.All.Where(IsCollection).Select(key => $"    private {TypeOf(key)}? _{key};"))}}

            /// <summary>Each key with its input; null: not given. A collection's getter would create an empty collection.</summary>
            internal (StackKey Key, object? Input)[] Given() =>
            [
        {{Lines(StackKeys.All.Select(key => $"        (StackKeys.{Pascal(key)}, {(IsCollection(key) ? $"_{key}" : Pascal(key))}),"))}}
            ];
        }

        """;

    private static string ComponentOutputs() => $$"""
        {{Header(nameof(StackOutputs))}}
        using MySqlHa.Infra;
        using MySqlHa.Infra.Components;
        using Pulumi;

        namespace MySqlHa.Provisioning;

        public sealed partial class MySqlCluster
        {
        {{Paragraphs(StackOutputs.All.Select(output => $"{Summary(output)}\n{Property(output, "string[]")}"))}}

            /// <param name="cluster">Null if the arguments are not known yet.</param>
            private void SetOutputs(Cluster? cluster)
            {
        {{Lines(StackOutputs.All.Select(output => $"        {Pascal(output.Name)} = StackOutputs.{Pascal(output.Name)}.Of(cluster);"))}}
                RegisterOutputs();
            }
        }

        """;

    private static string OutputsOfStack()
    {
        var outputs = StackOutputs.All.Where(output => !output.OnlyOfComponent).ToList();
        var assignments =
            from output in outputs
            let name = Pascal(output.Name)
            select $"        {name} = cluster.{name}{(output.Type.IsArray ? ".Apply(all => all.ToImmutableArray())" : "")};";
        return $$"""
            {{Header(nameof(StackOutputs))}}
            using System.Collections.Immutable;
            using MySqlHa.Provisioning;
            using Pulumi;

            namespace MySqlHa.Infra;

            public sealed partial class ClusterStack
            {
            {{Paragraphs(outputs.Select(output => Property(output, "ImmutableArray<string>")))}}

                private void SetOutputs(MySqlCluster cluster)
                {
            {{Lines(assignments)}}
                }
            }

            """;
    }

    private static string Argument(StackKey key)
    {
        var allowed = key is WordKey or NumberKey ? $" Allowed: {StackDescriptions.Allowed(key)}." : "";
        var standard = StackDescriptions.Default(key) is { Length: > 0 } text ? $" Default: {text}." : "";
        var property = IsCollection(key)
            ? $"{TypeOf(key)} {Pascal(key)} {{ get => _{key} ??= new(); set => _{key} = value; }}"
            : $"{TypeOf(key)}? {Pascal(key)} {{ get; set; }}";
        var summary = Summary(key.IsSecret, StackDescriptions.FirstSentence(key.Meaning) + allowed + standard);
        return $"{summary}\n    [Input(\"{key}\")]\n    public {property}";
    }

    private static string TypeOf(StackKey key) => key switch
    {
        TextKey or WordKey => "Input<string>",
        NumberKey => "Input<int>",
        SwitchKey => "Input<bool>",
        ListKey => "InputList<string>",
        MapKey => "InputMap<string>",
        NodeTagsKey => "InputMap<NodeTagsArgs>",
        _ => throw new ArgumentException($"name the argument's type for a {key.GetType().Name}", nameof(key)),
    };

    private static bool IsCollection(StackKey key) => key is ListKey or MapKey or NodeTagsKey;

    /// <param name="list">The type of a list of strings.</param>
    private static string Property(StackOutput output, string list)
    {
        var type = output.Type == typeof(int) ? "int" : output.Type.IsArray ? list : "string";
        return $"    [Output(\"{output.Name}\")]\n    public Output<{type}> {Pascal(output.Name)} {{ get; private set; }} = null!;";
    }

    private static string Summary(StackOutput output) => Summary(output.IsSecret, output.Meaning);

    private static string Summary(bool isSecret, string markdown)
    {
        var escaped = markdown.Replace("&", "&amp;", StringComparison.Ordinal).Replace("<", "&lt;", StringComparison.Ordinal);
        var text = (isSecret ? "Secret. " : "") + Quoted().Replace(escaped, "<c>$1</c>");
        var line = $"    /// <summary>{text}</summary>";
        return line.Length <= LongestLine
            ? line
            : Lines(["    /// <summary>", .. Fitting().Matches(text).Select(part => $"    /// {part.Groups[1]}"), "    /// </summary>"]);
    }

    private static string Header(string table) => $"// Generated from {table}. Edit that table, and run: {Rewrite}";

    private static string Pascal(string name) => char.ToUpperInvariant(name[0]) + name[1..];

    private static string Lines(IEnumerable<string> lines) => string.Join('\n', lines);

    private static string Paragraphs(IEnumerable<string> parts) => string.Join("\n\n", parts);

    [GeneratedRegex("`([^`]+)`")]
    private static partial Regex Quoted();

    // As many words as fit behind the indented slashes of a comment.
    [GeneratedRegex("(.{1,132})(?: |$)")]
    private static partial Regex Fitting();
}
