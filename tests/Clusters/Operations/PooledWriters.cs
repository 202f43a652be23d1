using System.Collections.Concurrent;
using System.Data.Common;
using MySqlHa.Connections;
using MySqlHa.Tests.Fixtures.Acceptance;
using MySqlHa.Tests.Fixtures.Standbys;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>
/// One writer for each port. Like a pool, it keeps its connection until that breaks, whatever errors it gets. A new connection goes to
/// the region that the application's name points to.
/// </summary>
internal sealed class PooledWriters : WriterGroup
{
    public static readonly int[] Ports = [Region.LeaderPort, 6450];

    private static readonly TimeSpan Every = TimeSpan.FromMilliseconds(200);

    private readonly ConcurrentQueue<EntryAttempt> _attempts = new();
    private readonly SemaphoreSlim[] _turns = [.. Ports.Select(_ => new SemaphoreSlim(1))];
    private readonly Func<Region> _named;
    private long _lastId;
    private volatile int _restarts;

    public PooledWriters(Func<Region> named)
    {
        _named = named;
        StartWriters(Ports.Length, WriteAsync);
    }

    /// <summary>The ports on which no entry was acknowledged that began after this moment.</summary>
    public List<int> IdleSince(DateTimeOffset moment) => [.. Ports.Where((_, writer) =>
        !_attempts.Any(entry => entry.Writer == writer && entry.Begun > moment && entry.Outcome == EntryOutcome.Acknowledged))];

    /// <summary>Closes all connections, as a restart of the application does.</summary>
    public void Restart() => _restarts++;

    /// <summary>Runs work while nobody writes. It gets the attempts since the last pause.</summary>
    public async Task PauseAsync(Func<List<EntryAttempt>, Task> work)
    {
        await Task.WhenAll(_turns.Select(turn => turn.WaitAsync()));
        try
        {
            List<EntryAttempt> attempts = [.. _attempts];
            _attempts.Clear();
            await work(attempts);
        }
        finally
        {
            Array.ForEach(_turns, turn => turn.Release());
        }
    }

    private async Task WriteAsync(int writer)
    {
        for (var turn = writer; !IsStopped; turn++)
        {
            var restarts = _restarts;
            if (await TryConnectAsync(writer, turn) is not { } connection)
            {
                await Task.Delay(Every);
                continue;
            }

            var isOpen = true;
            while (isOpen && restarts == _restarts && !IsStopped)
            {
                isOpen = await WriteOnceAsync(connection, writer);
                await Task.Delay(Every);
            }

            SandboxCluster.Abandon(connection);
        }
    }

    private async Task<DbConnection?> TryConnectAsync(int writer, int turn)
    {
        var region = _named();
        try
        {
            return await region.ConnectAsync(region.Nodes[turn % region.Nodes.Count], Ports[writer], Year.Writer);
        }
        catch (Exception e) when (Region.IsFailure(e))
        {
            return null;
        }
    }

    /// <summary>Returns whether the connection is still open.</summary>
    private async Task<bool> WriteOnceAsync(DbConnection connection, int writer)
    {
        await _turns[writer].WaitAsync();
        var id = Interlocked.Increment(ref _lastId);
        var begun = DateTimeOffset.UtcNow;
        var outcome = EntryOutcome.Unknown;
        try
        {
            _ = await SandboxCluster.DoAsync(connection, $"INSERT app.entries VALUES ({id}, {writer})", within: 120);
            outcome = EntryOutcome.Acknowledged;
        }
        catch (DbException e) when (MysqlDriver.ErrorNumber(e) == Region.ReadOnlyError)
        {
            outcome = EntryOutcome.Refused;
        }
        catch (Exception e) when (Region.IsFailure(e) || e is InvalidOperationException)
        {
            outcome = EntryOutcome.Unknown;
        }
        finally
        {
            _attempts.Enqueue(new EntryAttempt(id, writer, begun, DateTimeOffset.UtcNow, outcome));
            _ = _turns[writer].Release();
        }

        return outcome != EntryOutcome.Unknown;
    }
}
