using System.Xml.Linq;
using Xunit;

namespace MySqlHa.Tests.Clusters.Benchmarks;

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
        |  | mysqld killed | node killed | node cut off | switchover | switchover, standing connections | switchover, through one port |
        | --- | --- | --- | --- | --- | --- | --- |
        | MySqlHaStack, lan | 0.200 (0.100–0.300) | – | – | – | – | – |
        | Group Replication, defaults | 21.8 | – | – | 0.025 | – | – |
        """,
        BenchmarkReport.Fill("{gap-table}", "f", Machine, Raw));

    [Fact]
    public void A_switchover_is_shown_with_its_baseline_if_that_was_measured() => Assert.EndsWith(
        "| --- |\n| switchover: MySqlHaStack, lan | 0.030 | 0.019 | 0.024 | 0.500 |",
        BenchmarkReport.Fill(
            "{switchover-table}",
            "f",
            Machine,
            [
                .. Raw, new(1, "ours-lan", "gap", "switchover", 0.03), new(1, "ours-lan", Pauses.Change, "switchover", 0.019),
                new(1, "ours-lan", Pauses.Before, "switchover", 0.024), new(1, "ours-lan", Pauses.Window, "switchover", 0.5),
            ]),
        StringComparison.Ordinal);

    [Theory]
    [InlineData("{gap ours-lan mysqld killed} s on {date}, {runs} runs", "0.200 s on 2026-11-22, 3 runs")]
    [InlineData("{stall ours-lan switchover}", "–")]
    [InlineData("{lost}", "In none of 2 events did the new leader lack an acknowledged row.")]
    [InlineData("{failures}", "Some measurements failed: gr-default, gap switchover, run 2: no leader.")]
    public void A_placeholder_is_filled(string template, string text) =>
        Assert.Equal(text, BenchmarkReport.Fill(template, "f", Machine, Raw));

    [Fact]
    public void Lines_about_what_was_not_measured_are_left_out()
    {
        const string Lines = "a\n\n{if flush}\nOne flush:\n\n{floor-table}\n\n{end}\nb";
        Assert.Equal("a\n\nb", BenchmarkReport.Fill(Lines, "f", Machine, Raw));
        Assert.Equal(
            "a\n\nOne flush:\n\n|  |  |\n| --- | --- |\n| 4 KiB written and flushed to the disk | 0.800 (0.700–0.900) ms |\n\nb",
            BenchmarkReport.Fill(
                Lines, "f", Machine, [new(1, "machine", "flush", "median", 0.7), new(2, "machine", "flush", "median", 0.9)]));
    }

    [Fact]
    public void A_failure_is_not_reported_after_a_successful_retry() => Assert.Equal(
        "All measurements were completed.",
        BenchmarkReport.Fill("{failures}", "f", Machine, [.. Raw, new(2, "gr-default", "gap", "switchover", 0.02)]));

    [Fact]
    public void A_lost_row_is_reported() => Assert.Equal(
        "Acknowledged rows that the new leader did not have: ours-lan, node killed, run 2: 3.",
        BenchmarkReport.Fill("{lost}", "f", Machine, [.. Raw, new(2, "ours-lan", "lost", "node killed", 3)]));

    [Theory]
    [InlineData(new double[0], "The agent's proxy and HAProxy were not measured side by side.")]
    [InlineData(
        new[] { 1, 1.204, 0.5 },
        "Throughput of the agent's proxy in percent of HAProxy's: "
        + "100 % with 1 connection, 120 % with 64 connections, 50 % with 1000 connections.")]
    public void Proxy_throughput_is_compared_with_HAProxy(double[] shares, string text)
    {
        var raw = shares.Select((share, i) => new RawNumber(1, "ours-lan-plain", "proxy", ProxyRace.Of(ProxyRace.Connections[i]), share));
        Assert.Equal(text, BenchmarkReport.Fill("{beside-haproxy}", "f", Machine, [.. raw]));
    }

    [Theory]
    [InlineData(20.5, 20, "\nThe proxy's 99th percentile is not higher than HAProxy's.")]
    [InlineData(21, 20, "\nThe proxy's 99th percentile is higher than HAProxy's with 64 connections (21.0 ms, HAProxy 20.0 ms).")]
    public void Higher_latency_is_reported_with_its_numbers(double own, double other, string text) => Assert.EndsWith(
        text,
        BenchmarkReport.Fill(
            "{beside-haproxy}",
            "f",
            Machine,
            [
                new(1, "ours-lan-plain", "proxy", "64 connections", 1),
                new(1, "own-proxy", "most", "64 connections", own), new(1, "haproxy", "most", "64 connections", other),
            ]),
        StringComparison.Ordinal);

    [Theory]
    [InlineData(2, 2, "The proxy's 99th percentile is not higher than HAProxy's.")]
    [InlineData(3, 2, "The proxy's 99th percentile is higher than HAProxy's with 64 connections (3.00 ms, HAProxy 2.00 ms).")]
    public void Latency_is_also_compared_at_a_fixed_rate(double own, double other, string text) => Assert.Equal(
        text,
        BenchmarkReport.Fill(
            "{paced-beside-haproxy}",
            "f",
            Machine,
            [new(1, "own-proxy", "calm-most", "64 connections", own), new(1, "haproxy", "calm-most", "64 connections", other)]));

    [Theory]
    [InlineData(99, "**not met**", "met")]
    [InlineData(100, "met", "met")]
    [InlineData(101, "met", "**not met**")]
    public void The_aims_of_the_session_proxy_are_judged_by_the_figures(double own, string more, string less)
    {
        RawNumber[] raw =
        [
            new(1, "session-proxy", "tls", "1 connection", own), new(1, "mysql-router", "tls", "1 connection", 100),
            new(1, "session-proxy", "tls", "64 connections", own), new(1, "mysql-router", "tls", "1000 connections", 100),
            new(1, "session-proxy", "tls", SessionRace.Idle, own), new(1, "session-proxy", "gap", "switchover", own),
            new(1, "gr-default", "gap", "switchover", 200), new(1, "gr-tuned", "gap", "switchover", 100),
            new(1, "session-proxy", "tls", SessionRace.Logins, own), new(1, "mysql-router", "tls", SessionRace.Logins, 100),
        ];
        Assert.Equal([more, "not measured", "not measured", more, less, less], SessionAims.Rows(raw).Select(row => row.Cells.Last()));
    }

    [Fact]
    public void Client_routes_have_their_own_tables() => Assert.Equal(
        """
        |  | 1 connection | 64 connections | 1000 connections |
        | --- | --- | --- | --- |
        | HAProxy | – | 9000 | – |
        | direct to the leader | – | 12000 | – |
        """,
        BenchmarkReport.Fill(
            "{queries-table}",
            "f",
            Machine,
            [new(1, "direct", "queries", "64 connections", 12000), new(1, "haproxy", "queries", "64 connections", 9000)]));

    [Fact]
    public void A_failover_with_lagging_followers_has_its_own_table() => Assert.Equal(
        """
        |  | lag of the best follower | no write acknowledged | until the old leader is back |
        | --- | --- | --- | --- |
        | MySqlHaStack, lan | 5.10 | 4.00 | – |
        """,
        BenchmarkReport.Fill(
            "{lag-table}",
            "f",
            Machine,
            [
                .. Raw, new(1, "ours-lan", "lag", "mysqld killed, followers behind", 5.1),
                new(1, "ours-lan", "gap", "mysqld killed, followers behind", 4),
            ]));

    [Theory]
    [InlineData("{gap ours mysqld killed}")]
    [InlineData("{gaps}")]
    public void An_unknown_placeholder_is_an_error(string template) =>
        Assert.Throws<FormatException>(() => BenchmarkReport.Fill(template, "f", Machine, Raw));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_plot_has_a_dot_for_each_run_within_its_frame(bool logarithmic)
    {
        var plot = new DotPlot("t", " s", logarithmic);
        plot.Add("mysqld killed", Contender.All.Select(c => (c, BenchmarkReport.Of(Raw, c.Id, "gap", "mysqld killed"))));
        var svg = XDocument.Parse(plot.Draw());
        var dots = svg.Descendants().Where(e => e.Name.LocalName == "circle").Select(e => (double)e.Attribute("cx")!).ToList();
        Assert.Equal(4, dots.Count);
        Assert.All(dots, x => Assert.InRange(x, 210, 700));
        Assert.True(dots[^1] > dots[2], "the larger number is further right");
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

    [Theory]
    [InlineData(5.5, "| 1.10 | met |")]
    [InlineData(5.6, "| 1.12 | **not met** |")]
    public void A_commit_is_judged_against_one_server_and_a_round_trip(double own, string verdict)
    {
        RawNumber[] raw =
        [
            new(1, Floor.Id, Delivered.Kind, Delivered.Trip, 1), new(1, "single", CommitLoads.Median, CommitLoads.One, 4),
            new(1, "ours-lan", CommitLoads.Median, CommitLoads.One, own),
        ];
        var lines = BenchmarkReport.Fill("{aws-aims-table}", "f", Machine, raw).Split('\n');
        Assert.EndsWith(verdict, lines[2], StringComparison.Ordinal);
        Assert.EndsWith("| not measured |", lines[3], StringComparison.Ordinal);
    }

    [Fact]
    public void The_template_names_only_what_is_measured() => Assert.DoesNotContain(
        "{",
        BenchmarkReport.Fill(
            Template,
            "f",
            Machine,
            [.. Raw, .. ((string[])["flush", "lag", "backup"]).Select(kind => new RawNumber(1, "ours-lan", kind, "", 1))]),
        StringComparison.Ordinal);

    private static string Template => string.Concat(BenchmarkPlan.Parts.Append("report").Select(p => BenchmarkReport.Template($"{p}.md")));
}
