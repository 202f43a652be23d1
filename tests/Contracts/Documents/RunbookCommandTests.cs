using MySqlHa.Tests.Clusters.Acceptance;
using MySqlHa.Tests.Contracts.Conventions;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Documents;

/// <summary>
/// <see cref="RunbookTests"/> runs, on a real cluster, each cluster command that docs/operations.md or the reason codes of
/// docs/reference.md recommend. A command that needs a different setup has its own test, which is named here.
/// </summary>
public sealed class RunbookCommandTests
{
    private const string Runbooks = "docs/operations.md";
    private const string Tables = "docs/reference.md";

    /// <summary>Commands that need their own setup, with the name of the test that runs them.</summary>
    private static readonly Dictionary<string, string> Elsewhere = new()
    {
        ["./sandbox replace 2"] = nameof(ChangingClusterTests),
        ["mysqlha remove OLD"] = nameof(GrowingTests),
        ["mysqlha remove N"] = nameof(GrowingTests),
        ["mysqlha add N --voter"] = nameof(GrowingTests),
        ["mysqlha voters 5"] = nameof(GrowingTests),
        ["mysqlha restart N --interrupt-writes"] = nameof(GrowingTests),
        ["mysqlha restart --rolling --all"] = nameof(ConfigurationTests),
        ["mysqlha failover --to N --accept-data-loss"] = nameof(LastResortTests),
        ["mysqlha stop --yes"] = nameof(LastResortTests),
        ["mysqlha config set slow_query_log=ON long_query_time=1"] = "SecondDayStoryTests",
        ["mysqlha queries --slow --top 20"] = "SecondDayStoryTests",
        ["mysqlha queries 2 --slow"] = "SecondDayStoryTests",
        ["mysqlha user rotate"] = "SecondDayStoryTests",
        ["mysqlha ring new"] = "ProgramTests",
        ["mysqlha compare"] = "DifferingRowsTests",
    };

    /// <summary>Commands mentioned by name only, without arguments. DocumentedCommandTests checks that they exist.</summary>
    private static readonly HashSet<string> Names =
    [
        "mysqlha add", "mysqlha config", "mysqlha config set", "mysqlha failover", "mysqlha stop",
        "mysqlha voters", "mysqlha import", "mysqlha link", "mysqlha upgrade",
    ];

    [Fact]
    public void Every_command_in_the_runbooks_is_run_by_a_test()
    {
        var reasons = Repository.Lines(Tables).SkipWhile(l => l != "## Reason codes").Skip(1)
            .TakeWhile(l => !l.StartsWith("## ", StringComparison.Ordinal)).ToList();
        Assert.True(reasons.Count > 100);
        var documented = DocumentedCommand.In(Runbooks, Repository.Lines(Runbooks)).Concat(DocumentedCommand.In(Tables, reasons))
            .Select(c => $"{c.Program} {string.Join(' ', c.Words)}").ToHashSet();
        var known = RunbookSteps.All.Select(s => s.Documented).Concat(Elsewhere.Keys).Concat(Names).ToHashSet();
        Repository.None(documented.Except(known).Select(
            c => $"{Runbooks} or {Tables}: '{c}' is not run by any test: add it to {nameof(RunbookCommandTests)}"));
        Repository.None(known.Except(documented).Select(
            c => $"{Runbooks} and {Tables} do not show '{c}' any more: remove it from {nameof(RunbookCommandTests)}"));
        var tests = TierTests.Types.Select(t => t.Name).ToHashSet();
        Assert.Empty(Elsewhere.Values.Except(tests));
    }

    /// <summary>Without this option mysqld requires a folder that cloud machines lack. The tests' mysqld wrapper hides that.</summary>
    [Fact]
    public void Each_mysqld_that_a_runbook_starts_sets_secure_file_priv_to_NULL()
    {
        var starts = string.Join('\n', Repository.Lines(Runbooks)).Replace("\\\n", "", StringComparison.Ordinal).Split('\n')
            .Where(line => line.TrimStart().StartsWith("mysqld --", StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(starts);
        Assert.All(starts, line => Assert.Contains(" --secure-file-priv=NULL", line, StringComparison.Ordinal));
    }
}
