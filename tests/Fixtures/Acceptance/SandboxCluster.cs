using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using MySqlHa.Connections;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Fixtures.Acceptance;

/// <summary>
/// A cluster of three real nodes. Tests create it and inject faults with <c>./sandbox</c>, as a user would, and observe only the command's
/// output, the HTTP port, and MySQL through the application account.
/// </summary>
public class SandboxCluster : IAsyncLifetime
{
    /// <summary>The first node's address; the others follow consecutively. Override it for concurrent runs.</summary>
    internal static string BaseIp { get; } = Environment.GetEnvironmentVariable("MYSQLHA_ACCEPTANCE_BASE_IP") ?? "127.0.0.41";

    /// <summary>The folder of all sandboxes.</summary>
    public static readonly string Home = Environment.GetEnvironmentVariable("MYSQLHA_SANDBOX_HOME") is { Length: > 0 } home
        ? home
        : Path.Combine(Repository.Root, ".sandbox");

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(5) };

    /// <summary>The application account, or null if it is not known yet.</summary>
    internal SandboxStatus.Account? Client { get; private set; }

    public static IReadOnlyList<int> Numbers { get; } = [1, 2, 3];

    public static string AddressOf(int node)
    {
        var bytes = System.Net.IPAddress.Parse(BaseIp).GetAddressBytes();
        bytes[3] += (byte)(node - 1);
        return new System.Net.IPAddress(bytes).ToString();
    }

    public virtual async ValueTask InitializeAsync()
    {
        ThreadPool.SetMinThreads(64, 64); // the driver blocks a thread for each server that hangs
        await BuildAsync();
        await RunAsync("down");
        await LeaveCutAsync();
        await RunAsync(["up", "--timing", Timing]);
        await HealthyAsync(within: 60);
    }

    /// <summary>Leaves a partition behind, as a killed run would. The next sandbox at these addresses must remove it.</summary>
    private static async Task LeaveCutAsync()
    {
        if (Has.Partitions)
        {
            var table = $"mysqlha_{BaseIp.Replace('.', '_')}";
            _ = await MySqlHa.Machines.Hosts.Shell.MustAsync(
                "nft",
                $"add table inet {table}; add chain inet {table} arriving {{ type filter hook input priority -10; }}; "
                    + $"add rule inet {table} arriving ip daddr {AddressOf(2)} ip saddr != {AddressOf(2)} drop");
        }
    }

    /// <summary>Builds the agent up front: on a busy machine that takes minutes, longer than any test waits.</summary>
    protected static async Task BuildAsync()
    {
        var (exit, _, errors) = await TryAsync(["--help"], within: 900);
        Assert.True(exit == 0, errors);
    }

    public virtual async ValueTask DisposeAsync()
    {
        _http.Dispose();
        string[] keep = Environment.GetEnvironmentVariable("MYSQLHA_ACCEPTANCE_KEEP") == "1" ? ["--keep-data"] : [];
        await RunAsync(["down", .. keep]);
    }

    /// <summary>
    /// These tests check behaviour, not speed. On a machine that runs three nodes and the tests, a lease of one second would occasionally
    /// expire without any fault.
    /// </summary>
    protected virtual string Timing => "balanced";

    /// <summary>Whether "down" and "up" are enough to recreate the cluster.</summary>
    protected virtual bool CanBeRecreated => true;

    /// <summary>Runs <c>./sandbox</c> with these arguments. Throws with its error output if it fails.</summary>
    internal static async Task<string> RunAsync(params string[] words)
    {
        var (exit, output, errors) = await TryAsync(words);
        return exit == 0 ? output : throw new InvalidOperationException($"./sandbox {string.Join(' ', words)} ended with {exit}: {errors}");
    }

    internal static Task<(int Exit, string Output, string Errors)> TryAsync(params string[] words) =>
        TryAsync(words, within: words[0] == "up" ? 1500 : 120);

    private static Task<(int Exit, string Output, string Errors)> TryAsync(string[] words, int within) => TryAtAsync(BaseIp, words, within);

    /// <summary>Runs <c>./sandbox</c> for the sandbox at the given address.</summary>
    internal static async Task<(int Exit, string Output, string Errors)> TryAtAsync(string baseIp, string[] words, int within)
    {
        // Use a login's limit of open files. The .NET runtime has raised this process's limit, which a child would inherit.
        string[] login = ["-c", "ulimit -S -n 1024; exec \"$0\" \"$@\" </dev/null", Path.Combine(Repository.Root, "sandbox")];
        string[] arguments = [.. login, words[0], "--base-ip", baseIp, .. words.Skip(1)];
        return await new ProgramCall("/bin/sh", arguments) { Within = TimeSpan.FromSeconds(within) }.TryAsync();
    }

    internal async Task<SandboxStatus> StatusAsync()
    {
        var status = await StatusAtAsync(BaseIp);
        Client = status.Client ?? Client;
        return status;
    }

    /// <summary>Runs the code of <c>./sandbox status --json</c> in this process, because tests poll it.</summary>
    internal static async Task<SandboxStatus> StatusAtAsync(string baseIp)
    {
        using var census = new SandboxCensus();
        using var output = new StringWriter();
        _ = await new SandboxActions(SandboxPlace.At(baseIp, Home).Required(), census, output).StatusAsync(json: true, default);
        return JsonSerializer.Deserialize<SandboxStatus>(output.ToString(), Json)!;
    }

    /// <summary>Waits for a matching status. Fails with the last status and the tails of the agents' logs.</summary>
    internal async Task<SandboxStatus> ExpectAsync(string what, double within, Func<SandboxStatus, bool> condition)
    {
        var since = Stopwatch.GetTimestamp();
        while (true)
        {
            var status = await StatusAsync();
            if (condition(status))
            {
                return status;
            }

            if (Stopwatch.GetElapsedTime(since).TotalSeconds >= within)
            {
                Assert.Fail($"not within {within} s: {what}\n{status}\n{await LogTailsAsync()}");
            }

            await Task.Delay(250);
        }
    }

    /// <summary>Asserts a condition. A failure includes the tails of the agents' logs.</summary>
    internal async Task AssertAsync(bool holds, string what)
    {
        if (!holds)
        {
            Assert.Fail($"{what}\n{await LogTailsAsync()}");
        }
    }

    /// <summary>Waits for one leader and two healthy followers.</summary>
    internal Task<SandboxStatus> HealthyAsync(double within) => ExpectAsync("one leader, two healthy followers", within, s => s.Whole);

    /// <summary>Waits for a leader other than this node. The status of a minority names no leader.</summary>
    internal Task<SandboxStatus> OtherLeaderAsync(int than, double within) =>
        ExpectAsync($"a leader other than node {than}", within, s => s.LeaderNumber > 0 && s.LeaderNumber != than);

    /// <summary>Waits until another leader lets clients in. The status names a leader before its promotion.</summary>
    internal Task<SandboxStatus> OtherServingLeaderAsync(int than, double within) => ExpectAsync(
        $"a healthy leader other than node {than}",
        within,
        s => s.LeaderNumber > 0 && s.LeaderNumber != than && s.Nodes[s.LeaderNumber - 1] is { Role: "leader", Health: "ok" });

    /// <summary>Seconds after which nodes that are dead are started once more.</summary>
    private const double Timeout = 40;

    /// <summary>
    /// Undoes the faults of earlier tests. A failed test may leave any state, so the cluster is then recreated to avoid further failures.
    /// </summary>
    internal async Task<SandboxStatus> ReadyAsync(double within = 40)
    {
        if (CanBeRecreated && RecordsFailuresAttribute.TakeFailure())
        {
            await RecreateAsync();
        }

        await HealAsync();
        while (true)
        {
            foreach (var node in Numbers)
            {
                await StartAsync(node);
            }

            try
            {
                return await HealthyAsync(Math.Min(within, Timeout));
            }
            catch (Xunit.Sdk.XunitException) when (within > Timeout)
            {
                // A frozen agent with a pending stop signal was still running at the start attempt, and exited later.
                within -= Timeout;
            }
        }
    }

    internal async Task RecreateAsync(params string[] options)
    {
        (_, Client) = (RecordsFailuresAttribute.TakeFailure(), null); // the new cluster has a new password
        await RunAsync("down");
        await RunAsync(["up", "--timing", Timing, .. options]);
    }

    /// <summary>Removes the injected faults, but starts no dead process.</summary>
    internal virtual Task HealAsync() => TryAsync("heal"); // fails without root, but then no partition exists

    /// <summary>Starts a dead node, thaws a frozen one.</summary>
    internal virtual async Task StartAsync(int node)
    {
        if (!IsRunning(node))
        {
            _ = await RunAsync("start", $"{node}");
        }
    }

    protected static bool IsRunning(int node)
    {
        var processes = NodeProcesses.Of(SandboxPlace.At(BaseIp, Home).Nodes[node - 1]);
        return processes.Agents.Count > 0 && !processes.All.Any(process => process.Stopped);
    }

    /// <summary>Restarts only the agent.</summary>
    internal virtual Task RestartAsync(int node) => RunAsync("restart", node.ToString(CultureInfo.InvariantCulture));

    /// <summary>Reads a node's <c>/view</c>.</summary>
    internal async Task<JsonElement> ViewAsync(int node) =>
        JsonSerializer.Deserialize<JsonElement>(await _http.GetStringAsync(new Uri($"http://{AddressOf(node)}:9631/view")));

    /// <summary>The texts of a node's events with a code, the oldest first.</summary>
    internal async Task<IReadOnlyList<string>> EventsAsync(int node, string code)
    {
        var all = JsonSerializer.Deserialize<JsonElement>(await _http.GetStringAsync(new Uri($"http://{AddressOf(node)}:9631/v1/events")));
        return [.. all.EnumerateArray().Where(e => e.GetProperty("code").GetString() == code)
            .Select(e => e.GetProperty("text").GetString()!)];
    }

    /// <summary>Reads a node's <c>/census</c>.</summary>
    internal async Task<JsonElement> CensusAsync(int node) =>
        JsonSerializer.Deserialize<JsonElement>(await _http.GetStringAsync(new Uri($"http://{AddressOf(node)}:9631/census")));

    internal async Task<long> EpochAsync(int node) => (await ViewAsync(node)).GetProperty("epoch").GetInt64();

    /// <summary>Opens a connection with the application account.</summary>
    internal async Task<DbConnection> ConnectAsync(int node, double within)
    {
        var client = Client ?? throw new InvalidOperationException("the application account is not known yet");
        return await OpenAsync(MysqlDriver.Remote(AddressOf(node), 3306, client.User, client.Password), within);
    }

    /// <summary>Connects through a node's proxy: port 6446 routes to the leader, 6447 to followers.</summary>
    internal async Task<DbConnection> ConnectThroughAsync(int node, int port, double within)
    {
        var client = Client ?? throw new InvalidOperationException("the application account is not known yet");
        return await OpenAsync(MysqlDriver.Remote(AddressOf(node), port, client.User, client.Password), within);
    }

    /// <summary>Returns the node that serves a connection.</summary>
    internal static Task<int> NodeOfAsync(DbConnection connection) => NodeOfAsync(connection, Numbers, AddressOf);

    /// <summary>Returns the node that serves a connection, among any nodes that listen on one address each.</summary>
    internal static async Task<int> NodeOfAsync(DbConnection connection, IEnumerable<int> nodes, Func<int, string> addressOf)
    {
        var address = (await Column.ReadAsync(connection, "SELECT @@bind_address", value => (string)value)).Single();
        return nodes.Single(n => addressOf(n) == address);
    }

    /// <summary>Opens a connection, or abandons it after the given number of seconds.</summary>
    internal static async Task<DbConnection> OpenAsync(DbConnection connection, double within)
    {
        var opening = MysqlDriver.OpenAsync(connection);
        try
        {
            await opening.WaitAsync(TimeSpan.FromSeconds(within));
            return connection;
        }
        catch
        {
            Abandon(connection, opening);
            throw;
        }
    }

    internal static async Task<int> DoAsync(DbConnection connection, string sql, double within)
    {
        var command = connection.CreateCommand();
#pragma warning disable CA2100 // the tests' own statements
        command.CommandText = sql;
#pragma warning restore CA2100
        // On a thread of its own: a driver's asynchronous call may block.
        return await Task.Run(command.ExecuteNonQuery).WaitAsync(TimeSpan.FromSeconds(within));
    }

    /// <summary>Closes a connection in the background, after its pending operation ends.</summary>
    internal static void Abandon(DbConnection connection, Task? busy = null) =>
        _ = Task.Run(async () =>
        {
            try
            {
                await (busy ?? Task.CompletedTask);
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                // The caller already knows about the failure.
            }

            try
            {
                await connection.DisposeAsync();
            }
            catch (Exception e) when (e is DbException or IOException or InvalidOperationException or NullReferenceException)
            {
                // There is no caller to report this to.
            }
        });

    internal async Task<int> DoAsync(int node, string sql, double within = 5)
    {
        var connection = await ConnectAsync(node, within);
        try
        {
            return await DoAsync(connection, sql, within);
        }
        finally
        {
            Abandon(connection);
        }
    }

    /// <summary>Runs a query on a node and returns the first column.</summary>
    internal async Task<List<long>> ReadAsync(int node, string sql)
    {
        await using var connection = await ConnectAsync(node, within: 5);
        return await Column.ReadAsync(connection, sql, value => Convert.ToInt64(value, CultureInfo.InvariantCulture));
    }

    internal static async Task<string> LogTailsAsync()
    {
        var words = new List<string>();
        foreach (var node in Numbers)
        {
            var number = node.ToString(CultureInfo.InvariantCulture);
            words.Add($"--- node {number}");
            words.AddRange((await TryAsync("logs", number)).Output.TrimEnd().Split('\n').TakeLast(25));
        }

        return string.Join('\n', words);
    }
}
