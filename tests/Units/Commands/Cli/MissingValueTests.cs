using System.CommandLine;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

[Collection(CommandLineRun.Collection)]
public sealed class MissingValueTests
{
    [Fact]
    public async Task Each_option_without_its_value_is_a_usage_error()
    {
        var lines = LinesWithoutValue(CommandLineRun.Root, []).ToList();
        Assert.Contains(["upgrade", "--mysqld"], lines);
        foreach (var line in lines)
        {
            var run = await CommandLineRun.OfAsync(line);
            Assert.True(run.Code == 2, $"{string.Join(' ', line)} ended with {run.Code}: {run.Error}");
            Assert.Contains("--help", run.Error, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_repeated_option_is_named()
    {
        var run = await CommandLineRun.OfAsync("upgrade", "--mysqld", "/one", "--mysqld", "/two");
        run.Expect(2);
        Assert.Contains("'--mysqld'", run.Error, StringComparison.Ordinal);
    }

    private static IEnumerable<string[]> LinesWithoutValue(Command command, string[] words) =>
    [
        .. command.Options.Where(option => option.Arity.MinimumNumberOfValues > 0).Select(option => (string[])[.. words, option.Name]),
        .. command.Subcommands.SelectMany(below => LinesWithoutValue(below, [.. words, below.Name])),
    ];
}
