using System.Diagnostics;
using MySqlHa.Model;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Cli;

/// <summary><c>mysqlha stop</c>, with two scripts standing in for the agent and mysqld.</summary>
[Collection(CommandLineRun.Collection)]
public sealed class StopCommandTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly List<Process> _started = [];

    public void Dispose()
    {
        foreach (var process in _started.Where(p => !p.HasExited))
        {
            process.Kill();
            process.WaitForExit();
        }

        _directory.Dispose();
    }

    [Fact]
    public async Task A_follower_is_stopped_with_its_mysqld()
    {
        var (config, agent, mysqld) = StartNode();
        var guard = Start("guard", "guard", "--data", _directory.File("data"), "--until-idle");
        await using var api = await StartAsync(SampleCluster.SeenByFollower, agent, config);

        var run = await StopAsync(config);

        run.Expect(0);
        Assert.Equal("db2 is stopped: agent and mysqld\n", run.Output);
        Assert.True(agent.WaitForExit(10_000) && mysqld.WaitForExit(10_000) && guard.WaitForExit(10_000));
        Assert.Equal((7, 137, 137), (agent.ExitCode, mysqld.ExitCode, guard.ExitCode));
        Assert.Empty(api.Asked);
        Assert.Equal("the node is not running\n", (await StopAsync(config)).Output);
    }

    [Fact]
    public async Task A_leader_hands_over_first_and_keeps_running_if_no_node_takes_over()
    {
        var (config, agent, mysqld) = StartNode();
        await using var api = await StartAsync(SampleCluster.SeenByLeader, agent, config);
        api.Answer = new OperatorAnswer(OperatorOutcome.Refused, new Reason("no-candidate", "no follower is ready"));

        var refused = await StopAsync(config);

        refused.Expect(4);
        Assert.Contains("whether db1 may be stopped though nobody takes over; pass --yes", refused.Error, StringComparison.Ordinal);
        Assert.False(agent.HasExited || mysqld.HasExited);
        api.Answer = new OperatorAnswer(OperatorOutcome.Done, new Reason("new-leader", "db2 leads"));
        (await StopAsync(config)).Expect(0);
        Assert.Equal([new StepDownRequest(7), new StepDownRequest(7)], api.Asked);
        Assert.True(agent.WaitForExit(10_000) && mysqld.WaitForExit(10_000));
    }

    [Fact]
    public async Task A_mysqld_whose_path_only_contains_the_data_directory_is_left_alone()
    {
        var config = _directory.File("agent.yaml");
        var data = _directory.File("data");
        await File.WriteAllTextAsync(config, $"data: {data}\n");
        var other = Start("mysqld", $"--defaults-file=/mnt{data}/run/my.cnf");
        await using var api = await StartAsync(SampleCluster.SeenByFollower, other, config);

        var run = await StopAsync(config);

        Assert.Equal("the node is not running\n", run.Output);
        Assert.False(other.HasExited);
    }

    [Fact]
    public async Task Another_program_with_the_reported_process_id_is_left_alone()
    {
        var config = _directory.File("agent.yaml");
        await File.WriteAllTextAsync(config, $"data: {_directory.File("data")}\n");
        var other = Start("consul", "agent", "-server");
        await using var api = await StartAsync(SampleCluster.SeenByFollower, other, config);

        var run = await StopAsync(config);

        Assert.Equal("the node is not running\n", run.Output);
        Assert.False(other.HasExited);
    }

    private static Task<CommandLineRun> StopAsync(string config) =>
        CommandLineRun.OfAsync("stop", "--config", config, "--token-file", RunningApi.TokenFile);

    private static async Task<RunningApi> StartAsync(ClusterView view, Process agent, string config)
    {
        var api = await RunningApi.StartAsync(view.With(view.Self, m => m with { AgentPid = agent.Id }));
        await File.AppendAllTextAsync(config, $"listen: {api.Address.Host}\nports: {{http: {api.Address.Port}}}\n");
        return api;
    }

    private (string Config, Process Agent, Process Mysqld) StartNode()
    {
        var (config, data) = (_directory.File("agent.yaml"), _directory.File("data"));
        File.WriteAllText(config, $"data: {data}\n");
        return (config, Start("mysqlha", "agent", "--config", config), Start("mysqld", $"--defaults-file={data}/run/my.cnf"));
    }

    /// <summary>Starts a script that exits with 7 on SIGTERM.</summary>
    private Process Start(string name, params string[] arguments)
    {
        var script = _directory.File(name);
        File.WriteAllText(script, "trap 'exit 7' TERM\necho ready\nwhile :; do sleep 0.05; done\n");
        var process = Process.Start(new ProcessStartInfo("/bin/sh", [script, .. arguments]) { RedirectStandardOutput = true })!;
        _started.Add(process);
        Assert.Equal("ready", process.StandardOutput.ReadLine());
        return process;
    }
}
