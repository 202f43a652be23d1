using System.Globalization;

namespace MySqlHa.Model;

/// <summary>
/// Parses MySQL's text of a GTID set. Sets with a hundred thousand intervals arrive several times a second, so it needs one pass and
/// creates no string for each part.
/// </summary>
internal static class GtidText
{
    /// <summary>How many characters of a wrong part an error shows.</summary>
    private const int Shown = 100;

    /// <summary>
    /// The intervals of each source in their order in the text. Throws <see cref="FormatException"/> naming the part that is wrong.
    /// </summary>
    public static SortedDictionary<string, List<GtidInterval>> Read(string text)
    {
        var sources = new SortedDictionary<string, List<GtidInterval>>(StringComparer.Ordinal);
        var all = text.AsSpan();
        foreach (var range in all.Split(','))
        {
            var part = all[range].Trim();
            if (!part.IsEmpty)
            {
                ReadPart(part, sources);
            }
        }

        return sources;
    }

    /// <summary>"uuid:1-5:7:tag:1-3".</summary>
    private static void ReadPart(ReadOnlySpan<char> part, SortedDictionary<string, List<GtidInterval>> sources)
    {
        var colon = part.IndexOf(':');
        if (colon < 0 || !Guid.TryParseExact(part[..colon].Trim(), "D", out _))
        {
            throw new FormatException($"'{Cut(part)}' is not a GTID set: use the form 'uuid:1-5'");
        }

        var uuid = part[..colon].Trim().ToString().ToLowerInvariant();
        var source = uuid;
        List<GtidInterval>? intervals = null;
        var fields = part[(colon + 1)..];
        foreach (var range in fields.Split(':'))
        {
            var field = fields[range].Trim();
            if (field.IsEmpty || !char.IsAsciiDigit(field[0]))
            {
                source = $"{uuid}:{field.ToString().ToLowerInvariant()}";
                intervals = null;
                continue;
            }

            if (intervals is null && !sources.TryGetValue(source, out intervals))
            {
                sources[source] = intervals = [];
            }

            intervals.Add(ReadInterval(field, part));
        }
    }

    private static GtidInterval ReadInterval(ReadOnlySpan<char> field, ReadOnlySpan<char> part)
    {
        var dash = field.IndexOf('-');
        var good = TryNumber(dash < 0 ? field : field[..dash], out var first);
        var last = first;
        good = good && (dash < 0 || TryNumber(field[(dash + 1)..], out last));
        return good && GtidSet.IsInterval(first, last)
            ? new GtidInterval(first, last)
            : throw new FormatException($"'{Cut(field)}' in '{Cut(part)}' is not an interval: use the form '5' or '1-5'");
    }

    private static bool TryNumber(ReadOnlySpan<char> text, out long number) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);

    private static string Cut(ReadOnlySpan<char> text) => text.Length <= Shown ? text.ToString() : $"{text[..Shown]}…";
}
