using MySqlHa.Sandbox;
using Xunit;

namespace MySqlHa.Tests.Units.Sandbox;

public sealed class SpareMemoryTests
{
    /// <summary>Cases include 8 of 16 GiB free, a small laptop, a small container, and no MemAvailable line.</summary>
    [Theory]
    [InlineData("MemAvailable:    8388608 kB", 1L << 34, 3, 1092)]
    [InlineData("MemAvailable:   33554432 kB", 1L << 36, 3, 1280)]
    [InlineData("MemAvailable:    2097152 kB", 1L << 33, 3, 0)]
    [InlineData("MemAvailable:    8388608 kB", 1L << 31, 3, 0)]
    [InlineData("MemFree:         8388608 kB", 1L << 34, 3, 0)]
    public void The_nodes_share_part_of_the_free_memory(string line, long limit, int nodes, int each) =>
        Assert.Equal(each, SpareMemory.Of(["MemTotal: 16777216 kB", line], limit, nodes));
}
