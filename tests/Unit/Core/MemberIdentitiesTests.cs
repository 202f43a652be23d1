using MySqlHa.Model;
using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Tests.Unit.Failover;
using Xunit;

namespace MySqlHa.Tests.Unit.Core;

/// <summary>Distinguishes senders with the same id: an agent, its restart, one with a rolled-back disk, or two at once.</summary>
public sealed class MemberIdentitiesTests
{
    private readonly MemberIdentities _memories = new(Timing.Lan);
    private MemberReport? _taken;
    private Instant _now = Instant.Zero + TimeSpan.FromMinutes(1);

    [Fact]
    public void A_restarted_agent_is_taken_and_late_words_of_its_earlier_life_are_dropped()
    {
        Assert.True(Hears(run: 7, life: 1, applied: 50));
        Assert.True(Hears(run: 8, life: 2, applied: 50));
        Assert.False(Hears(run: 7, life: 1, applied: 50));
        Assert.False(_memories.Refuses(ThreeNodes.A));
        Assert.True(Hears(run: 8, life: 2, applied: 51));
    }

    [Fact]
    public void Last_words_that_a_healed_network_delivers_late_make_no_twins()
    {
        Assert.True(Hears(run: 7, life: 1, applied: 50));
        Assert.True(Hears(run: 8, life: 2, applied: 50));
        Assert.False(Hears(run: 7, life: 1, applied: 50));
        _now += TimeSpan.FromSeconds(20);
        Assert.False(Hears(run: 7, life: 1, applied: 50));
        Assert.False(Hears(run: 7, life: 1, applied: 50));
        Assert.True(Hears(run: 8, life: 2, applied: 51));
    }

    [Fact]
    public void Who_speaks_on_counts_again_where_an_earlier_life_was_heard_late()
    {
        Assert.True(Hears(run: 8, life: 2, applied: 50, votes: false));
        Assert.True(Hears(run: 7, life: 1, applied: 50, votes: false));
        for (var spoken = 0; spoken <= 50; spoken++)
        {
            Assert.False(Hears(run: 8, life: 2, applied: 51, votes: false));
            _now += TimeSpan.FromMilliseconds(100);
        }

        Assert.True(Hears(run: 8, life: 2, applied: 51, votes: false));
        Assert.Empty(_memories.Refused);
    }

    [Theory]
    [InlineData(1, 50)] // fewer starts than it had
    [InlineData(9, 49)] // a log that ends before what it had applied
    public void A_disk_that_went_back_counts_no_more(long life, long logEnd)
    {
        Assert.True(Hears(run: 7, life: 3, applied: 50));
        _now += TimeSpan.FromMinutes(5);
        Assert.False(Hears(run: 8, life, applied: 10, logEnd));
        Assert.Equal("disk-went-back", Assert.Single(_memories.Refused).Why.Code);
        Assert.Equal(8, _memories.RefusedRun(ThreeNodes.A));
    }

    [Fact]
    public void A_copy_is_refused_and_who_was_copied_counts_again_when_the_copy_is_silent()
    {
        Assert.True(Hears(run: 7, life: 3, applied: 50));
        Assert.False(Hears(run: 8, life: 2, applied: 20));
        Assert.Equal("twins", Assert.Single(_memories.Refused).Why.Code);
        Assert.False(Hears(run: 7, life: 3, applied: 50));
        _now += TimeSpan.FromSeconds(1);
        Assert.True(Hears(run: 7, life: 3, applied: 50));
        Assert.False(_memories.Refuses(ThreeNodes.A));
    }

    [Fact]
    public void Neither_counts_where_the_copy_is_as_new_as_the_other()
    {
        Assert.True(Hears(run: 7, life: 3, applied: 50));
        Assert.True(Hears(run: 8, life: 4, applied: 50));
        for (var spoken = 0; spoken < 60; spoken++)
        {
            _now += TimeSpan.FromMilliseconds(100);
            _ = Hears(run: 8, life: 4, applied: 51);
            Assert.False(Hears(run: 7, life: 3, applied: 51));
        }

        Assert.False(Hears(run: 8, life: 4, applied: 51));
        Assert.Equal("twins", Assert.Single(_memories.Refused).Why.Code);
        Assert.Equal(0, _memories.RefusedRun(ThreeNodes.A));
    }

    private bool Hears(long run, long life, long applied, long logEnd = 100, bool votes = true)
    {
        var report = new MemberReport
        {
            Node = ThreeNodes.A,
            ClusterId = "c",
            Stamp = new ReportStamp(life, 1),
            BootId = "b",
            Mysqld = MysqldState.Running,
            Run = run,
            AppliedIndex = applied,
            LogEnd = logEnd,
        };
        var takes = _memories.Takes(_now, _taken, report, votes);
        _taken = takes ? report : _taken;
        return takes;
    }
}
