using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using MySqlHa.Connections;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Fixtures.Acceptance;
using MySqlHa.Tests.Fixtures.Cli;
using MySqlHa.Tests.Fixtures.RealMysqld;
using MySqlHa.Tests.Fixtures.Supervision;
using MySqlHa.Transport;
using Xunit;

namespace MySqlHa.Tests.Clusters.Harness;

/// <summary>
/// One node with a real <c>mysqlha agent</c> on its own loopback address and the standard ports. Tests observe only its output, exit code,
/// HTTP port and MySQL. Disposing kills the agent, its guard and its mysqld.
/// </summary>
internal sealed class AgentNode : IAsyncDisposable
{
    private static readonly HttpClient Http = new() { Timeout = TimeSpan.FromSeconds(5) };
    private readonly string _memory;
    private Process? _agent;
    private long _logStart;

    /// <param name="home">The directory for all nodes of a test and their ring key.</param>
    /// <param name="last">The last byte of the node's address; its peers are <paramref name="others"/>.</param>
    /// <param name="data">The data directory; by default in the node's folder under <paramref name="home"/>.</param>
    /// <param name="released">An earlier release reads its configuration, and does not know the key <c>memory</c>.</param>
    public AgentNode(string home, int last, IEnumerable<int> others, string? data = null, bool released = false)
    {
        _memory = released ? "" : "memory: small"; // otherwise each node would take most of the machine's memory
        (Last, Host, Directory) = (last, Address(last), Path.Combine(home, $"n{last}"));
        Data = data ?? Path.Combine(Directory, "data");
        _ = System.IO.Directory.CreateDirectory(Directory);
        KeyFile = Path.Combine(home, "ring.key");
        if (!File.Exists(KeyFile))
        {
            RingKey.Create("starts").Save(KeyFile);
        }

        Configure(mysqld: MysqldOnThisMachine.Mysqld, others);
    }

    public int Last { get; }

    public string Host { get; }

    public string Directory { get; }

    public string Data { get; }

    public string KeyFile { get; set; }

    /// <summary>The command that runs the agent, without the agent's arguments. Defaults to this build.</summary>
    public IReadOnlyList<string> Program { get; set; } = TestedAgent.Command;

    public string ConfigFile => Path.Combine(Directory, "agent.yaml");

    public string MysqlDirectory => Path.Combine(Data, "mysql");

    /// <summary>The agent's output since its last start.</summary>
    public string Printed
    {
        get
        {
            using var file = new FileStream(LogFile, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            file.Position = _logStart;
            using var reader = new StreamReader(file);
            return reader.ReadToEnd();
        }
    }

    public bool IsRunning => _agent is { HasExited: false };

    public int Pid => _agent!.Id;

    private string LogFile => Path.Combine(Directory, "agent.log");

    public static string Address(int last) => $"127.0.0.{last.ToString(CultureInfo.InvariantCulture)}";

    public void Configure(string mysqld, IEnumerable<int> others, params string[] lines) => File.WriteAllText(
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

    /// <summary>Starts all nodes and waits until one is writable and the others follow it, so that each could lead next.</summary>
    public static async Task<AgentNode> StartAsync(IReadOnlyList<AgentNode> nodes)
    {
        AgentNode? leader = null;
        foreach (var node in nodes)
        {
            node.Start();
        }

        await nodes[0].UntilAsync(
            "a leader is writable",
            async () => await nodes[0].LeaderAsync() is { Length: > 0 } host && (leader = nodes.Single(n => n.Host == host)) is not null,
            within: 120);
        foreach (var node in nodes)
        {
            // Any node may be the controller, which decides by the reports that it has.
            await node.UntilAsync("all others follow", async () => await node.FollowersAsync() == nodes.Count - 1, within: 120);
        }

        return leader!;
    }

    public void Start(params string[] flags)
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

        _agent = Process.Start(start)!;
    }

    /// <summary>Starts the agent, expects it to exit by itself, and returns its exit code and output.</summary>
    public async Task<(int Code, string Printed)> RefusedAsync(params string[] flags)
    {
        Start(flags);
        return await WaitForExitAsync(within: 20);
    }

    public async Task<(int Code, string Printed)> WaitForExitAsync(double within)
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
    public async Task StopAsync()
    {
        _ = Signals.TrySend(_agent!.Id, Signal.Terminate);
        _ = await WaitForExitAsync(within: 20);
    }

    public Task UntilPrintedAsync(string words, double within) =>
        UntilAsync($"'{words}' is printed", () => Task.FromResult(Printed.Contains(words, StringComparison.Ordinal)), within);

    /// <summary>Waits for a condition; fails with what the agent printed.</summary>
    public async Task UntilAsync(string what, Func<Task<bool>> condition, double within)
    {
        var since = Stopwatch.GetTimestamp();
        while (!await HoldsAsync(condition))
        {
            if (Stopwatch.GetElapsedTime(since).TotalSeconds > within)
            {
                Assert.Fail(
                    $"{Host}: not within {within} s: {what}. Its agent {(IsRunning ? "runs" : "has ended")} and printed:\n{Printed}");
            }

            await Task.Delay(50);
        }
    }

    /// <summary>Runs a command against this node, with the ring key.</summary>
    public Task<CommandLineRun> TryCliAsync(params string[] words) =>
        CommandLineRun.OfAsync([.. words, "--address", Host, "--ring-key", KeyFile]);

    /// <summary>Runs a command that has to succeed.</summary>
    public async Task RunCliAsync(params string[] words) => (await TryCliAsync(words)).Expect(0);

    /// <summary>Reads <c>/view</c>.</summary>
    public async Task<JsonElement> ViewAsync() =>
        JsonSerializer.Deserialize<JsonElement>(await Http.GetStringAsync(new Uri($"http://{Host}:9631/view")));

    /// <summary>A service group in its <c>/census</c>: <c>mysql.staging</c>.</summary>
    public async Task<JsonElement> GroupAsync(string service)
    {
        var census = JsonSerializer.Deserialize<JsonElement>(await Http.GetStringAsync(new Uri($"http://{Host}:9631/census")));
        return census.GetProperty("census_groups").TryGetProperty(service, out var group)
            ? group
            : throw new HttpRequestException($"the census has no {service} yet");
    }

    /// <summary>The host of the writable leader known to this node, or empty if there is none.</summary>
    public async Task<string> LeaderAsync()
    {
        var view = await ViewAsync();
        var leader = view.TryGetProperty("leader", out var id) && view.GetProperty("leaderWritable").GetBoolean() ? id.GetString() : null;
        return view.GetProperty("members").EnumerateArray().Where(m => m.GetProperty("id").GetString() == leader)
            .Select(m => m.GetProperty("address").GetProperty("host").GetString()!).FirstOrDefault() ?? "";
    }

    public async Task<long> EpochAsync() => (await ViewAsync()).GetProperty("epoch").GetInt64();

    /// <summary>Counts the known members that receive and apply, and have caught up since they began to follow.</summary>
    public async Task<int> FollowersAsync() => (await ViewAsync()).GetProperty("members").EnumerateArray().Count(m =>
        m.GetProperty("receiverRunning").GetBoolean() && m.GetProperty("applierRunning").GetBoolean()
        && m.GetProperty("problems").EnumerateArray().All(p => p.GetProperty("code").GetString() != "catching-up"));

    /// <summary>The texts of the reasons why the node waits.</summary>
    public async Task<string> ReasonsAsync() =>
        string.Join('\n', (await ViewAsync()).GetProperty("reasons").EnumerateArray().Select(r => r.GetProperty("text").GetString()));

    /// <summary>Reads the first column of a query, by default with the application account.</summary>
    public async Task<List<string>> ReadAsync(string sql, string? user = null, string password = "")
    {
        var (own, secret) = user is null ? Account() : (user, password);
        await using var connection = MysqlDriver.Remote(Host, 3306, own, secret);
        await MysqlDriver.OpenAsync(connection).WaitAsync(TimeSpan.FromSeconds(5));
        return await Column.ReadAsync(connection, sql, value => Convert.ToString(value, CultureInfo.InvariantCulture)!);
    }

    /// <summary>Kills the agent at once, and mysqld and guard too.</summary>
    public async Task KillAsync()
    {
        if (IsRunning)
        {
            _agent!.Kill();
            await _agent.WaitForExitAsync();
        }

        var ours = LiveProcess.All().Where(p => p.Arguments.Any(a => a.StartsWith($"--datadir={Data}/", StringComparison.Ordinal))
            || (p.Arguments.Contains("guard") && p.Arguments.Contains(Data)) || p.IsProxyOf(Data)).ToList();
        foreach (var process in ours)
        {
            _ = Signal.Send(process, Signal.Kill);
        }

        var since = Stopwatch.GetTimestamp();
        while (ours.Any(p => p.Alive))
        {
            Assert.True(Stopwatch.GetElapsedTime(since).TotalSeconds < 10, "a killed process did not exit");
            await Task.Delay(10);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _agent?.Dispose();
        if (TestContext.Current.TestState?.Result == TestResult.Failed && File.Exists(LogFile))
        {
            TestContext.Current.TestOutputHelper?.WriteLine($"--- {Host}\n{Printed}");
        }
    }

    /// <summary>The application account.</summary>
    public (string User, string Password) Account()
    {
        var lines = File.ReadAllLines(Path.Combine(Data, "client.cnf"));
        string Value(string key) => lines.Single(l => l.StartsWith(key + "=", StringComparison.Ordinal))[(key.Length + 1)..];
        return (Value("user"), Value("password"));
    }

    private static async Task<bool> HoldsAsync(Func<Task<bool>> condition)
    {
        try
        {
            return await condition();
        }
        catch (Exception e) when (e is HttpRequestException or DbException or IOException or TaskCanceledException or TimeoutException)
        {
            return false; // not ready yet
        }
    }
}
