using MySqlHa.Model;
using Xunit;

namespace MySqlHa.Tests.Units.Model;

/// <summary>Each seed draws a log, the prefix that InnoDB has kept, and which unordered transactions are in its GTID set.</summary>
public sealed class ReplayPlanTests
{
    private const int Seeds = 3000;

    [Fact]
    public void The_replay_begins_after_the_last_ordered_commit_that_was_kept() => Assert.All(Enumerable.Range(1, Seeds), seed =>
    {
        var (log, kept, inEngine) = Draw(seed);
        var plan = ReplayPlan.For(log, inEngine);
        Assert.Null(plan.Hole);
        Assert.Equal(log.Skip(kept.FindLastIndex(IsOrdered) + 1), plan.Replayed);
        var branches = kept.Where(c => c.Branch is not null).GroupBy(c => c.Branch!).ToList();
        Assert.Equal(branches.Count, plan.Branches.Count);
        Assert.All(branches, statements => Assert.Equal(statements.Last(), plan.Branches[statements.Key]));
    });

    [Fact]
    public void Missing_rows_before_a_kept_commit_are_a_hole() => Assert.All(Enumerable.Range(1, Seeds), seed =>
    {
        var (log, kept, inEngine) = Draw(seed);
        foreach (var lost in kept.Where(IsOrdered).SkipLast(1).Where(c => c.Kind == CommitKind.Rows))
        {
            Assert.Equal(lost, ReplayPlan.For(log, inEngine.Minus(GtidSet.Of(lost.Source, lost.Number))).Hole);
        }
    });

    private static bool IsOrdered(LoggedCommit commit) => commit.Kind != CommitKind.Unordered;

    private static (List<LoggedCommit> Log, List<LoggedCommit> Kept, GtidSet InEngine) Draw(int seed)
    {
        var random = new Random(seed);
        var kinds = Enum.GetValues<CommitKind>();
        var log = new List<LoggedCommit>();
        foreach (var number in Enumerable.Range(1, random.Next(25)).OrderBy(_ => random.Next()))
        {
            var kind = kinds[random.Next(kinds.Length)];
            var branch = kind is CommitKind.XaPrepare or CommitKind.XaCommit or CommitKind.XaRollback ? $"x{random.Next(3)}" : null;
            log.Add(new LoggedCommit($"0000000{number % 2}-0000-0000-0000-000000000001", (number + 1) / 2, kind, branch));
        }

        var kept = log[..random.Next(log.Count + 1)];
        var stored = log.Where((commit, at) => IsOrdered(commit) ? at < kept.Count : random.Next(2) == 0);
        return (log, kept, stored.Aggregate(GtidSet.Empty, (set, commit) => set.Union(GtidSet.Of(commit.Source, commit.Number))));
    }
}
