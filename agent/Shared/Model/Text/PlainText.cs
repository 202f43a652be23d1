using System.Globalization;

namespace MySqlHa.Model;

/// <summary>Makes text from other programs safe to show.</summary>
public static class PlainText
{
    /// <summary>
    /// Replaces invisible characters by blanks: the result has one line, moves no terminal's cursor, and does not change the direction of
    /// the text beside it.
    /// </summary>
    public static string OneLine(string text) =>
        text.Any(IsInvisible) ? string.Concat(text.Select(c => IsInvisible(c) ? ' ' : c)) : text;

    /// <summary>Zero-width joiners and non-joiners are kept, because some scripts need them.</summary>
    private static bool IsInvisible(char c) => c >= ' ' && c <= '~' ? false : char.GetUnicodeCategory(c) switch
    {
        UnicodeCategory.Control or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator => true,
        UnicodeCategory.Format => c is not ('\u200C' or '\u200D'),
        _ => false,
    };

    /// <summary>Wraps the text into lines of at most the given width, at blanks if possible.</summary>
    /// <param name="width">The line width in characters; a value below 1 counts as 1.</param>
    public static IReadOnlyList<string> Wrapped(string text, int width)
    {
        var lines = new List<string>();
        var rest = text.Trim();
        var most = Math.Max(1, width);
        while (rest.Length > most)
        {
            var blank = rest.LastIndexOf(' ', most);
            var end = blank > 0 ? blank : most;
            lines.Add(rest[..end].TrimEnd());
            rest = rest[end..].TrimStart();
        }

        lines.Add(rest);
        return lines;
    }
}
