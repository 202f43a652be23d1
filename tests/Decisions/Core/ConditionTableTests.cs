using MySqlHa.Core;
using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Decisions.Core;

public sealed class ConditionTableTests
{
    [Fact]
    public void Problems_are_in_the_declared_order_and_each_change_is_one_event()
    {
        var output = new OutputBuilder();
        var table = new ConditionTable(output);
        Assert.False(table.Set(Condition.Backups, ""));
        Assert.True(table.Set(Condition.Unverifiable, "it has expired"));
        Assert.True(table.Set(Condition.Backups, "the bucket is gone"));
        Assert.False(table.Set(Condition.Backups, "the bucket is gone"));
        Assert.True(table.Set(Condition.Unguarded, "the guard is missing"));
        Assert.Equal(["unguarded", "backups", "unverifiable"], table.Problems.Select(problem => problem.Code));

        Assert.True(table.Set(Condition.Backups, ""));
        Assert.Equal((true, false), (table.Has(Condition.Unguarded), table.Has(Condition.Backups)));
        Assert.Equal(
            [("backups", "the bucket is gone"), ("unguarded", "the guard is missing"), ("backups", "backups work again")],
            output.Take(Instant.Zero, Instant.Never).Events.Select(one => (one.Code, one.Text)));
    }
}
