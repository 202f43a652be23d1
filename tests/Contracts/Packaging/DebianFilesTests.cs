using System.Text.RegularExpressions;
using MySqlHa.Configuration;
using MySqlHa.Packaging;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Contracts.Packaging;

/// <summary>Checks the package's completion script, sample configuration and manual against the agent.</summary>
[Collection(CommandLineRun.Collection)]
public sealed partial class DebianFilesTests
{
    [Fact]
    public async Task The_completion_is_what_the_command_line_prints() =>
        Assert.Equal((await CommandLineRun.OfAsync("completion", "bash")).Output, DebianFiles.Text("completion"));

    /// <summary>The sample is also valid with all its commented-out settings enabled.</summary>
    [Fact]
    public void The_agent_accepts_the_sample_configuration()
    {
        var sample = DebianFiles.Text("agent.yaml");
        foreach (var text in new[] { sample, CommentedOut().Replace(sample, "") })
        {
            var options = AgentOptionsFile.Read(text, "/etc/mysqlha/agent.yaml", new Dictionary<string, IReadOnlyList<string>>());
            Assert.Equal("/var/lib/mysqlha", options.Data);
        }
    }

    [Fact]
    public void The_manual_has_every_command_option_and_key()
    {
        var page = Manual.OfCommands("0.2.0");
        var reference = Section.Of(string.Join('\n', Repository.Lines("docs/reference.md")));
        var options = reference.Single(s => s.Title == "Options of mysqlha").Rows.Select(row => Roff.Bold(Roff.Plain(row[0]))).ToList();
        Assert.True(options.Count > 50);
        Repository.None(options.Where(option => !page.Contains($".TP\n{option}\n", StringComparison.Ordinal)));
        Assert.Contains(".TP\n\\fBmysqlha step\\-down", page, StringComparison.Ordinal);
        Assert.Contains(".TP\n\\fBwebhooks[].url\\fR\n", Manual.OfConfiguration("0.2.0"), StringComparison.Ordinal);
    }

    // '#name: db1', not '# Name of this node'.
    [GeneratedRegex("(?m)^#(?=(  )?[a-z])")]
    private static partial Regex CommentedOut();
}
