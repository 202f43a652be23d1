using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using Xunit;

namespace MySqlHa.Tests.Units.Replication;

public sealed class ClonePaceTests
{
    private const int DiskRate = 125;

    private static readonly MemberView Donor =
        SampleCluster.SeenByLeader.Members.First(m => m.Role == MemberRole.Follower) with { LagSeconds = 0, SyncMilliseconds = 2 };

    private static readonly MemberView Lagging = Donor with { LagSeconds = 3 };

    [Fact]
    public void A_clone_steps_back_while_its_donor_lags_and_returns_to_full_speed()
    {
        Assert.Equal(CopyRate.Unlimited, Next(Donor, CopyRate.Unlimited));
        Assert.Equal([62, 31, 20, 20], Limits(Lagging, CopyRate.Unlimited).Take(4));
        Assert.Equal([22, 24, 26], Limits(Donor, 20).Take(3));
        Assert.Equal(CopyRate.Unlimited, Limits(Donor, 20).ElementAt(40));
    }

    [Theory]
    [InlineData(2, 9, false)]
    [InlineData(2, 11, true)]
    [InlineData(15, 30, false)]
    [InlineData(15, 50, true)]
    public void A_leader_is_spared_if_its_syncs_have_become_slow(int usual, int now, bool stepsBack)
    {
        var leader = Donor with { Role = MemberRole.Leader, SyncMilliseconds = now };
        var limit = new ClonePace(leader.Id, usual).Next(ViewWith(leader), CopyRate.Unlimited, DiskRate);
        Assert.Equal(stepsBack, limit != CopyRate.Unlimited);
    }

    [Fact]
    public void The_lag_behind_a_long_statement_slows_no_clone() =>
        Assert.Equal(CopyRate.Unlimited, Next(Lagging with { Applying = "ALTER TABLE shop.orders" }, CopyRate.Unlimited));

    [Fact]
    public void A_clone_runs_at_full_speed_while_commits_wait()
    {
        var waiting = ViewWith(Lagging) with { Reasons = [new Reason(ReasonCodes.WaitingForAckers, "")] };
        Assert.Equal(CopyRate.Unlimited, new ClonePace(Donor.Id, 2).Next(waiting, 20, 20));
    }

    private static ClusterView ViewWith(MemberView donor) => SampleCluster.SeenByLeader with { Members = [donor], Reasons = [] };

    private static int Next(MemberView donor, int limit) =>
        new ClonePace(donor.Id, 2).Next(ViewWith(donor), limit, limit == CopyRate.Unlimited ? DiskRate : Math.Min(limit, DiskRate));

    private static IEnumerable<int> Limits(MemberView donor, int limit)
    {
        while (true)
        {
            limit = Next(donor, limit);
            yield return limit;
        }
    }
}
