using System.Reflection;
using MySqlHa.Tests.Clusters.Acceptance;
using MySqlHa.Tests.Unit.House;
using Xunit;

namespace MySqlHa.Tests.Unit.Documents;

/// <summary>
/// <see cref="RunbookTests"/> runs, on a real cluster, each cluster command that docs/operations.md or the reason codes of
/// docs/reference.md recommend. A command that needs a different setup has its own test, which is named here.
/// </summary>
public sealed class RunbookCommandTests
{
    private const string Runbooks = "docs/operations.md";
    private const string Tables = "docs/reference.md";

    /// <summary>
    /// The steps in order: the documented command, the command to run if it differs (F: a follower, L: the leader, A: an address), and text
    /// that the output must contain. A non-zero exit code precedes that text.
    /// </summary>
    internal static readonly (string Documented, string Typed, string Said)[] Steps =
    [
        ("./sandbox status", "", "leads"),
        ("mysqlha status", "", "leads"),
        ("mysqlha status --address ADDRESS", "mysqlha status --address A", "leads"),
        ("mysqlha status --address 127.0.0.83", "mysqlha status --address A", "leads"),
        ("mysqlha explain", "", "would lead next"),
        ("mysqlha explain --json", "", "\"next\""),
        ("mysqlha census", "", "node1"),
        ("mysqlha history", "", "epoch"),
        ("mysqlha history --audit", "", ""),
        ("mysqlha wait", "", ""),
        ("mysqlha wait --address 10.0.0.11", "mysqlha wait --address A", ""),
        ("mysqlha queries", "", "statements"),
        ("mysqlha queries 2", "", "node2"),
        ("mysqlha kill SESSION", "mysqlha kill 987654321", "4 no session"),
        ("mysqlha config set binlog_expire_logs_seconds=86400", "", "binlog_expire_logs_seconds"),
        ("mysqlha config unset", "mysqlha config unset binlog_expire_logs_seconds", "binlog_expire_logs_seconds"),
        ("mysqlha user add dumps --for backup", "", "password:"),
        ("mysqlha user repair", "", "client.cnf"),
        ("mysqlha backup now", "", "4 names no backups"),
        ("mysqlha backup verify", "", "4 names no backups"),
        ("mysqlha backup list", "", "4 names no backups"),
        ("mysqlha pause", "", "paused"),
        ("mysqlha resume", "", "automatic failover is on"),
        ("mysqlha maintenance N --for 1h", "mysqlha maintenance F --for 1h", "maintenance"),
        ("mysqlha maintenance N --end", "mysqlha maintenance F --end", "over"),
        ("mysqlha switchover --dry-run", "", "Nothing was changed"),
        ("mysqlha switchover", "", "leads"),
        ("mysqlha switchover --cancel", "", "4 refused"),
        ("mysqlha restart --rolling", "", ""),
        ("mysqlha restart --rolling --cancel", "", "4 refused"),
        ("mysqlha reinit N", "mysqlha reinit F --yes", "cloned again"),
        ("./sandbox start 3", "", "node3"),
        ("./sandbox start 1", "", "node1"),
        ("./sandbox start 2", "", "node2"),
    ];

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
        ["mysqlha ring new"] = "ProgramTests",
    };

    /// <summary>Commands mentioned by name only, without arguments. DocumentedCommandTests checks that they exist.</summary>
    private static readonly HashSet<string> Names =
    [
        "mysqlha add", "mysqlha config", "mysqlha config set", "mysqlha drill", "mysqlha election", "mysqlha failover", "mysqlha stop",
        "mysqlha voters",
    ];

    [Fact]
    public void Every_command_in_the_runbooks_is_run_by_a_test()
    {
        var reasons = Repository.Lines(Tables).SkipWhile(l => l != "## Reason codes").Skip(1)
            .TakeWhile(l => !l.StartsWith("## ", StringComparison.Ordinal)).ToList();
        Assert.True(reasons.Count > 100);
        var documented = DocumentedCommand.In(Runbooks, Repository.Lines(Runbooks)).Concat(DocumentedCommand.In(Tables, reasons))
            .Select(c => $"{c.Program} {string.Join(' ', c.Words)}").ToHashSet();
        var known = Steps.Select(s => s.Documented).Concat(Elsewhere.Keys).Concat(Names).ToHashSet();
        Repository.None(documented.Except(known).Select(
            c => $"{Runbooks} or {Tables}: '{c}' is not run by any test: add it to {nameof(RunbookCommandTests)}"));
        Repository.None(known.Except(documented).Select(
            c => $"{Runbooks} and {Tables} do not show '{c}' any more: remove it from {nameof(RunbookCommandTests)}"));
        var tests = Assembly.GetExecutingAssembly().GetTypes().Select(t => t.Name).ToHashSet();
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
