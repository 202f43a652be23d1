using System.CommandLine;
using System.CommandLine.Parsing;
using MySqlHa.Cli;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

/// <summary>Rules that hold for every command, so that a new one cannot miss them.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class CommandTreeTests
{
    private static readonly string[] Services = ["agent", "guard", "proxy", "aws-watch"];
    private static readonly string[] PrintForeignText = ["ring new", "ring ca", "backup key new", "completion", "mysql", "logs"];

    /// <summary>The cluster continues this work without the command.</summary>
    private static readonly string[] StartLongWork =
    [
        "add", "reinit", "voters", "restart-mysqld", "reboot", "upgrade", "backup now", "backup verify", "link start",
        "standby rejoin", "standby recopy", "up", "start", "replace",
    ];

    /// <summary>The command drives this work itself, so it cannot return earlier.</summary>
    private static readonly string[] DoLongWork =
        ["import", "restore", "restore-schema", "staging-copy", "undo", "compare", "drill", "install", "promote", "backup retire"];

    /// <summary>Commands that only read or are done at once, and groups of such commands.</summary>
    private static readonly string[] StartNoLongWork =
    [
        "status", "top", "dsn", "queries", "kill-session", "config", "explain", "explain-code", "history", "census", "services", "role",
        "wait", "switchover", "step-down", "failover", "pause", "resume", "remove", "maintenance", "user", "election", "token", "ring",
        "backup list", "backup find", "backup key", "link check", "link status", "link switch", "link back", "link skip", "link end",
        "adopt-check", "stop", "completion", "version", "mysql", "logs", "down", "kill-node", "restart-agent", "partition", "heal",
        "standby status", "standby forget", "backup delete", "backup accept-loss", "report", "audit",
    ];

    private static Command Root => CommandLineRun.Root;

    private static Command InSandbox => Root.Subcommands.Single(CommandTree.IsSandbox);

    private static IEnumerable<Command> Listed =>
        All(Root).Where(command => command.Action is not null && !CommandTree.SelfAndParents(command).Any(c => c.Hidden));

    [Fact]
    public void Every_command_has_examples_that_parse_as_this_command() => Assert.All(All(Root), command =>
    {
        var examples = CommandExamples.Of(command);
        Assert.True(examples.Count > 0, $"{CommandTree.PathOf(command)} has no example: add one to CommandExamples");
        foreach (var example in examples)
        {
            var parse = Root.Parse(Arguments(example));
            Assert.True(parse.Errors.Count == 0, $"{example}: {string.Join("; ", parse.Errors)}");
            Assert.Contains(command, CommandTree.SelfAndParents(parse.CommandResult.Command));

            // The parser takes an unknown option for an argument, if the command has room for one.
            var values = parse.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash).Where(t => t.Type == TokenType.Argument);
            Assert.DoesNotContain(values, token => token.Value.StartsWith('-'));
        }
    });

    [Fact]
    public async Task The_help_of_every_command_shows_its_examples()
    {
        foreach (var command in All(Root))
        {
            var run = await CommandLineRun.OfAsync(Arguments($"{CommandTree.PathOf(command)} --help"));
            run.Expect(0);
            Assert.Contains($"\nExamples:\n  {CommandExamples.Of(command)[0]}\n", run.Output, StringComparison.Ordinal);
        }
    }

    [Fact]
    public void Every_listed_command_is_in_one_group() => Assert.All(All(Root), parent => Assert.Equal(
        parent.Subcommands.Where(command => !command.Hidden).Select(command => command.Name).Order(),
        CommandGroups.Of(parent).SelectMany(group => group.Commands).Select(command => command.Name).Order()));

    [Fact]
    public async Task The_list_begins_with_everyday_commands_and_hides_services()
    {
        var help = (await CommandLineRun.OfAsync("--help")).Output;

        Assert.Contains("[options]\n\nEveryday commands:\n  status ", help, StringComparison.Ordinal);
        Assert.DoesNotMatch("\n  (guard|stack|aws-watch) ", help);
    }

    [Fact]
    public async Task Connection_options_follow_the_commands_own()
    {
        var parts = (await CommandLineRun.OfAsync("switchover", "--help")).Output.Split("Connection options:");

        Assert.Contains("--grace <TIME>", parts[0], StringComparison.Ordinal);
        Assert.DoesNotContain("--token-file", parts[0], StringComparison.Ordinal);
        Assert.Contains("--token-file <FILE>", parts[1], StringComparison.Ordinal);
    }

    [Fact]
    public void Every_command_that_reports_has_json()
    {
        var without = Listed.Where(command => !Has(command, "--json") && !IsAmong(command, [.. Services, .. PrintForeignText]));

        // These two leave no cluster to report on.
        Assert.Equal(["./sandbox stop", "./sandbox down"], without.Select(CommandTree.PathOf));
    }

    [Fact]
    public void Every_command_that_starts_long_work_has_wait_and_no_wait() => Assert.All(Listed, command =>
    {
        var starts = IsAmong(command, StartLongWork);
        Assert.True(starts || IsAmong(command, [.. DoLongWork, .. StartNoLongWork, .. Services]), "add the command to one of the lists");
        Assert.Equal((starts, starts), (Has(command, "--wait"), Has(command, "--no-wait")));
    });

    [Fact]
    public void The_sandbox_lacks_only_the_commands_for_real_machines()
    {
        var lacking = Root.Subcommands.Select(c => c.Name).Except(InSandbox.Subcommands.Select(c => c.Name));

        Assert.Equal(["agent", "aws-watch", "completion", "guard", "install", "sandbox", "stack"], lacking.Order());
        Assert.All(
            InSandbox.Subcommands.Where(CommandTree.IsForwarded),
            command => Assert.Contains(Root.Subcommands, c => c.Name == command.Name && c.Description == command.Description));
    }

    [Theory]
    [InlineData("sandbox explode now", "'explode' is not a command of './sandbox'.\n")]
    [InlineData("sandbox explode --help", "'explode' is not a command of './sandbox'.\n")]
    [InlineData("sandbox querys", "\nqueries\n")]
    [InlineData("sandbox install db1", "'install' does not apply to a sandbox")]
    [InlineData("link start --again --force", "'--force' is not an option of this command; leave it out\n")]
    [InlineData("switchover --yes", "'--yes' is not an option of this command; leave it out\n")]
    [InlineData("services --everything", "'--everything' is not an option of this command; leave it out\n")]
    [InlineData("config unset time_zone --force", "'--force' is not an option of this command; leave it out\n")]
    [InlineData("backup nwo", "'nwo' is not a command of 'mysqlha backup'.\n")]
    public async Task An_unknown_command_is_named(string words, string error)
    {
        var run = await CommandLineRun.OfAsync(words.Split(' '));

        run.Expect(2);
        Assert.Contains(error, run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("Required command", run.Error, StringComparison.Ordinal);
    }

    private static IEnumerable<Command> All(Command command) => command.Subcommands.SelectMany(All).Prepend(command);

    private static bool Has(Command command, string name) => command.Options.Any(option => option.Name == name);

    private static bool IsAmong(Command command, string[] names) =>
        CommandTree.SelfAndParents(command).Select(CommandTree.WordsOf).Any(names.Contains);

    private static string[] Arguments(string line)
    {
        var words = CommandLineParser.SplitCommandLine(line.Replace('\'', '"')).ToArray();
        return words[0] == "./sandbox" ? ["sandbox", .. words[1..]] : words[1..];
    }
}
