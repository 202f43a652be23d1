using System.Globalization;
using MySqlHa.Core;
using MySqlHa.Failover;
using Xunit;

namespace MySqlHa.Tests.Decisions.Failover;

public sealed class DiskSpaceTests
{
    private const long GiB = 1L << 30;

    [Theory]
    [InlineData(11, 100, DiskRoom.Enough, DiskRoom.Enough)]
    [InlineData(9, 100, DiskRoom.Enough, DiskRoom.Low)]
    [InlineData(11, 100, DiskRoom.Low, DiskRoom.Low)]
    [InlineData(13, 100, DiskRoom.Low, DiskRoom.Enough)]
    [InlineData(4, 100, DiskRoom.Low, DiskRoom.Scarce)]
    [InlineData(6, 100, DiskRoom.Scarce, DiskRoom.Scarce)]
    [InlineData(7, 100, DiskRoom.Scarce, DiskRoom.Low)]
    [InlineData(13, 100, DiskRoom.Scarce, DiskRoom.Enough)]
    [InlineData(17, 1000, DiskRoom.Enough, DiskRoom.Enough)]
    [InlineData(15, 1000, DiskRoom.Enough, DiskRoom.Low)]
    public void Free_space_is_low_below_a_tenth_and_scarce_below_half_of_that(long free, long size, DiskRoom before, DiskRoom now) =>
        Assert.Equal(now, new DiskSpace(free * GiB, size * GiB).Room(before));

    [Theory]
    [InlineData("90 80 70 60 50", "80 70 60 50")]
    [InlineData("70 69 68 67 66 65 64 63 62 61 60 59", "65 61")]
    [InlineData("50 50 49 51 50", "")]
    [InlineData("33 31 31", "31")]
    [InlineData("30000 15000 500", "")]
    [InlineData("400 300 200 100", "100")]
    public void A_disk_fills_if_its_room_falls_and_would_soon_be_gone(string freeMiB, string fillsAt)
    {
        var gauge = new DiskGauge("data");
        bool Fills(string free) =>
            gauge.Read(new DiskSpace(long.Parse(free, CultureInfo.InvariantCulture) << 20, 100 * GiB)).Contains(DiskFills.Instance);
        Assert.Equal(fillsAt, string.Join(' ', freeMiB.Split(' ').Where(Fills)));
    }
}
