using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using MySqlHa.ApiClient;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.Api;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Units.Sandbox;

public sealed class SandboxFaultsTests : IDisposable
{
    private readonly TemporarySandbox _sandbox = new("127.0.51.41");
    private readonly SandboxCensus _census = new();
    private readonly StringWriter _output = new();

    private SandboxFaults Faults => new(_sandbox.Place, _census, _output);

    public void Dispose()
    {
        _sandbox.Dispose();
        _census.Dispose();
    }

    [Fact]
    public async Task A_machine_kill_hits_the_agent_and_the_mysqld_of_that_node_and_nothing_else()
    {
        var (one, two) = (_sandbox.Place.Nodes[0], _sandbox.Place.Nodes[1]);
        LiveProcess[] hit = [_sandbox.Agent(one), _sandbox.Guard(one), _sandbox.Mysqld(one)];
        LiveProcess[] spared =
        [
            _sandbox.Agent(two), _sandbox.Guard(two), _sandbox.Mysqld(two),
            _sandbox.Run("vi", one.ConfigFile), _sandbox.Run("tail", "-f", one.LogFile)
        ];
        _ = await Faults.KillAsync(one, new KillTargets(Agent: true, Mysqld: true, Freeze: false));
        await Eventually.HoldsAsync("the processes have ended", () => hit.All(p => !p.Alive), seconds: 10);
        Assert.All(spared, p => Assert.True(p.Alive));
    }

    [Fact]
    public async Task A_kill_of_mysqld_spares_its_agent()
    {
        var node = _sandbox.Place.Nodes[0];
        var (agent, mysqld) = (_sandbox.Agent(node), _sandbox.Mysqld(node));
        _ = await Faults.KillAsync(node, new KillTargets(Agent: false, Mysqld: true, Freeze: false));
        await Eventually.HoldsAsync("mysqld has ended", () => !mysqld.Alive, seconds: 10);
        Assert.True(agent.Alive);
    }

    [Fact]
    public async Task A_kill_of_the_guard_hits_nothing_else()
    {
        var node = _sandbox.Place.Nodes[0];
        LiveProcess[] spared = [_sandbox.Agent(node), _sandbox.Mysqld(node)];
        var guard = _sandbox.Guard(node);
        _ = await Faults.KillAsync(node, new KillTargets(Agent: false, Mysqld: false, Freeze: false, Guard: true));
        await Eventually.HoldsAsync("the guard has ended", () => !guard.Alive, seconds: 10);
        Assert.All(spared, p => Assert.True(p.Alive));
    }

    [Fact]
    public async Task A_machine_that_is_frozen_keeps_its_guard_awake()
    {
        var node = _sandbox.Place.Nodes[0];
        var (agent, mysqld, guard) = (_sandbox.Agent(node), _sandbox.Mysqld(node), _sandbox.Guard(node));
        _ = await Faults.KillAsync(node, new KillTargets(Agent: true, Mysqld: true, Freeze: true));
        await Eventually.HoldsAsync(
            "both are frozen", () => LiveProcess.Read(agent.Pid)!.Stopped && LiveProcess.Read(mysqld.Pid)!.Stopped, seconds: 10);
        Assert.False(LiveProcess.Read(guard.Pid)!.Stopped);
    }

    [Fact]
    public async Task Freezing_stops_without_killing()
    {
        var node = _sandbox.Place.Nodes[0];
        var (agent, mysqld) = (_sandbox.Agent(node), _sandbox.Mysqld(node));
        _ = await Faults.KillAsync(node, new KillTargets(Agent: true, Mysqld: false, Freeze: true));
        await Eventually.HoldsAsync("the agent is frozen", () => LiveProcess.Read(agent.Pid)!.Stopped, seconds: 10);
        Assert.False(LiveProcess.Read(mysqld.Pid)!.Stopped);
    }

    [Fact]
    public async Task Killing_a_node_that_is_not_running_is_an_error()
    {
        var kill = () => Faults.KillAsync(_sandbox.Place.Nodes[2], new KillTargets(Agent: true, Mysqld: true, Freeze: false));
        Assert.Equal(ExitCodes.Error, (await Assert.ThrowsAsync<SandboxException>(kill)).Exit);
    }

    [Fact]
    public async Task Down_leaves_no_process_frozen_ones_included_and_keeps_data_when_asked()
    {
        var all = _sandbox.Place.Nodes.SelectMany(n => new[] { _sandbox.Agent(n), _sandbox.Guard(n), _sandbox.Mysqld(n) }).ToList();
        _ = await Faults.KillAsync(_sandbox.Place.Nodes[0], new KillTargets(Agent: true, Mysqld: true, Freeze: true));
        _ = await Faults.DownAsync(keepData: true, CancellationToken.None);
        Assert.All(all, p => Assert.False(p.Alive));
        Assert.True(File.Exists(_sandbox.Place.RingKeyFile));
    }

    [Fact]
    public async Task A_taken_port_is_named_with_its_holder_and_stops_the_start()
    {
        var node = _sandbox.Place.Nodes[1];
        using var holder = new TcpListener(IPAddress.Parse(node.Ip), node.Address.HttpPort);
        holder.Start();
        var error = await Assert.ThrowsAsync<SandboxException>(() => AgentStart.StartMissingAsync(_sandbox.Place.Nodes, default));
        Assert.Contains($"{node.Ip}:9631/tcp is taken by process {Environment.ProcessId}", error.Message, StringComparison.Ordinal);
        Assert.All(NodeProcesses.Of(_sandbox.Place.Nodes).Values, p => Assert.Empty(p.All));
    }

    [Fact]
    public async Task Down_keeps_the_data_of_a_running_agent_that_the_settings_do_not_list()
    {
        var node = _sandbox.Place.Nodes[0];
        var agent = _sandbox.Agent(node);
        File.Delete(Path.Combine(_sandbox.Place.Directory, "sandbox.json"));
        var faults = new SandboxFaults(_sandbox.Reopened(), _census, _output);

        var refusal = await Assert.ThrowsAsync<SandboxException>(() => faults.DownAsync(keepData: false, CancellationToken.None));

        Assert.Equal(ExitCodes.Refused, refusal.Exit);
        Assert.Contains($"an agent still runs there (process {agent.Pid})", refusal.Message, StringComparison.Ordinal);
        Assert.True(Directory.Exists(node.DataDirectory));
    }

    [Fact]
    public async Task The_start_waits_for_the_port_of_a_process_that_is_ending()
    {
        // Like a killed mysqld, this process has no name any more, and still has its port. It ends with its input.
        var node = _sandbox.Place.Nodes[0];
        var listen = $"$s = IO::Socket::INET->new(Listen => 1, LocalAddr => '{node.Ip}:{node.Address.HttpPort}', ReuseAddr => 1) or die";
        string[] words = ["-c", "exec -a '' perl -MIO::Socket::INET -e \"$0\"", $"{listen}; $| = 1; print qq(listens\\n); <STDIN>"];
        var start = new ProcessStartInfo("bash", words) { RedirectStandardInput = true, RedirectStandardOutput = true };
        using var ending = Process.Start(start)!;
        using var input = ending.StandardInput;
        Assert.Equal("listens", await ending.StandardOutput.ReadLineAsync());

        var taken = TakenPort.SettleAsync([node], DateTime.MaxValue, CancellationToken.None);
        input.Close();
        Assert.Empty(await taken);
    }

    [Fact]
    public void A_taken_udp_port_is_distinguished_from_the_tcp_port_of_the_same_number()
    {
        using var holder = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        holder.Bind(new IPEndPoint(IPAddress.Parse("127.0.51.43"), 9638));
        var taken = TakenPort.Of(_sandbox.Place.Nodes[2], new NodeProcesses([], [], []));
        Assert.Equal(["127.0.51.43:9638/udp"], taken.Select(t => $"{t.Ip}:{t.Port}/{t.Protocol}"));
    }

    [Fact]
    public async Task Start_prints_the_view_of_another_node_if_the_started_node_knows_nothing_yet()
    {
        var (one, two) = (_sandbox.Place.Nodes[0], _sandbox.Place.Nodes[1]);
        _ = (_sandbox.Agent(one), _sandbox.Agent(two));
        var alone = SampleCluster.SeenByFollower.WithoutLeader() with { Election = ElectionStatus.NoQuorum };
        var access = new MySqlHa.Api.AccessOptions { RingTokens = [MySqlHa.Transport.RingKey.Load(_sandbox.Place.RingKeyFile).ApiToken] };
        await using var started = await RunningApi.StartAsync(alone, access, host: one.Ip, port: one.Address.HttpPort);
        await using var other = await RunningApi.StartAsync(SampleCluster.SeenByFollower, access, host: two.Ip, port: two.Address.HttpPort);

        _ = await Faults.StartAsync(one, CancellationToken.None);

        Assert.Contains("; mysql.production: db1 leads (1a000000, ", _output.ToString(), StringComparison.Ordinal);
    }
}
