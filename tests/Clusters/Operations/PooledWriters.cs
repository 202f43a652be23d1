using System.Data.Common;
using MySqlHa.Tests.Fixtures.ClusterHarness;
using MySqlHa.Tests.Fixtures.Standbys;

namespace MySqlHa.Tests.Clusters.Operations;

/// <summary>
/// One writer for each port. Like a pool, it keeps its connection until that breaks, whatever errors it gets. A new connection goes to
/// the region that the application's name points to.
/// </summary>
internal sealed class PooledWriters : WriterGroup
{
    public static readonly int[] Ports = [ClusterNode.LeaderPort, ClusterNode.SessionPort];

    private static readonly TimeSpan Every = TimeSpan.FromMilliseconds(200);

    private readonly SemaphoreSlim[] _turns = [.. Ports.Select(_ => new SemaphoreSlim(1))];
    private readonly Func<Region> _named;
    private volatile int _restarts;

    public PooledWriters(Func<Region> named)
    {
        _named = named;
        StartWriters(Ports.Length, WriterOf);
    }

    /// <summary>The ports on which no entry was acknowledged that began after this moment.</summary>
    public List<int> IdleSince(DateTimeOffset moment) => [.. Ports.Where((_, writer) =>
        !Acknowledged.Any(entry => entry.Writer == writer && entry.SentAt > moment))];

    /// <summary>Closes all connections, as a restart of the application does.</summary>
    public void Restart() => _restarts++;

    /// <summary>Runs work while nobody writes. It gets the attempts since the last pause.</summary>
    public async Task PauseAsync(Func<List<Write>, Task> work)
    {
        await Task.WhenAll(_turns.Select(turn => turn.WaitAsync()));
        try
        {
            await work(TakeWrites());
        }
        finally
        {
            Array.ForEach(_turns, turn => turn.Release());
        }
    }

    private Writer<DbConnection> WriterOf(int writer)
    {
        var turn = writer;
        var restartsAtConnect = 0;
        return new()
        {
            Connect = ConnectAsync,
            KeepsConnection = () => restartsAtConnect == _restarts,
            Write = connection => WriteOnceAsync(connection, writer),
            Pause = () => Task.Delay(Every),
            AfterFailure = _ => Task.Delay(Every),
        };

        Task<DbConnection> ConnectAsync()
        {
            restartsAtConnect = _restarts;
            var region = _named();
            return region.ConnectAsync(region.Nodes[turn++ % region.Nodes.Count], Ports[writer], Year.Writer);
        }
    }

    private async Task WriteOnceAsync(DbConnection connection, int writer)
    {
        await _turns[writer].WaitAsync();
        try
        {
            var write = NewWrite(writer);
            var sql = $"INSERT app.entries VALUES ({write.Id}, {writer})";
            await AttemptAsync(write, () => SqlClient.DoAsync(connection, sql, within: 120));
        }
        catch (DbException e) when (IsRefusal(e))
        {
            // A pool keeps this connection.
        }
        finally
        {
            _ = _turns[writer].Release();
        }
    }
}
