using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using MySqlHa.Tests.Support;
using Xunit;

namespace MySqlHa.Tests.Fixtures.ClusterHarness;

/// <summary>
/// Simulates an application. Each writer (four by default) has one connection and inserts one row at a time. It tries the next node after
/// any error or a timeout (one second by default). No id is sent twice, so a duplicate row was applied twice. All results are recorded, and
/// <see cref="RowCheck"/> compares them with the final rows on each node.
/// </summary>
internal sealed class WritersProbe : WriterGroup
{
    private const int Unknown = -1;

    // The delay between a writer's attempts. It keeps the table small enough to compare, and avoids flooding a server that refuses.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(4);

    /// <summary>
    /// Errors that mysqld gives before it writes anything, or when it has rolled the statement back: read-only (1290, 1836), a read lock
    /// (1223), a full table (1114), a lock wait timeout (1205), a deadlock (1213).
    /// </summary>
    private static readonly int[] Refusals = [1290, 1836, 1223, 1114, 1205, 1213];

    private readonly Func<int, double, Task<DbConnection>> _connect;
    private readonly Func<DbConnection, Task<int>>? _nodeOf;
    private readonly IReadOnlyList<int> _nodes;
    private readonly double _timeout;
    private long _pauseTicks;
    private TimeSpan _retryDelay = Pause;
    private volatile bool _isScattered;
    private long _lastSession;
    private readonly ConcurrentQueue<string> _errors = [];
    private Func<string> _diagnostics = () => "";

    private WritersProbe(
        Func<int, double, Task<DbConnection>> connect, IReadOnlyList<int> nodes, int leader, int writers, TimeSpan pause, bool standing,
        Func<DbConnection, Task<int>>? nodeOf, double timeout)
    {
        (_connect, _nodes, _pauseTicks, _nodeOf, _timeout) = (connect, nodes, pause.Ticks, nodeOf, timeout);
        if (standing)
        {
            StartWriters(writers, _ => StandingWriter(leader));
        }
        else
        {
            StartWriters(writers, _ => ReconnectingWriter(leader));
        }
    }

    /// <summary>Recreates the table, and writes until the probe is stopped or disposed.</summary>
    public static async Task<WritersProbe> StartAsync(SandboxCluster cluster, int leader)
    {
        var probe = await StartAsync(cluster.ConnectAsync, SandboxCluster.Numbers, leader);
        probe._diagnostics = cluster.LogTails;
        return probe;
    }

    /// <summary>Starts a probe against any servers.</summary>
    /// <param name="connect">Opens a connection to a node within the given number of seconds.</param>
    /// <param name="pause">Each writer's delay after a row; a few milliseconds by default.</param>
    /// <param name="standing">Each writer keeps a connection to every node, as a pool for several hosts does.</param>
    /// <param name="nodeOf">Returns the node that serves a connection. Null if connections are direct, without a proxy.</param>
    /// <param name="timeout">Seconds within which a node has to answer, before the next one is tried.</param>
    public static async Task<WritersProbe> StartAsync(
        Func<int, double, Task<DbConnection>> connect, IReadOnlyList<int> nodes, int leader, int writers = 4, TimeSpan? pause = null,
        bool standing = false, Func<DbConnection, Task<int>>? nodeOf = null, double timeout = 1)
    {
        await using (var connection = await connect(leader, 30))
        {
            // No unique key on the id: the same insert twice must show.
            const string Table = "CREATE TABLE t.probe (n BIGINT AUTO_INCREMENT PRIMARY KEY, id BIGINT NOT NULL, KEY (id))";
            foreach (var sql in (string[])["DROP DATABASE IF EXISTS t", "CREATE DATABASE t", Table])
            {
                _ = await SqlClient.DoAsync(connection, sql, within: 30);
            }
        }

        var probe = new WritersProbe(connect, nodes, leader, writers, pause ?? Pause, standing, nodeOf, timeout);
        await probe.ProgressAsync(after: 0, within: 30);
        return probe;
    }

    /// <summary>Sets each writer's delay after a row.</summary>
    public void Slow(TimeSpan pause) => Interlocked.Exchange(ref _pauseTicks, pause.Ticks);

    /// <summary>For the time after a fault has met the full load: about 100 rows a second. The soak keeps the full load.</summary>
    public void ScaleDown()
    {
        Slow(Scale.Of(nightly: TimeSpan.FromMilliseconds(40), soak: Pause));
        _retryDelay = Scale.Of(nightly: TimeSpan.FromMilliseconds(100), soak: Pause);
    }

    /// <summary>
    /// Gives each further pause a random length with the same mean, like requests of independent users. With equal pauses, writers that one
    /// slow commit has synchronised stay in step and keep waiting for each other.
    /// </summary>
    public void Scatter() => _isScattered = true;

    /// <summary>The node that acknowledged last.</summary>
    public int Writable => Acknowledged.Last().Node;

    /// <summary>Counts the statements refused since an instant. Through a proxy that routes to the leader, there are none.</summary>
    public int Refused(long after) => Writes.Count(w => w.Outcome == WriteOutcome.Refused && w.Ended > after);

    /// <summary>Statements since an instant that ended without an answer.</summary>
    public int Unanswered(long after) => Writes.Count(w => w.Outcome == WriteOutcome.Unknown && w.Ended > after);

    /// <summary>Rows acknowledged between two instants.</summary>
    public int Between(long first, long last) => Acknowledged.Count(w => w.Ended > first && w.Ended <= last);

    /// <summary>The latency of each row that was sent and acknowledged between two instants.</summary>
    public IEnumerable<TimeSpan> Latencies(long first, long last) =>
        Acknowledged.Where(w => w.Sent > first && w.Ended <= last).Select(w => Stopwatch.GetElapsedTime(w.Sent, w.Ended));

    /// <summary>Waits until rows were acknowledged after an instant (of <see cref="Stopwatch"/>): the service is back.</summary>
    /// <param name="notBy">A node whose acknowledgements do not count.</param>
    public Task ProgressAsync(long after, double within, int notBy = Unknown) => Eventually.HoldsAsync(
        "writes are acknowledged",
        () => Task.FromResult(Acknowledged.Count(w => w.Ended > after && w.Node != notBy) >= 20),
        within,
        explain: () => Task.FromResult($"the last errors: {string.Join("; ", _errors.TakeLast(24))}; "
            + $"threads {ThreadPool.ThreadCount}, queued {ThreadPool.PendingWorkItemCount}\n{_diagnostics()}"));

    /// <summary>The longest time without an acknowledged write, ending after this instant; the time since the last one included.</summary>
    public TimeSpan LargestGap(long after)
    {
        var times = Acknowledged.Select(w => w.Ended).Append(Stopwatch.GetTimestamp()).Order().ToList();
        return times.Zip(times.Skip(1)).Where(pair => pair.Second >= after)
            .Select(pair => Stopwatch.GetElapsedTime(pair.First, pair.Second)).DefaultIfEmpty().Max();
    }

    /// <summary>The age in seconds of the oldest acknowledged row that a node does not have yet.</summary>
    public async Task<double> LagAsync(int node)
    {
        await using var connection = await _connect(node, 5);
        var now = Stopwatch.GetTimestamp();
        var last = await Column.ReadAsync(
            connection, "SELECT COALESCE(MAX(id), 0) FROM t.probe", value => Convert.ToInt64(value, CultureInfo.InvariantCulture));
        return Acknowledged.Where(w => w.Id > last[0] && w.Ended < now)
            .Select(w => Stopwatch.GetElapsedTime(w.Ended, now).TotalSeconds).DefaultIfEmpty().Max();
    }

    /// <summary>The nodes that acknowledged writes sent after this instant.</summary>
    public IReadOnlyList<int> Leaders(long after) => [.. Acknowledged.Where(w => w.Sent > after).Select(w => w.Node).Distinct()];

    /// <summary>Stops the writers, waits for the followers to catch up, and checks all results against the stored rows.</summary>
    public Task EveryRowIsEverywhereAsync(SandboxCluster cluster, double within = 60) => EveryRowIsEverywhereAsync(
        [.. SandboxCluster.Numbers.Select(SandboxCluster.AddressOf)], cluster.Client!.User, cluster.Client.Password, within);

    /// <summary>Runs the same check on any servers, with an account that exists on all of them.</summary>
    public async Task EveryRowIsEverywhereAsync(IReadOnlyList<string> hosts, string user, string password, double within = 60)
    {
        await StopAsync();
        HeldRows[] held = [];
        IOException? unreadable = null;
        _ = await Eventually.HoldsInTimeAsync(AreEqualAsync, within);
        Assert.True(unreadable is null, $"after {within} s: {unreadable?.Message}");
        var wrong = RowCheck.Violations(Writes, held);
        Assert.True(wrong.Count == 0, $"after {within} s: {string.Join("; ", wrong)}");

        async Task<bool> AreEqualAsync()
        {
            try
            {
                held = await Task.WhenAll(hosts.Select((host, i) => MysqlClient.HeldRowsAsync(i + 1, host, user, password)));
                unreadable = null;
                return held.All(h => h.Rows.SequenceEqual(held[0].Rows));
            }
            catch (IOException e)
            {
                unreadable = e; // a node that seemed healthy right after a thaw may still be fenced; it returns shortly
                return false;
            }
        }
    }

    /// <summary>How many of the acknowledged rows a node does not have. Writers must have stopped.</summary>
    public async Task<int> LostAsync(int node)
    {
        await using var connection = await _connect(node, 5);
        var there = (await Column.ReadAsync(
            connection, "SELECT id FROM t.probe", value => Convert.ToInt64(value, CultureInfo.InvariantCulture))).ToHashSet();
        return Acknowledged.Count(w => !there.Contains(w.Id));
    }

    protected override bool IsRefusal(Exception e) =>
        e is DbException && e.Data["Server Error Code"] is int code && Refusals.Contains(code);

    /// <summary>After any error, it gives up the row and tries another node.</summary>
    private Writer<DbConnection> ReconnectingWriter(int node)
    {
        var session = 0L;
        var servedBy = Unknown;
        return new() { Connect = ConnectAsync, Write = WriteAsync, Pause = PauseAsync, AfterFailure = MoveOnAsync };

        async Task<DbConnection> ConnectAsync()
        {
            var connection = await _connect(node, _timeout);
            session = NewSession();
            servedBy = _nodeOf is null ? node : Unknown;
            return connection;
        }

        // Behind a proxy, the node is asked for after the first insert, because no application would ask first.
        Task WriteAsync(DbConnection connection) =>
            InsertAsync(connection, servedBy, session, askNode: servedBy == Unknown ? () => AskNodeAsync(connection) : null);

        async Task<int> AskNodeAsync(DbConnection connection)
        {
            servedBy = await _nodeOf!(connection).WaitAsync(TimeSpan.FromSeconds(_timeout));
            return servedBy;
        }

        async Task MoveOnAsync(WriterFailure failure)
        {
            _errors.Enqueue($"node {node}: {failure.Error.GetType().Name} {failure.Error.Message}");

            // With a proxy, a pool reconnects to the same address at once, and waits there.
            var staysWithProxy = failure.WasConnected && _nodeOf is not null;
            if (!staysWithProxy)
            {
                node = Next(node);
                await Task.Delay(_retryDelay);
            }
        }
    }

    /// <summary>It moves to the next node if one refuses a write, or has no connection.</summary>
    private Writer<StandingConnections> StandingWriter(int node) => new()
    {
        Connect = () => Task.FromResult(new StandingConnections(_nodes, to => _connect(to, _timeout), NewSession)),
        Write = async connections =>
        {
            if (await TryInsertAsync(connections, node))
            {
                await PauseAsync();
                return;
            }

            node = Next(node);
            await Task.Delay(1);
        },
    };

    private async Task<bool> TryInsertAsync(StandingConnections connections, int node)
    {
        if (await connections.TakeAsync(node) is not var (connection, session))
        {
            return false;
        }

        try
        {
            await InsertAsync(connection, node, session);
            return true;
        }
        catch (Exception e) when (SqlClient.IsFailure(e))
        {
            if (!IsRefusal(e))
            {
                connections.Replace(node);
            }

            return false;
        }
    }

    private Task InsertAsync(DbConnection connection, int node, long session, Func<Task<int>>? askNode = null)
    {
        var write = NewWrite() with { Node = node, Session = session };
        var sql = string.Create(CultureInfo.InvariantCulture, $"INSERT INTO t.probe (id) VALUES ({write.Id})");
        return AttemptAsync(write, () => SqlClient.DoAsync(connection, sql, _timeout), askNode);
    }

    private Task PauseAsync()
    {
        var mean = TimeSpan.FromTicks(Interlocked.Read(ref _pauseTicks));
        return Task.Delay(mean * (_isScattered ? -Math.Log(1 - Random.Shared.NextDouble()) : 1));
    }

    private long NewSession() => Interlocked.Increment(ref _lastSession);

    private int Next(int node) => _nodes[(_nodes.ToList().IndexOf(node) + 1) % _nodes.Count];
}
