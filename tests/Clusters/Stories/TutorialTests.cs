using System.Diagnostics;
using System.Text.Json;
using MySqlHa.Tests.Clusters.Faults;
using MySqlHa.Tests.Clusters.Harness;
using MySqlHa.Tests.Fixtures.Applications;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Clusters.Stories;

/// <summary>Types the commands of docs/start/tutorial.md, in a folder that looks like a checkout and has a sandbox of its own.</summary>
[Trait(Tier.Name, Tier.Nightly)]
[Collection(AgentCollection.Name)]
public sealed class TutorialTests(ITestOutputHelper output) : IDisposable
{
    private const int NoLeader = 3;
    private static readonly string[] Page = [.. Repository.Lines("docs/start/tutorial.md").SkipWhile(l => l != "## 1. Start a cluster")];

    /// <summary>Before these commands the reader waits until all nodes are healthy.</summary>
    private static readonly string[] NeedAllNodes = ["kill-node leader", "switchover", "drill", "mysql leader", "election", "config set"];

    private readonly Terminal _terminal = new() { HasOwnSessions = true };
    private string _exports = ":";
    private string _found = "";
    private int _killedLeader;
    private Process? _client;

    [Fact]
    [Trait(Lane.Name, Lane.Busy)]
    public async Task The_tutorial_works_on_an_overloaded_machine()
    {
        using var load = BusyMachine.Overloaded();
        await The_tutorial_loses_no_row_and_no_healthy_server();
    }

    [Fact]
    public async Task The_tutorial_loses_no_row_and_no_healthy_server()
    {
        var home = Directory.CreateDirectory(Path.Combine(_terminal.Folder, ".sandbox")).FullName;
        _terminal["MYSQLHA_SANDBOX_HOME"] = home;
        _ = File.CreateSymbolicLink(Path.Combine(_terminal.Folder, "sandbox"), Path.Combine(Repository.Root, "sandbox"));
        _ = await _terminal.RunAsync("./sandbox --help"); // builds the agent
        _ = File.CreateSymbolicLink(Path.Combine(home, "bin"), Path.GetDirectoryName(TestedAgent.OfSandbox)!);
        var killed = new KilledServers(node => Path.Combine(home, "127.0.0.11", $"node{node}"));
        var commands = Page.Where(l => l.StartsWith("$ ", StringComparison.Ordinal)).Select(l => l[2..]).ToList();
        try
        {
            foreach (var command in commands.SkipLast(1))
            {
                await TypeAsync(command);
            }

            var acknowledged = Acknowledged();
            var stored = await _terminal.RunAsync("./sandbox mysql leader -- -N -e 'SELECT id FROM shop.orders'");
            Assert.Distinct(acknowledged);
            Repository.None(acknowledged.Except(stored.Split('\n')));
            Assert.Contains(killed.All(), line => line.Contains("drill", StringComparison.Ordinal));
            Repository.None(killed.Needless());
            output.WriteLine($"{acknowledged.Count} acknowledged rows are there");
        }
        finally
        {
            _client?.Kill(entireProcessTree: true);
            _ = await _terminal.RunAsync(commands[^1]);
        }
    }

    public void Dispose()
    {
        _client?.Dispose();
        _terminal.Dispose();
    }

    private async Task TypeAsync(string command)
    {
        if (NeedAllNodes.Any(words => command.Contains(words, StringComparison.Ordinal)))
        {
            await Eventually.HoldsAsync(
                $"all nodes are healthy before '{command}'",
                async () => (await StatusAsync()).Whole,
                seconds: 300,
                every: TimeSpan.FromSeconds(1));
        }

        if (command.StartsWith("export ", StringComparison.Ordinal))
        {
            _exports = command;
        }
        else if (command.Contains("SELECT COUNT(*)", StringComparison.Ordinal))
        {
            _client!.Kill(entireProcessTree: true);
        }
        else if (command.Split(' ') is [_, "undo", var example, ..])
        {
            command = command.Replace(example, _found.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], StringComparison.Ordinal);
        }
        else if (command == "./sandbox kill-node leader")
        {
            StartClient();
            await MoreRowsAsync();
            _killedLeader = (await StatusAsync()).LeaderNumber;
        }
        else if (command.StartsWith("./sandbox start ", StringComparison.Ordinal) && _killedLeader > 0)
        {
            await MoreRowsAsync();
            (command, _killedLeader) = ($"./sandbox start {_killedLeader}", 0);
        }

        var (exit, printed, errors) = await _terminal.TryAsync($"{_exports}; {command}", within: 1500);
        _found = command.Contains("backup find", StringComparison.Ordinal) ? printed : _found;
        output.WriteLine($"$ {command}\n{printed}{errors}");
        Assert.True(exit == 0 || (exit == NoLeader && command == "./sandbox status"), $"'{command}' ended with {exit}: {errors}");
    }

    /// <summary>Starts the loop of the second terminal, with the client of the MySQL that is tested.</summary>
    private void StartClient()
    {
        var loop = string.Join('\n', Page.SkipWhile(l => !l.StartsWith("client()", StringComparison.Ordinal)).TakeWhile(l => l != "```"));
        File.WriteAllText(Path.Combine(_terminal.Folder, "rows"), "");
        _client = _terminal.Start($"{loop.Replace(".tools/mysql/bin/", "", StringComparison.Ordinal)} >>rows");
    }

    private List<string> Acknowledged() => [.. File.ReadLines(Path.Combine(_terminal.Folder, "rows")).Select(l => l.Split('\t')[0])];

    private Task MoreRowsAsync()
    {
        var before = Acknowledged().Count;
        return Eventually.HoldsAsync("the client writes", () => Task.FromResult(Acknowledged().Count > before + 3), seconds: 120);
    }

    private async Task<SandboxStatus> StatusAsync() => JsonSerializer.Deserialize<SandboxStatus>(
        (await _terminal.TryAsync("./sandbox status --json")).Output, JsonSerializerOptions.Web)!;
}
