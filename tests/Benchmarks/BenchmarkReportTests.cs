using System.Xml.Linq;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>Generates reports from given raw numbers, without measuring anything.</summary>
public sealed class BenchmarkReportTests
{
    private static readonly (string, string)[] Machine = [("date", "2026-11-22")];

    private static readonly RawNumber[] Raw =
    [
        new(1, "ours-lan", "gap", "mysqld killed", 0.3), new(2, "ours-lan", "gap", "mysqld killed", 0.1),
        new(3, "ours-lan", "gap", "mysqld killed", 0.2), new(1, "gr-default", "gap", "mysqld killed", 21.8),
        new(1, "gr-default", "gap", "switchover", 0.025), new(2, "gr-default", "gap", "switchover", null, "no leader"),
        new(1, "ours-lan", "writes", "8", 801), new(1, "single", "writes", "8", 2403),
        new(1, "ours-lan", "lost", "mysqld killed", 0), new(1, "gr-default", "lost", "mysqld killed", 0),
    ];

    [Fact]
    public void A_table_has_a_row_with_median_and_range_for_each_measured_system() => Assert.Equal(
        """
        | MySqlHaStack, direct | 0.200 (0.100–0.300) | – |
        | Group Replication, defaults | 21.8 | 0.025 |
        """,
        Report().Fill("| {each} | {gap * mysqld killed} | {gap * switchover} |"));

    [Theory]
    [InlineData("{machine}", "| date | 2026-11-22 |")]
    [InlineData("{stall ours-lan switchover}", "–")]
    [InlineData("{sum lost ours-lan}, {sum writes single}, {sum errors single}", "0, 2403, –")]
    [InlineData("{lost}", "In none of 2 events did the new leader lack an acknowledged row.")]
    [InlineData("{failures}", "Some measurements failed: gr-default, gap switchover, run 2: no leader.")]
    public void A_placeholder_is_filled(string template, string text) => Assert.Equal(text, Report().Fill(template));

    [Fact]
    public void A_failure_is_not_reported_after_a_successful_retry() => Assert.Equal(
        "All measurements were completed.", Report(new RawNumber(2, "gr-default", "gap", "switchover", 0.02)).Fill("{failures}"));

    [Fact]
    public void A_lost_row_is_reported() => Assert.Equal(
        "Acknowledged rows that the new leader did not have: ours-lan, node killed, run 2: 3.",
        Report(new RawNumber(2, "ours-lan", "lost", "node killed", 3)).Fill("{lost}"));

    [Theory]
    [InlineData("{gap ours mysqld killed}")]
    [InlineData("{gaps}")]
    public void An_unknown_placeholder_is_an_error(string template) => Assert.Throws<FormatException>(() => Report().Fill(template));

    [Fact]
    public void The_plot_has_a_dot_for_each_event_within_its_frame()
    {
        var svg = XDocument.Parse(Report().PlotGaps());
        var dots = svg.Descendants().Where(e => e.Name.LocalName == "circle").Select(e => (double)e.Attribute("cx")!).ToList();
        Assert.Equal(5, dots.Count);
        Assert.All(dots, x => Assert.InRange(x, 210, 700));
        Assert.True(dots[3] > dots[2], "the larger number is further right");
    }

    [Fact]
    public void Raw_numbers_round_trip_and_a_failed_measurement_counts_as_missing()
    {
        var folder = Directory.CreateTempSubdirectory("mha-raw-");
        try
        {
            var raw = new RawNumbers(folder.FullName);
            raw.Add(new RawNumber(1, "single", "writes", "8", 2403.5));
            raw.Add(new RawNumber(1, "single", "writes", "32", null, "a\tb\nc"));
            var again = new RawNumbers(folder.FullName);
            Assert.Equal([new(1, "single", "writes", "8", 2403.5), new RawNumber(1, "single", "writes", "32", null, "a b c")], again.All);
            Assert.True(again.Has(1, "single", "writes", "8"));
            Assert.False(again.Has(1, "single", "writes", "32"));
            File.AppendAllText(Path.Combine(folder.FullName, RawNumbers.FileName), "x\n");
            var refusal = Assert.Throws<FormatException>(() => new RawNumbers(folder.FullName)).Message;
            Assert.Contains($"{RawNumbers.FileName}:4:", refusal, StringComparison.Ordinal);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    [Fact]
    public void The_template_names_only_what_is_measured() =>
        Assert.DoesNotContain("{", Report().Fill(BenchmarkReport.Template), StringComparison.Ordinal);

    /// <summary>The next benchmark replaces the page, and with it any text that was not written into the template.</summary>
    [Fact]
    public void The_published_page_is_the_template_with_the_published_numbers()
    {
        var folder = Path.Combine(Repository.Root, "docs", "benchmarks");
        var report = new BenchmarkReport(folder, MachineFacts.LoadOrDetect(folder), new RawNumbers(folder).All);

        Assert.Equal(report.Fill(BenchmarkReport.Template), File.ReadAllText($"{folder}.md"));
    }

    private static BenchmarkReport Report(params RawNumber[] more) => new("f", Machine, [.. Raw, .. more]);
}
