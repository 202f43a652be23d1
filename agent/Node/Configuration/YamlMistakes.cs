using System.Text.RegularExpressions;

namespace MySqlHa.Configuration;

/// <summary>
/// Recognises common mistakes of typing or pasting that look right but are invalid YAML, or mean something else in YAML. Reports each with
/// its line and the name of the mistake.
/// </summary>
internal static partial class YamlMistakes
{
    private const int Most = 5;

    private static readonly string[] LineEnds = ["\r\n", "\n", "\r"];

    /// <summary>Returns the mistakes in the order of the lines; empty: none was recognised.</summary>
    /// <param name="broken">
    /// Whether the text is invalid YAML: then also things that are allowed in valid YAML are reported as possible causes.
    /// </param>
    public static IReadOnlyList<(int Line, string Why, string Allowed)> In(string text, bool broken) =>
    [
        .. text.Split(LineEnds, StringSplitOptions.None)
            .SelectMany((line, index) => Of(line, broken).Take(1).Select(s => (index + 1, s.Why, s.Allowed))).Take(Most),
    ];

    private static IEnumerable<(string Why, string Allowed)> Of(string line, bool broken)
    {
        if (OddBlank().Match(line) is { Success: true } blank)
        {
            var what = blank.Groups["odd"].Value[0] switch
            {
                '\u00A0' or '\u202F' => "a no-break space",
                '\u200B' or '\uFEFF' or '\u2060' => "an invisible character",
                _ => "a space that YAML does not know",
            };
            yield return ($"a line has {what} (U+{(int)blank.Groups["odd"].Value[0]:X4}), as copied from a web page", "an ordinary space");
        }

        if (broken && line.AsSpan().IndexOfAny("\u0085\u2028\u2029") is >= 0 and var end)
        {
            yield return ($"a line has a line end that cannot be seen (U+{(int)line[end]:X4})", "an ordinary line end");
        }

        if (OddQuote().IsMatch(line))
        {
            yield return ("a line has typographic quotation marks", "\" or '");
        }

        if (broken && line.TrimStart() is ['`', '`', '`', ..] or ['~', '~', '~', ..])
        {
            yield return ("a line is a Markdown fence (```)", "the lines between the fences alone");
        }

        if (broken && Tab().IsMatch(line))
        {
            yield return ("a line begins with a tab", "spaces before a key");
        }

        if (broken && NoBlank().Match(line) is { Success: true } glued)
        {
            yield return ($"a line has no space after '{glued.Groups["key"].Value}:'", "KEY: VALUE");
        }
    }

    // Finds unusual spaces where YAML needs an ordinary one: before a key, an item or a value, or after a colon.
    [GeneratedRegex(@"\A(?:[ \t]*(?:-[ \t]*)?|[^#""']*:[ \t]*)(?<odd>[\u00A0\u1680\u2000-\u200B\u202F\u205F\u2060\u3000\uFEFF])")]
    private static partial Regex OddBlank();

    [GeneratedRegex(@"\A[^#""']*(?::|-|\[|,|\{)[ \t]*[\u201C\u201D\u201E\u2018\u2019\u201A\u00AB]")]
    private static partial Regex OddQuote();

    [GeneratedRegex(@"\A *\t")]
    private static partial Regex Tab();

    [GeneratedRegex(@"\A[ ]*(?:- )?(?<key>[A-Za-z][A-Za-z0-9_-]*):[^\s:/]")]
    private static partial Regex NoBlank();
}
