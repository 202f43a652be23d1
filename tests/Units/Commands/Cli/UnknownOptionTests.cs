using MySqlHa.Cli;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

/// <summary>An argument that looks like an option is refused only where it cannot be a value.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class UnknownOptionTests
{
    [Theory]
    [InlineData("link start -y", "-y")]
    [InlineData("reinit -y", "-y")]
    [InlineData("switchover --yes", "--yes")]
    [InlineData("config get --all", "--all")]
    [InlineData("import --force", "--force")]
    [InlineData("election resign --yes billing worker", "--yes")]
    [InlineData("sandbox logs --all", "--all")]
    public async Task A_word_that_cannot_be_the_argument_is_named(string words, string option)
    {
        var run = await CommandLineRun.OfAsync(words.Split(' '));

        run.Expect(2);
        Assert.StartsWith($"'{option}' is not an option of this command", run.Error, StringComparison.Ordinal);
        Assert.Contains("write -- before it", run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("compare --shop")]
    [InlineData("restore-schema --shop --temp work")]
    [InlineData("election status --billing")]
    [InlineData("election force --billing -w")]
    [InlineData("election reelect --billing")]
    [InlineData("election resign billing --worker")]
    [InlineData("user add --tool --for exporter")]
    [InlineData("user remove --tool")]
    [InlineData("config set init_connect=--comment")]
    [InlineData("config apply -")]
    [InlineData("maintenance 2 --for 1m --reason --new-disk")]
    [InlineData("sandbox mysql leader --batch -N")]
    [InlineData("switchover -- --yes")]
    public void A_word_that_can_be_the_argument_is_accepted(string words)
    {
        var parse = CommandLineRun.Root.Parse(words.Split(' '));

        Assert.Empty(parse.Errors);
        Assert.Null(UsageErrors.UnknownOption(parse));
    }

    [Fact]
    public async Task Such_a_name_reaches_the_cluster()
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByLeader);

        (await CommandLineRun.AgainstAsync(api, "user", "password", "--tool")).Expect(0);

        Assert.Equal(new UserPasswordRequest(0, "--tool"), Assert.Single(api.Asked));
    }

    [Fact]
    public async Task A_file_with_such_a_name_is_read()
    {
        // Only a path in the working directory can begin with a dash.
        const string Name = "--key-of-a-test";
        await File.WriteAllTextAsync(Name, "no key");
        try
        {
            var run = await CommandLineRun.OfAsync("ring", "show", Name);

            run.Expect(1);
            Assert.Contains(Name, run.Error, StringComparison.Ordinal);
        }
        finally
        {
            File.Delete(Name);
        }
    }

    [Fact]
    public void A_word_that_may_hold_a_password_is_not_named() =>
        Assert.Null(UsageErrors.UnknownOption(CommandLineRun.Root.Parse(["link", "start", "-psecret"])));
}
