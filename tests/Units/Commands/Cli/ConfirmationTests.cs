using MySqlHa.Cli;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

/// <summary>Destructive commands ask for confirmation in a terminal. Without one, those that delete need <c>--yes</c>.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class ConfirmationTests : IDisposable
{
    private readonly Func<TextReader?> _before;

    public ConfirmationTests()
    {
        _ = CommandLineRun.Root; // its initialiser also sets Confirmation.Person
        _before = Confirmation.TerminalInput;
    }

    public void Dispose() => Confirmation.TerminalInput = _before;

    [Theory]
    [InlineData("reinit 2 --no-wait", "db2", "deletes all data of that node", true)]
    [InlineData("remove db2", "db2", "out of the cluster for good", true)]
    [InlineData("user remove mon", "mon", "removes the account", true)]
    [InlineData("link start --again --no-wait", "again", "drops the cluster's copy", true)]
    [InlineData("failover", "db1", "abandons the leader, db1", false)]
    [InlineData("failover db3 --accept-data-loss", "db3", "commits that db3 does not have are lost for good", false)]
    public async Task A_terminal_user_must_type_the_name_and_a_script_deletes_only_with_yes(
        string command, string name, string prompt, bool deletes)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);
        foreach (var (typed, words, asked) in new[]
        {
            ("no", command, 0), ("", command, 0), (name, command, 1), ("no", command + " --yes", 1),
            (null, command, deletes ? 0 : 1), (null, command + " --yes", 1),
        })
        {
            api.Asked.Clear();
            Confirmation.TerminalInput = () => typed is null ? null : new StringReader(typed + "\n");

            var run = await CommandLineRun.AgainstAsync(api, words.Split(' '));

            run.Expect(asked == 1 ? 0 : 4);
            Assert.Equal(asked, api.Asked.Count);
            Assert.Equal(typed is not null && words == command, run.Error.Contains(prompt, StringComparison.Ordinal));
        }
    }

    [Theory]
    [InlineData("remove 2 --dry-run")]
    [InlineData("switchover 2")]
    public async Task Non_destructive_commands_do_not_prompt(string command)
    {
        await using var api = await RunningApi.StartAsync(SampleCluster.SeenByFollower);
        Confirmation.TerminalInput = () => throw new InvalidOperationException("unexpected confirmation prompt");

        (await CommandLineRun.AgainstAsync(api, command.Split(' '))).Expect(0);
    }
}
