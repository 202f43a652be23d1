using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>
/// Keeps one logged-in session attached to the leader. Other threads may use only the members that say so. The session is
/// <list type="bullet">
/// <item>attached while it has a <see cref="Link"/>, until that ends or another server leads;</item>
/// <item>detached then, if all of its state is known. It keeps that state while nobody leads;</item>
/// <item>attached again at its next command or turn, when the new leader has the state and it was read back.</item>
/// </list>
/// Every other way out is a <see cref="SessionClosedException"/>: a client can handle a closed connection, but not state that has changed
/// in silence. A session that a serving leader has ended, by KILL or wait_timeout, never comes back.
/// </summary>
internal sealed class Attachment : IDisposable
{
    /// <summary>How long others wait for a session, or for its locks, to arrive on a new leader.</summary>
    public static readonly TimeSpan Arrival = TimeSpan.FromSeconds(5);

    /// <summary>The longest wait for news before the next attempt. It can add this much to the pause that a client sees.</summary>
    public static readonly TimeSpan Retry = TimeSpan.FromMilliseconds(50);

    private readonly SessionProxy _proxy;
    private readonly Wire _client;
    private readonly MoveCheck _check;
    private volatile BackendConnection? _link;
    private TaskCompletionSource? _wanted;
    private Instant _activeAt = Clock.Now;
    private long _term;
    private long _brokeIn;

    public Attachment(SessionProxy proxy, Wire client, SessionLogin login)
    {
        _proxy = proxy;
        _client = client;
        _check = new MoveCheck(proxy.Agents, this);
        Wait = new LeaderWait(proxy, client, this);
        Login = login;
        Locks = new NamedLocks(proxy.Jobs, login);
        Drain = new SessionDrain(proxy, this);
    }

    public SessionLogin Login { get; }

    public NamedLocks Locks { get; }

    public SessionDrain Drain { get; }

    public LeaderWait Wait { get; }

    public SessionState State { get; set; } = new();

    /// <summary>Null: the session has no server at the moment.</summary>
    public BackendConnection? Link => _link;

    /// <summary>See <see cref="LostCommand.Judge"/>.</summary>
    public bool MarkIsCurrent { get; set; } = true;

    /// <summary>The open transaction began on another server, and its reads are not repeated yet.</summary>
    public bool OwesReads { get; set; }

    /// <summary>A command of the client is at the server.</summary>
    public bool IsRunning { get; set; }

    public TimeSpan IdleFor => Clock.Now - _activeAt;

    /// <summary>Why a planned change of leader would close the session; null: it would not. Any thread may read it.</summary>
    public string? Obstacle => _link is null ? null : _check.Obstacle();

    private bool DependsOnJob => !_proxy.Options.LostLockSparesJob;

    private bool IsWanted => Locks.Copy is not null || Volatile.Read(ref _wanted) is not null;

    /// <summary>Time alone may give it something to do. Any thread may read it.</summary>
    public bool NeedsTending => _link is null
        || HasTimedOut
        || State.Context.AssumedSince is not null
        || State.Obstacle is not null
        || Locks.AreClaimed != State.Hidden.MayHoldLock;

    /// <summary>A move or a statement of the proxy restarts the server's own timer, which otherwise comes first.</summary>
    private bool HasTimedOut =>
        IdleFor.TotalSeconds > State.Context.Settings.WaitTimeout + (_link is null ? 0 : 1);

    /// <summary>Called by any thread when the gate has changed, or time has passed.</summary>
    public void Wake()
    {
        if (_link is { } link && MustAbort(link))
        {
            link.Wire.Abort(); // a frozen machine closes nothing
        }

        _client.Wakeup.SetSoon();
    }

    /// <summary>Called by any thread.</summary>
    public void LockLost(LockClaim claim)
    {
        if (DependsOnJob && Login.FirstTerm <= claim.Term && Login.Job.IsRelatedTo(claim.Job))
        {
            Locks.NoteJobLostOne();
            Wake();
        }
    }

    /// <summary>Called by any thread. Lets an idle session log in at the present leader, and waits for that.</summary>
    public async Task AttachSoonAsync()
    {
        var own = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var wanted = Interlocked.CompareExchange(ref _wanted, own, null) ?? own;
        if (_link?.Term != _proxy.Cluster.Gate.Term)
        {
            Wake();
            await wanted.Task.WaitAsync(Arrival).WithoutThrowing();
        }

        _ = Interlocked.CompareExchange(ref _wanted, null, wanted);
    }

    public void CommandEnded(ClientCommand command)
    {
        _activeAt = Clock.Now;
        Drain.CommandEnded(command);
        Locks.Claim(State.Hidden.MayHoldLock, _term);
        _proxy.NoteActivity();
    }

    /// <summary>See <see cref="NamedLocks.AwaitsJob"/>.</summary>
    public bool AwaitsJob() => DependsOnJob && Locks.AwaitsJob(_term);

    public void WriteOk()
    {
        var ok = new OkPacket { Status = State.ShownStatus };
        ok.Write(_client.Output, Login.Request.Capabilities);
    }

    /// <summary>Reads state that is not certain, if the client cannot notice that. Otherwise a later call does.</summary>
    public async ValueTask ConfirmAsync()
    {
        var isDue = State.Context.IsUnconfirmed
            || Clock.Now - State.Context.AssumedSince > SessionProxy.Heartbeat;
        var shouldRead = isDue && State.Last.CanBeRestored && State.CanBeRead;
        if (shouldRead && _link is { } link && !IsLost(link, _proxy.Cluster.Gate))
        {
            await OrLoseAsync(StateReader.ConfirmAsync(link, State));
        }
    }

    /// <summary>Does what is due between commands. False: nothing was.</summary>
    public async ValueTask<bool> TendAsync(bool commandWaits)
    {
        var gate = _proxy.Cluster.Gate;
        var link = _link;
        Locks.ThrowIfJobLostOne();
        if (link is not null && IsLost(link, gate))
        {
            await LoseAsync();
            return true;
        }

        if (gate.IsOpen)
        {
            Drain.IsHeld = false;
            Locks.AreStuck &= gate.Drain is not null;
        }

        if (link is not null)
        {
            UpdateHidden(gate);
        }

        var hasOnlyLockCopy = link is null && Locks.Copy is not null;
        if (gate.Drain is { } drain && Drain.IsDue(drain, commandWaits) && !hasOnlyLockCopy)
        {
            await OrLoseAsync(Drain.SettleAsync(drain));
            return true;
        }

        var shouldAttach = link is null ? !commandWaits && IsWanted : link.Term != gate.Term;
        if (gate.IsOpen && shouldAttach)
        {
            await AttachOrLoseAsync(gate);
            return true;
        }

        if (gate is { Drain: null, IsOpen: true })
        {
            Login.KeepSpareFor(link is null ? gate.Leader!.Node : Locks.Copy?.Target.Node);
        }

        if (!commandWaits && HasTimedOut)
        {
            throw new SessionClosedException(CloseReasons.EndedByServer);
        }

        return false;
    }

    public Task AttachOrLoseAsync(Gate gate) => OrLoseAsync(AttachAsync(gate));

    /// <summary>The connection has ended. Throws <see cref="SessionClosedException"/> unless the session can move.</summary>
    /// <param name="lastWord">The error with which the server ended the connection.</param>
    public async Task LoseAsync(SqlError? lastWord = null)
    {
        var link = _link!;
        Locks.ThrowIfJobLostOne();
        if (link.UnaskedError() is { Number: SqlError.IdleTooLong } timeout)
        {
            _client.Output.Sequence = link.Wire.Buffered[3];
            throw new SessionClosedException(CloseReasons.EndedByServer, timeout);
        }

        // If the same leader still serves, the session was ended on purpose, and must not come back.
        _brokeIn = link.Term;
        var stillServes = await Wait.StillServesAsync(link);
        if (stillServes)
        {
            throw new SessionClosedException(CloseReasons.EndedByServer, lastWord);
        }

        Detach(link);
    }

    /// <summary>Leaves a server that has become read-only without a drain. False: it is writable.</summary>
    public async Task<bool> LeaveReadOnlyAsync(BackendConnection link)
    {
        try
        {
            await Drain.SaveAsync(link);
            State.Last.Replace();
            var isWritable = await Login.IdentifyAsync(link, link.Term);
            if (isWritable)
            {
                return false;
            }
        }
        catch (WireEndedException)
        {
            // It has begun to follow the next leader.
        }

        Detach(link);
        return true;
    }

    /// <summary>The proxy closes the session, so its job must not rely on its locks.</summary>
    public void LoseLocks()
    {
        if (State.Hidden.MayHoldLock)
        {
            Locks.Lose(_term);
        }
    }

    public async Task LogOutAsync()
    {
        if (_link is not { } link)
        {
            return;
        }

        var isKeptForReuse = await Login.LogOutAsync(link, isPinned: Obstacle is not null);
        if (isKeptForReuse)
        {
            _link = null;
        }
    }

    public void Dispose()
    {
        var ended = new TaskCompletionSource();
        ended.SetResult();
        _ = Interlocked.Exchange(ref _wanted, ended)?.TrySetResult();
        Locks.Claim(mayHold: false, _term);
        _link?.Dispose();
        Login.Dispose();
        State.Dispose();
    }

    /// <summary>A server sends nothing between commands, unless it is closing the connection.</summary>
    public bool IsLost(BackendConnection link, Gate gate) =>
        link.Wire.Has(1) || link.Wire.HasEnded || !gate.LeadsTo(link.Target) || Locks.JobLostOne;

    private bool MustAbort(BackendConnection link)
    {
        var guardsLocks = Locks.Copy is not null && !Locks.JobLostOne;
        return Locks.StopCommand || (!_proxy.Cluster.Gate.LeadsTo(link.Target) && !guardsLocks);
    }

    private void UpdateHidden(Gate gate)
    {
        if (gate.IsOpen)
        {
            Locks.DropCopy();
        }

        State.Review(_proxy.Agents);
        Locks.Claim(State.Hidden.MayHoldLock, _term);
    }

    private async Task OrLoseAsync(Task work)
    {
        try
        {
            await work;
        }
        catch (WireEndedException e) when (e.Wire != _client)
        {
            await LoseAsync();
        }
    }

    private Task AttachAsync(Gate gate) =>
        _link is { } kept ? KeepServerAsync(kept, gate) : ConnectAsync(gate);

    /// <summary>The same server leads a new term.</summary>
    private async Task KeepServerAsync(BackendConnection kept, Gate gate)
    {
        kept.Term = gate.Term;
        if (State.CanBeRead)
        {
            _ = await StateReader.ConfirmAsync(kept, State);
            _ = await Login.IdentifyAsync(kept, gate.Term);
        }

        Arrived(gate);
    }

    private async Task ConnectAsync(Gate gate)
    {
        var moves = Login.Account is not null;
        await _proxy.Agents.AwaitRecentCodeAsync(isNewSession: !moves).WithoutThrowing();
        var copy = Locks.Copy;
        var news = _proxy.Cluster.News;
        var mayLogIn = !moves || await _check.VerifyAsync(gate);
        BackendConnection? link = null;
        if (mayLogIn)
        {
            link = await Login.AttachAsync(gate, State, holdsLocks: copy is not null);
        }

        if (link is null)
        {
            await news.WaitAsync(Retry).WithoutThrowing();
            return;
        }

        link.Wire.Wakeup = _client.Wakeup;
        _link = link;
        var lostLocks = copy is not null && copy != link;
        if (lostLocks)
        {
            throw new SessionClosedException(CloseReasons.UserLock);
        }

        if (gate.Term == _brokeIn)
        {
            throw new SessionClosedException(CloseReasons.EndedByServer);
        }

        State.Hidden.Begin(link, copy is null ? 0 : State.Hidden.LockCalls);
        State.Review(_proxy.Agents); // from here on, code that is gone concerns the session
        Locks.Moved();
        Drain.Changed();
        MarkIsCurrent = true;
        OwesReads = State.InTransaction;
        _proxy.Counters.Moved(moves ? 1 : 0);
        Arrived(gate);
    }

    private void Arrived(Gate gate)
    {
        _term = gate.Term;
        Login.FirstTerm = Math.Min(Login.FirstTerm, _term);
        Locks.Claim(State.Hidden.MayHoldLock, _term);
        _ = Interlocked.Exchange(ref _wanted, null)?.TrySetResult();
    }

    private void Detach(BackendConnection link)
    {
        _check.RequireKnownState();
        _link = null;
        if (Locks.Copy is null)
        {
            link.Dispose();
            Locks.Claim(mayHold: false, _term);
        }
        else
        {
            // A client that waits for one of the locks on the old leader must not get it.
            _ = Task.Delay(Arrival).ContinueWith(_ => link.Dispose(), TaskScheduler.Default);
        }
    }
}
