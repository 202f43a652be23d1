using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.Supervision;

namespace MySqlHa.Runtime;

/// <summary>
/// R24: switches a server between two flushes for a commit and one, and makes its data whole before each start. The note exists whenever
/// the synced redo log may lack a commit. Thread-safe.
/// </summary>
internal sealed class FlushSwitch(string dataDirectory, Func<ServerAccess> access) : IAsyncDisposable
{
    private const string Suspended = "the agent is changing the node's data or settings";

    private readonly ReplayNote _note = new(dataDirectory);
    private readonly SemaphoreSlim _turn = new(1);
    private MysqlSession? _session;
    private int _suspensions;

    public bool MayBeInForce => _note.Exists || _note.BlocksStart;

    /// <summary>Puts one flush in force on the running server, or ends it. Throws <see cref="InvalidOperationException"/>.</summary>
    /// <param name="obstacle">Why the node has to use two flushes; null: only the server's own state decides.</param>
    public async Task<OneFlushState> SetAsync(string? obstacle)
    {
        await _turn.WaitAsync();
        try
        {
            var isSuspended = Volatile.Read(ref _suspensions) > 0;
            if (isSuspended && !MayBeInForce)
            {
                return new OneFlushState(InForce: false, Suspended); // a server that is being cloned does not answer
            }

            return await SetInTurnAsync(isSuspended ? Suspended : obstacle);
        }
        finally
        {
            _ = _turn.Release();
        }
    }

    /// <summary>Runs work that a replay could not repeat, or that changes what a replay relies on.</summary>
    /// <param name="instead">Runs if the server does not return to two flushes, and gets the reason.</param>
    public async Task<T> WithTwoFlushesAsync<T>(Func<Task<T>> work, Func<string, Task<T>> instead)
    {
        _ = Interlocked.Increment(ref _suspensions);
        try
        {
            var failure = await TrySuspendAsync();
            return failure is null ? await work() : await instead(failure);
        }
        finally
        {
            _ = Interlocked.Decrement(ref _suspensions);
        }
    }

    /// <summary>
    /// Call it before any other server opens the data. Returns the number of replayed transactions; null: no replay was needed. Throws
    /// like <see cref="TailReplay.RunAsync"/>.
    /// </summary>
    public async Task<int?> RecoverAsync(MysqldOptions options, CancellationToken cancellation)
    {
        await _turn.WaitAsync(cancellation);
        try
        {
            await CloseSessionAsync();
            RequireUntouched();
            if (!_note.BlocksStart)
            {
                return null;
            }

            int? replayed = null;
            var isWhole = _note.TrySyncCache();
            if (!isWhole)
            {
                _note.SyncFiles(); // InnoDB must not get what the log could still lose
                replayed = await new TailReplay(options, cancellation).RunAsync();
            }

            // A normal start commits prepared transactions without their GTIDs, so a replay after it would repeat them.
            _note.Remove();
            return replayed;
        }
        finally
        {
            _ = _turn.Release();
        }
    }

    public async ValueTask DisposeAsync()
    {
        _note.Dispose();
        var isSwitching = _turn.CurrentCount == 0;
        if (!isSwitching)
        {
            await CloseSessionAsync();
        }
    }

    /// <summary>Returns why it failed; null: the server uses two flushes.</summary>
    private async Task<string?> TrySuspendAsync()
    {
        try
        {
            _ = await SetAsync(Suspended);
            return null;
        }
        catch (Exception e) when (e is InvalidOperationException or IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }

    /// <summary>It is never cancelled, so that no late step meets the next server. The end of this server breaks the connection.</summary>
    private async Task<OneFlushState> SetInTurnAsync(string? obstacle)
    {
        _session ??= new MysqlSession(access());
        var outcome = await Outcomes.RunAsync(_session, connection => SetAsync(connection, obstacle), CancellationToken.None);
        return outcome.OrThrow();
    }

    private async Task<OneFlushState> SetAsync(DbConnection connection, string? obstacle)
    {
        var server = await RedoSync.ReadAsync(connection);
        if ((obstacle ?? server.Obstacle) is { } why)
        {
            if (MayBeInForce || server.IsSkipped)
            {
                await connection.ExecuteAsync(RedoSync.Resume);
                _note.Remove();
            }

            return new OneFlushState(InForce: false, why);
        }

        if (!_note.IsHeld || !_note.Exists || !_note.BlocksStart)
        {
            _note.Write();
        }

        if (!server.IsSkipped)
        {
            await connection.ExecuteAsync(RedoSync.Skip);
        }

        return new OneFlushState(InForce: true, "");
    }

    /// <summary>A normal start stores all GTIDs of the log in InnoDB. After that, nothing tells which commits are missing.</summary>
    private void RequireUntouched()
    {
        if (_note.Exists && !_note.BlocksStart)
        {
            throw ReplayLog.Failed("auto.cnf was changed, so mysqld may have started without them");
        }
    }

    private async ValueTask CloseSessionAsync()
    {
        var session = Interlocked.Exchange(ref _session, null);
        if (session is not null)
        {
            await session.DisposeAsync();
        }
    }
}
