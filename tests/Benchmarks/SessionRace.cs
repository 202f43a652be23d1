using System.Collections.Concurrent;
using System.Data.Common;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using Xunit;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>Compares the session proxy with MySQL Router on one host. Both end the client's TLS and use TLS to the leader.</summary>
/// <param name="run">Decides which of them begins.</param>
internal sealed class SessionRace(BenchmarkNetwork network, AgentCluster cluster, string folder, int run)
{
    /// <summary>The word that selects this part of the benchmark.</summary>
    public const string Part = "sessions";
    public const string Kind = "tls";
    public const string Idle = "KiB per idle session";
    public const string Logins = "4 clients with a login for each query";
    private const string Before = "MiB before";
    private const string After = "MiB after";
    private const int Sessions = 1000;
    private const int Seconds = 4;
    private const int Turns = 6;

    /// <summary>.NET compiles the busy code again meanwhile, and the followers apply the new table.</summary>
    private const int WarmUpSeconds = 10;

    /// <summary>The servers still require TLS, so no route can be measured without it.</summary>
    public static IReadOnlyDictionary<string, string> Settings { get; } = new Dictionary<string, string> { ["max_connections"] = "4000" };

    private IEnumerable<Contender> Order => OrderIn(turn: 0);

    /// <summary>Returns for each turn the queries per second and, as effort, the CPU microseconds of the proxy per query.</summary>
    public async Task<IEnumerable<(string System, string Kind, string Of, double Value)>> LoadAsync(int connections, bool logsIn = false)
    {
        var ways = await LeaderRoutes.OpenAsync(network, cluster, folder, endsTls: true);
        await using (var connection = await cluster.ConnectAsync(ways.Leader, within: 10))
        {
            _ = await SqlClient.DoAsync(connection, "CREATE SCHEMA IF NOT EXISTS sbtest", within: 10);
        }

        var load = new LoadGenerator(folder, cluster.Client) { Reconnects = logsIn };
        load.UseTls(cluster.TlsFiles(ways.Host));
        await load.PrepareAsync(ways.Address(Contender.Sessions), ways.Port(Contender.Sessions));
        foreach (var way in Order)
        {
            _ = await TurnAsync(
                way, () => load.LoadAsync(ways.Address(way), ways.Port(way), 4, pace: 0, WarmUpSeconds, () => { }, () => { }));
        }

        var (all, of) = (new List<(string, string, string, double)>(), logsIn ? Logins : ProxyRace.Of(connections));
        foreach (var way in Enumerable.Range(0, Turns).SelectMany(OrderIn))
        {
            var (before, after) = (0.0, 0.0);
            var result = await TurnAsync(way, () => load.LoadAsync(
                ways.Address(way), ways.Port(way), connections, pace: 0, Seconds,
                begun: () => before = ways.Cost(way).Seconds, ended: () => after = ways.Cost(way).Seconds));
            all.AddRange([(way.Id, Kind, of, result.PerSecond), (way.Id, "tls-effort", of, (after - before) * 1e6 / result.Queries)]);
        }

        Assert.True(await cluster.ReadyAsync(within: 60) == ways.Leader, "the leader changed under load; measure on a quieter machine");
        return all;
    }

    public Task<IEnumerable<(string System, string Kind, string Of, double Value)>> LoginsAsync() => LoadAsync(4, logsIn: true);

    /// <summary>Returns the resident memory of each new process with one session and with 1,000 more, and the growth for one.</summary>
    public async Task<IEnumerable<(string System, string Kind, string Of, double Value)>> IdleAsync()
    {
        var ways = await LeaderRoutes.OpenAsync(network, cluster, folder, endsTls: true);
        var all = new List<(string, string, string, double)>();
        foreach (var way in Order)
        {
            var open = new ConcurrentBag<DbConnection>();
            try
            {
                // The first session loads the code and libraries that all share.
                var (before, after) = (await MemoryWithAsync(1), await MemoryWithAsync(Sessions));
                foreach (var connection in open)
                {
                    await QueryAsync(connection); // a closed session would have needed no memory
                }

                var each = (after - before) * 1024 / Sessions;
                all.AddRange([(way.Id, Kind, Before, before), (way.Id, Kind, After, after), (way.Id, Kind, Idle, each)]);
            }
            finally
            {
                await Task.WhenAll(open.Select(async connection => await connection.DisposeAsync()));
            }

            async Task<double> MemoryWithAsync(int more)
            {
                await Parallel.ForAsync(0, more, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (_, _) =>
                {
                    var connection = await cluster.ConnectAsync(ways.Host, ways.Port(way), within: 10);
                    open.Add(connection);
                    await QueryAsync(connection);
                });
                await Task.Delay(TimeSpan.FromSeconds(1));
                return ways.Cost(way).Mebibytes;
            }
        }

        return all;
    }

    private IEnumerable<Contender> OrderIn(int turn) =>
        Contender.TlsRoutes.Select((_, i) => Contender.TlsRoutes[(i + turn + run) % Contender.TlsRoutes.Count]);

    /// <summary>Now and then, sysbench's driver fails at a login through MySQL Router. An error of the session proxy counts.</summary>
    private static async Task<LoadResult> TurnAsync(Contender way, Func<Task<LoadResult>> run, int attempts = 30)
    {
        try
        {
            return await run();
        }
        catch (IOException) when (way == Contender.Router && attempts > 1)
        {
            return await TurnAsync(way, run, attempts - 1);
        }
    }

    private static async Task QueryAsync(DbConnection connection) =>
        Assert.Equal(["1"], await Column.ReadAsync(connection, "SELECT 1", value => $"{value}"));
}
