using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using Xunit;

namespace MySqlHa.Tests.Units.Backups;

public sealed class BaseCopyingTests
{
    /// <summary>A copy is due after the interval, and once for each gap in the archived log, which no other backup can close.</summary>
    [Theory]
    [InlineData(null, "", "", true)]
    [InlineData(23.0, "", "", false)]
    [InlineData(25.0, "", "", true)]
    [InlineData(1.0, "lacks 1-5", "", true)]
    [InlineData(1.0, "lacks 1-5", "lacks 1-5", false)]
    [InlineData(1.0, "lacks 1-7", "lacks 1-5", true)]
    public void A_copy_is_due(double? hours, string gap, string madeFor, bool isDue) => Assert.Equal(
        isDue, BaseCopying.IsDue(hours is { } age ? TimeSpan.FromHours(age) : null, TimeSpan.FromDays(1), gap, madeFor));

    [Fact]
    public void The_gap_is_read_from_the_leaders_problems()
    {
        var view = SampleCluster.SeenByLeader;
        Assert.Equal("", BackupSchedule.GapOf(view));
        var leader = view.Members[0] with { Problems = [new Reason("backups", "late"), new Reason("backup-gap", "lacks 1-5")] };
        Assert.Equal("lacks 1-5", BackupSchedule.GapOf(view with { Members = view.Members.SetItem(0, leader) }));
    }

    [Theory]
    [InlineData(30, 70, true, "")]
    [InlineData(38, 62, true, "stop fitting")]
    [InlineData(48, 52, true, "no longer fit")]
    [InlineData(60, 92, false, "")]
    [InlineData(80, 92, false, "stop fitting")]
    public void A_node_warns_before_copies_stop_fitting(long data, long free, bool isShared, string words)
    {
        var warning = ScratchSpace.Warning("disk", data << 30, free << 30, isShared);
        Assert.True(words.Length == 0 ? warning.Length == 0 : warning.Contains(words, StringComparison.Ordinal), warning);
    }
}
