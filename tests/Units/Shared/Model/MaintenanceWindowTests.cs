using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Units.Model;

public sealed class MaintenanceWindowTests
{
    [Fact]
    public void A_window_is_open_exactly_between_its_times_in_every_week_and_time_zone()
    {
        var random = new Random(1);
        for (var run = 0; run < 2000; run++)
        {
            var opens = DateTimeOffset.UnixEpoch.AddMinutes(random.Next(40_000_000));
            var closes = opens.AddMinutes(random.Next(30, (24 * 60) + 1));
            var text = FormattableString.Invariant($"{opens:ddd:HH:mm}-{closes:ddd:HH:mm}");
            Assert.True(MaintenanceWindow.TryParse(text, out var window, out _), text);
            Assert.Equal(text, window.ToString(), ignoreCase: true);

            var weeks = TimeSpan.FromDays(7 * random.Next(100));
            var zone = TimeSpan.FromHours(random.Next(-12, 13));
            DateTimeOffset[] times = [opens.AddTicks(-1), opens, closes.AddTicks(-1), closes];
            Assert.Equal([null, opens, opens, null], times.Select(time => window.OpenSince((time + weeks).ToOffset(zone)) - weeks));
        }
    }

    [Theory]
    [InlineData("", "like sun:03:00-sun:04:00")]
    [InlineData("03:00-04:00", "not a weekly window")]
    [InlineData("sun:03:00-04:00", "not a weekly window")]
    [InlineData("sun:23:00-sun:24:00", "not a weekly window")]
    [InlineData("sun:03:60-sun:05:00", "not a weekly window")]
    [InlineData("sun:03:00-sun:04:00 CET", "in UTC")]
    [InlineData("sun:03:00-sun:03:29", "lasts 29 minutes")]
    [InlineData("sun:04:00-sun:03:00", "lasts 10020 minutes")]
    public void Refuses_other_texts_with_the_reason(string text, string expected)
    {
        Assert.False(MaintenanceWindow.TryParse(text, out _, out var problem));
        Assert.Contains(expected, problem, StringComparison.Ordinal);
    }
}
