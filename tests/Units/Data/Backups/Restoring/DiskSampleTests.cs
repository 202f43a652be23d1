using MySqlHa.Backups;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Backups.Restoring;

public sealed class DiskSampleTests
{
    [Fact]
    public void A_sample_for_a_missing_directory_uses_its_parent_and_leaves_nothing()
    {
        using var home = new TemporaryDirectory();
        var hasRoom = new DriveInfo(home.Path).AvailableFreeSpace >= DiskSample.LeastFree;
        var rate = DiskSample.RateOf(home.File("new/data"), bytes: 1);
        Assert.Equal(hasRoom, rate > 0);
        Assert.Empty(Directory.GetFileSystemEntries(home.Path));
    }

    [Fact]
    public void A_folder_that_cannot_be_written_has_no_rate() => Assert.Null(DiskSample.RateOf("/proc/data", bytes: 1));
}
