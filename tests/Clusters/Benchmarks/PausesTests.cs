using System.Diagnostics;
using Xunit;

namespace MySqlHa.Tests.Clusters.Benchmarks;

public sealed class PausesTests
{
    /// <summary>The switchover begins at 2000 ms. The old leader pauses for 800 ms then, and the new one answers 9 ms after it.</summary>
    private static readonly Pauses Rows = new(
        new (int At, int Node)[] { (0, 1), (990, 1), (1010, 1), (1050, 1), (1500, 1), (1990, 1), (2790, 1), (2810, 2), (2799, 2) }
            .Select(row => (Timestamp(row.At), row.Node)));

    [Theory]
    [InlineData(5, 5)]
    [InlineData(20, 20)]
    [InlineData(100, 40)]
    [InlineData(600, 450)]
    [InlineData(3000, 490)]
    public void The_pause_before_is_from_the_same_time_a_second_earlier(int watched, int before) => Assert.Equal(
        [(Pauses.Change, 9), (Pauses.Window, watched), (Pauses.Before, before)],
        Rows.Of(leader: 1, Timestamp(2000), Timestamp(2000 + watched)).Select(n => (n.Kind, (int)Math.Round(n.Value * 1000))));

    private static long Timestamp(int milliseconds) => milliseconds * Stopwatch.Frequency / 1000;
}
