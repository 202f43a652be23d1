using MySqlHa.Model;
using MySqlHa.Runtime;
using MySqlHa.Tests.Fixtures.Api;
using Xunit;

namespace MySqlHa.Tests.Units.Runtime;

public sealed class OneFlushObstacleTests
{
    private static readonly ClusterView Healthy = SampleCluster.SeenByLeader with
    {
        Members = [.. SampleCluster.SeenByLeader.Members.Select(m => m with { Standing = MemberStanding.Voter })],
    };

    [Fact]
    public void A_change_of_leader_is_no_obstacle()
    {
        Assert.Null(Obstacle(Healthy));
        Assert.Null(Obstacle(Healthy.WithoutLeader()));
    }

    [Fact]
    public void A_node_needs_another_member_and_not_only_a_node_in_its_ring()
    {
        var two = Healthy.With(SampleCluster.Id3, m => m with { Standing = MemberStanding.Removed });
        var alone = two.With(SampleCluster.Id2, m => m with { Standing = MemberStanding.Stranger });
        Assert.Null(Obstacle(two));
        Assert.Contains("single node", Obstacle(alone), StringComparison.Ordinal);
    }

    [Fact]
    public void Adopted_data_is_an_obstacle() =>
        Assert.Contains("existing data", FlushJob.Obstacle(Healthy, beganWithData: true), StringComparison.Ordinal);

    [Fact]
    public void A_link_is_an_obstacle()
    {
        var link = new LinkView(default, "source", ReadOnly: true, "", []);
        Assert.Equal("the cluster has a link", Obstacle(Healthy with { Link = link }));
    }

    [Fact]
    public void An_upgrade_is_an_obstacle_while_nodes_change_their_program()
    {
        var blocking =
            from phase in Enum.GetValues<UpgradePhase>()
            let upgrade = new UpgradeView(1, DateTimeOffset.UnixEpoch, phase, "mysqld", "8.4.2", "9.7.0", null, "", null, [], [])
            where Obstacle(Healthy with { Upgrade = upgrade }) is not null
            select phase;
        Assert.Equal([UpgradePhase.Rolling, UpgradePhase.Finishing, UpgradePhase.Returning], blocking);
    }

    [Fact]
    public void A_defect_is_an_obstacle_only_for_its_node()
    {
        var view = Healthy.With(SampleCluster.Id2, m => m with { Defect = DataDefect.OfFile(null, "a page is damaged") });
        Assert.Null(Obstacle(view));
        Assert.Equal("the node has a defect", Obstacle(view with { Self = SampleCluster.Id2 }));
    }

    private static string? Obstacle(ClusterView view) => FlushJob.Obstacle(view, beganWithData: false);
}
