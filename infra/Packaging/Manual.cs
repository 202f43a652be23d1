using Markdig.Extensions.Tables;

namespace MySqlHa.Packaging;

/// <summary>The manual pages, made of the pages in docs/reference.</summary>
internal static class Manual
{
    /// <summary>mysqlha(1): every command with its options.</summary>
    public static string OfCommands(string version)
    {
        var page = new Roff("mysqlha", 1, $"mysqlha {version}")
            .Heading("Name").Paragraph("mysqlha - runs, shows and changes a MySQL cluster with automatic failover")
            .Heading("Synopsis").Paragraph("mysqlha COMMAND [ARGUMENTS] [OPTIONS]")
            .Heading("Description").Add(Named("commands.md", "Commands").Blocks);
        foreach (var section in SectionsOf("commands.md").SkipWhile(s => s.Title != "Commands").Skip(1))
        {
            var isCommand = section.Title.StartsWith("mysqlha ", StringComparison.Ordinal);
            page = isCommand ? page.Subheading(section.Title) : page.Heading(section.Title);
            page = page.Add(section.Blocks);
        }

        return page
            .Heading("Exit status").Add(Named("codes.md", "Exit codes").Blocks.OfType<Table>())
            .Heading("Environment").Add(Named("files.md", "Environment").Blocks.OfType<Table>())
            .Heading("See also").Paragraph("agent.yaml(5)")
            .ToString();
    }

    /// <summary>agent.yaml(5).</summary>
    public static string OfConfiguration(string version)
    {
        var page = new Roff("agent.yaml", 5, $"mysqlha {version}")
            .Heading("Name").Paragraph("agent.yaml - configuration of a node of a MySQL cluster")
            .Heading("Synopsis").Paragraph("/etc/mysqlha/agent.yaml")
            .Heading("Description").Add(Named("configuration.md", "Configuration").Blocks)
            .Heading("Keys");
        foreach (var row in Named("configuration.md", "Keys").Rows)
        {
            var without = Roff.Plain(row[1]) == "required" ? "Required" : $"Default: {Roff.Marked(row[1])}";
            _ = page.Term(Roff.Marked(row[0]), $"{Roff.Marked(row[3])}. {without}. Allowed: {Roff.Marked(row[2])}.");
        }

        return page
            .Heading("Settings of mysqld").Add(Named("configuration.md", "Settings of mysqld").Blocks)
            .Subheading("Defaults").Add(Named("configuration.md", "Defaults that you can change").Blocks)
            .Subheading("Fixed values").Add(Named("configuration.md", "Fixed values").Blocks)
            .Heading("See also").Paragraph("mysqlha(1)")
            .ToString();
    }

    private static IReadOnlyList<Section> SectionsOf(string file) => Section.Of(DebianFiles.Text(file));

    private static Section Named(string file, string title) =>
        SectionsOf(file).FirstOrDefault(section => section.Title == title)
        ?? throw new InvalidOperationException($"a manual page needs the section '{title}': add it to docs/reference/{file}");
}
