using MySqlHa.Model;
using MySqlHa.Runtime;
using Xunit;

namespace MySqlHa.Tests.Units.Runtime;

public sealed class DiskStallTests
{
    [Theory]
    [InlineData(1, "7 0", 4.25)]
    [InlineData(10, "7 0", 10.25)]
    [InlineData(1, null, 30)]
    public void A_disk_that_completes_nothing_stands_still_after_a_fixed_time(double lease, string? progress, double seconds)
    {
        var stall = new DiskStall(new Timing { Lease = TimeSpan.FromSeconds(lease) });
        var looks = Enumerable.Range(1, 1000).First(_ => stall.StandsStill(progress));
        Assert.Equal(seconds, (DiskStall.LookEvery * looks).TotalSeconds);
    }

    [Fact]
    public void A_sync_may_take_an_hour_while_the_device_completes_a_write_every_three_seconds()
    {
        var stall = new DiskStall(Timing.Lan);
        Assert.DoesNotContain(Enumerable.Range(0, 4 * 3600), look => stall.StandsStill($"{look / 12} 0"));
    }
}
