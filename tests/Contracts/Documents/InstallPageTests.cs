using System.Text.RegularExpressions;
using MySqlHa.Tests.Machines;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Machines.InstallSteps;

namespace MySqlHa.Tests.Contracts.Documents;

/// <summary>
/// Each command of docs/start/install.md is run by a test on booted machines: by <see cref="ByHandTests"/>, and <c>mysqlha install</c> by
/// <see cref="InstallCommandOnMachinesTests"/>.
/// </summary>
public sealed partial class InstallPageTests
{
    private const string Page = "docs/start/install.md";

    /// <summary>
    /// Inline commands, each with the name of the test that runs it. Most run in the same tests, on machines installed by following the
    /// page.
    /// </summary>
    private static readonly Dictionary<string, string> Inline = new()
    {
        ["mysqlha dsn"] = nameof(ByHandTests),
        ["mysqlha drill"] = "OperatorVerbTests",
        ["mysqlha stop"] = nameof(ByHandTests),
        ["mysqlha stop --yes"] = "StopCommandTests",
        ["mysqlha status"] = nameof(ByHandTests),
        ["mysqlha agent --config /etc/mysqlha/agent.yaml"] = nameof(ByHandTests),
        ["mysqlha wait"] = nameof(ByHandTests),
        ["systemctl start mysqlha"] = nameof(ByHandTests),
        ["systemctl restart mysqlha"] = nameof(ByHandTests),
        ["journalctl -u mysqlha"] = nameof(ByHandTests),
        ["reboot"] = nameof(ByHandTests),
        ["mysqlha install db1 db2 db3 db4"] = nameof(InstallCommandOnMachinesTests),
    };

    [Fact]
    public void Every_code_line_of_the_page_is_run_on_machines() => Assert.Equal(Lines.Select(l => l.Line), Shown());

    [Fact]
    public void The_steps_for_moving_to_the_package_are_run_on_machines() => Assert.Equal(
        Moving,
        Repository.Lines("docs/operations.md").SkipWhile(l => l != "### Moving to the package").SkipWhile(l => l != "```").Skip(1)
            .TakeWhile(l => l != "```"));

    [Fact]
    public void Every_inline_command_is_run_by_a_test()
    {
        var blocks = false;
        var text = Repository.Lines(Page).Where(l => !(l.StartsWith("```", StringComparison.Ordinal) ? !(blocks = !blocks) : blocks));
        Assert.Equal(
            Inline.Keys.Order(StringComparer.Ordinal),
            text.SelectMany(l => Command().Matches(l)).Select(m => m.Groups[1].Value).Distinct().Order(StringComparer.Ordinal));
    }

    private static IEnumerable<string> Shown()
    {
        var typed = false;
        foreach (var line in Repository.Lines(Page))
        {
            if (line.StartsWith("```", StringComparison.Ordinal))
            {
                typed = line == "```sh";
            }
            else if (typed)
            {
                yield return line;
            }
        }
    }

    [GeneratedRegex("`((?:mysqlha|systemctl|journalctl) [^`]+|reboot)`")]
    private static partial Regex Command();
}
