using Microsoft.Extensions.Time.Testing;
using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using Xunit;
using static MySqlHa.Tests.Fixtures.Api.SampleCluster;

namespace MySqlHa.Tests.Units.Backups;

public sealed class PaceTests
{
    private const long Terabyte = 1L << 40;
    private const int PartMebibytes = 16;
    private const double DiskRate = 250;

    private readonly FakeTimeProvider _clock = new();

    [Theory]
    [InlineData(false, 8)]
    [InlineData(true, 16)]
    public void A_daily_copy_of_a_terabyte_fits_its_day_even_if_clients_always_suffer(bool clientsSuffer, double hours)
    {
        var rate = Pace.RateFor(CopyRate.Gentle, TimeSpan.FromDays(BackupSchedule.ShareOfInterval), Terabyte);
        var took = Transfer(new Pace(new CopyRate(rate), () => clientsSuffer, _clock), 2 * Terabyte);
        Assert.Equal(hours, took.TotalHours, tolerance: 0.3);
    }

    [Theory]
    [InlineData(CopyRate.Unlimited, DiskRate, CopyRate.Gentle)]
    [InlineData(60, 60, 30)]
    [InlineData(4, 4, 2)]
    public void A_transfer_steps_back_while_clients_suffer_and_returns_to_its_limit(int limit, double usual, double slowed)
    {
        var clientsSuffer = false;
        var pace = new Pace(new CopyRate(limit), () => clientsSuffer, _clock);
        Assert.Equal(usual, Speed(), tolerance: usual / 20);
        clientsSuffer = true;
        Assert.Equal(slowed, Speed(), tolerance: slowed / 20);
        clientsSuffer = false;
        Assert.Equal(usual, Speed(), tolerance: usual / 20);

        double Speed() => (Terabyte >> 20) / Transfer(pace, Terabyte).TotalSeconds;
    }

    [Fact]
    public void A_slow_disk_strains_clients_only_while_they_commit()
    {
        var view = (SeenByLeader with { Self = Id3 }).With(Id3, member => member with { SyncMilliseconds = 2, LagSeconds = 0 });
        var strain = new ClientStrain(() => view, _clock);
        view = view.With(Id3, member => member with { SyncMilliseconds = 40 });
        Assert.False(strain.IsSeen());

        view = AfterCommit(view);
        Assert.True(strain.IsSeen());
        _clock.Advance(TimeSpan.FromSeconds(6));
        Assert.False(strain.IsSeen());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_busy_leader_slows_only_the_jobs_that_read_there(bool loadsLeader)
    {
        var view = (SeenByLeader with { Self = Id3 }).With(Id3, member => member with { LagSeconds = 0 });
        var strain = new ClientStrain(() => view, _clock) { LoadsLeader = loadsLeader };
        view = AfterCommit(view).With(Id1, leader => leader with { Usage = new NodeUsage { Cpu = 0.9 } });
        Assert.Equal(loadsLeader, strain.IsSeen());
    }

    private static ClusterView AfterCommit(ClusterView view) =>
        view.With(Id1, leader => leader with { Executed = leader.Executed.Union(GtidSet.Of($"{Guid.NewGuid()}", 1)) });

    private TimeSpan Transfer(Pace pace, long bytes)
    {
        var begun = _clock.GetTimestamp();
        for (var left = bytes; left > 0; left -= PartMebibytes << 20)
        {
            _clock.Advance(pace.Reserve(PartMebibytes << 20));
            _clock.Advance(TimeSpan.FromSeconds(PartMebibytes / DiskRate));
        }

        return _clock.GetElapsedTime(begun);
    }
}
