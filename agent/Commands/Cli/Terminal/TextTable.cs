using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>
/// A table whose columns are as wide as their content, up to a limit, with two blanks between them. The last column is not padded. In a
/// terminal that is too narrow, some columns are left out, and long text in the last one is wrapped; for a pipe or a file nothing is
/// changed.
/// </summary>
internal sealed class TextTable(params string[] heads)
{
    private const int MaxPadding = 200;
    private const int Indent = 4;

    /// <summary>In characters; if the last column has less room, its text goes on lines of its own.</summary>
    private const int MinWidth = 30;

    private readonly List<string[]> _rows = [];

    /// <summary>Heads of the columns that may be left out, in this order, until the others fit.</summary>
    public IReadOnlyList<string> Spare { get; init; } = [];

    /// <summary>Whether the last column is never wrapped, because its text is meant to be copied.</summary>
    public bool NoWrap { get; init; }

    public void Add(params string[] cells) => _rows.Add([.. cells.Select(PlainText.OneLine)]);

    public void WriteTo(TextWriter output)
    {
        foreach (var line in Lines(NoWrap ? null : TerminalSize.WidthOf(output)))
        {
            output.WriteLine(line);
        }
    }

    /// <param name="width">Width of the terminal; null: there is none.</param>
    internal IEnumerable<string> Lines(int? width)
    {
        var all = _rows.Prepend(heads).ToList();
        int LongestIn(int column) => all.Max(row => row[column].Length);
        var widths = heads.Select((_, column) => Math.Min(MaxPadding, LongestIn(column))).ToArray();
        var last = heads.Length - 1;
        var shown = Enumerable.Range(0, last).ToList();

        // A long last column can move to lines of its own; a short one needs its room here.
        var needed = widths[last] <= MinWidth ? widths[last] : 0;
        foreach (var head in Spare)
        {
            if (width < shown.Sum(column => widths[column] + 2) + needed)
            {
                _ = shown.Remove(Array.IndexOf(heads, head));
            }
        }

        foreach (var row in all)
        {
            var cells = shown.Select(column => row[column].PadRight(widths[column]) + "  ");
            var line = string.Concat(cells);
            if (width is not { } columns || line.Length + row[last].Length <= columns)
            {
                yield return (line + row[last]).TrimEnd();
                continue;
            }

            var below = columns - line.Length < Math.Min(MinWidth, row[last].Length);
            var indent = below ? Indent : line.Length;
            var pieces = PlainText.Wrapped(row[last], columns - indent);
            if (below && !string.IsNullOrWhiteSpace(line))
            {
                yield return line.TrimEnd();
            }

            for (var piece = 0; piece < pieces.Count; piece++)
            {
                var isBesideCells = !below && piece == 0;
                yield return (isBesideCells ? line : new string(' ', indent)) + pieces[piece];
            }
        }
    }
}
