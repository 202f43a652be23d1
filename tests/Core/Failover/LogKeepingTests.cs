using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;
using static MySqlHa.Tests.Simulator.ThreeNodes;

namespace MySqlHa.Tests.Core.Failover;

/// <summary>Which binary logs a node may purge when it is short of disk space.</summary>
public sealed class LogKeepingTests
{
    private const string Uuid = "11111111-aaaa-11ef-8000-000000000001";
    private static readonly ImmutableSortedDictionary<NodeId, MemberReport> Reports =
        ImmutableSortedDictionary<NodeId, MemberReport>.Empty.Add(A, Having(A, "1-9")).Add(B, Having(B, "1-7:9")).Add(C, Having(C, "1-5"));

    [Fact]
    public void If_space_is_low_transactions_that_every_member_executed_may_be_purged()
    {
        Assert.Equal(Set("1-5"), LogKeeping.Purgeable(Founded, DiskRoom.Low, Reports, Reports));
        Assert.Null(LogKeeping.Purgeable(Founded, DiskRoom.Enough, Reports, Reports));
        Assert.Null(LogKeeping.Purgeable(Founded, DiskRoom.Low, Reports.Remove(C), Reports));
        Assert.Null(LogKeeping.Purgeable(Founded, DiskRoom.Low, Reports.SetItem(C, Reports[C] with { Status = null }), Reports));
    }

    [Fact]
    public void If_space_is_scarce_silent_members_are_ignored_but_a_majority_must_report()
    {
        Assert.Equal(Set("1-7:9"), LogKeeping.Purgeable(Founded, DiskRoom.Scarce, Reports, Reports.Remove(C)));
        Assert.Equal(Set("1-5"), LogKeeping.Purgeable(Founded, DiskRoom.Scarce, Reports, Reports));
        Assert.Null(LogKeeping.Purgeable(Founded, DiskRoom.Scarce, Reports, Reports.Remove(C).Remove(B)));
    }

    [Fact]
    public void Servers_stopped_by_a_full_disk_count_only_if_the_running_ones_are_not_a_majority()
    {
        var one = Reports.SetItem(C, Reports[C] with { Status = null, LastExecuted = Set("1-5") });
        Assert.Equal(Set("1-7:9"), LogKeeping.Purgeable(Founded, DiskRoom.Scarce, one, one));
        var two = one.SetItem(B, Reports[B] with { Status = null, LastExecuted = Set("1-7") });
        Assert.Equal(Set("1-5"), LogKeeping.Purgeable(Founded, DiskRoom.Scarce, two, two));
        Assert.Null(LogKeeping.Purgeable(Founded, DiskRoom.Scarce, two, two.Remove(A).Remove(B)));
    }

    private static MemberReport Having(NodeId node, string numbers) => Report(node, Set(numbers));

    private static GtidSet Set(string numbers) => GtidSet.Parse($"{Uuid}:{numbers}");
}
