using MySqlHa.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

public sealed class SessionDrillTests
{
    private static readonly DrillReport Report = new("mysqld", "db1", "db2", 8, 64, 1, 1, 1, 100, 0, 0, null);

    [Theory]
    [InlineData(WriteAnswer.Ok, true, 0, 7, -7)]
    [InlineData(WriteAnswer.Ok, true, 1)]
    [InlineData(WriteAnswer.Ok, true, 1, 7, -7, 7, -7)]
    [InlineData(WriteAnswer.Committed, true, 1)]
    [InlineData(WriteAnswer.RolledBack, true, 0)]
    [InlineData(WriteAnswer.RolledBack, true, 1, 7, -7)]
    [InlineData(WriteAnswer.Closed, true, 0)]
    [InlineData(WriteAnswer.Closed, true, 0, 7, -7)]
    [InlineData(WriteAnswer.Closed, true, 1, -7)]
    [InlineData(WriteAnswer.Closed, false, 1, 7, -7)]
    public void The_answer_to_a_transaction_is_compared_with_its_rows(WriteAnswer answer, bool commitSent, int wrong, params int[] ids) =>
        Assert.Equal(wrong, SessionAnswers.Of([new(7, true, commitSent, answer)], ids.Select(id => (long)id), 0, null).Wrong);

    [Theory]
    [InlineData(WriteAnswer.Ok, 1, true, true)]
    [InlineData(WriteAnswer.Committed, 1, true, false)]
    [InlineData(WriteAnswer.RolledBack, 0, true, false)]
    [InlineData(WriteAnswer.RolledBack, 1, false, false)]
    [InlineData(WriteAnswer.Closed, 1, true, false)]
    [InlineData(WriteAnswer.OtherError, 0, false, false)]
    public void A_kill_allows_true_errors_and_a_switchover_none(WriteAnswer answer, int rows, bool kill, bool switchover)
    {
        var report = Report with { Sessions = SessionAnswers.Of([new(7, false, true, answer)], Enumerable.Repeat(7L, rows), 0, null) };
        Assert.Equal((kill, switchover), (report.Good, (report with { Kind = "switchover" }).Good));
    }

    [Fact]
    public void A_drill_that_ends_before_its_last_round_fails() => Assert.False((Report with { Rounds = new DrillRounds(3, 2) }).Good);
}
