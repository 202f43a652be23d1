using System.Text;
using System.Text.RegularExpressions;
using Markdig.Extensions.Tables;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;

namespace MySqlHa.Packaging;

/// <summary>Converts parts of a Markdown document to man(7) markup.</summary>
internal sealed partial class Roff
{
    private readonly StringBuilder _text = new();

    /// <param name="section">The manual section: 1 is for commands, 5 for files.</param>
    public Roff(string name, int section, string source) =>
        Line($".TH \"{name.ToUpperInvariant()}\" {section} \"\" \"{Escaped(source)}\" \"MySqlHaStack\"");

    public override string ToString() => _text.ToString();

    public Roff Heading(string title) => Line($".SH \"{Escaped(title.ToUpperInvariant())}\"");

    public Roff Subheading(string title) => Line($".SS \"{Escaped(title)}\"");

    /// <summary>A paragraph of plain text.</summary>
    public Roff Paragraph(string plain) => Line(".PP").Line(Protected(Escaped(plain)));

    /// <summary>A term and its definition.</summary>
    public Roff Term(string term, string meaning) => Line(".TP").Line(Protected(term)).Line(Protected(meaning));

    public Roff Add(IEnumerable<Block> blocks)
    {
        foreach (var block in blocks)
        {
            _ = block switch
            {
                ParagraphBlock paragraph => Line(".PP").Line(Protected(Marked(paragraph.Inline))),
                CodeBlock code => Line(".PP").Line(".EX").Line(string.Join('\n', LinesOf(code))).Line(".EE"),
                ListBlock list => AddList(list),
                Table table => AddTable(table),
                _ => throw new InvalidOperationException($"{block.GetType().Name} in line {block.Line + 1} has no form in a manual page"),
            };
        }

        return this;
    }

    /// <summary>The text without markup.</summary>
    public static string Plain(ContainerInline? inlines) => string.Concat((inlines ?? []).Select(Plain));

    /// <summary>Code becomes bold; links keep only their text.</summary>
    public static string Marked(ContainerInline? inlines) => string.Concat((inlines ?? []).Select(Marked));

    public static string Marked(TableCell cell) => Marked(cell.OfType<ParagraphBlock>().FirstOrDefault()?.Inline);

    public static string Plain(TableCell cell) => Plain(cell.OfType<ParagraphBlock>().FirstOrDefault()?.Inline);

    public static string Bold(string plain) => $@"\fB{Escaped(plain)}\fR";

    private static string Plain(Inline inline) => inline switch
    {
        CodeInline code => code.Content,
        ContainerInline all => Plain(all),
        LineBreakInline => " ",
        _ => inline.ToString() ?? "",
    };

    private static string Marked(Inline inline) => inline switch
    {
        CodeInline code => Bold(code.Content),
        EmphasisInline emphasis => $@"\fI{Marked((ContainerInline)emphasis)}\fR",
        ContainerInline all => Marked(all),
        _ => Escaped(Plain(inline)),
    };

    /// <summary>A plain '-' could be shown as a hyphen, which nobody can paste into a shell.</summary>
    private static string Escaped(string text) =>
        text.Replace("\\", @"\e", StringComparison.Ordinal).Replace("-", @"\-", StringComparison.Ordinal)
            .Replace("\"", @"\(dq", StringComparison.Ordinal).Replace("'", @"\(aq", StringComparison.Ordinal);

    /// <summary>A line that begins with a dot would be a command.</summary>
    private static string Protected(string line) => CommandLike().Replace(line, @"\&$0");

    private static IEnumerable<string> LinesOf(CodeBlock code) =>
        code.Lines.Lines.Take(code.Lines.Count).Select(line => Protected(Escaped(line.ToString())));

    private Roff AddList(ListBlock list)
    {
        foreach (var item in list.OfType<ListItemBlock>())
        {
            _ = Line(@".IP \(bu 2").Line(Protected(string.Join(' ', item.OfType<ParagraphBlock>().Select(p => Marked(p.Inline)))));
        }

        return this;
    }

    private Roff AddTable(Table table)
    {
        foreach (var row in table.OfType<TableRow>().Where(row => !row.IsHeader))
        {
            var cells = row.OfType<TableCell>().ToList();
            _ = Term(Marked(cells[0]), string.Join(". ", cells.Skip(1).Select(Marked)));
        }

        return this;
    }

    private Roff Line(string line)
    {
        _ = _text.Append(line).Append('\n');
        return this;
    }

    [GeneratedRegex(@"^\.")]
    private static partial Regex CommandLike();
}
