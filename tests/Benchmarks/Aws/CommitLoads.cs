using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;
using static System.FormattableString;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>Writers that insert single rows on the leader, each in a thread of its own, and time each commit.</summary>
internal sealed class CommitLoads(BenchmarkNetwork hosts, BenchmarkedCluster cluster, string system)
{
    public const string Part = "aws";
    public const string Rate = "rate";
    public const string Median = "median";
    public const string Tail = "tail";
    public const string Idle = "idle";
    public const string Stolen = "stolen";
    public const string Behind = "behind";
    public const string One = "1 writer";
    public const string Eight = "8 writers";
    public const string Paced = "8 writers, 150 a second";

    private const int WarmUp = 2;
    private const int Attempts = 3;
    private const double MaxStolenPercent = 3;
    private static readonly int Seconds = BenchmarkPlan.LoadSeconds;

    /// <summary>
    /// The number of writers, and their commits per second together; 0: as fast as possible. The light loads come last, because the work
    /// that follows a cluster's start would show in their slowest commits.
    /// </summary>
    public static IReadOnlyList<(string Name, int Writers, int Pace)> All { get; } =
        [("32 writers", 32, 0), (Eight, 8, 0), (Paced, 8, 150), (One, 1, 0)];

    /// <summary>Repeats a load during which the hypervisor took the cores away. The last attempt counts.</summary>
    public async Task<IEnumerable<(string System, string Kind, string Of, double Value)>> MeasureAsync(string name, int writers, int pace)
    {
        for (var attempt = 1; ; attempt++)
        {
            var numbers = await AttemptAsync(name, writers, pace);
            var isDisturbed = numbers.Single(number => number.Kind == Stolen).Value > MaxStolenPercent;
            if (!isDisturbed || attempt == Attempts)
            {
                return numbers.Select(number => (system, number.Kind, name, number.Value));
            }
        }
    }

    private async Task<(string Kind, double Value)[]> AttemptAsync(string name, int writers, int pace)
    {
        var leader = await cluster.ReadyAsync(within: 60);
        var connections = await Task.WhenAll(Enumerable.Range(0, writers).Select(_ => Task.Run(() => cluster.ConnectBlocking(leader))));
        try
        {
            await connections[0].ExecuteAsync(
                "DROP DATABASE IF EXISTS t; CREATE DATABASE t;"
                + " CREATE TABLE t.probe (n BIGINT AUTO_INCREMENT PRIMARY KEY, id BIGINT, KEY (id))");
            await Delivered.UntilQuietAsync(hosts, leader);
            var clock = Stopwatch.StartNew();
            var writing = Task.WhenAll(connections.Select((connection, seed) => Task.Factory.StartNew(
                () => Write(connection, new Random(seed), (double)pace / writers, clock), TaskCreationOptions.LongRunning)));
            await Task.Delay(TimeSpan.FromSeconds(WarmUp));
            var cores = Delivered.CoresAsync(hosts, leader, Seconds - 1);
            var trip = name == Eight ? Delivered.RoundTripAsync(hosts) : null;
            var commits = (await writing).SelectMany(own => own).ToList();
            var behind = await UntilAllHaveAsync(commits.Count);
            var times = new Sample(commits.Where(commit => commit.At >= WarmUp).Select(commit => commit.Took * 1000));
            var (idle, stolen) = await cores;
            return
            [
                (Rate, (double)times.Sorted.Count / Seconds), (Median, times.Median), (Tail, times.Sorted[times.Sorted.Count * 99 / 100]),
                (Idle, idle), (Stolen, stolen), (Behind, behind), .. trip is null ? [] : new[] { ("trip", await trip) },
            ];
        }
        finally
        {
            await Task.WhenAll(connections.Select(connection => connection.DisposeAsync().AsTask()));
        }
    }

    /// <summary>A paced writer commits at random moments. If it is late for one, that counts towards the commit's time.</summary>
    private static List<(double At, double Took)> Write(DbConnection connection, Random random, double pace, Stopwatch clock)
    {
        var commits = new List<(double, double)>();
        for (var due = 0.0; clock.Elapsed.TotalSeconds < WarmUp + Seconds;)
        {
            var now = clock.Elapsed.TotalSeconds;
            due = pace == 0 ? now : due - (Math.Log(1 - random.NextDouble()) / pace);
            if (due > now)
            {
                Thread.Sleep(TimeSpan.FromSeconds(due - now));
            }

            var begun = due < now ? due : clock.Elapsed.TotalSeconds;
            _ = connection.QueryAll(Invariant($"INSERT INTO t.probe (id) VALUES ({random.Next()})"));
            commits.Add((begun, clock.Elapsed.TotalSeconds - begun));
        }

        return commits;
    }

    /// <summary>Returns the seconds until every node has exactly the acknowledged rows.</summary>
    private async Task<double> UntilAllHaveAsync(int rows)
    {
        var clock = Stopwatch.StartNew();
        await Task.WhenAll(cluster.Nodes.Select(async node =>
        {
            await using var connection = await cluster.ConnectAsync(node, within: 20);
            await BenchmarkedCluster.UntilAsync("a node has all rows", within: 60, async () =>
                (await connection.RowAsync("SELECT COUNT(*) AS n FROM t.probe")).Number("n") == rows);
        }));
        return clock.Elapsed.TotalSeconds;
    }
}
