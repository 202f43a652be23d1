using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.ClusterHarness;

namespace MySqlHa.Tests.Clusters.Histories;

/// <summary>Clients that append to lists and read them, in transactions, and record their operations and results.</summary>
/// <param name="connect">Opens a connection to the leader or, if true, to a follower.</param>
/// <param name="sessions">The leader is behind a session proxy: clients wait for its answers, and also append with autocommit.</param>
internal sealed class ListClients(Func<bool, Task<DbConnection>> connect, int seed, bool sessions) : IAsyncDisposable
{
    public const string Serializable = "SERIALIZABLE";
    public const string RepeatableRead = "REPEATABLE READ";

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    /// <summary>Errors after which nothing is written: read-only, lock wait timeout, deadlock.</summary>
    private static readonly int[] Refusals = [1290, 1836, 1205, 1213];

    private readonly Dictionary<string, (ListPool Lists, ConcurrentQueue<ListTransaction> History)> _levels = new()
    {
        [Serializable] = (new ListPool(), []),
        [RepeatableRead] = (new ListPool(1_000_001), []),
    };

    private readonly CancellationTokenSource _stop = new();
    private readonly long _began = Stopwatch.GetTimestamp();
    private readonly List<Task> _clients = [];

    public IReadOnlyCollection<string> Levels => _levels.Keys;

    /// <summary>The errors that stated the outcome of a transaction.</summary>
    public ConcurrentQueue<string> Verdicts { get; } = [];

    public int Committed => _levels.Values.Sum(l => l.History.Count(t => t.Outcome == Outcome.Committed));

    public IReadOnlyList<ListTransaction> History(string level) => [.. _levels[level].History];

    public async Task StartAsync(bool followers)
    {
        await using (var connection = await connect(false))
        {
            await connection.ExecuteAsync("CREATE DATABASE lists");
            await connection.ExecuteAsync("CREATE TABLE lists.list (id BIGINT PRIMARY KEY, items MEDIUMTEXT NOT NULL)");
        }

        foreach (var (level, follower) in (IEnumerable<(string, bool)>)[
            .. Enumerable.Repeat((Serializable, false), 4), .. Enumerable.Repeat((RepeatableRead, false), 2),
            .. followers ? [(Serializable, true), (RepeatableRead, true)] : Array.Empty<(string, bool)>()])
        {
            var number = _clients.Count + 1;
            _clients.Add(Task.Run(() => RunClientAsync(number, level, follower)));
        }
    }

    /// <summary>Stops the clients and reads every list on the leader. Any value that is missing then is lost.</summary>
    public async Task EndAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_clients);
        await using var connection = await connect(false);
        foreach (var (lists, history) in _levels.Values)
        {
            foreach (var list in lists.All)
            {
                var began = Now;
                var read = ListStep.Reads(list, await ReadAsync(connection, list));
                history.Enqueue(new ListTransaction(0, Follower: false, began, Now, Outcome.Committed, [read]));
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_clients);
        _stop.Dispose();
    }

    private TimeSpan Timeout => TimeSpan.FromSeconds(sessions ? 20 : 5);

    private long Now => (long)Stopwatch.GetElapsedTime(_began).TotalMicroseconds;

    private async Task RunClientAsync(int client, string level, bool follower)
    {
        var random = new Random((seed * 100) + client);
        DbConnection? connection = null;
        while (!_stop.IsCancellationRequested)
        {
            try
            {
                connection ??= await OpenAsync(level, follower);
                if (!await TransactAsync(connection, client, level, follower, random))
                {
                    SqlClient.Abandon(connection);
                    connection = null;
                }
            }
            catch (Exception e) when (IsServerFailure(e))
            {
                connection = null; // it was not opened
            }

            await Task.Delay(Pause);
        }

        if (connection is not null)
        {
            SqlClient.Abandon(connection);
        }
    }

    private async Task<DbConnection> OpenAsync(string level, bool follower)
    {
        var connection = await connect(follower);
        var isolation = $"SET SESSION TRANSACTION ISOLATION LEVEL {(follower ? RepeatableRead : level)}";
        await connection.ExecuteAsync($"{isolation}; SET SESSION innodb_lock_wait_timeout = 2").WaitAsync(Timeout);
        return connection;
    }

    /// <summary>Returns false if the connection must not be reused.</summary>
    private async Task<bool> TransactAsync(DbConnection connection, int client, string level, bool follower, Random random)
    {
        var (lists, history) = _levels[level];
        var steps = ImmutableArray.CreateBuilder<ListStep>();
        var (began, outcome, staysUsable) = (Now, Outcome.RolledBack, false);
        var autocommit = sessions && !follower && random.Next(4) == 0;
        try
        {
            if (autocommit)
            {
                steps.Add(lists.Append(random));
            }
            else
            {
                await connection.ExecuteAsync(follower ? "START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY" : "START TRANSACTION")
                    .WaitAsync(Timeout);
            }

            for (var left = autocommit ? 0 : 1 + random.Next(4); left > 0; left--)
            {
                if (!follower && random.Next(2) == 0)
                {
                    var append = lists.Append(random);
                    steps.Add(append);
                    await connection.ExecuteAsync(ListTable.Insert(append)).WaitAsync(Timeout);
                }
                else
                {
                    var list = lists.Any(random);
                    steps.Add(ListStep.Reads(list, await ReadAsync(connection, list)));
                }
            }

            outcome = Outcome.Unknown;
            await connection.ExecuteAsync(autocommit ? ListTable.Insert(steps[0]) : "COMMIT").WaitAsync(Timeout);
            outcome = Outcome.Committed;
        }
        catch (DbException e) when (Refusals.Contains(MysqlDriver.ErrorNumber(e)))
        {
            // No ROLLBACK follows 1213, so the next transaction would commit anything that is left of this one.
            (outcome, staysUsable) = (Outcome.RolledBack, sessions && MysqlDriver.ErrorNumber(e) == 1213);
            Verdicts.Enqueue(e.Message);
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == 1180 && e.Message.Contains("was committed", StringComparison.Ordinal))
        {
            outcome = Outcome.Committed;
            Verdicts.Enqueue(e.Message);
        }
        catch (Exception e) when (IsServerFailure(e))
        {
            // Keep the outcome: it is unknown if the commit got no reply.
        }

        history.Enqueue(new ListTransaction(client, follower, began, Now, outcome, steps.ToImmutable()));
        return outcome == Outcome.Committed || staysUsable;
    }

    private Task<ImmutableArray<long>> ReadAsync(DbConnection connection, long list) =>
        ListTable.ReadAsync(connection, list).WaitAsync(Timeout);

    private static bool IsServerFailure(Exception e) =>
        e is DbException or TimeoutException or IOException or InvalidOperationException or NullReferenceException
            or System.Net.Sockets.SocketException;
}
