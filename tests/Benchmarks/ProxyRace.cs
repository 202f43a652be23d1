using System.Globalization;
using MySqlHa.Tests.Fixtures.ClusterHarness;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>
/// Compares the agent's proxy, HAProxy and MySQL Router on one host, and a direct connection, all to the same leader. They take turns of a
/// few seconds, so that a slowdown of the machine affects all equally. The median of the turns is stored.
/// </summary>
internal sealed class ProxyRace(BenchmarkNetwork network, AgentCluster cluster, string folder)
{
    private const int Rounds = 3;
    private const int Seconds = 2;
    private const int AtRest = 1000;

    public static IReadOnlyList<int> Connections { get; } = [1, 64, 1000];

    /// <summary>
    /// TLS is optional, because sysbench cannot use it without its own certificates and the proxies only forward bytes. Incomplete logins
    /// stay open for as long as a measurement needs them.
    /// </summary>
    public static IReadOnlyDictionary<string, string> Settings { get; } = new Dictionary<string, string>
    {
        ["require_secure_transport"] = "OFF",
        ["max_connections"] = "12000",
        ["max_prepared_stmt_count"] = "100000",
        ["connect_timeout"] = "600",
    };

    public static string Of(int connections) =>
        connections == 1 ? "1 connection" : connections.ToString(CultureInfo.InvariantCulture) + " connections";

    /// <summary>
    /// Returns, at full speed:
    /// queries: queries per second.
    /// half, most: median and 99th percentile latency in ms.
    /// effort: CPU microseconds of the route's process per query.
    /// proxy: the agent's throughput as a share of HAProxy's.
    /// calm-half and calm-most are the latencies at a fixed rate (pace), a third of the slowest route's throughput.
    /// </summary>
    public async Task<IReadOnlyList<(string System, string Kind, string Of, double Value)>> LoadAsync(int connections)
    {
        var ways = await LeaderRoutes.OpenAsync(network, cluster, folder);
        var load = await LoadGeneratorAsync(ways);
        var full = await RaceAsync(ways, load, connections, pace: 0);
        var pace = (int)(Contender.Routes.Min(way => full.Median(way, t => t.Result.PerSecond)) / 3);
        var calm = await RaceAsync(ways, load, connections, pace);
        var of = Of(connections);
        return
        [
            .. Contender.Routes.SelectMany(way => ((string, string, string, double)[])
            [
                (way.Id, "queries", of, full.Median(way, t => t.Result.PerSecond)),
                (way.Id, "half", of, full.Median(way, t => t.Result.Half)),
                (way.Id, "most", of, full.Median(way, t => t.Result.Most)),
                (way.Id, "calm-half", of, calm.Median(way, t => t.Result.Half)),
                (way.Id, "calm-most", of, calm.Median(way, t => t.Result.Most)),
            ]),
            .. Contender.Routes.Where(way => way != Contender.Direct)
                .Select(way => (way.Id, "effort", of, full.Median(way, t => t.Effort))),
            (Contender.LanPlain.Id, "proxy", of,
                full.Median(Contender.OwnProxy, t => t.Result.PerSecond) / full.Median(Contender.Haproxy, t => t.Result.PerSecond)),
            (Contender.LanPlain.Id, "pace", of, pace),
        ];
    }

    /// <param name="pace">Total queries per second; 0 for unlimited.</param>
    private static async Task<Turns> RaceAsync(LeaderRoutes ways, LoadGenerator load, int connections, int pace)
    {
        var turns = new Turns();
        for (var round = 0; round < Rounds; round++)
        {
            foreach (var way in Contender.Routes.Select((_, i) => Contender.Routes[(i + round) % Contender.Routes.Count]))
            {
                var (before, after) = (0.0, 0.0);
                var result = await load.LoadAsync(
                    ways.Address(way),
                    ways.Port(way),
                    connections,
                    pace,
                    Seconds,
                    begun: () => before = ways.Cost(way).Seconds,
                    ended: () => after = ways.Cost(way).Seconds);
                var turn = new Turn(result, (after - before) * 1e6 / result.Queries);
                turns.Add(way, turn);
                var speed = pace == 0 ? "full speed" : string.Create(CultureInfo.InvariantCulture, $"{pace} a second");
                BenchmarkPlan.Log($"   {Of(connections)}, {speed}, round {round + 1}, {way.Name}: {turn}");
            }
        }

        return turns;
    }

    /// <summary>
    /// memory: MiB of each route's process with no clients and with a thousand idle ones. proxy: the agent's additional MiB for them.
    /// </summary>
    public async Task<IReadOnlyList<(string System, string Kind, string Of, double Value)>> RestAsync()
    {
        var ways = await LeaderRoutes.OpenAsync(network, cluster, folder);
        var all = new List<(string, string, string, double)>();
        foreach (var way in Contender.Routes.Where(w => w != Contender.Direct))
        {
            var before = ways.Cost(way).Mebibytes;
            using var clients = await IdleClients.OpenAsync(ways.Address(way), ways.Port(way), AtRest);
            var with = ways.Cost(way).Mebibytes;
            all.AddRange([(way.Id, "memory", "no client", before), (way.Id, "memory", $"{AtRest} clients at rest", with)]);
            if (way == Contender.OwnProxy)
            {
                all.Add((Contender.LanPlain.Id, "proxy", "clients at rest", Math.Max(with - before, 0)));
            }
        }

        return all;
    }

    private async Task<LoadGenerator> LoadGeneratorAsync(LeaderRoutes ways)
    {
        await using (var connection = await cluster.ConnectAsync(ways.Leader, within: 10))
        {
            _ = await Column.ReadAsync(connection, "CREATE SCHEMA IF NOT EXISTS sbtest", value => value);
        }

        var load = new LoadGenerator(folder, cluster.Client);
        await load.PrepareAsync(ways.Address(Contender.Direct), ways.Port(Contender.Direct));
        return load;
    }

    /// <param name="Effort">CPU microseconds of the route's process per query.</param>
    private sealed record Turn(LoadResult Result, double Effort);

    private sealed class Turns
    {
        private readonly Dictionary<Contender, List<Turn>> _turns = Contender.Routes.ToDictionary(way => way, _ => new List<Turn>());

        public void Add(Contender way, Turn turn) => _turns[way].Add(turn);

        public double Median(Contender way, Func<Turn, double> number) => new Sample(_turns[way].Select(number)).Median;
    }
}
