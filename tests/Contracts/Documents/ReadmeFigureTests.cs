using System.Text.RegularExpressions;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Documents;

/// <summary>The README's figures come from docs/benchmarks.md.</summary>
public sealed partial class ReadmeFigureTests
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

    [Theory]
    [InlineData("stops for 0.226 s ([benchmarks](docs/benchmarks.md))", "0.226")]
    [InlineData("stops for 7.76 s\nwhen it is killed: [benchmarks](docs/benchmarks.md#x)", null)]
    [InlineData("after 0.226 s, and 5 s by default", null)]
    public void An_unknown_figure_in_the_readme_is_detected(string text, string? number) =>
        Assert.Equal(number, Paragraphs(text.Split('\n')).SelectMany(p => Unknown(p, ["7.76"])).SingleOrDefault());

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

    [GeneratedRegex(@"\n(?=\n|- |\| )")]
    private static partial Regex Begin();
}
