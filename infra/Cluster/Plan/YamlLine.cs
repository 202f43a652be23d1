using System.Globalization;

namespace MySqlHa.Infra.Plan;

/// <summary>Escapes characters that a YAML parser treats as line breaks or rejects, even inside quotes.</summary>
internal static class YamlLine
{
    /// <summary>Applies Unicode escapes, for text within double quotes.</summary>
    public static string Of(string text) => text.Any(NeedsEscape)
        ? string.Concat(text.Select(c => NeedsEscape(c) ? string.Create(CultureInfo.InvariantCulture, $"\\u{(int)c:x4}") : c.ToString()))
        : text;

    private static bool NeedsEscape(char c) =>
        char.GetUnicodeCategory(c) is UnicodeCategory.Control or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator
            or UnicodeCategory.Format;
}
