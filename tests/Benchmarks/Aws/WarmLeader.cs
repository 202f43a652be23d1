using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Tests.Support;
using static System.FormattableString;

namespace MySqlHa.Tests.Benchmarks;

/// <summary>How soon a new leader serves a working set as fast as the old one: 256 MiB, in 16 pieces of a table of 1 GiB.</summary>
internal sealed class WarmLeader(BenchmarkNetwork hosts, AgentCluster cluster)
{
    public const string Part = "warm";
    public const string Id = "ours-warm";
    public const string Kind = "recovery";
    public const string Cold = "mysqld killed before the followers are warm";

    private const int Pieces = 64;

    /// <summary>15 rows fill a page, so a piece has 16 MiB.</summary>
    private const int PieceRows = 15 * 1024;

    private const double Window = 0.5;
    private const double Watched = 5;

    /// <summary>A cached thread would pass the reads' priority on to the next session, for example an agent's.</summary>
    private static readonly Dictionary<string, string> NoThreadCache = new() { ["thread_cache_size"] = "0" };

    private volatile bool _isAsked;
    private int? _crashed;

    public static IReadOnlyList<string> Kinds { get; } = [Kind, "before", "share", "pages"];

    public static AgentCluster Cluster(BenchmarkNetwork hosts, string home) =>
        new(hosts, Path.Combine(home, Id), "balanced", NoThreadCache) { Memory = "3G", Pool = "512M" };

    /// <summary>No new leader has served the quarter of the table that it is measured with.</summary>
    public async Task<IEnumerable<(string System, string Kind, string Of, double Value)>> MeasureAsync(int run)
    {
        var (numbers, quarter) = (new List<(string, string, string, double)>(), ((run * 2) + 1) % 4);
        async Task MeasureAsync(string name, Func<int, Task> change)
        {
            var values = await ChangeAsync(quarter, change);
            StartCrashedNode();
            BenchmarkPlan.Log($"{name}: {string.Join(", ", values.Select(Sample.Text))}");
            numbers.AddRange(Kinds.Zip(values, (kind, value) => (Id, kind, name, value)));
        }

        var first = await cluster.ReadyAsync(within: 300);
        await FillAsync(first);
        await ScanAsync(first, quarter);
        await MeasureAsync(Cold, CrashAsync);

        var second = await cluster.ReadyAsync(within: 300);
        await FillAsync(second);
        await ScanAsync(second, --quarter);
        numbers.Add((Id, "warming", "seconds", await UntilFollowersRestAsync(second)));
        await MeasureAsync("mysqld killed", CrashAsync);
        await MeasureAsync("switchover", leader => cluster.SwitchoverAsync(leader, cluster.Nodes.Except([leader, second]).First()));
        await MeasureAsync("rolling restart", cluster.RestartAllAsync);
        return numbers;
    }

    private static long Count(DbConnection server, string name) =>
        server.QueryAll($"SHOW GLOBAL STATUS LIKE '{name}'")[0][0].Number("Value");

    /// <summary>
    /// On a machine of its own, a leader shares no cores with a server that restarts. So the reads' two threads come first. They take
    /// turns, which leaves one core free. No other work may inherit their priority, or the agents could not renew the lease.
    /// </summary>
    private static void Prefer(DbConnection server)
    {
        const int Fifo = 1;
        const int ResetOnFork = 0x40000000;
        const int Policy = Fifo | ResetOnFork;
        var thread = server.QueryAll("SELECT THREAD_OS_ID AS id FROM performance_schema.threads WHERE PROCESSLIST_ID = CONNECTION_ID()");
        if (BenchmarkPlan.Machines.Count == 0
            && (TestLibc.sched_setscheduler(0, Policy, [1])
                | TestLibc.sched_setscheduler((int)thread[0][0].Number("id"), Policy, [1])) != 0)
        {
            throw new NotSupportedException("threads cannot get a real-time priority; run the benchmark outside of a container");
        }
    }

    /// <summary>
    /// The node is stopped when another one leads. Its start would take processor time from the reads, whatever their priority, where two
    /// cores are threads of one.
    /// </summary>
    private async Task CrashAsync(int leader)
    {
        var witness = cluster.Nodes.First(node => node != leader);
        var epoch = (await cluster.ViewAsync(witness)).Epoch;
        await cluster.KillMysqldAsync(leader);
        await BenchmarkedCluster.UntilAsync("another node leads", within: 60, async () =>
            await cluster.ViewAsync(witness) is { LeaderWritable: true } view && view.Epoch > epoch);
        if (BenchmarkPlan.Machines.Count == 0)
        {
            await hosts.KillAllAsync(leader);
            _crashed = leader;
        }
    }

    private void StartCrashedNode()
    {
        if (_crashed is { } node)
        {
            cluster.StartNode(node);
            _crashed = null;
        }
    }

    /// <summary>Four writers insert at once, so each node allocates its pages in another order.</summary>
    private async Task FillAsync(int leader)
    {
        await using var server = await cluster.ConnectAsync(leader, within: 20);
        if ((await server.QueryAsync("SHOW SCHEMAS LIKE 'warm'")).IsEmpty)
        {
            await server.ExecuteAsync(
                "CREATE SCHEMA warm; CREATE TABLE warm.t (id INT PRIMARY KEY, pad VARBINARY(980)); CREATE TABLE warm.n (n INT PRIMARY KEY);"
                + " SET cte_max_recursion_depth = 1024; INSERT warm.n"
                + " WITH RECURSIVE r (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM r WHERE n < 1023) SELECT n FROM r");
            await Task.WhenAll(Enumerable.Range(0, Pieces * PieceRows / 1024).Chunk(Pieces * PieceRows / 4096).Select(async blocks =>
            {
                await using var writer = await cluster.ConnectAsync(leader, within: 20);
                foreach (var block in blocks)
                {
                    await writer.ExecuteAsync(Invariant($"INSERT warm.t SELECT {block * 1024} + n, REPEAT('x', 980) FROM warm.n"));
                }
            }));
        }

        await BenchmarkedCluster.UntilAsync("all nodes have the rows and their caches", within: 900, async () =>
            (await cluster.ViewAsync(leader)).Members.All(m => m is { LoadsCache: false, LagSeconds: null or 0 }));
    }

    /// <summary>Twice, because InnoDB evicts pages that were read only once.</summary>
    private async Task ScanAsync(int leader, int quarter)
    {
        await using var server = await cluster.ConnectAsync(leader, within: 20);
        foreach (var pieces in Enumerable.Range(0, Pieces).Where(piece => piece % 4 == quarter).Chunk(4))
        {
            var scan = string.Concat(
                pieces.Select(p => Invariant($"SELECT SUM(1) FROM warm.t WHERE id >= {p * PieceRows} AND id < {(p + 1) * PieceRows};")));
            _ = await server.QueryAllAsync($"{scan} DO SLEEP(1); {scan}");
        }
    }

    /// <summary>Returns the seconds until the followers stopped reading from their disks for longer than between two rounds.</summary>
    private async Task<double> UntilFollowersRestAsync(int leader)
    {
        var followers = await Task.WhenAll(cluster.Nodes.Except([leader]).Select(node => cluster.ConnectAsync(node, within: 20)));
        var (clock, busy) = (Stopwatch.StartNew(), 0.0);
        for (var before = 0L; clock.Elapsed.TotalSeconds < busy + 95 && busy < 1200; await Task.Delay(5000))
        {
            var now = followers.Sum(follower => Count(follower, "Innodb_pages_read"));
            (before, busy) = (now, now - before > 1500 ? clock.Elapsed.TotalSeconds : busy);
        }

        Array.ForEach(followers, follower => follower.Dispose());
        return busy;
    }

    /// <summary>Returns the values of <see cref="Kinds"/>.</summary>
    private async Task<double[]> ChangeAsync(int quarter, Func<int, Task> change)
    {
        var leader = await cluster.ReadyAsync(within: 300);
        await FillAsync(leader);
        _isAsked = false;
        var reading = Task.Factory.StartNew(
            () => Read(quarter), TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously);
        await Task.Delay(TimeSpan.FromSeconds(Watched + 1));
        _isAsked = true;
        await change(leader);
        return await reading;
    }

    /// <summary>Reads random rows on the node that is writable, one after another. Times count from the old leader's last answer.</summary>
    private double[] Read(int quarter)
    {
        var (clock, random, answers) = (Stopwatch.StartNew(), new Random(quarter), new List<double>());
        double PerSecond(double from, double to) => (~answers.BinarySearch(to + 1e-9) - ~answers.BinarySearch(from + 1e-9)) / (to - from);
        bool Leads(DbConnection server)
        {
            var row = (((random.Next(Pieces / 4) * 4) + quarter) * PieceRows) + random.Next(PieceRows);
            var query = Invariant($"SELECT @@read_only AS closed, LENGTH(pad) FROM warm.t WHERE id = {row}");
            return !server.QueryAll(query)[0][0].Flag("closed");
        }

        var (old, lost, asked) = (default(string), 0.0, 0.0);
        double? recovered = null, pages = null;
        for (var node = 1; clock.Elapsed.TotalSeconds < 900; node = (node % 3) + 1, Thread.Sleep(10))
        {
            try
            {
                using var server = cluster.ConnectBlocking(node);
                Prefer(server);
                var (id, missed) = (server.QueryAll("SELECT @@server_id")[0][0].First, Count(server, "Innodb_buffer_pool_reads"));
                while (clock.Elapsed.TotalSeconds is < 900 and var now && Leads(server))
                {
                    answers.Add(now);
                    old ??= id;
                    (lost, asked) = (id == old ? now : lost, _isAsked ? asked : now);
                    var before = id == old ? 0 : PerSecond(asked - Watched, asked);
                    recovered ??= id != old && now > lost + Window && PerSecond(now - Window, now) >= 0.9 * before ? now - lost : null;
                    pages ??= id != old && now > lost + Watched ? Count(server, "Innodb_buffer_pool_reads") - missed : null;
                    if (recovered is not null && pages is not null)
                    {
                        return [recovered.Value, before, 100 * PerSecond(lost, lost + Watched) / before, pages.Value];
                    }
                }
            }
            catch (Exception e) when (e is DbException or IOException or System.Security.Authentication.AuthenticationException)
            {
                // The leader has changed.
            }
        }

        throw new TimeoutException("the reads did not return to 90 % within 15 minutes");
    }
}
