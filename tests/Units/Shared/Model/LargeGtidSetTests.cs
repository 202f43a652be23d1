using System.Diagnostics;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Units.Model;

/// <summary>
/// Adopted data may have hundreds of thousands of gaps. A quadratic algorithm takes minutes here, and the intended one a fraction of a
/// second, so the time limit is safe on a busy machine.
/// </summary>
public sealed class LargeGtidSetTests
{
    private const string Uuid = "00000001-0000-0000-0000-000000000001";
    private const int Intervals = 400_000;

    [Fact]
    public void A_lookup_does_not_scan_all_intervals()
    {
        var since = Stopwatch.GetTimestamp();
        var set = GtidSet.Parse(Text(Intervals));
        for (var i = 0; i < Intervals; i++)
        {
            if (!set.Contains(Uuid, (i * 3L) + 1) || set.Contains(Uuid, (i * 3L) + 3))
            {
                Assert.Fail($"interval {i} is wrong");
            }
        }

        AssertFast(since);
    }

    [Fact]
    public void Sets_with_many_sources_are_built_quickly()
    {
        var since = Stopwatch.GetTimestamp();
        var collector = new GtidCollector();
        var text = new List<string>();
        for (var i = 0; i < 100_000; i++)
        {
            collector.Add($"{Uuid}:t{i}", 7);
            text.Add($"{Uuid}:t{i}:7");
        }

        var set = collector.ToSet();
        Assert.Equal(set, GtidSet.Parse(string.Join(',', text)));
        Assert.True(set.Contains(set.Minus(GtidSet.Of($"{Uuid}:t5", 7))));
        Assert.Equal(99_999, set.Minus(GtidSet.Of($"{Uuid}:t5", 7)).Count);
        AssertFast(since);
    }

    [Fact]
    public void A_parse_error_quotes_only_part_of_a_long_text()
    {
        var wrong = Assert.Throws<FormatException>(() => GtidSet.Parse($"{Text(1000)}:5-x"));
        Assert.Contains("'5-x' in '", wrong.Message, StringComparison.Ordinal);
        Assert.True(wrong.Message.Length < 300);
    }

    /// <summary>1-2:4-5:7-8 and so on.</summary>
    internal static string Text(int intervals, string uuid = Uuid, long from = 1) =>
        $"{uuid}:{string.Join(':', Enumerable.Range(0, intervals).Select(i => $"{from + (i * 3L)}-{from + (i * 3L) + 1}"))}";

    private static void AssertFast(long since)
    {
        var took = Stopwatch.GetElapsedTime(since);
        Assert.True(took.TotalSeconds < 60, $"took {took}");
    }
}
