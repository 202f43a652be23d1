using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Cli;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

[Collection(CommandLineRun.Collection)]
public sealed class AgentCommandTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("mysqlha-agent-command-").FullName;

    public AgentCommandTests()
    {
        File.WriteAllText(At("ring.key"), "");
        File.WriteAllText(At("mysqld"), "");
        File.SetUnixFileMode(At("mysqld"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Flags_alone_start_an_agent_and_its_exit_code_is_returned()
    {
        var run = await CommandLineRun.OfAsync(
            "agent", "--group", "production", "--topology", "leader", "--listen", "127.0.61.1", "--peer", "127.0.61.2",
            "--peer", "127.0.61.3", "--data", _directory, "--ring-key", At("ring.key"), "--mysqld", At("mysqld"),
            "--timing", "fast", "--voters", "5", "--name", "n1", "--adopt");

        run.Expect(17);
        var options = run.Started!;
        Assert.Equal(("mysql.production", "n1", 5, true), (options.ServiceGroup.ToString(), options.Name, options.Voters, options.Adopt));
        Assert.Equal(Timing.Fast, options.Timing);
        Assert.Equal([new PeerAddress("127.0.61.2", 9638), new PeerAddress("127.0.61.3", 9638)], options.Peers.AsEnumerable());
    }

    [Fact]
    public async Task Flags_win_over_the_file()
    {
        await File.WriteAllTextAsync(
            At("agent.yaml"),
            "listen: 127.0.61.1\ndata: .\nring-key: ring.key\nmysqld: mysqld\npeers: [127.0.61.2]\ngroup: a\nadopt: true\n");

        var run = await CommandLineRun.OfAsync("agent", "--config", At("agent.yaml"), "--group", "b", "--adopt", "false");

        run.Expect(17);
        Assert.Equal(("b", false, _directory), (run.Started!.Group, run.Started.Adopt, run.Started.Data));
    }

    [Theory]
    [InlineData("", "", false)]
    [InlineData("", "--one-flush", true)]
    [InlineData("one-flush: true", "", true)]
    [InlineData("one-flush: true", "--one-flush false", false)]
    public async Task One_flush_is_off_unless_the_file_or_the_flag_asks_for_it(string line, string flags, bool expected)
    {
        await File.WriteAllTextAsync(At("agent.yaml"), $"listen: 127.0.61.1\ndata: .\nring-key: ring.key\nmysqld: mysqld\n{line}\n");

        var run = await CommandLineRun.OfAsync(
            ["agent", "--config", At("agent.yaml"), .. flags.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);

        run.Expect(17);
        Assert.Equal(expected, run.Started!.OneFlush);
    }

    [Fact]
    public async Task A_check_reads_the_configuration_and_starts_nothing()
    {
        const string Good = "listen: 127.0.61.1\ndata: .\nring-key: not-there-yet\npeers: [127.0.61.2]\nname: n1\ngroup: a\n";
        await File.WriteAllTextAsync(At("agent.yaml"), Good);
        var run = await CommandLineRun.OfAsync("agent", "--config", At("agent.yaml"), "--check");
        run.Expect(0);
        Assert.Null(run.Started);
        Assert.Equal("n1 of group a: the configuration is valid", run.Output.Trim());
        Assert.StartsWith("the agent cannot start on this machine yet:\n  ", run.Error, StringComparison.Ordinal);
        Assert.Contains("not-there-yet' does not exist", run.Error, StringComparison.Ordinal);

        await File.WriteAllTextAsync(At("agent.yaml"), Good + "tags: {priority: 1001}\n");
        run = await CommandLineRun.OfAsync("agent", "--config", At("agent.yaml"), "--check");
        run.Expect(2);
        Assert.Null(run.Started);
        Assert.Contains("tags.priority: '1001' is not allowed", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_invalid_configuration_lists_all_errors_and_starts_nothing()
    {
        var run = await CommandLineRun.OfAsync("agent", "--listen", "here", "--voters", "4", "--peer", "127.0.61.2");

        run.Expect(2);
        Assert.Null(run.Started);
        Assert.Contains("4 to fix", run.Error, StringComparison.Ordinal);
        Assert.Contains("listen: 'here' is not allowed (--listen)", run.Error, StringComparison.Ordinal);
        Assert.Contains("voters: '4' is not allowed (--voters); allowed: 3, 5 or 7", run.Error, StringComparison.Ordinal);
        Assert.Contains("data: is missing", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Local_addresses_and_files_are_checked_before_startup()
    {
        var run = await CommandLineRun.OfAsync(
            "agent", "--listen", "192.0.2.7", "--peer", "127.0.61.2", "--data", _directory,
            "--ring-key", At("no.key"), "--mysqld", At("mysqld"));

        run.Expect(2);
        Assert.Null(run.Started);
        Assert.Contains("'192.0.2.7' is not an address of this machine", run.Error, StringComparison.Ordinal);
        Assert.Contains("ring-key", run.Error, StringComparison.Ordinal);
    }

    private string At(string name) => Path.Combine(_directory, name);
}
