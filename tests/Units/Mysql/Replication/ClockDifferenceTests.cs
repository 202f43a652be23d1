using MySqlHa.Replication;
using Xunit;

namespace MySqlHa.Tests.Units.Replication;

/// <summary>A transaction arrives every 0.1 s. Times are in microseconds.</summary>
public sealed class ClockDifferenceTests
{
    private const long Second = 1_000_000;
    private readonly ClockDifference _clocks = new();
    private long _now;

    [Fact]
    public void Synchronised_clocks_show_no_difference() => Assert.Equal(0, After(seconds: 10, _ => 2_000) / 10_000);

    [Theory]
    [InlineData(6)]
    [InlineData(-6)]
    [InlineData(3600)]
    public void A_clock_offset_is_detected_within_three_seconds(int seconds) =>
        Assert.InRange(After(seconds: 3, n => (seconds * Second) + (n % 7 * 1_000)), seconds * Second, (seconds * Second) + 2_000);

    [Fact]
    public void The_estimate_follows_a_clock_change()
    {
        Assert.Equal(6, After(seconds: 5, _ => (6 * Second) + 2_000) / Second);
        Assert.Equal(0, After(seconds: 0.1, _ => 2_000) / Second);
        Assert.Equal(0, After(seconds: 1, _ => (9 * Second) + 2_000) / Second);
        Assert.Equal(9, After(seconds: 3, _ => (9 * Second) + 2_000) / Second);
    }

    /// <summary>After a reconnect an hour's transactions arrive 10 times as fast as they were committed, or a third faster.</summary>
    [Theory]
    [InlineData(10)]
    [InlineData(1.33)]
    public void A_backlog_is_not_mistaken_for_a_clock_offset(double speed)
    {
        var late = 3600.0 * Second;
        Assert.Equal(0, After(seconds: 60, _ => (long)(late = Math.Max(2_000, late - ((speed - 1) * Second / 10)))) / Second);
    }

    [Fact]
    public void A_new_leader_resets_the_estimate()
    {
        Assert.Equal(6, After(seconds: 5, _ => (6 * Second) + 2_000) / Second);
        Assert.Equal(0, _clocks.Observe("another", _now / Second, (6 * Second) + 2_000));
    }

    private long After(double seconds, Func<int, long> needed)
    {
        var difference = 0L;
        for (var n = 0; n < seconds * 10; n++)
        {
            _now += Second / 10;
            difference = _clocks.Observe("leader", _now / Second, needed(n));
        }

        return difference;
    }
}
