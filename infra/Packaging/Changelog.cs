using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace MySqlHa.Packaging;

/// <summary>CHANGELOG.md in Debian's form, which programs show before an upgrade.</summary>
internal static partial class Changelog
{
    private const int Width = 80;

    /// <param name="version">This package's version, used for the unreleased entries.</param>
    /// <param name="maintainer">As the package's control file names them.</param>
    public static string Of(string markdown, string version, string maintainer)
    {
        var releases = Release().Matches(markdown).Where(m => m.Groups[2].ValueSpan.Trim().Length > 0).ToList();
        var text = new StringBuilder();
        foreach (var (index, release) in releases.Index())
        {
            var name = release.Groups[1].Value;
            _ = text.Append($"mysqlha ({(name == "Unreleased" ? version : name)}) unstable; urgency=medium\n\n");
            foreach (var part in Parts(release.Groups[2].Value))
            {
                _ = text.Append(Heading().Match(part) is { Success: true } heading ? $"  [ {heading.Groups["title"].Value} ]\n"
                    : part.StartsWith("- ", StringComparison.Ordinal) ? Wrapped("  * ", part[2..])
                    : Wrapped("  * ", part));
            }

            // The format needs timestamps that increase with the version. They are synthetic, to keep the build reproducible.
            var made = new DateTime(2020, 1, 1).AddDays(releases.Count - index);
            _ = text.Append(CultureInfo.InvariantCulture, $"\n -- {maintainer}  {made:ddd, dd MMM yyyy HH:mm:ss} +0000\n\n");
        }

        return text.ToString();
    }

    /// <summary>Paragraphs, headings and list items, each in one line.</summary>
    private static IEnumerable<string> Parts(string text) =>
        Begin().Split(text.Trim()).Select(part => string.Join(' ', part.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries)))
            .Where(part => part.Length > 0);

    private static string Wrapped(string mark, string words)
    {
        var text = new StringBuilder(mark);
        var column = mark.Length;
        foreach (var word in words.Split(' '))
        {
            if (column > mark.Length && column + word.Length > Width)
            {
                _ = text.Append('\n').Append(' ', mark.Length);
                column = mark.Length;
            }

            _ = text.Append(column > mark.Length ? " " : "").Append(word);
            column += word.Length + 1;
        }

        return text.Append('\n').ToString();
    }

    [GeneratedRegex(@"^## (\S+)\n(.*?)(?=^## |\z)", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Release();

    [GeneratedRegex(@"\n\n|\n(?=- )")]
    private static partial Regex Begin();

    [GeneratedRegex(@"^(?:\*\*(?<title>.+)\*\*|### (?<title>.+))$")]
    private static partial Regex Heading();
}
