using System.Text.RegularExpressions;
using MySqlHa.Cli;
using MySqlHa.Configuration;
using MySqlHa.Packaging;
using MySqlHa.Tests.Contracts.Documents;
using MySqlHa.Tests.Fixtures.Cli;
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
        var commands = CommandPage.Of(CommandLineRun.Root).Commands.ToList();
        var options = commands.SelectMany(CommandPage.OptionsOf).Select(o => Roff.Bold(CommandHelp.LabelOf(o))).Distinct().ToList();
        Assert.True(options.Count > 50);
        Assert.All(options, option => Assert.Contains($"\n{option}: ", page, StringComparison.Ordinal));
        Assert.Equal(commands.Count, page.Split("\n.SS ").Length - 1);
        Assert.Contains(".SS \"mysqlha step\\-down\"", page, StringComparison.Ordinal);

        var keys = Manual.OfConfiguration("0.2.0");
        Assert.All(ConfigurationKeys.All, key => Assert.Contains($".TP\n{Roff.Bold(key.Path)}\n", keys, StringComparison.Ordinal));
    }

    // '#name: db1', not '# Name of this node'.
    [GeneratedRegex("(?m)^#(?=(  )?[a-z])")]
    private static partial Regex CommentedOut();
}
