using MySqlHa.Backups;
using MySqlHa.Tests.Units.Backups.Restoring;
using Xunit;
using static MySqlHa.Tests.Units.Backups.Restoring.History;

namespace MySqlHa.Tests.Units.Backups;

/// <summary>Restoring exactly the GTID set that a follower held at one moment.</summary>
public sealed class ProvingPointTests
{
    private readonly History _history = new();

    [Fact]
    public async Task A_set_in_the_middle_of_an_object_is_restored_exactly_from_the_newest_copy_within_it()
    {
        _ = _history.Copy();
        _ = _history.Commit(1, 3);
        var second = _history.Copy();
        var piece = _history.Commit(1, 5);
        _ = _history.Copy(); // it holds too much
        var held = second.Copy.Transactions.Union(Gtids(1, 4, 6));
        var plan = await _history.PlanAsync(new RestorePoint.AtSet(held));
        Assert.Equal((second, held, Gtids(1, 4, 6)), (plan.Copy, plan.Transactions, plan.Replayed));
        Assert.Equal([piece], plan.Log.AsEnumerable());
    }

    [Fact]
    public async Task A_set_with_unarchived_transactions_is_refused_and_they_are_listed()
    {
        _ = _history.Copy();
        _ = _history.Commit(1, 3);
        var refused = await Assert.ThrowsAsync<RestoreRefusedException>(
            () => _history.PlanAsync(new RestorePoint.AtSet(_history.Held.Union(Gtids(1, 4, 5)))));
        Assert.Equal(Gtids(1, 4, 5), refused.Missing);
    }
}
