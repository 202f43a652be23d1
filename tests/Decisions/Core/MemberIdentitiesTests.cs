using MySqlHa.Core;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;

namespace MySqlHa.Tests.Decisions.Core;

/// <summary>Distinguishes senders with the same id: an agent, its restart, one with a rolled-back disk, or two at once.</summary>
public sealed class MemberIdentitiesTests
{
    private readonly MemberIdentities _identities = new(Timing.Lan);
    private MemberReport? _taken;
    private Instant _now = Instant.Zero + TimeSpan.FromMinutes(1);

    [Fact]
    public void A_restarted_agent_is_accepted_and_late_reports_of_its_previous_run_are_dropped()
    {
        Assert.True(Accepts(run: 7, life: 1, applied: 50));
        Assert.True(Accepts(run: 8, life: 2, applied: 50));
        Assert.False(Accepts(run: 7, life: 1, applied: 50));
        Assert.False(_identities.Refuses(ThreeNodes.A));
        Assert.True(Accepts(run: 8, life: 2, applied: 51));
    }

    [Fact]
    public void Reports_delivered_late_after_a_partition_are_not_mistaken_for_a_twin()
    {
        Assert.True(Accepts(run: 7, life: 1, applied: 50));
        Assert.True(Accepts(run: 8, life: 2, applied: 50));
        Assert.False(Accepts(run: 7, life: 1, applied: 50));
        _now += TimeSpan.FromSeconds(20);
        Assert.False(Accepts(run: 7, life: 1, applied: 50));
        Assert.False(Accepts(run: 7, life: 1, applied: 50));
        Assert.True(Accepts(run: 8, life: 2, applied: 51));
    }

    [Fact]
    public void A_run_displaced_by_a_late_report_is_accepted_again_if_it_keeps_reporting()
    {
        Assert.True(Accepts(run: 8, life: 2, applied: 50, votes: false));
        Assert.True(Accepts(run: 7, life: 1, applied: 50, votes: false));
        for (var sent = 0; sent <= 50; sent++)
        {
            Assert.False(Accepts(run: 8, life: 2, applied: 51, votes: false));
            _now += TimeSpan.FromMilliseconds(100);
        }

        Assert.True(Accepts(run: 8, life: 2, applied: 51, votes: false));
        Assert.Empty(_identities.Refused);
    }

    [Theory]
    [InlineData(1, 50)] // fewer starts than it had
    [InlineData(9, 49)] // a log that ends before what it had applied
    public void An_agent_with_a_rolled_back_disk_is_refused(long life, long logEnd)
    {
        Assert.True(Accepts(run: 7, life: 3, applied: 50));
        _now += TimeSpan.FromMinutes(5);
        Assert.False(Accepts(run: 8, life, applied: 10, logEnd));
        Assert.Equal("disk-went-back", Assert.Single(_identities.Refused).Why.Code);
        Assert.Equal(8, _identities.RefusedRun(ThreeNodes.A));
    }

    [Fact]
    public void A_copy_is_refused_and_the_original_is_accepted_again_once_the_copy_is_silent()
    {
        Assert.True(Accepts(run: 7, life: 3, applied: 50));
        Assert.False(Accepts(run: 8, life: 2, applied: 20));
        Assert.Equal("twins", Assert.Single(_identities.Refused).Why.Code);
        Assert.False(Accepts(run: 7, life: 3, applied: 50));
        _now += TimeSpan.FromSeconds(1);
        Assert.True(Accepts(run: 7, life: 3, applied: 50));
        Assert.False(_identities.Refuses(ThreeNodes.A));
    }

    [Fact]
    public void Both_are_refused_if_the_copy_is_as_new_as_the_original()
    {
        Assert.True(Accepts(run: 7, life: 3, applied: 50));
        Assert.True(Accepts(run: 8, life: 4, applied: 50));
        for (var sent = 0; sent < 60; sent++)
        {
            _now += TimeSpan.FromMilliseconds(100);
            _ = Accepts(run: 8, life: 4, applied: 51);
            Assert.False(Accepts(run: 7, life: 3, applied: 51));
        }

        Assert.False(Accepts(run: 8, life: 4, applied: 51));
        Assert.Equal("twins", Assert.Single(_identities.Refused).Why.Code);
        Assert.Equal(0, _identities.RefusedRun(ThreeNodes.A));
    }

    private bool Accepts(long run, long life, long applied, long logEnd = 100, bool votes = true)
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
        var takes = _identities.Accepts(_now, _taken, report, votes);
        _taken = takes ? report : _taken;
        return takes;
    }
}
