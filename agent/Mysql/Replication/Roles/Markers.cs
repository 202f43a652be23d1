using System.Data.Common;
using System.Diagnostics;
using MySqlHa.Administration;
using MySqlHa.Connections;

namespace MySqlHa.Replication;

/// <summary>
/// The leader's markers: small commits, each on a connection of its own, so that a waiting one delays no other. At most
/// <see cref="MaxInFlight"/> at a time; beyond that one per second, because the next one may complete all others.
/// </summary>
internal sealed class Markers(ServerAccess access, ChangeReaders readers) : IAsyncDisposable
{
    private const int MaxInFlight = 16;
    private const int Slots = 1024;
    private readonly Lock _gate = new();
    private readonly Stack<MysqlSession> _idle = new();
    private int _underWay;
    private int _slot;
    private long _last;
    private long _unlocked; // the epoch whose first marker has ended global read locks

    /// <summary>
    /// Opens the connection for the first marker. If clients use all other connections, the one that MySQL reserves for administrators has
    /// to stay free for a follower, without which no marker is ever acknowledged.
    /// </summary>
    public async Task ReadyAsync(CancellationToken cancellation)
    {
        var session = new MysqlSession(access);
        _ = await Outcomes.RunAsync(session, connection => connection.RowAsync("SELECT 1 AS one"), cancellation);
        lock (_gate)
        {
            _idle.Push(session);
        }
    }

    public async Task<Outcome<MarkerCommitted>> WriteAsync(long epoch, CancellationToken cancellation)
    {
        MysqlSession session;
        int slot;
        lock (_gate)
        {
            var isFull = _underWay >= MaxInFlight;
            if (isFull && Stopwatch.GetElapsedTime(_last) < TimeSpan.FromSeconds(1))
            {
                var sentence = $"{_underWay} markers still wait for their acknowledgements.";
                return new Outcome<MarkerCommitted>.Refused(new(RefusalReason.Busy, sentence));
            }

            session = _idle.TryPop(out var idle) ? idle : new MysqlSession(access);
            // No row that another marker has locked: there are far more rows than connections.
            _slot = (_slot + 1) % Slots;
            slot = _slot;
            _underWay++;
            _last = Stopwatch.GetTimestamp();
        }

        var outcome = await Outcomes.RunAsync(session, connection => CommitAsync(connection, slot, epoch), cancellation);
        lock (_gate)
        {
            _underWay--;
            if (_idle.Count < MaxInFlight)
            {
                _idle.Push(session);
            }
        }

        return outcome;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var session in _idle)
        {
            await session.DisposeAsync();
        }
    }

    private async Task<MarkerCommitted> CommitAsync(DbConnection connection, int slot, long epoch)
    {
        var started = Stopwatch.GetTimestamp();
        var epochBefore = Interlocked.Exchange(ref _unlocked, epoch);
        if (epochBefore != epoch)
        {
            // A session from when this server was a follower, such as a backup, may hold a global read lock that blocks every commit. It is
            // ended here and not during the promotion, because clients wait for that.
            _ = await Kills.AllAsync(connection, Statements.GlobalReadLocks);
            // A reader from that time may be attached before any member is, and must not acknowledge the marker.
            _ = await readers.EndAsync(connection);
        }

        // Read before and after the commit: it had at least the smaller number of acknowledgements.
        var before = await RequiredAsync(connection);
        await connection.ExecuteAsync(Statements.Marker(slot, epoch));
        var after = await RequiredAsync(connection);
        var acknowledgements = Math.Min(before, after);
        return new MarkerCommitted(epoch, acknowledgements, Stopwatch.GetElapsedTime(started));
    }

    private static async Task<int> RequiredAsync(DbConnection connection)
    {
        var row = await connection.RowAsync(Statements.SemiSync);
        var isActive = row.Flag("source_enabled") && row.Flag("source_status");
        return isActive ? (int)row.Number("wait_count") : 0;
    }
}
