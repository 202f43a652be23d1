using MySqlHa.Tests.Machines;
using MySqlHa.Tests.Support;
using Xunit;
using static MySqlHa.Tests.Machines.InstallSteps;

namespace MySqlHa.Tests.Contracts.Documents;

/// <summary>
/// Each code line of docs/start/install.md is run by a test on booted machines: by <see cref="ByHandTests"/>, and <c>mysqlha install</c> by
/// <see cref="InstallCommandOnMachinesTests"/>.
/// </summary>
public sealed class InstallPageTests
{
    private const string Page = "docs/start/install.md";

    [Fact]
    public void Every_code_line_of_the_page_is_run_on_machines() => Assert.Equal(Lines.Select(l => l.Line), Shown());

    [Fact]
    public void The_steps_for_moving_to_the_package_are_run_on_machines() => Assert.Equal(
        Moving,
        Repository.Lines("docs/operation/upgrade-agent.md").SkipWhile(l => l != "## Moving to the package")
            .SkipWhile(l => l != "```").Skip(1).TakeWhile(l => l != "```"));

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
}
