using System.Collections.Concurrent;
using System.Data.Common;
using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using MySqlHa.ApiClient;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using MySqlHa.Tests.Support;
using MySqlHa.Transport;

namespace MySqlHa.Tests.Fixtures.ClusterHarness;

/// <summary>
/// One node with a real <c>mysqlha agent</c>, whoever has started it: its files, its HTTP port, its MySQL and its processes.
/// </summary>
public class ClusterNode
{
    internal const int LeaderPort = 6446;
    internal const int SessionPort = 6450;

    private static readonly HttpClient Http = new();
    private static readonly ConcurrentDictionary<string, HttpClient> Verifying = new();
    private static readonly ConcurrentDictionary<string, RingKeys> ParsedKeys = new();
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    internal ClusterNode(SandboxNode place) => (Place, KeyFile) = (place, place.RingKeyFile);

    /// <summary>The node's address and folder. Every node has the layout of the sandbox.</summary>
    internal SandboxNode Place { get; }

    internal string Name => Place.Name;

    internal string Host => Place.Ip;

    internal int MysqlPort => Place.MysqlPort;

    internal string Directory => Place.Directory;

    internal string Data => Place.DataDirectory;

    internal string MysqlDirectory => Path.Combine(Data, "mysql");

    internal string ConfigFile => Place.ConfigFile;

    internal string KeyFile { get; set; }

    internal string LogFile => Place.LogFile;

    internal string AdminToken => Keys().First.ApiToken;

    internal NodeProcesses Processes => NodeProcesses.Of(Place);

    /// <summary>The end of the agent's log, under the node's address.</summary>
    internal string LogTail => File.Exists(LogFile) ? string.Join('\n', File.ReadLines(LogFile).TakeLast(30).Prepend($"--- {Host}")) : "";

    /// <summary>Whether an agent or a server has refused something, or could not be reached.</summary>
    internal static bool IsUnavailable(Exception e) =>
        e is HttpRequestException or DbException or IOException or SocketException or TaskCanceledException or TimeoutException;

    /// <exception cref="TimeoutException">One of them still runs after ten seconds.</exception>
    internal static async Task UntilEndedAsync(IReadOnlyList<LiveProcess> processes)
    {
        if (!await Eventually.HoldsInTimeAsync(() => Task.FromResult(!processes.Any(process => process.Alive)), seconds: 10))
        {
            throw new TimeoutException($"not within 10 s: the processes {string.Join(", ", processes.Select(p => p.Pid))} end");
        }
    }

    public override string ToString() => Host;

    /// <summary>Waits for a condition of this node. While the node is unavailable, the condition does not hold.</summary>
    internal Task UntilAsync(string what, Func<Task<bool>> condition, double within) =>
        Eventually.HoldsAsync($"{Host}: {what}", condition, within, Pause, IsUnavailable, DescribeAsync);

    /// <summary>The same for a value, which is returned, or shown in the failure.</summary>
    internal Task<T> UntilAsync<T>(string what, Func<Task<T>> read, Func<T, bool> accepts, double within) =>
        Eventually.ReadAsync($"{Host}: {what}", read, accepts, within, Pause, tolerates: IsUnavailable, explain: DescribeAsync);

    /// <summary>Waits until this node knows a writable leader, and returns its host.</summary>
    /// <param name="except">A leader that does not count.</param>
    internal Task<string> UntilLeaderAsync(double within, ClusterNode? except = null) =>
        UntilAsync("a leader is writable", LeaderAsync, host => host != "" && host != except?.Host, within);

    internal Task UntilFollowersAsync(int count, double within) =>
        UntilAsync($"{count} nodes follow", async () => await FollowersAsync() == count, within);

    /// <summary>Reads <c>/view</c> by its published names.</summary>
    internal Task<JsonElement> ViewAsync() => JsonAsync("/view");

    internal async Task<ClusterView> ClusterViewAsync(double within = 5) => ViewReader.View(await GetAsync("/view", within));

    internal async Task<string> MetricsAsync() => Encoding.UTF8.GetString(await GetAsync("/metrics", within: 30));

    internal Task<JsonElement> CensusAsync() => JsonAsync("/census");

    /// <summary>A service group in its <c>/census</c>: <c>mysql.staging</c>.</summary>
    internal async Task<JsonElement> GroupAsync(string service) =>
        (await CensusAsync()).GetProperty("census_groups").TryGetProperty(service, out var group)
            ? group
            : throw new HttpRequestException($"the census has no {service} yet");

    /// <summary>The texts of the events with a code, the oldest first.</summary>
    internal async Task<IReadOnlyList<string>> EventsAsync(string code)
    {
        var events = (await JsonAsync("/v1/events")).EnumerateArray();
        return [.. events.Where(e => e.GetProperty("code").GetString() == code).Select(e => e.GetProperty("text").GetString()!)];
    }

    /// <summary>The host of the writable leader known to this node, or empty if there is none.</summary>
    internal async Task<string> LeaderAsync()
    {
        var view = await ViewAsync();
        var leader = view.TryGetProperty("leader", out var id) && view.GetProperty("leaderWritable").GetBoolean() ? id.GetString() : null;
        return view.GetProperty("members").EnumerateArray().Where(m => m.GetProperty("id").GetString() == leader)
            .Select(m => m.GetProperty("address").GetProperty("host").GetString()!).FirstOrDefault() ?? "";
    }

    internal async Task<long> EpochAsync() => (await ViewAsync()).GetProperty("epoch").GetInt64();

    /// <summary>Counts the known members that receive and apply, and have caught up since they began to follow.</summary>
    internal async Task<int> FollowersAsync() => (await ViewAsync()).GetProperty("members").EnumerateArray().Count(m =>
        m.GetProperty("receiverRunning").GetBoolean() && m.GetProperty("applierRunning").GetBoolean()
        && m.GetProperty("problems").EnumerateArray().All(p => p.GetProperty("code").GetString() != "catching-up"));

    /// <summary>The texts of the reasons why the node waits.</summary>
    internal async Task<string> ReasonsAsync() =>
        string.Join('\n', (await ViewAsync()).GetProperty("reasons").EnumerateArray().Select(r => r.GetProperty("text").GetString()));

    /// <summary>The application account, as this node knows it.</summary>
    internal ClientAccount Account() => ClientAccount.Of([Place]) ?? throw new IOException($"{Host} has no client.cnf yet");

    /// <summary>Opens a connection, by default with the application account.</summary>
    internal async Task<DbConnection> ConnectAsync(int port, double within = 30, ClientAccount? account = null)
    {
        var (user, password) = account ?? Account();
        return await SqlClient.OpenAsync(MysqlDriver.Remote(Host, port, user, password), within);
    }

    /// <summary>Runs statements on one connection with the application account.</summary>
    internal async Task DoAsync(int port, params string[] statements)
    {
        await using var connection = await ConnectAsync(port);
        foreach (var statement in statements)
        {
            await connection.ExecuteAsync(statement).WaitAsync(TimeSpan.FromMinutes(2));
        }
    }

    /// <summary>Reads the first column of a query, by default with the application account.</summary>
    internal async Task<List<string>> ReadAsync(string sql, string? user = null, string password = "")
    {
        await using var connection = await ConnectAsync(MysqlPort, within: 5, user is null ? null : new ClientAccount(user, password));
        return await Column.ReadAsync(connection, sql, value => Convert.ToString(value, CultureInfo.InvariantCulture)!);
    }

    /// <summary>Signals processes directly, without the delay of a command. The proxies share the fate of agent and mysqld.</summary>
    internal void SendSignal(int signal, bool agent = false, bool mysqld = false, bool guard = false)
    {
        var processes = Processes;
        foreach (var process in (IEnumerable<LiveProcess>)[
            .. agent ? processes.Agents : [], .. guard ? processes.Guards : [], .. mysqld ? processes.Mysqlds : [],
            .. agent && mysqld ? processes.Proxies : []])
        {
            _ = Signal.Send(process, signal);
        }
    }

    /// <summary>Kills all processes of the node, and waits until they have exited.</summary>
    internal virtual async Task KillAsync()
    {
        for (var left = Processes.All.ToList(); left.Count > 0; left = [.. Processes.All])
        {
            await KillAsync(left);
        }
    }

    private protected static Task KillAsync(List<LiveProcess> processes)
    {
        processes.ForEach(process => Signal.Send(process, Signal.Kill));
        return UntilEndedAsync(processes);
    }

    /// <summary>What a failure shows of this node.</summary>
    private protected virtual string Describe() => LogTail;

    /// <summary>
    /// Reads with the ring's token, which every release knows. It is sent as a user would: with TLS, unless the node is on this machine.
    /// </summary>
    private async Task<byte[]> GetAsync(string path, double within)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(within));
        var keys = Keys();
        var isLocal = IPAddress.IsLoopback(IPAddress.Parse(Host));
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{(isLocal ? "http" : "https")}://{Host}:9631{path}");
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", keys.First.ApiToken);
        var http = isLocal ? Http : Verifying.GetOrAdd(keys.First.Fingerprint, _ => ClientThatTrusts(keys));
        using var answer = await http.SendAsync(request, deadline.Token);
        return await answer.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync(deadline.Token);
    }

    private static HttpClient ClientThatTrusts(RingKeys keys) =>
        new(new SocketsHttpHandler { SslOptions = new ClientAccess(keys, null, null, plain: false).Tls() });

    /// <summary>Tests poll, and rotate keys, so the file is read each time, but parsed once.</summary>
    private RingKeys Keys() => ParsedKeys.GetOrAdd(File.ReadAllText(KeyFile), RingKeys.Parse);

    private Task<string> DescribeAsync() => Task.FromResult(Describe());

    private async Task<JsonElement> JsonAsync(string path) =>
        JsonSerializer.Deserialize<JsonElement>(await GetAsync(path, within: 5));
}
