using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using Xunit;
using static MySqlHa.Tests.Fixtures.Api.SampleCluster;

namespace MySqlHa.Tests.Units.Backups;

public sealed class BackupScheduleTests
{
    private const long Terabyte = 1L << 40;

    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddDays(1);
    private static readonly BackupWork Copy = new(BackupWork.Copy);
    private static readonly BackupWork Proof = new(BackupWork.Proof);
    private static readonly BackupWork Queued = new(BackupWork.QueuedProof);
    private static readonly BackupSettings Settings = new(BackupAddress.Parse("/backups"), "");

    [Fact]
    public void Of_two_proofs_exactly_one_goes_on()
    {
        Assert.Null(BackupSchedule.ProofAhead(SeenBy(Id2, Queued, Queued)));
        Assert.Equal(Id2, BackupSchedule.ProofAhead(SeenBy(Id3, Queued, Queued))?.Id);
        Assert.Equal(Id3, BackupSchedule.ProofAhead(SeenBy(Id2, Queued, Proof))?.Id);
        Assert.Null(BackupSchedule.ProofAhead(SeenBy(Id2, Queued, Copy)));
    }

    [Fact]
    public void A_follower_does_not_repeat_the_work_that_makes_the_other_one_lag()
    {
        Assert.False(BackupSchedule.MayBeginProof(SeenBy(Id2, null, Proof)));
        Assert.False(BackupSchedule.MayBeginProof(SeenBy(Id2, null, Copy)));
        Assert.False(BackupSchedule.MayBeginCopy(SeenBy(Id2, null, Copy)));
        Assert.True(BackupSchedule.MayBeginProof(SeenBy(Id2, null, null)));
    }

    [Fact]
    public void A_copy_that_a_proof_delays_is_made_by_the_other_follower_or_else_ends_the_proof()
    {
        var delaying = Proof with { CopyDueSince = Now };
        Assert.Null(BackupSchedule.DueForStandIn(SeenBy(Id2, null, Proof)));
        Assert.Null(BackupSchedule.DueForStandIn(SeenBy(Id1, null, delaying)));
        Assert.Equal(Now, BackupSchedule.DueForStandIn(SeenBy(Id2, null, delaying)));
        Assert.True(BackupSchedule.MayBeginCopy(SeenBy(Id2, null, delaying)));

        Assert.Null(BackupSchedule.Obstacle(SeenBy(Id3, Copy, delaying), delaying, isRequested: false, Now.AddHours(8)));
        var alone = SeenBy(Id3, null, delaying);
        Assert.Null(BackupSchedule.Obstacle(alone, delaying, isRequested: false, Now.AddMinutes(9)));
        var obstacle = BackupSchedule.Obstacle(alone, delaying, isRequested: false, Now.AddMinutes(11));
        Assert.Contains("raise 'backup.every'", obstacle, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, true, false, true)]
    [InlineData(true, true, true, false)]
    [InlineData(true, false, false, false)]
    [InlineData(false, true, false, false)]
    public void Only_scheduled_work_yields_and_only_to_the_maintenance_window(bool underWay, bool inWindow, bool isRequested, bool yields)
    {
        var view = SeenBy(Id3, null, Copy) with { Rolling = new RollingView { Reboots = true, UnderWay = underWay, InWindow = inWindow } };
        Assert.Equal(yields, BackupSchedule.Obstacle(view, Copy, isRequested, Now) is not null);
        Assert.Equal(!(underWay && inWindow), BackupSchedule.MayBeginCopy(view));
        Assert.Equal(!(underWay && inWindow), BackupSchedule.MayBeginProof(view));
    }

    [Fact]
    public void A_schedule_that_cannot_be_kept_names_the_setting()
    {
        var tooLong = TimeSpan.FromHours(25);
        Assert.Empty(BackupSchedule.LateCopies(Settings, Terabyte, TimeSpan.FromHours(16)));
        Assert.Empty(BackupSchedule.LateCopies(Settings with { Rate = 25 }, Terabyte, TimeSpan.Zero));
        Assert.Empty(BackupSchedule.LateProofs(Settings, TimeSpan.FromHours(23)));
        var limited = BackupSchedule.LateCopies(Settings with { Rate = 20 }, Terabyte, TimeSpan.Zero);
        Assert.Contains("raise 'backup.rate' to 50", limited, StringComparison.Ordinal);
        Assert.Contains("raise 'backup.every'", BackupSchedule.LateCopies(Settings, Terabyte, tooLong), StringComparison.Ordinal);
        Assert.Contains("lower 'backup.every'", BackupSchedule.LateProofs(Settings, tooLong), StringComparison.Ordinal);
    }

    private static ClusterView SeenBy(NodeId self, BackupWork? second, BackupWork? third) => (SeenByLeader with { Self = self })
        .With(Id2, member => member with { BackupWork = second })
        .With(Id3, member => member with { BackupWork = third });
}
