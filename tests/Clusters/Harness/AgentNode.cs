using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.ServerHarness;
using MySqlHa.Tests.Fixtures.Supervision;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Clusters.Harness;

/// <summary>
/// A node whose agent the test starts itself, on its own loopback address and the standard ports. Disposing kills the agent, its guard and
/// its mysqld.
/// </summary>
public sealed class AgentNode : ClusterNode, IAsyncDisposable
{
    private readonly IReadOnlyList<int> _others;
    private readonly string _memory;
    private Process? _agent;
    private long _logStart;

    /// <param name="home">The directory for all nodes of a test and their ring key.</param>
    /// <param name="last">The last byte of the node's address; its peers are <paramref name="others"/>.</param>
    /// <param name="released">An earlier release reads its configuration, and does not know the key <c>memory</c>.</param>
    internal AgentNode(string home, int last, IEnumerable<int> others, bool released = false)
        : base(new SandboxNode(last, Address(last), Path.Combine(home, $"n{last}")))
    {
        _memory = released ? "" : "memory: small"; // otherwise each node would take most of the machine's memory
        _others = [.. others];
        _ = System.IO.Directory.CreateDirectory(Directory);
        if (!File.Exists(KeyFile))
        {
            RingKey.Create("starts").Save(KeyFile);
        }

        Configure();
    }

    internal int Last => Place.Number;

    /// <summary>The command that runs the agent, without the agent's arguments. Defaults to this build.</summary>
    internal IReadOnlyList<string> Program { get; set; } = TestedAgent.Command;

    /// <summary>The time zone of the node's machine; null: this machine's.</summary>
    internal string? Zone { get; set; }

    /// <summary>The agent's output since its last start.</summary>
    internal string Printed
    {
        get
        {
            using var file = new FileStream(LogFile, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            file.Position = _logStart;
            using var reader = new StreamReader(file);
            return reader.ReadToEnd();
        }
    }

    internal bool IsRunning => _agent is { HasExited: false };

    internal int Pid => _agent!.Id;

    internal static string Address(int last) => $"127.0.0.{last.ToString(CultureInfo.InvariantCulture)}";

    /// <summary>Writes agent.yaml anew, with further lines.</summary>
    internal void Configure(params string[] lines) => Configure(MysqldOnThisMachine.Mysqld, _others, lines);

    internal void Configure(string mysqld, IEnumerable<int> others, params string[] lines) => File.WriteAllText(
        ConfigFile,
        $"""
        name: n{Last}
        listen: {Host}
        data: {JsonSerializer.Serialize(Data)}
        ring-key: {JsonSerializer.Serialize(KeyFile)}
        peers: [{string.Join(", ", others.Select(Address))}]
        mysqld: {JsonSerializer.Serialize(mysqld)}
        {(lines.Any(l => l.StartsWith("timing:", StringComparison.Ordinal)) ? "" : "timing: balanced")}
        {_memory}
        {string.Join('\n', lines)}

        """);

    /// <summary>Starts all nodes, and returns the leader when the others follow it, so that each could lead next.</summary>
    internal static async Task<AgentNode> StartAsync(List<AgentNode> nodes)
    {
        nodes.ForEach(node => node.Start());
        var leader = await nodes[0].UntilLeaderAsync(within: 120);
        foreach (var node in nodes)
        {
            await node.UntilFollowersAsync(nodes.Count - 1, within: 120);
        }

        return nodes.Single(node => node.Host == leader);
    }

    internal void Start(params string[] flags)
    {
        Assert.False(IsRunning, $"{Host}: its agent is already running");
        _logStart = File.Exists(LogFile) ? new FileInfo(LogFile).Length : 0;
        // In its own session, as in the sandbox. Otherwise all agents and the test would get one share of the cores together.
        var start = new ProcessStartInfo("/bin/sh");
        foreach (var word in (string[])["-c", "log=$1; shift; exec setsid \"$@\" </dev/null >>\"$log\" 2>&1", "sh", LogFile, .. Program,
            "agent", "--config", ConfigFile, .. flags])
        {
            start.ArgumentList.Add(word);
        }

        start.Environment["TZ"] = Zone ?? Environment.GetEnvironmentVariable("TZ");
        _agent = Process.Start(start)!;
    }

    /// <summary>Starts the agent, expects it to exit by itself, and returns its exit code and output.</summary>
    internal async Task<(int Code, string Printed)> RefusedAsync(params string[] flags)
    {
        Start(flags);
        return await WaitForExitAsync(within: 20);
    }

    internal async Task<(int Code, string Printed)> WaitForExitAsync(double within)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(within));
        try
        {
            await _agent!.WaitForExitAsync(timeout.Token);
        }
        catch (OperationCanceledException)
        {
            Assert.Fail($"{Host}: its agent did not end within {within} s. It printed:\n{Printed}");
        }

        return (_agent!.ExitCode, Printed);
    }

    /// <summary>Sends SIGTERM, as systemd does; mysqld keeps running.</summary>
    internal async Task StopAsync()
    {
        _ = Signals.TrySend(_agent!.Id, Signal.Terminate);
        _ = await WaitForExitAsync(within: 20);
    }

    internal Task UntilPrintedAsync(string words, double within) =>
        UntilAsync($"'{words}' is printed", () => Task.FromResult(Printed.Contains(words, StringComparison.Ordinal)), within);

    /// <summary>Runs a command against this node, with the ring key.</summary>
    internal Task<CommandLineRun> TryCliAsync(params string[] words) =>
        CommandLineRun.OfAsync([.. words, "--address", Host, "--ring-key", KeyFile]);

    /// <summary>Runs a command that has to succeed.</summary>
    internal async Task RunCliAsync(params string[] words) => (await TryCliAsync(words)).Expect(0);

    /// <summary>Kills the agent at once, and mysqld and guard too.</summary>
    internal override async Task KillAsync()
    {
        if (IsRunning)
        {
            _agent!.Kill();
            await _agent.WaitForExitAsync();
        }

        var ours = LiveProcess.All().Where(p => p.Arguments.Any(a => a.StartsWith($"--datadir={Data}/", StringComparison.Ordinal))
            || (p.Arguments.Contains("guard") && p.Arguments.Contains(Data)) || p.IsProxyOf(Data)).ToList();
        await KillAsync(ours);
    }

    internal LiveProcess Mysqld() => LiveProcess.All().Single(p => p.Arguments.Contains($"--datadir={MysqlDirectory}"));

    internal void SignalMysqld(int signal) => Assert.True(Signal.Send(Mysqld(), signal));

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _agent?.Dispose();
        if (TestContext.Current.TestState?.Result == TestResult.Failed && File.Exists(LogFile))
        {
            TestContext.Current.TestOutputHelper?.WriteLine($"--- {Host}\n{Printed}");
        }
    }

    private protected override string Describe() => $"Its agent {(IsRunning ? "runs" : "has ended")} and printed:\n{Printed}";
}
