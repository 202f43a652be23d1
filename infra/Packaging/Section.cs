using Markdig;
using Markdig.Extensions.Tables;
using Markdig.Syntax;

namespace MySqlHa.Packaging;

/// <summary>A Markdown heading and its content, up to the next heading of any level.</summary>
internal sealed record Section(string Title, IReadOnlyList<Block> Blocks)
{
    private static readonly MarkdownPipeline Pipeline = new MarkdownPipelineBuilder().UsePipeTables().Build();

    /// <summary>The rows of the section's tables, without headers.</summary>
    public IEnumerable<IReadOnlyList<TableCell>> Rows =>
        from table in Blocks.OfType<Table>()
        from row in table.OfType<TableRow>()
        where !row.IsHeader
        select row.OfType<TableCell>().ToList();

    public static IReadOnlyList<Section> Of(string markdown)
    {
        var sections = new List<Section>();
        var (title, blocks) = ("", new List<Block>());
        foreach (var block in Markdown.Parse(markdown, Pipeline))
        {
            if (block is HeadingBlock heading)
            {
                sections.Add(new Section(title, blocks));
                (title, blocks) = (Roff.Plain(heading.Inline), []);
            }
            else if (block is not HtmlBlock { Type: HtmlBlockType.Comment })
            {
                blocks.Add(block);
            }
        }

        sections.Add(new Section(title, blocks));
        return sections;
    }
}
