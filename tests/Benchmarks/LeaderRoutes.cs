using System.Globalization;
using MySqlHa.Configuration;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>
/// The four routes from a client to the leader: the agent's proxy, HAProxy and MySQL Router, all on the same follower's host, and a direct
/// connection. With <paramref name="endsTls"/> there are three: the session proxy in both builds, and MySQL Router, with one certificate.
/// </summary>
internal sealed class LeaderRoutes(BenchmarkNetwork network, AgentCluster cluster, int leader, string folder, bool endsTls)
{
    private const int HaproxyPort = 6600;
    private const int RouterPort = 6700;
    private const int NativePort = 6800;
    private readonly Dictionary<Contender, LiveProcess> _processes = [];

    public int Leader { get; } = leader;

    /// <summary>The node that runs the proxies.</summary>
    public int Host { get; } = cluster.Nodes.First(n => n != leader);

    public Task<ClusterView> HostViewAsync() => cluster.ViewAsync(Host);

    private string HaproxyFile => Path.Combine(folder, "haproxy.cfg");

    private string NativeAddress => $"{BenchmarkNetwork.Address(Host)}:{Digits(NativePort)}";

    private string RouterFile => Path.Combine(folder, "mysqlrouter.conf");

    /// <summary>Restarts MySQL Router, and HAProxy or the session proxy, in front of the current leader.</summary>
    public static async Task<LeaderRoutes> OpenAsync(BenchmarkNetwork network, AgentCluster cluster, string folder, bool endsTls = false)
    {
        var ways = new LeaderRoutes(network, cluster, await cluster.ReadyAsync(within: 60), folder, endsTls);
        _ = Directory.CreateDirectory(folder);
        foreach (var node in cluster.Nodes)
        {
            await network.KillAsync(node, p => p.Arguments.Contains(ways.HaproxyFile) || p.Arguments.Contains(ways.RouterFile));
        }

        if (endsTls)
        {
            await network.KillAsync(ways.Host, p => p.Arguments.Contains("proxy")); // its agent starts another
            ways.StartNativeProxy();
        }
        else
        {
            await File.WriteAllTextAsync(ways.HaproxyFile, ways.Haproxy);
            ways.Start("haproxy", BenchmarkPlan.Program("HAPROXY", "haproxy"), "-db", "-f", ways.HaproxyFile);
        }

        await File.WriteAllTextAsync(ways.RouterFile, ways.Router);
        ways.Start("mysqlrouter", BenchmarkPlan.Program("MYSQLROUTER", "mysql-router"), "-c", ways.RouterFile);
        foreach (var way in endsTls ? Contender.TlsRoutes : Contender.Routes)
        {
            await BenchmarkedCluster.UntilAsync($"{way.Name} leads to the leader", within: 20, async () =>
            {
                using var client = await IdleClients.OpenAsync(ways.Address(way), ways.Port(way), 1);
                return true;
            });
        }

        foreach (var process in await network.ProcessesAsync(ways.Host))
        {
            var way = process.Arguments.Contains("agent") ? Contender.OwnProxy
                : process.Arguments.Contains(ways.NativeAddress) ? Contender.NativeSessions
                : process.Arguments.Contains("proxy") ? Contender.Sessions
                : process.Arguments.Contains(ways.HaproxyFile) ? Contender.Haproxy
                : process.Arguments.Contains(ways.RouterFile) ? Contender.Router
                : null;
            if (way is not null)
            {
                ways._processes.Add(way, process);
            }
        }

        return ways;
    }

    public string Address(Contender way) => BenchmarkNetwork.Address(way == Contender.Direct ? Leader : Host);

    public int Port(Contender way) =>
        way == Contender.OwnProxy ? 6446
        : way == Contender.Sessions ? ProxySettings.SessionsPort
        : way == Contender.NativeSessions ? NativePort
        : way == Contender.Haproxy ? HaproxyPort
        : way == Contender.Router ? RouterPort
        : 3306;

    /// <summary>The CPU seconds and current MiB of a route's process (the whole agent for its proxy), or zero if it has none.</summary>
    public (double Seconds, double Mebibytes) Cost(Contender way) =>
        _processes.TryGetValue(way, out var process) ? ProcessCost.Of(process) : default;

    private void Start(string name, params string[] program) => network.Start(Host, Path.Combine(folder, name + ".log"), program);

    /// <summary>In the node's folder it finds agent.yaml, and by it the ring's token.</summary>
    private void StartNativeProxy() => Start(
        "native-proxy", "env", $"--chdir={cluster.ConfigFolder(Host)}", BenchmarkPlan.NativeAgent, "proxy", "--listen", NativeAddress,
        "--address", BenchmarkNetwork.Address(Host), "--certificate", cluster.TlsFiles(Host).Certificate);

    private static string Digits(int number) => number.ToString(CultureInfo.InvariantCulture);

    // The default number of threads. No health checks, because nothing fails here.
    private string Haproxy =>
        $"""
        global
            maxconn 5000
        defaults
            mode tcp
            timeout connect 5s
            timeout client 1h
            timeout server 1h
            maxconn 5000
        listen mysql
            bind {BenchmarkNetwork.Address(Host)}:{Digits(HaproxyPort)}
            server leader {BenchmarkNetwork.Address(Leader)}:3306

        """;

    private string RouterTls =>
        $"""
        client_ssl_mode = REQUIRED
        client_ssl_cert = {cluster.TlsFiles(Host).Certificate}
        client_ssl_key = {cluster.TlsFiles(Host).Certificate}
        server_ssl_mode = REQUIRED
        """;

    // The same connection limit as the others. By default, a silent client counts as an error, and 100 errors block its host.
    private string Router =>
        $"""
        [DEFAULT]
        logging_folder =
        runtime_folder = {folder}
        data_folder = {folder}
        max_total_connections = 5000
        [logger]
        level = WARNING
        [routing:race]
        bind_address = {BenchmarkNetwork.Address(Host)}
        bind_port = {Digits(RouterPort)}
        destinations = {BenchmarkNetwork.Address(Leader)}:3306
        routing_strategy = first-available
        protocol = classic
        {(endsTls ? RouterTls : "client_ssl_mode = PASSTHROUGH\nserver_ssl_mode = AS_CLIENT")}
        connection_sharing = 0
        max_connections = 5000
        max_connect_errors = 4294967295
        client_connect_timeout = 60

        """;
}
