using MySqlHa.Infra;
using MySqlHa.Infra.Plan;
using MySqlHa.Tests.Infra.Stacks;

namespace MySqlHa.Tests.Contracts.Documents;

/// <summary>The tables of docs/reference/stack.md.</summary>
internal static class StackPage
{
    public static string Keys() => Markup.Paragraphs(StackKeys.Groups.Select(Section));

    public static string Outputs() => Markup.Table(
        ["output", "type", "meaning"],
        from output in StackOutputs.All
        select new[] { $"`{output.Name}`", StackDescriptions.Type(output), StackDescriptions.Meaning(output) });

    private static string Section(KeyGroup keys) => $"### {keys.Title}\n\n" + Markup.Table(
        ["key", "default", "allowed", "meaning"],
        from key in keys.Keys
        select new[] { $"`{key}`", StackDescriptions.Default(key), StackDescriptions.Allowed(key), key.Meaning });
}
