using System.Text.RegularExpressions;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Documents;

/// <summary>Measured figures are in docs/benchmarks.md, which tests/benchmark writes. Only README.md repeats a few; others link.</summary>
public sealed partial class MeasuredNumberTests
{
    private const string Benchmarks = "docs/benchmarks.md";
    private const string Readme = "README.md";

    private static IReadOnlyList<string> Report => Repository.Lines(Benchmarks);

    [Fact]
    public void Measured_figures_in_the_readme_are_those_of_the_benchmarks()
    {
        var known = Report.SelectMany(l => Number().Matches(l)).Select(m => m.Value).ToHashSet();
        Repository.None(Paragraphs(Repository.Lines(Readme)).SelectMany(p => Unknown(p, known))
            .Select(n => $"{Readme}: {n} is not in {Benchmarks}"));
    }

    [Fact]
    public void No_other_document_repeats_a_measured_figure()
    {
        var figures = Figures(Report);
        Assert.True(figures.Count > 50, "so few figures were found that the search itself is broken");
        Repository.None(
            from file in DocumentedCommand.Files
            where file.EndsWith(".md", StringComparison.Ordinal) && file is not (Readme or Benchmarks)
            from line in Reference.WithoutCode(Repository.Lines(file)).Select((text, i) => (Text: text, Place: $"{file}:{i + 1}"))
            from number in Copied(line.Text, figures)
            select $"{line.Place}: {number} is a measured figure: link to {Benchmarks} instead");
    }

    [Theory]
    [InlineData("stops for 0.226 s ([benchmarks](docs/benchmarks.md))", "0.226")]
    [InlineData("stops for 7.76 s\nwhen it is killed: [benchmarks](docs/benchmarks.md#x)", null)]
    [InlineData("after 0.226 s, and 5 s by default", null)]
    public void An_unknown_figure_in_the_readme_is_detected(string text, string? number) =>
        Assert.Equal(number, Paragraphs(text.Split('\n')).SelectMany(p => Unknown(p, ["7.76"])).SingleOrDefault());

    [Theory]
    [InlineData("| killed | 21.9 s; 7.76 s | 5 s |", "7.76")]
    [InlineData("704 writes a second ([benchmarks](benchmarks.md#x))", "704")]
    [InlineData("after 7.8 s, at 704 USD and 10000 clients", null)]
    [InlineData("costs 7.76 USD", null)]
    public void A_copied_figure_is_detected(string line, string? number) =>
        Assert.Equal(number, Copied(line, Figures(["| ours | 7.76 (7.08–7.81) | 704 |"])).SingleOrDefault());

    /// <summary>The tables' medians with a decimal point and at least three digits, which other numbers do not match by chance.</summary>
    private static HashSet<string> Figures(IEnumerable<string> report) =>
        report.Where(l => l.StartsWith("| ", StringComparison.Ordinal)).SelectMany(l => Number().Matches(Span().Replace(l, "")))
            .Select(m => m.Value).Where(n => n.Contains('.', StringComparison.Ordinal) && IsExact(n)).ToHashSet();

    /// <summary>Finds copied figures, and any exact number on a line that links to the benchmarks.</summary>
    private static IEnumerable<string> Copied(string line, HashSet<string> figures) =>
        Number().Matches(Link().Replace(line, "")).Select(m => m.Value)
            .Where(n => figures.Contains(n) || (line.Contains("(benchmarks.md", StringComparison.Ordinal) && IsExact(n)));

    private static IEnumerable<string> Unknown(string paragraph, HashSet<string> known) =>
        paragraph.Contains("(docs/benchmarks.md", StringComparison.Ordinal)
            ? Number().Matches(Link().Replace(paragraph, "")).Select(m => m.Value).Where(n => IsExact(n) && !known.Contains(n))
            : [];

    /// <summary>Splits the text at blank lines, table rows and list items.</summary>
    private static IEnumerable<string> Paragraphs(IEnumerable<string> lines) =>
        Begin().Split(string.Join('\n', lines));

    private static bool IsExact(string number) => number.Count(char.IsAsciiDigit) >= 3;

    [GeneratedRegex(@"(?<![\w.,])[0-9]+(\.[0-9]+)?(?![\w]|[.,][0-9]| USD)")]
    private static partial Regex Number();

    [GeneratedRegex(@"\]\([^)]*\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"\([^)]*\)")]
    private static partial Regex Span();

    [GeneratedRegex(@"\n(?=\n|- |\| )")]
    private static partial Regex Begin();
}
