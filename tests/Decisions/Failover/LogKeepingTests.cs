using System.Collections.Immutable;
using MySqlHa.Failover;
using MySqlHa.Model;
using MySqlHa.Tests.Simulator;
using Xunit;
using static MySqlHa.Tests.Simulator.ThreeNodes;

namespace MySqlHa.Tests.Decisions.Failover;

/// <summary>Which binary logs a node may purge when it is short of disk space.</summary>
public sealed class LogKeepingTests
{
    private const string Uuid = "11111111-aaaa-11ef-8000-000000000001";
    private static readonly NodeId[] All = [A, B, C];
    private static readonly ImmutableSortedDictionary<NodeId, MemberReport> Reports =
        ImmutableSortedDictionary<NodeId, MemberReport>.Empty.Add(A, Having(A, "1-9")).Add(B, Having(B, "1-7:9")).Add(C, Having(C, "1-5"));

    [Fact]
    public void No_member_needs_what_each_has_executed_and_one_that_has_not_reported_needs_everything()
    {
        Assert.Equal(Set("1-5"), LogKeeping.ExecutedByAll(All, Reports));
        Assert.True(LogKeeping.ExecutedByAll(All, Reports.Remove(C)).IsEmpty);
        Assert.True(LogKeeping.ExecutedByAll(All, Reports.SetItem(C, Reports[C] with { Status = null })).IsEmpty);
    }

    [Fact]
    public void A_majority_does_not_wait_for_a_slow_or_silent_member()
    {
        Assert.Equal(Set("1-7:9"), LogKeeping.ExecutedByMajority(All, Reports));
        Assert.Equal(Set("1-7:9"), LogKeeping.ExecutedByMajority(All, Reports.Remove(C)));
        Assert.Equal(Set("1-5"), LogKeeping.ExecutedByMajority(All, Reports.Remove(B)));
        Assert.True(LogKeeping.ExecutedByMajority(All, Reports.Remove(C).Remove(B)).IsEmpty);
    }

    [Fact]
    public void Each_transaction_may_have_another_majority_and_learners_are_in_none()
    {
        var reports = Reports.SetItem(C, Having(C, "1-5:8"));
        Assert.Equal(Set("1-9"), LogKeeping.ExecutedByMajority(All, reports));
        Assert.Equal(Set("1-5"), LogKeeping.ExecutedByMajority([B, C], reports));
    }

    [Fact]
    public void Servers_stopped_by_a_full_disk_count_with_their_last_set()
    {
        var one = Reports.SetItem(C, Reports[C] with { Status = null, LastExecuted = Set("1-5") });
        var two = one.SetItem(B, Reports[B] with { Status = null, LastExecuted = Set("1-7") });
        Assert.Equal(Set("1-7"), LogKeeping.ExecutedByMajority(All, two));
        Assert.True(LogKeeping.ExecutedByMajority(All, two.Remove(A).Remove(B)).IsEmpty);
    }

    private static MemberReport Having(NodeId node, string numbers) => Report(node, Set(numbers));

    private static GtidSet Set(string numbers) => GtidSet.Parse($"{Uuid}:{numbers}");
}
