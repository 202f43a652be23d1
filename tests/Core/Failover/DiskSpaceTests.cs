using MySqlHa.Failover;
using Xunit;

namespace MySqlHa.Tests.Core.Failover;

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
}
