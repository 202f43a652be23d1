using System.Collections.Concurrent;
using System.Data.Common;
using System.Diagnostics;
using System.Globalization;
using System.Net.Security;
using System.Net.Sockets;
using MySqlHa.Connections;

namespace MySqlHa.Cli;

/// <summary>
/// The clients of a drill. Each has one ordinary connection and inserts one row after the other into the drill's own table. After an error,
/// or a second without an answer, it tries the next node. No id is ever sent twice.
/// </summary>
public class DrillClients(
    IReadOnlyList<(string Host, int Port)> nodes, string user, string password, RemoteCertificateValidationCallback? trust = null)
    : IAsyncDisposable
{
    public const string Schema = "mysqlha_drill";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    // For the work before and after the drill.
    private static readonly TimeSpan LongTimeout = TimeSpan.FromSeconds(10);

    // The pause between two writes of one client, so that the drill is no load test.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(4);

    private readonly ConcurrentQueue<(long Id, long At, int Client)> _acknowledged = [];
    private readonly CancellationTokenSource _stop = new();
    private Task[] _clients = [];
    private long _lastId;
    private int _leader;
    private bool _ownsSchema;

    public virtual int Count => 4;

    /// <summary>The number of rows whose commit was acknowledged to a client.</summary>
    public int Acknowledged => _acknowledged.Count;

    private protected IReadOnlyList<(string Host, int Port)> Nodes => nodes;

    private protected bool IsStopped => _stop.IsCancellationRequested;

    /// <summary>
    /// Creates the table on the leader. Throws <see cref="DrillClientsException"/> if the account cannot log in or lacks rights, or if the
    /// schema's name is taken by something else.
    /// </summary>
    public virtual async Task PrepareAsync((string Host, int Port) leader)
    {
        _leader = Math.Max(0, nodes.ToList().IndexOf(leader));
        try
        {
            await using var connection = await ConnectAsync(leader, LongTimeout);
            var foreign = await AskAsync(
                connection,
                $"SELECT COUNT(*) FROM information_schema.tables WHERE table_schema = '{Schema}' "
                + "AND table_name <> 'probe'");
            if (foreign[0] > 0)
            {
                throw new DrillClientsException(
                    $"the schema {Schema} exists already and contains more than a drill's table, "
                    + "so it is left alone; "
                    + "move the other tables to another schema");
            }

            _ownsSchema = true;
            await DoAsync(connection, $"CREATE DATABASE IF NOT EXISTS {Schema}", LongTimeout);
            await DoAsync(connection, $"DROP TABLE IF EXISTS {Schema}.probe", LongTimeout);
            // There is no unique key on the id, so that a duplicate insert can be seen.
            const string Columns = "n BIGINT AUTO_INCREMENT PRIMARY KEY, id BIGINT NOT NULL";
            await DoAsync(connection, $"CREATE TABLE {Schema}.probe ({Columns})", LongTimeout);
            await DoAsync(connection, $"INSERT INTO {Schema}.probe (id) VALUES (0)", LongTimeout);
            _ = await AskAsync(connection, $"SELECT COUNT(*) FROM {Schema}.probe");
        }
        catch (Exception e) when (IsDriverError(e))
        {
            throw new DrillClientsException(Describe(e));
        }
    }

    /// <summary>Starts the clients, which write until they are stopped.</summary>
    public void Start()
    {
        var numbers = Enumerable.Range(0, Count);
        _clients = [.. numbers.Select(client => Task.Run(() => WriteAsync(client)))];
    }

    public virtual async Task StopAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_clients);
    }

    /// <summary>How many rows were acknowledged since an instant of <see cref="Stopwatch"/>.</summary>
    public int AcknowledgedSince(long instant) => _acknowledged.Count(a => a.At > instant);

    /// <summary>
    /// The longest time without an acknowledged write of any client, ending after the instant. Valid once the clients are stopped.
    /// </summary>
    public TimeSpan LongestGap(long after) => Gap(_acknowledged.Select(a => a.At), after);

    /// <summary>The same for the client that waited longest.</summary>
    public TimeSpan LongestWait(long after)
    {
        return Enumerable.Range(0, Count).Max(client => Gap(InstantsOf(client), after));

        IEnumerable<long> InstantsOf(int client) =>
            _acknowledged.Where(a => a.Client == client).Select(a => a.At);
    }

    /// <summary>
    /// How many acknowledged rows this node lacks, and how many it has twice. Throws <see cref="DrillClientsException"/> if it does not
    /// answer.
    /// </summary>
    public async Task<(int Lost, int Twice)> ReadBackAsync((string Host, int Port) node)
    {
        var held = await ReadIdsAsync(node);
        var there = held.ToHashSet();
        return (_acknowledged.Count(a => !there.Contains(a.Id)), held.Count - there.Count);
    }

    /// <summary>Removes the schema if it is the drill's own; false: no node accepted that.</summary>
    public async Task<bool> RemoveAsync()
    {
        if (!_ownsSchema)
        {
            return true;
        }

        foreach (var node in nodes)
        {
            try
            {
                await using var connection = await ConnectAsync(node, LongTimeout);
                await DoAsync(connection, $"DROP DATABASE IF EXISTS {Schema}", LongTimeout);
                return true;
            }
            catch (Exception e) when (IsDriverError(e))
            {
                // A follower refuses; the leader is among the others.
            }
        }

        return false;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _stop.Dispose();
        GC.SuppressFinalize(this);
    }

    private protected long NextId() => Interlocked.Increment(ref _lastId);

    private protected void Acknowledge(long id, int client) =>
        _acknowledged.Enqueue((id, Stopwatch.GetTimestamp(), client));

    private protected async Task<List<long>> ReadIdsAsync((string Host, int Port) node)
    {
        try
        {
            await using var connection = await ConnectAsync(node, LongTimeout);
            return await AskAsync(connection, $"SELECT id FROM {Schema}.probe");
        }
        catch (Exception e) when (IsDriverError(e))
        {
            throw new DrillClientsException(
                $"the rows cannot be read back on {node.Host}: {Describe(e)}");
        }
    }

    private static TimeSpan Gap(IEnumerable<long> instants, long after)
    {
        var times = instants.Order().ToList();
        var pairs = times.Zip(times.Skip(1)).Where(pair => pair.Second >= after);
        var gaps = pairs.Select(pair => Stopwatch.GetElapsedTime(pair.First, pair.Second));
        return gaps.DefaultIfEmpty().Max();
    }

    private protected virtual async Task WriteAsync(int client)
    {
        var node = _leader;
        DbConnection? connection = null;
        while (!IsStopped)
        {
            try
            {
                connection ??= await ConnectAsync(nodes[node], Timeout);
                var id = NextId();
                var insert = string.Create(
                    CultureInfo.InvariantCulture, $"INSERT INTO {Schema}.probe (id) VALUES ({id})");
                await DoAsync(connection, insert, Timeout);
                Acknowledge(id, client);
            }
            catch (Exception e) when (IsDriverError(e))
            {
                // Whatever the error is, the row is not acknowledged, and another node may accept it.
                Abandon(connection);
                connection = null;
                node = (node + 1) % nodes.Count;
            }

            await Task.Delay(Pause);
        }

        Abandon(connection);
    }

    private protected async Task<DbConnection> ConnectAsync(
        (string Host, int Port) node, TimeSpan timeout)
    {
        var connection = MysqlDriver.Remote(node.Host, node.Port, user, password, trust);
        var opening = MysqlDriver.OpenAsync(connection);
        try
        {
            await opening.WaitAsync(timeout);
            return connection;
        }
        catch
        {
            Abandon(connection, opening);
            throw;
        }
    }

    // On a thread of its own: a driver's asynchronous call may block.
    private static Task DoAsync(DbConnection connection, string sql, TimeSpan timeout) =>
        Task.Run(() => connection.ExecuteAsync(sql)).WaitAsync(timeout);

    private static async Task<List<long>> AskAsync(DbConnection connection, string sql)
    {
        var rows = await Task.Run(async () =>
        {
            await using var command = connection.CreateCommand();
            command.CommandText = sql;
            await using var reader = await command.ExecuteReaderAsync();
            var values = new List<long>();
            while (await reader.ReadAsync())
            {
                values.Add(Convert.ToInt64(reader.GetValue(0), CultureInfo.InvariantCulture));
            }

            return values;
        }).WaitAsync(LongTimeout);
        return rows;
    }

    /// <summary>Closes the connection as soon as possible, without waiting.</summary>
    private protected static void Abandon(DbConnection? connection, Task? busy = null) =>
        _ = Task.Run(() => CloseAfterAsync(connection, busy));

    private static async Task CloseAfterAsync(DbConnection? connection, Task? busy)
    {
        try
        {
            if (busy is not null)
            {
                await busy;
            }
        }
        catch (Exception e) when (IsDriverError(e))
        {
            // The caller has already handled the failure.
        }

        try
        {
            connection?.Dispose();
        }
        catch (Exception e) when (IsDriverError(e))
        {
            // No caller is left to report this to.
        }
    }

    // Drivers throw these when the server dies; one driver throws NullReferenceException.
    private protected static bool IsDriverError(Exception e) =>
        e is DbException or TimeoutException or IOException or InvalidOperationException
            or NullReferenceException or SocketException;

    private string Describe(Exception e)
    {
        if (e is not DbException error)
        {
            return $"mysqld does not answer: {e.Message}";
        }

        var number = MysqlDriver.ErrorNumber(error);
        return number switch
        {
            1044 or 1142 or 1227 =>
                $"the account '{user}' lacks privileges for a drill ({number}: {error.Message}): "
                + $"GRANT CREATE, DROP, INSERT, SELECT ON {Schema}.* TO '{user}'@'%'",
            1045 => $"the account '{user}' cannot log in: {error.Message}",
            _ => $"mysqld refuses a statement on the drill's table: {error.Message}",
        };
    }
}
