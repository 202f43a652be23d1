using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>
/// Keeps one logged-in session attached to the leader: notices a lost server, and moves the session or closes it. Other threads may use
/// only the members that say so.
/// </summary>
internal sealed class Attachment : IDisposable
{
    /// <summary>How long others wait for a session, or for its locks, to arrive on a new leader.</summary>
    public static readonly TimeSpan Arrival = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Retry = TimeSpan.FromMilliseconds(50);
    private readonly SessionProxy _proxy;
    private readonly Wire _client;
    private volatile ServerLink? _link;
    private TaskCompletionSource? _wanted;
    private Instant _activeAt = Clock.Now;
    private long _term;
    private long _brokeIn;

    public Attachment(SessionProxy proxy, Wire client, SessionLogin login)
    {
        _proxy = proxy;
        _client = client;
        Login = login;
        Locks = new NamedLocks(proxy.Jobs, login);
        Drain = new SessionDrain(proxy, this);
    }

    public SessionLogin Login { get; }

    public NamedLocks Locks { get; }

    public SessionDrain Drain { get; }

    public SessionState State { get; set; } = new();

    /// <summary>Null: the session has no server at the moment.</summary>
    public ServerLink? Link => _link;

    /// <summary>See <see cref="LostCommand.Judge"/>.</summary>
    public bool MarkIsCurrent { get; set; } = true;

    /// <summary>The open transaction began on another server, and its reads are not repeated yet.</summary>
    public bool OwesReads { get; set; }

    /// <summary>A command of the client is at the server.</summary>
    public bool IsRunning { get; set; }

    public TimeSpan IdleFor => Clock.Now - _activeAt;

    /// <summary>Why a planned change of leader would close the session; null: it would not. Any thread may read it.</summary>
    public string? Obstacle => _link is null ? null : State.Obstacle ?? State.Hidden switch
    {
        { MayHoldLock: true } when Locks.AreStuck || _proxy.Agents.CannotList => CloseReasons.UserLock,
        { MayHaveObjects: true } hidden when hidden.HasListedObjects || _proxy.Agents.CannotList => CloseReasons.UnknownState,
        _ => null,
    };

    /// <summary>Time alone may give it something to do. Any thread may read it.</summary>
    public bool NeedsTending => _link is null || HasTimedOut || State.Context.AssumedSince is not null || State.Obstacle is not null
        || Locks.AreClaimed != State.Hidden.MayHoldLock;

    /// <summary>A move or a statement of the proxy restarts the server's own timer, which otherwise comes first.</summary>
    private bool HasTimedOut => IdleFor.TotalSeconds > State.Context.Settings.WaitTimeout + (_link is null ? 0 : 1);

    /// <summary>Called by any thread when the gate has changed, or time has passed.</summary>
    public void Wake()
    {
        if (_link is { } link && (Locks.JobLostOne || (!_proxy.Cluster.Gate.LeadsTo(link.Target) && Locks.Copy is null)))
        {
            link.Wire.Abort(); // a frozen machine closes nothing
        }

        _client.Wakeup.SetSoon();
    }

    /// <summary>Called by any thread.</summary>
    public void LockLost(LockClaim claim)
    {
        if (Login.FirstTerm <= claim.Term && Login.Job.IsRelatedTo(claim.Job))
        {
            Locks.JobLostOne = true;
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
            await wanted.Task.WaitAsync(Arrival).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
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

    /// <summary>Waits until a command may be sent, and returns its connection.</summary>
    /// <param name="command">Null: the first login.</param>
    public ValueTask<ServerLink> ReadyAsync(ClientCommand? command, Instant deadline) =>
        _link is { } link && _proxy.Cluster.Gate is { Drain: null, IsOpen: true } gate && gate.Term == link.Term && !Drain.IsHeld
        && !Locks.AwaitsJob(_term) && !IsLost(link, gate)
            ? new(link)
            : new(WaitAsync(command, deadline));

    /// <summary>Reads state that is not certain, if the client cannot notice that. Otherwise a later call does.</summary>
    public async ValueTask ConfirmAsync()
    {
        var isDue = State.Context.IsUnconfirmed || Clock.Now - State.Context.AssumedSince > SessionProxy.Heartbeat;
        if (isDue && State.Last.CanBeRestored && State.CanBeRead && _link is { } link && !IsLost(link, _proxy.Cluster.Gate))
        {
            await OrLoseAsync(StateReader.ConfirmAsync(link, State));
        }
    }

    /// <summary>Does what is due between commands. False: nothing was.</summary>
    public async ValueTask<bool> TendAsync(bool commandWaits)
    {
        var (gate, link) = (_proxy.Cluster.Gate, _link);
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

        if (gate.Drain is { } drain && Drain.IsDue(drain, commandWaits) && (link is not null || Locks.Copy is null))
        {
            await OrLoseAsync(Drain.SettleAsync(drain));
            return true;
        }

        var isWanted = !commandWaits && (Locks.Copy is not null || Volatile.Read(ref _wanted) is not null);
        if (gate.IsOpen && (link is null ? isWanted : link.Term != gate.Term))
        {
            await OrLoseAsync(AttachAsync(gate));
            return true;
        }

        if (gate is { Drain: null, IsOpen: true })
        {
            Login.KeepSpareFor(link is null ? gate.Leader!.Node : Locks.Copy?.Target.Node);
        }

        return !commandWaits && HasTimedOut ? throw new SessionClosedException(CloseReasons.EndedByServer) : false;
    }

    /// <summary>The connection has ended. Throws <see cref="SessionClosedException"/> unless the session can move.</summary>
    /// <param name="lastWord">The error with which the server ended the connection.</param>
    public async Task LoseAsync(SqlError? lastWord = null)
    {
        var (link, gate) = (_link!, _proxy.Cluster.Gate);
        Locks.ThrowIfJobLostOne();
        if (link.Wire.Buffered is [_, _, _, _, Packet.Error, _, _, ..] unasked
            && new SqlError(unasked[Packet.Header..].ToArray()) is { Number: SqlError.IdleTooLong } timeout)
        {
            _client.Output.Sequence = unasked[3];
            throw new SessionClosedException(CloseReasons.EndedByServer, timeout);
        }

        // If the same leader still serves, the session was ended on purpose, and must not come back.
        _brokeIn = link.Term;
        using var probe = gate.Term == link.Term && !gate.Closing.IsCancellationRequested ? await Login.AttachAsync(gate, null) : null;
        Detach(probe is null ? link : throw new SessionClosedException(CloseReasons.EndedByServer, lastWord));
    }

    /// <summary>Leaves a server that has become read-only without a drain. False: it is writable.</summary>
    public async Task<bool> LeaveReadOnlyAsync(ServerLink link)
    {
        try
        {
            await Drain.SaveAsync(link);
            State.Last.Replace();
            if (await Login.IdentifyAsync(link, link.Term))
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
            _proxy.Jobs.Lose(Login.Job, _term);
        }
    }

    public async Task LogOutAsync()
    {
        if (_link is { } link && await Login.LogOutAsync(link, isPinned: Obstacle is not null))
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
    private bool IsLost(ServerLink link, Gate gate) =>
        link.Wire.Has(1) || link.Wire.HasEnded || !gate.LeadsTo(link.Target) || Locks.JobLostOne;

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

    private async Task<ServerLink> WaitAsync(ClientCommand? command, Instant deadline)
    {
        while (true)
        {
            while (Locks.AwaitsJob(_term))
            {
                await _proxy.Cluster.News.WaitAsync(Retry).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            var (gate, link) = (_proxy.Cluster.Gate, _link);
            if (link is not null && !IsLost(link, gate) && Drain.LetsPass(command))
            {
                return link;
            }

            if (await TendAsync(commandWaits: true) || gate != _proxy.Cluster.Gate)
            {
                continue;
            }

            if (gate.IsOpen && !Drain.IsHeld && link?.Term == gate.Term)
            {
                return link;
            }

            if (!_client.Has(1) && _client.HasEnded)
            {
                throw new WireEndedException(_client);
            }

            if (Clock.Now >= deadline)
            {
                throw Login.NoRoom is { } full ? new SessionClosedException(CloseReasons.Refused, full) : _proxy.NoLeader(Login.Problem);
            }

            await (gate.IsOpen ? new ValueTask(OrLoseAsync(AttachAsync(gate))) : _client.Wakeup.WaitAsync());
        }
    }

    private async Task AttachAsync(Gate gate)
    {
        if (_link is { } kept)
        {
            // The same server leads a new term.
            kept.Term = gate.Term;
            if (State.CanBeRead)
            {
                _ = await StateReader.ConfirmAsync(kept, State);
                _ = await Login.IdentifyAsync(kept, gate.Term);
            }

            Arrived(gate);
            return;
        }

        var (moves, copy, news) = (Login.Account is not null, Locks.Copy, _proxy.Cluster.News);
        var link = !moves || await VerifyAsync() ? await Login.AttachAsync(gate, State, holdsLocks: copy is not null) : null;
        if (link is null)
        {
            await news.WaitAsync(Retry).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return;
        }

        link.Wire.Wakeup = _client.Wakeup;
        _link = link;
        var lostLocks = copy is not null && copy != link;
        if (lostLocks || gate.Term == _brokeIn)
        {
            throw new SessionClosedException(lostLocks ? CloseReasons.UserLock : CloseReasons.EndedByServer);
        }

        State.Hidden.Begin(link, copy is null ? 0 : State.Hidden.LockCalls);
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

    /// <summary>The new leader has all stored code that the session can have run. False: its agent does not answer yet.</summary>
    private async Task<bool> VerifyAsync()
    {
        var agents = _proxy.Agents;
        bool IsVerified() => agents.CodeAt >= State.Hidden.RanAt || (Drain.IsSaved && State.Hidden.CurrentList is not null);
        if (!IsVerified() && !await agents.UpdateCodeAsync())
        {
            return false;
        }

        var isListed = IsVerified() || State.Hidden.CurrentList is not null;
        RequireKnownState();
        return isListed ? true : throw new SessionClosedException(CloseReasons.UnknownState);
    }

    private void RequireKnownState()
    {
        State.Review(_proxy.Agents);
        if (State.ReasonToClose(locksAreCopied: Locks.Copy is not null) is { } reason)
        {
            throw new SessionClosedException(reason);
        }

        State.ServerLost();
    }

    private void Detach(ServerLink link)
    {
        RequireKnownState();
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
