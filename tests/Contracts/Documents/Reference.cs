using MySqlHa.Tests.Support;

namespace MySqlHa.Tests.Contracts.Documents;

/// <summary>The tables of a document: the rows below each heading, as they are written.</summary>
internal sealed class Reference(string file, IReadOnlyList<string> all)
{
    private readonly IReadOnlyList<string> _lines = WithoutCode(all);

    public static Reference Of(string file) => new(file, Repository.Lines(file));

    /// <summary>Blanks the lines of code blocks, so that a '#' in them is not read as a heading. Keeps the line count.</summary>
    public static IReadOnlyList<string> WithoutCode(IEnumerable<string> lines)
    {
        var within = false;
        return
        [
            .. lines.Select(line =>
            {
                var fence = line.TrimStart().StartsWith("```", StringComparison.Ordinal);
                within ^= fence;
                return within || fence ? "" : line;
            }),
        ];
    }

    /// <summary>Rows below the heading, up to the next one; table headers are omitted.</summary>
    public IReadOnlyList<string> Rows(string heading)
    {
        var rows = new List<string>();
        var rank = 0;
        for (var i = 0; i < _lines.Count; i++)
        {
            var own = _lines[i].TakeWhile(c => c == '#').Count();
            if (own > 0 && rank > 0)
            {
                break;
            }

            rank = own > 0 && _lines[i][own..].Trim() == heading ? own : rank;
            var isHead = IsRule(_lines[i]) || (i + 1 < _lines.Count && IsRule(_lines[i + 1]));
            if (rank > 0 && _lines[i].StartsWith("| ", StringComparison.Ordinal) && !isHead)
            {
                rows.Add(_lines[i]);
            }
        }

        return rows;
    }

    /// <summary>The cells of a row; a bar within one is written <c>\|</c>.</summary>
    public static string[] Cells(string row) =>
        [.. row.Trim()[1..^1].Replace(@"\|", "\u0001", StringComparison.Ordinal).Split('|').Select(c => c.Trim().Replace('\u0001', '|'))];

    public static string Row(params string[] cells) =>
        $"| {string.Join(" | ", cells.Select(c => c.Replace("|", @"\|", StringComparison.Ordinal)))} |";

    /// <summary>Returns the edits needed for the table to have exactly these rows.</summary>
    public IEnumerable<string> Diff(string heading, IEnumerable<string> expected) => Diff(heading, expected, row => row);

    /// <summary>Compares only the part of each row that <paramref name="part"/> selects; the rest is free text.</summary>
    public IEnumerable<string> Diff(string heading, IEnumerable<string> expected, Func<string, string> part)
    {
        var (actual, wanted) = (Rows(heading), expected.ToList());
        var (parts, wantedParts) = (actual.Select(part).ToList(), wanted.Select(part).ToHashSet());
        foreach (var row in wanted.Where(w => !parts.Contains(part(w))))
        {
            yield return $"{file}, '{heading}': add this row: {row}";
        }

        foreach (var row in actual.Where(t => !wantedParts.Contains(part(t))))
        {
            yield return $"{file}, '{heading}': remove this row: {row}";
        }

        foreach (var twice in parts.GroupBy(p => p).Where(g => g.Count() > 1))
        {
            yield return $"{file}, '{heading}': duplicate row: {twice.Key}";
        }
    }

    private static bool IsRule(string line) => line.StartsWith("| ---", StringComparison.Ordinal);
}
