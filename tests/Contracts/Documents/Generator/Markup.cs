using System.Text.RegularExpressions;

namespace MySqlHa.Tests.Contracts.Documents;

/// <summary>Writes the Markdown of the pages in docs/reference.</summary>
internal static partial class Markup
{
    public static string Paragraphs(IEnumerable<string> parts) =>
        string.Join("\n\n", parts.Where(part => part.Length > 0));

    public static string Terms(IEnumerable<(string Term, string Meaning)> terms) =>
        string.Join('\n', terms.Select(t => $"- `{t.Term}`: {t.Meaning}"));

    public static string Table(string[] header, IEnumerable<string[]> rows)
    {
        string[] rule = [.. header.Select(_ => "---")];
        return string.Join('\n', rows.Prepend(rule).Prepend(header).Select(Reference.Row));
    }

    public static string Codes(IEnumerable<string> names) =>
        string.Join(", ", names.Select(name => $"`{name}`"));

    /// <summary>Turns plain text into one line that Markdown shows literally.</summary>
    public static string Text(string? plain) =>
        Special().Replace(Spaces().Replace(plain ?? "", " ").Trim(), @"\$0");

    /// <summary>Appends a link to a page, whose path is relative to docs/.</summary>
    public static string Linked(string text, string? page)
    {
        if (page is null)
        {
            return text;
        }

        var name = Path.GetFileName(page.Split('#')[0]);
        return $"{text} ([{name}]({Path.GetRelativePath("reference", page)}))";
    }

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();

    [GeneratedRegex(@"[\\*<]")]
    private static partial Regex Special();
}
