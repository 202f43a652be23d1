using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;
using Xunit;
using static MySqlHa.Tests.Simulator.ThreeNodes;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>Node A cannot start its mysqld, and its disk has room for 10 GiB. B follows, and C leads.</summary>
public sealed class DiscardTests
{
    [Theory]
    [InlineData(10, 10, true)]
    [InlineData(11, 10, true)]
    [InlineData(10, 11, true)]
    [InlineData(11, 11, false)]
    [InlineData(null, null, true)] // older agents report no size
    public void Data_is_discarded_only_if_that_of_a_donor_fits(int? followerGib, int? leaderGib, bool discarded)
    {
        var input = Input(followerGib, leaderGib);
        Assert.Equal(discarded, MysqldPolicy.Decide(input) is MysqldAction.Discard);
        Assert.Equal(discarded, ClonePolicy.AgainstReinit(input).IsEmpty);
    }

    [Fact]
    public void The_refusal_of_a_reinit_names_both_sizes() => Assert.All(
        ClonePolicy.AgainstReinit(Input(11, 11)), why => Assert.Matches("has 11264 MiB of data, and the disk .* has room for 10240", why));

    [Theory]
    [InlineData(10, "discard")]
    [InlineData(11, "not-cloneable")]
    public void A_node_that_goes_back_to_an_older_series_keeps_its_data_unless_the_clone_fits(int donorGib, string code)
    {
        var older = new ProgramOrder(2, null, "8.4.3");
        var newer = new ProgramOrder(1, null, "9.7.4");
        var upgrade = new UpgradeRecord
        {
            Revision = 1, At = 0, Asked = 0, Phase = UpgradePhase.Rolling, From = older, To = newer,
            Orders = ImmutableSortedDictionary<NodeId, ProgramOrder>.Empty.Add(A, older),
        };
        var input = Input(donorGib, donorGib);
        input = input with { State = input.State with { Upgrade = upgrade }, Local = input.Local with { Program = newer } };
        Assert.Equal(code, MysqldPolicy.Decide(input with { ReinitAsked = false }).Why.Code);
    }

    private static MysqldInput Input(int? followerGib, int? leaderGib)
    {
        var input = DonorTests.Input(clonesFailed: 0);
        var own = Report(A, GtidSet.Empty) with { Status = null, Size = new DataSize(1L << 30, 10L << 30) };
        var leader = input.Reports[C];
        var reports = input.Reports.Add(A, own)
            .SetItem(B, input.Reports[B] with { Size = SizeOf(followerGib) })
            .SetItem(C, leader with { Status = leader.Status! with { Writable = true, Version = "8.4.3" }, Size = SizeOf(leaderGib) });
        return input with
        {
            Mysqld = new MysqldView { State = MysqldState.Stopped, CannotStart = true },
            ReinitAsked = true,
            Reports = reports,
        };
    }

    private static DataSize? SizeOf(int? gib) => gib is null ? null : new DataSize((long)gib << 30, Room: 100L << 30);
}
