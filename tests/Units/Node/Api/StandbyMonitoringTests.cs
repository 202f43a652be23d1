using MySqlHa.Api;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using Xunit;
using static MySqlHa.Tests.Fixtures.Api.SampleCluster;

namespace MySqlHa.Tests.Units.Api;

/// <summary>What load balancers and monitors see of a primary and its standby.</summary>
public sealed class StandbyMonitoringTests
{
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(1);

    [Theory]
    [InlineData(StandbyPhase.Primary, true, true)]
    [InlineData(StandbyPhase.Following, false, true)]
    [InlineData(StandbyPhase.Fenced, false, true)]
    [InlineData(StandbyPhase.Copying, false, false)]
    public void Only_a_primary_gets_writers_and_only_a_cluster_with_data_gets_readers(StandbyPhase phase, bool writes, bool reads)
    {
        var leader = SeenByLeader.In(phase);
        var follower = SeenByFollower.In(phase);

        Assert.Equal(writes, HealthChecks.LeaderCheckFailures(leader, Lease).IsEmpty);
        Assert.Equal(reads, HealthChecks.FollowerCheckFailures(follower, null).IsEmpty);
        foreach (var view in new[] { leader, follower })
        {
            Assert.Empty(HealthChecks.HealthCheckFailures(view, Lease));
            Assert.Equal(reads, HealthChecks.ReaderCheckFailures(view, Lease, null).IsEmpty);
            Assert.Equal(reads, HealthChecks.ReadinessFailures(view, Lease, null).IsEmpty);
        }
    }

    [Theory]
    [InlineData(StandbyPhase.Primary, false, 60, null)]
    [InlineData(StandbyPhase.Following, false, 3, null)]
    [InlineData(StandbyPhase.Following, false, 7, "lag-too-high")]
    [InlineData(StandbyPhase.Following, true, 7, null)]
    [InlineData(StandbyPhase.Following, true, 60, "lag-too-high")]
    [InlineData(StandbyPhase.Fenced, true, 0, "lag-unknown")]
    public void A_limit_of_the_lag_counts_from_the_primary(StandbyPhase phase, bool idle, int age, string? failure)
    {
        var view = SeenByLeader.In(phase);
        var status = view.Standby!.Standbys[0] with { Idle = idle };
        view = view with { Standby = view.Standby with { Standbys = [status] } };
        var now = status.Until!.Value.AddSeconds(age);

        Assert.Equal(failure, StandbyLag.Failures(view, TimeSpan.FromSeconds(5), now).SingleOrDefault()?.Code);
        Assert.Empty(StandbyLag.Failures(view, maxLag: null, now));
    }

    [Fact]
    public void The_metrics_have_the_role_and_the_moment_and_omit_what_is_unknown()
    {
        var text = Metrics.Of(SeenByLeader.In(StandbyPhase.Following), Lease, Lease);
        string[] expected =
        [
            "mysqlha_leader 0", "mysqlha_standby_leader 1", "mysqlha_standby_role 5", "mysqlha_standby_lost_transactions 0",
            "mysqlha_standby_data_until_timestamp_seconds{standby=\"bbbbbbbb22\"} 1800000000.25",
            "mysqlha_standby_idle{standby=\"bbbbbbbb22\"} 1", "mysqlha_standby_problem{standby=\"bbbbbbbb22\"} 0",
        ];

        Assert.Empty(expected.Except(text.Split('\n')));
        Assert.DoesNotContain("mysqlha_standby_equal", text, StringComparison.Ordinal);
        Assert.DoesNotContain("mysqlha_standby_", Metrics.Of(SeenByLeader, Lease, Lease), StringComparison.Ordinal);
    }

    [Fact]
    public void The_first_copy_is_named_and_raises_no_alarm()
    {
        var verdict = SeenByLeader.In(StandbyPhase.Copying).Verdict;

        Assert.Empty(verdict.Alarms);
        Assert.Equal("db1 leads a standby of cluster aaaaaaaa; it is copying the primary's data", verdict.Summary);
    }

    [Fact]
    public void A_caller_without_a_token_sees_the_role_but_no_sentence()
    {
        var shown = PublicView.Of(SeenByLeader.In(StandbyPhase.Following, "shop.orders differs")).Standby!;

        Assert.Equal(StandbyPhase.Following, shown.Phase);
        Assert.Equal("standby", shown.Problem);
        Assert.Empty(shown.Standbys);
    }
}
