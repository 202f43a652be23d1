using System.Globalization;
using System.Text.RegularExpressions;
using MySqlHa.Infra;
using MySqlHa.Infra.Plan;

namespace MySqlHa.Tests.Infra.Stacks;

/// <summary>The stack's keys and outputs in Markdown, for docs/reference/stack.md and the comments of the generated code.</summary>
internal static partial class StackDescriptions
{
    public static string Allowed(StackKey key) => key switch
    {
        TextKey => key.IsSecret ? "secret text" : "text",
        WordKey word => string.Join(", ", word.Words.Select(Code)),
        NumberKey number => number.RangeRule ?? FormattableString.Invariant($"{number.Least} to {number.Most}"),
        SwitchKey => "`true`, `false`",
        ListKey => "list",
        MapKey or NodeTagsKey => "mapping",
        _ => throw new ArgumentException($"describe the values of a {key.GetType().Name}", nameof(key)),
    };

    /// <summary>Empty: the key is not set, or has no entries.</summary>
    public static string Default(StackKey key) => key.DefaultRule ?? key switch
    {
        TextKey { Default: { } text } => Code(text),
        WordKey word => Code(word.Default),
        NumberKey number => number.Default.ToString(CultureInfo.InvariantCulture),
        SwitchKey choice => Code(choice.Default ? "true" : "false"),
        ListKey { Default: [_, ..] entries } => Code($"[{string.Join(", ", entries)}]"),
        _ => "",
    };

    public static string Type(StackOutput output) =>
        output.Type == typeof(int) ? "number" : output.Type.IsArray ? "list" : output.IsSecret ? "secret text" : "text";

    public static string Meaning(StackOutput output) => output.Meaning + (output.OnlyOfComponent ? " Only the component has it." : "");

    /// <summary>Without links.</summary>
    public static string FirstSentence(string meaning) => SentenceEnd().Split(Link().Replace(meaning, "$1"))[0];

    private static string Code(string text) => $"`{text}`";

    [GeneratedRegex(@"\[([^\[\]]+)\]\([^)]+\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"(?<=\.) ")]
    private static partial Regex SentenceEnd();
}
