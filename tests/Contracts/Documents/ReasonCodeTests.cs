using System.Text.RegularExpressions;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Prometheus;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Documents;

/// <summary>The meaning and the remedy are documented for each reason (ReasonCodes) and alert (docs/operation/runbook.md).</summary>
public sealed partial class ReasonCodeTests
{
    private static readonly string[] Parts = ["What it means", "What to check", "What to do"];
    private static readonly string[] Folders =
    [
        "agent/Data/Backups/Keeping/",
        "agent/Data/Linking/",
        "agent/Data/Standby/",
        "agent/Data/Verification/Requested",
        "agent/Decisions/Core/",
        "agent/Decisions/Failover/",
        "agent/Mysql/Administration/Accounts/ApplicationPassword",
        "agent/Mysql/Administration/Accounts/ToolAccounts",
        "agent/Mysql/Administration/Activity/ServerActivity",
        "agent/Node/Runtime/",
        "agent/Shared/Model/Servers/DataDefect",
        "agent/Shared/Transport/RingProbe",
    ];

    // Reasons for routine actions. Members do not report them (StatusReporter); they appear only in the node's log.
    private static readonly string[] RoutineCodes =
    [
        "access", "busy", "checked", "events", "follow", "following", "forget-source", "leading", "marker", "open", "promise", "promised",
        "promote", "start", "whole",
    ];

    [Fact]
    public void Every_reported_reason_is_documented_with_a_remedy()
    {
        var used = UsedCodes().Except(RoutineCodes).ToList();
        Repository.None(
        [
            .. used.Except(ReasonCodes.All).Select(c => $"'{c}' is reported: describe it in agent/Shared/Model/Codes"),
            .. ReasonCodes.All.Except(used).Select(c => $"'{c}' is not reported: remove it from agent/Shared/Model/Codes"),
        ]);
        Assert.Distinct(ReasonCodes.All);
        Assert.DoesNotContain(ReasonCodes.Descriptions, r => r.Meaning.Length == 0 || r.Remedy.Length == 0);
    }

    [Fact]
    public void Each_alert_says_what_it_means_what_to_check_and_what_to_do()
    {
        var sections = SectionsOf(Repository.Lines("docs/operation/runbook.md"));
        Assert.NotEmpty(AlertRules.All);
        Repository.None(
            from alert in AlertRules.All
            from part in Parts
            where !sections.GetValueOrDefault(alert.Name, "").Contains($"**{part}.**", StringComparison.Ordinal)
            select $"docs/operation/runbook.md, '{alert.Name}': add a paragraph **{part}.**");
        string[] sample = ["## A", "**What it means.** x", "```", "# NAME", "```", "**What to do.** y", "## B", "**What to check.** z"];
        Assert.Equal("## A\n**What it means.** x\n\n\n\n**What to do.** y\n", SectionsOf(sample)["A"]);
    }

    [Fact]
    public void Codes_are_found_however_they_are_written()
    {
        Assert.Equal(
            ["a-b", "c", "d", "e", "f"],
            Codes("new Reason(\"a-b\", x); Hold(\n  \"c\", x); Failed(\"d\", x); new(p.Q ? \"e\" : \"f\", x); Kill(name, x)")
                .Order());
        var used = UsedCodes().ToHashSet();
        Assert.Superset(
            new HashSet<string> { "waiting-for-quorum", "not-attached", "not-the-leader", "lease-lapsed", "clone-failed" }, used);
    }

    private static Dictionary<string, string> SectionsOf(string[] lines)
    {
        var (sections, name) = (new Dictionary<string, string>(), "");
        foreach (var line in Reference.WithoutCode(lines))
        {
            var rank = line.TakeWhile(c => c == '#').Count();
            name = rank is 1 or 2 ? line[rank..].Trim() : name;
            sections[name] = sections.GetValueOrDefault(name, "") + line + "\n";
        }

        return sections;
    }

    /// <summary>The codes used by the pure components, by failed mysqld steps, and in answers to load balancers and operators.</summary>
    private static IEnumerable<string> UsedCodes() =>
        from file in Repository.Sources
        where Folders.Any(r => file.StartsWith(r, StringComparison.Ordinal))
            || file is "agent/Node/Api/Status/HealthChecks.cs" or "agent/Node/Api/Operators/OperatorGateway.cs"
        from code in Codes(string.Join('\n', Repository.Lines(file)))
        select code;

    private static IEnumerable<string> Codes(string source) =>
        Made().Matches(source).SelectMany(m => Literal().Matches(m.Groups[1].Value)).Select(m => m.Groups[1].Value).Distinct();

    [GeneratedRegex("""\b(?:new|Reason|Refused|Done|Hold|Kill|Failed)\(\s*((?:[\w.]+ \? )?"[a-z]+(?:-[a-z]+)*"(?: : "[a-z-]+")?)\s*,""")]
    private static partial Regex Made();

    [GeneratedRegex("\"([a-z-]+)\"")]
    private static partial Regex Literal();
}
