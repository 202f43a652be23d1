using Xunit;

namespace MySqlHa.Tests.Clusters.Benchmarks;

/// <summary>Checks the tables of ratios, without measuring anything.</summary>
public sealed class ComparisonTests
{
    private const string Heads = "|  | MySqlHaStack | compared with | ratio |\n| --- | --- | --- | --- |";

    [Theory]
    [InlineData(new[] { 0.02, 0.02, 0.03 }, new[] { 0.04, 0.03, 0.04 }, "0.500 (0.500–0.750)")]
    [InlineData(new[] { 0.08, 0.06 }, new[] { 0.04, 0.04 }, "1.75 (1.50–2.00)")]
    [InlineData(new[] { 0.05, 0.03, 0.05 }, new[] { 0.04, 0.04, 0.04 }, "1.25 (0.750–1.25)")]
    [InlineData(new[] { 0.06 }, new[] { 0.04 }, "1.50")]
    [InlineData(new[] { 0.04, 0.01 }, new[] { 0.04 }, "0.625")]
    public void The_range_has_the_ratio_of_each_run_that_measured_both(double[] ours, double[] others, string cells) =>
        Assert.EndsWith(
            $" | {cells} |",
            Table([.. Runs("ours-lan", "gap", "switchover", ours), .. Runs("gr-default", "gap", "switchover", others)]),
            StringComparison.Ordinal);

    [Fact]
    public void The_comparison_uses_the_other_systems_better_configuration() => Assert.Equal(
        $"""
        {Heads}
        | switchover, clients reconnect | 0.030 s | Group Replication, defaults: 0.015 s | 2.00 |
        | writes per second, 32 writers | 1200 | Group Replication, tuned: 1000 | 1.20 |
        | writes per second, 32 writers | 1200 | one server, no replication: 6000 | 0.200 |
        """,
        Table(
        [
            .. Runs("ours-lan", "gap", "switchover", 0.03), .. Runs("gr-default", "gap", "switchover", 0.015),
            .. Runs("gr-tuned", "gap", "switchover", 0.7), .. Runs("ours-lan", "writes", "32", 1200),
            .. Runs("gr-default", "writes", "32", 800), .. Runs("gr-tuned", "writes", "32", 1000), .. Runs("single", "writes", "32", 6000),
        ]));

    [Fact]
    public void A_killed_mysqld_is_compared_by_its_outage() => Assert.Equal(
        $"{Heads}\n| mysqld killed | 0.140 s | Group Replication, tuned: 7.00 s | 0.020 (0.019–0.021) |",
        Table([.. Runs("ours-lan", "gap", "mysqld killed", 0.13, 0.15), .. Runs("gr-tuned", "gap", "mysqld killed", 7, 7)]));

    [Fact]
    public void Values_never_measured_in_the_same_run_are_left_out() => Assert.Equal(
        Heads, Table([new(1, "ours-lan", "writes", "8", 900), new(2, "gr-default", "writes", "8", 800)]));

    [Fact]
    public void Backups_are_compared_with_CLONE_and_with_a_cluster_that_makes_none() => Assert.Equal(
        $"""
        {Heads}
        | base copy restored | 150 MB/s | CLONE: 200 MB/s | 0.750 |
        | median commit during a base copy | 3.00 ms | without: 2.00 ms | 1.50 |
        """,
        BenchmarkReport.Fill(
            "{backup-table}",
            "f",
            [],
            [
                .. Runs("ours-backup", "backup", "restore", 150), .. Runs("ours-backup", "backup", "clone", 200),
                .. Runs("ours-backup", "backup", "during", 3), .. Runs("ours-backup", "backup", "without", 2),
            ]));

    private static string Table(IReadOnlyList<RawNumber> raw) => BenchmarkReport.Fill("{comparison-table}", "f", [], raw);

    /// <summary>One value for each run, starting with run 1.</summary>
    private static IEnumerable<RawNumber> Runs(string system, string kind, string of, params double[] values) =>
        values.Select((value, i) => new RawNumber(i + 1, system, kind, of, value));
}
