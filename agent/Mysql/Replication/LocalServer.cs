using System.Collections.Immutable;
using System.Data.Common;
using MySqlHa.Administration;
using MySqlHa.Connections;
using MySqlHa.Model;
using static MySqlHa.Connections.Outcomes;

namespace MySqlHa.Replication;

/// <summary>
/// The agent's connections to its own mysqld, and the operations that change the server's role. Effects use one connection that holds the
/// effects lock. A new agent kills the holder of the lock, so late statements of an old agent find the lock gone. Status queries,
/// demotions and markers have their own connections and never wait for an effect that hangs. Every effect may be repeated. A cancelled call
/// returns <see cref="Outcome{T}.Unknown"/> at once, and leaves its connection to the server.
/// </summary>
public sealed partial class LocalServer : IAsyncDisposable
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromMilliseconds(100);
    private readonly ServerAccess _access;
    private readonly MysqlSession _effects;
    private readonly MysqlSession _demotion;
    private readonly MysqlSession _slow;
    private readonly MysqlSession _settings;
    private readonly MysqlSession _clients;
    private readonly MysqlSession _busy;
    private readonly MysqlSession _inspections;
    private readonly MysqlSession _readers;
    private readonly PreparedBranches _branches = new();
    private readonly MysqlSession _errant;
    private readonly SemaphoreSlim _writing = new(1);
    private readonly Probe _probe;
    private readonly Markers _markers;
    private readonly Cloning _cloning;
    private readonly AccountReconciler _accounts;
    private readonly EffectsLock _lock = new();
    private readonly ReadLockLimit _readLocks = new();
    private volatile bool _demotionHangs;

    public LocalServer(ServerAccess access)
    {
        _access = access;
        _effects = new MysqlSession(access) { OnOpen = _lock.RetakeAsync };
        _demotion = new MysqlSession(access);
        _slow = new MysqlSession(access);
        _settings = new MysqlSession(access);
        _clients = new MysqlSession(access);
        _busy = new MysqlSession(access);
        _inspections = new MysqlSession(access);
        _readers = new MysqlSession(access);
        _errant = new MysqlSession(access);
        _probe = new Probe(access);
        var readers = new ChangeReaders();
        _markers = new Markers(access, readers);
        _cloning = new Cloning(access, _effects);
        _accounts = new AccountReconciler(access, readers);
        AccountGate = new AccountGate(access);
    }

    /// <summary>MySQL waits for each client's thread in turn, which takes long on a busy machine.</summary>
    public bool IsDisconnectingClients => _effects.LastSql == "SET GLOBAL offline_mode";

    /// <summary>
    /// Takes the effects lock, killing the connection that holds it, and opens the connections that must be ready at once. Call it once
    /// after mysqld was started or adopted, before its state is read. If it fails, because an adopted server does not answer yet, the first
    /// effect that reaches the server takes the lock.
    /// </summary>
    public Task<Outcome<Nothing>> TakeLockAsync(CancellationToken cancellation)
    {
        _lock.Claim();
        return RunAsync(_effects, async connection =>
        {
            await _lock.TakeAsync(connection, fromAnyone: true);
            _demotionHangs = false;
            _ = await _demotion.UseAsync(own => own.RowAsync("SELECT 1 AS one"), cancellation);
            _ = await _readers.UseAsync(own => own.RowAsync("SELECT 1 AS one"), cancellation);
            await _markers.ReadyAsync(cancellation);
            return default(Nothing);
        }, cancellation);
    }

    /// <summary>Queries the server's status, on a connection of its own.</summary>
    public Task<ProbeOutcome> ProbeAsync(CancellationToken cancellation) =>
        _probe.RunAsync(cancellation);

    /// <summary>
    /// R1: stops receiving, then returns everything that the server holds. The caller makes the promise durable before it sends it. A
    /// server that led is killed before it promises.
    /// </summary>
    public Task<Outcome<GtidSet>> PromiseAsync(CancellationToken cancellation) =>
        RunAsync(_effects, Receiving.PromiseAsync, cancellation);

    /// <summary>R5, R6: receives from the given source, and keeps every transaction that was received before.</summary>
    public Task<Outcome<Following>> FollowAsync(FollowOrder order, CancellationToken cancellation) =>
        RunAsync(_effects, connection =>
        {
            RequireNoHangingDemotion();
            return Receiving.FollowAsync(connection, order);
        }, cancellation);

    /// <summary>Returns when the set is applied: true. False: the time is over.</summary>
    public Task<Outcome<bool>> AwaitAppliedAsync(GtidSet set, TimeSpan most, CancellationToken cancellation) =>
        RunAsync(_effects, async connection =>
        {
            var waited = await connection.RowAsync(Statements.WaitFor(set, most));
            return !waited.Flag("late");
        }, cancellation);

    /// <summary>
    /// R2: makes the server writable, after everything received is applied and W is set. Ordinary clients are not let in yet.
    /// </summary>
    public Task<Outcome<Promoted>> PromoteAsync(PromoteOrder order, CancellationToken cancellation) =>
        RunAsync(_effects, connection =>
        {
            RequireNoHangingDemotion();

            // A failure to close the log, as by a client's lock, stops no promotion: KeepReadersOutAsync repeats the work.
            return Leading.PromoteAsync(connection, order, () => GuardLogAsync(LeaderLog.CloseAsync, cancellation));
        }, cancellation);

    /// <summary>
    /// R6: deletes a relay log that cannot be read. The caller records first that the acknowledgement history is in doubt.
    /// </summary>
    public Task<Outcome<Nothing>> DropRelayLogAsync(CancellationToken cancellation) =>
        RunAsync(_effects, Receiving.DropRelayLogAsync, cancellation);

    /// <summary>
    /// On a leader: removes its former source. Refused while received transactions are not applied, and while the receiver is still
    /// stopping: a receiver that tries to connect takes its time, and a waiting commit may need a marker meanwhile.
    /// </summary>
    public async Task<Outcome<Nothing>> ForgetSourceAsync(CancellationToken cancellation)
    {
        using var soon = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        // The server continues the statement by itself, and a later call finds the receiver off.
        await using var aside = new MysqlSession(_access);
        var stopped = await RunAsync(aside, async connection =>
        {
            // The short timeout is only for a receiver that runs: on a busy machine the login alone takes longer.
            var receiver = await connection.QueryAsync(Statements.Receiver);
            if (Receiving.Runs(receiver))
            {
                soon.CancelAfter(StopTimeout);
                await connection.ExecuteAsync(Statements.StopReceiver);
            }

            return default(Nothing);
        }, soon.Token);
        if (stopped is Outcome<Nothing>.Done)
        {
            return await RunAsync(_effects, Leading.ForgetSourceAsync, cancellation);
        }

        if (stopped is Outcome<Nothing>.Unknown && !cancellation.IsCancellationRequested)
        {
            var refusal = new ServerRefusal(RefusalReason.Busy, "The receiver is still stopping.");
            return new Outcome<Nothing>.Refused(refusal);
        }

        return stopped;
    }

    /// <summary>Starts the applier after it ended. It may end again at once.</summary>
    public Task<Outcome<Nothing>> StartApplierAsync(CancellationToken cancellation) =>
        ExecuteAsync(_effects, Statements.StartApplier, cancellation);

    /// <summary>
    /// Returns the sessions that the applier waits for, and ends them on request. It uses a connection of its own, because an effect may
    /// wait for the applier.
    /// </summary>
    public Task<Outcome<LockHolders>> FreeApplierAsync(bool ends, LoggedBranches logged, CancellationToken cancellation) => ends
        ? RunAsync(_clients, connection => LockHolders.EndAsync(connection, logged), cancellation)
        : RunAsync(_clients, LockHolders.OfApplierAsync, cancellation);

    /// <summary>
    /// On a leader whose semi-synchronous replication is off: switches it off and on again. No commit waits there, so this confirms none.
    /// </summary>
    public Task<Outcome<Nothing>> RearmAsync(int count, CancellationToken cancellation) =>
        RunAsync(_effects, connection =>
        {
            RequireNoHangingDemotion();
            return Leading.RearmAsync(connection, count);
        }, cancellation);

    /// <summary>Delays each group of commits before it is synced.</summary>
    public Task<Outcome<Nothing>> DelayCommitsAsync(int microseconds, CancellationToken cancellation) =>
        OnOwnConnectionAsync(Statements.DelayCommits(microseconds), cancellation);

    public Task<Outcome<Nothing>> RotateLogsAsync(CancellationToken cancellation) =>
        OnOwnConnectionAsync(Statements.RotateLogs, cancellation);

    /// <summary>Lets ordinary clients in, right after the caller has confirmed once more that this is allowed.</summary>
    public Task<Outcome<Nothing>> OpenToClientsAsync(Func<bool> stillAllowed, CancellationToken cancellation) =>
        RunAsync(_effects, connection => Leading.OpenToClientsAsync(connection, stillAllowed), cancellation);

    /// <summary>
    /// Enables the scheduled events that ran on the previous leader, and returns how many. Each is a commit that waits for its
    /// acknowledgement.
    /// </summary>
    public Task<Outcome<int>> EnableEventsAsync(CancellationToken cancellation) =>
        RunAsync(_slow, connection => Leading.EnableEventsAsync(connection, EventReconciler), cancellation);

    /// <summary>R12: commits a marker. Returns when it was acknowledged; several may be under way.</summary>
    public Task<Outcome<MarkerCommitted>> MarkerAsync(long epoch, CancellationToken cancellation) =>
        _markers.WriteAsync(epoch, cancellation);

    /// <summary>
    /// R8: makes the server read-only; clients can still read. It is done only when the SET has returned. After the deadline the result is
    /// <see cref="Outcome{T}.Unknown"/>, and mysqld must be killed, because a client may still get its OK.
    /// </summary>
    /// <param name="timeout">How long clients' statements may delay it before they are ended.</param>
    public async Task<Outcome<Demoted>> DemoteAsync(TimeSpan deadline, TimeSpan timeout, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(deadline);
        // This does not use the effects connection: if a new agent took the lock, it would kill a SET that hangs, and so make the server
        // writable again.
        var demoting = RunAsync(
            _demotion, connection => DemoteAloneAsync(connection, limit.Token), limit.Token);
        var hasEnded = await demoting.EndsWithinAsync(timeout, CancellationToken.None);
        ImmutableArray<ServerSession> ended = [];
        if (!hasEnded)
        {
            ended = await EndWritersAsync(until: demoting, limit.Token);
        }

        var outcome = await demoting;
        _demotionHangs |= outcome is Outcome<Demoted>.Unknown;
        return outcome is Outcome<Demoted>.Done done
            ? new Outcome<Demoted>.Done(done.Value with { Ended = ended })
            : outcome;
    }

    private async Task<ImmutableArray<ServerSession>> EndWritersAsync(Task until, CancellationToken cancellation)
    {
        var ending = await RunAsync(
            _clients, connection => ServerSession.EndWritersAsync(connection, until), cancellation);
        return ending is Outcome<ImmutableArray<ServerSession>>.Done done ? done.Value : [];
    }

    /// <summary>Waits for errant transactions that are being committed, and prevents further ones.</summary>
    private async Task<Demoted> DemoteAloneAsync(DbConnection connection, CancellationToken cancellation)
    {
        await _writing.WaitAsync(cancellation);
        try
        {
            return await Leading.DemoteAsync(connection);
        }
        finally
        {
            _ = _writing.Release();
        }
    }

    /// <summary>R5: sets which members may replicate from this writable server. Nothing is written to the binary log.</summary>
    public Task<Outcome<Nothing>> SetAccessAsync(
        IReadOnlyList<MysqlAccount> letIn, IReadOnlyList<string> lockedOut, CancellationToken cancellation) =>
        RunAsync(_effects, connection => Leading.SetAccessAsync(connection, letIn, lockedOut), cancellation);

    /// <summary>
    /// Replaces this server's data by a clone of the donor's. mysqld ends afterwards and does not start again: the caller waits for its
    /// exit, removes the server_uuid from the data directory, and starts it. After a failure the
    /// server is read-only again, and its old data may be gone; so the directory is marked as incomplete before.
    /// </summary>
    public Task<Outcome<Nothing>> CloneAsync(CloneOrder order, IProgress<CloneProgress> progress, CancellationToken cancellation) =>
        _cloning.RunAsync(order, progress, cancellation);

    /// <summary>Whether a failed clone has deleted old data.</summary>
    public bool CloneDroppedData => _cloning.DroppedData;

    /// <summary>R16: commits errant transactions of another server under their own GTIDs.</summary>
    /// <param name="asLeader">
    /// Only while this server is writable, each with its acknowledgements. Otherwise only while it is read-only.
    /// </param>
    public Task<Outcome<Nothing>> ImportAsync(IEnumerable<ErrantTransaction> errant, bool asLeader, CancellationToken cancellation) =>
        RunAsync(_errant, connection => Errant.ImportAsync(connection, errant, asLeader, _writing), cancellation);

    /// <summary>
    /// R16: if the applier stopped at the end of an XA transaction that ended the same way here, it continues. False: it ended differently.
    /// </summary>
    public Task<Outcome<bool>> PassKnownEndAsync(Func<string, bool?> endOf, bool force, CancellationToken cancellation) =>
        RunAsync(_errant, connection => Errant.PassKnownEndAsync(connection, endOf, force), cancellation);

    /// <summary>R21: starts the link's channel, unless a demotion has begun.</summary>
    public async Task StartLinkAsync(string statements, CancellationToken cancellation)
    {
        await using var aside = new MysqlSession(_access);
        _ = await aside.UseAsync(StartAsync, cancellation);

        Task<Nothing> StartAsync(DbConnection connection) =>
            LinkChannel.StartAsync(connection, statements, _writing, cancellation);
    }

    public async ValueTask DisposeAsync()
    {
        IAsyncDisposable[] parts =
        [
            AccountGate, _effects, _demotion, _slow, _settings, _clients, _busy, _errant,
            _probe, _markers, _cloning, _accounts, _inspections, _readers,
        ];
        foreach (var part in parts)
        {
            await part.DisposeAsync();
        }
    }

    /// <summary>Uses a new connection, because the statement may wait for as long as a commit.</summary>
    private async Task<Outcome<Nothing>> OnOwnConnectionAsync(string statement, CancellationToken cancellation)
    {
        await using var aside = new MysqlSession(_access);
        return await ExecuteAsync(aside, statement, cancellation);
    }

    private void RequireNoHangingDemotion()
    {
        if (_demotionHangs)
        {
            throw new RefusedException(
                RefusalReason.DemotionHangs,
                "The demotion of this server has not returned: commits may still be confirmed to clients, so mysqld must be killed.");
        }
    }
}
