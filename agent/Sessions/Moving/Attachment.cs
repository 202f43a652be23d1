using MySqlHa.Model;

namespace MySqlHa.Sessions;

/// <summary>
/// Keeps one logged-in session attached to the leader: holds it during a drain, notices a lost server, and moves it or closes it. Other
/// threads may use only the members that say so.
/// </summary>
internal sealed class Attachment(SessionProxy proxy, Wire client, SessionLogin login) : IDisposable
{
    /// <summary>How long a drain waits for an idle transaction that only read, or for state that is usually given up soon.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    /// <summary>How long a hold waits for a question about the last statement.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan Retry = TimeSpan.FromMilliseconds(50);
    private volatile ServerLink? _link;
    private volatile Drain? _settled;
    private Instant _activeAt = Clock.Now;
    private Instant _cleanAt;
    private Instant _lockedAt = Instant.Zero;
    private Instant? _pinnedAt;
    private bool _mayHoldLock;
    private bool _isHeld;
    private long _brokeIn;

    public SessionLogin Login => login;

    public SessionState State { get; private set; } = new();

    /// <summary>Null: the session has no server at the moment.</summary>
    public ServerLink? Link => _link;

    /// <summary>See <see cref="LostCommand.Judge"/>.</summary>
    public bool MarkIsCurrent { get; set; } = true;

    /// <summary>Why a planned change of leader would close the session; null: it would not. Any thread may read it.</summary>
    public string? Obstacle => _link is { } link ? ObstacleOn(link) : null;

    /// <summary>Any thread may ask.</summary>
    public bool HasDone(Drain drain) => _settled == drain && (drain.Step == DrainStep.Hold || login.Prepared.IsCompleted);

    /// <summary>Called by any thread when the gate has changed, or time has passed.</summary>
    public void Wake()
    {
        if (_link is { } link && link.Target.Node != proxy.Cluster.Gate.Leader?.Node)
        {
            link.Wire.Abort(); // a frozen machine closes nothing
        }

        client.Wakeup.SetSoon();
    }

    public void CommandEnded(ClientCommand command)
    {
        _activeAt = Clock.Now;
        _lockedAt = command.Facts.Has(SqlTraits.TakesLock) ? _activeAt : _lockedAt;
        _mayHoldLock = command.Facts.Has(SqlTraits.TakesLock) || (_mayHoldLock && !command.Facts.Has(SqlTraits.ReleasesLock));
        _pinnedAt = _mayHoldLock || State.Obstacle is not null ? _pinnedAt ?? _activeAt : null;
        proxy.NoteActivity();
    }

    /// <summary>After COM_RESET_CONNECTION.</summary>
    public void Reset(ServerStatus status)
    {
        using var before = State;
        var settings = SessionSettings.Defaults with { Schema = before.Settings.Schema };
        State = new()
        {
            Settings = settings, Role = before.Role, Chains = before.Chains, IsUntracked = before.IsUntracked, Status = status,
        };
        (_cleanAt, _lockedAt, _mayHoldLock) = (Clock.Now, Instant.Zero, false);
    }

    /// <summary>Waits until a command may be sent, and returns its connection.</summary>
    /// <param name="command">Null: the first login.</param>
    public ValueTask<ServerLink> ReadyAsync(ClientCommand? command, Instant deadline) =>
        _link is { } link && proxy.Cluster.Gate is { Drain: null, IsOpen: true } gate && gate.Epoch == link.Epoch && !_isHeld
        && !IsLost(link, gate)
            ? new(link)
            : new(WaitAsync(command, deadline));

    /// <summary>Does what is due between commands. False: nothing was.</summary>
    public async ValueTask<bool> TendAsync(bool commandWaits)
    {
        var (gate, link) = (proxy.Cluster.Gate, _link);
        _isHeld &= !gate.IsOpen;
        if (link is not null && IsLost(link, gate))
        {
            await LoseAsync();
            return true;
        }

        if (gate.Drain is { } drain && _settled != drain && !IsBusy(drain, commandWaits))
        {
            await SettleAsync(drain, link);
            return true;
        }

        if (link is not null && gate.IsOpen && link.Epoch != gate.Epoch)
        {
            await AttachAsync(gate, null);
            return true;
        }

        if (gate is { Drain: null, IsOpen: true })
        {
            login.KeepSpareFor(link is null && (commandWaits || Clock.Now - _activeAt < 10 * Patience) ? gate.Leader!.Node : null);
        }

        return link is null && !commandWaits && (Clock.Now - _activeAt).TotalSeconds > (State.Settings.WaitTimeout ?? login.WaitTimeout)
            ? throw new SessionClosedException(CloseReasons.EndedByServer)
            : false;
    }

    /// <summary>The connection has ended. Throws <see cref="SessionClosedException"/> unless the session can move.</summary>
    /// <param name="lastWord">The error with which the server ended the connection.</param>
    public async Task LoseAsync(SqlError? lastWord = null)
    {
        var (link, gate) = (_link!, proxy.Cluster.Gate);
        if (link.Wire.Buffered is [_, _, _, _, Packet.Error, _, _, ..] unasked
            && new SqlError(unasked[Packet.Header..].ToArray()) is { Number: SqlError.IdleTooLong } timeout)
        {
            client.Output.Sequence = unasked[3];
            throw new SessionClosedException(CloseReasons.EndedByServer, timeout);
        }

        // If the same leader still serves, the session was ended on purpose, and must not come back.
        _brokeIn = link.Epoch;
        using var probe = gate.Epoch == link.Epoch && !gate.Closing.IsCancellationRequested ? await login.AttachAsync(gate, null) : null;
        Detach(probe is null ? link : throw new SessionClosedException(CloseReasons.EndedByServer, lastWord));
    }

    /// <summary>Leaves a server that has become read-only without a drain. False: it is writable.</summary>
    public async Task<bool> LeaveReadOnlyAsync(ServerLink link)
    {
        try
        {
            if (await login.IdentifyAsync(link, link.Epoch))
            {
                return false;
            }

            await SaveAsync(link);
        }
        catch (WireEndedException)
        {
            // It has begun to follow the next leader.
        }

        Detach(link);
        return true;
    }

    /// <summary>Sends a kept read again, and discards its answer. False: it has failed.</summary>
    public async Task<bool> RepeatAsync(ServerLink link, ClientCommand read, RepeatableReads? reads)
    {
        if (read.Statement is { } statement && !statement.IsOn(link) && await statement.PrepareAsync(link, State) is not null)
        {
            return false;
        }

        var answer = new Answer(read.Code, State, Capabilities.Offered, new PacketWriter());
        link.Wire.Output.Sequence = 0;
        await link.Wire.SendAsync(read.Statement?.ForServer(read, isRepeated: true) ?? read.Payload);
        await AnswerRelay.RunAsync(link.Wire, answer, client: null, reads);
        if (read.Statement is { IsClosed: true } closed)
        {
            closed.CloseOn(link);
        }

        return answer.Error is null && !State.HasWritten;
    }

    public void Dispose()
    {
        _link?.Dispose();
        login.Dispose();
        State.Dispose();
    }

    /// <summary>A server sends nothing between commands, unless it is closing the connection.</summary>
    private static bool IsLost(ServerLink link, Gate gate) =>
        link.Wire.Has(1) || link.Wire.HasEnded || link.Target.Node != gate.Leader?.Node;

    private async Task<ServerLink> WaitAsync(ClientCommand? command, Instant deadline)
    {
        while (true)
        {
            var (gate, link) = (proxy.Cluster.Gate, _link);
            if (link is not null && !_isHeld && !IsLost(link, gate)
                && (State.InTransaction || IsBrieflyPinned() || command?.Facts.Has(SqlTraits.ReadsDiagnostics | SqlTraits.Kills) == true))
            {
                return link;
            }

            if (await TendAsync(commandWaits: true) || gate != proxy.Cluster.Gate)
            {
                continue;
            }

            if (gate.IsOpen && !_isHeld && link?.Epoch == gate.Epoch)
            {
                return link;
            }

            if (!client.Has(1) && client.HasEnded)
            {
                throw new WireEndedException(client);
            }

            await (Clock.Now >= deadline ? throw proxy.NoLeader(login.Problem)
                : gate.IsOpen ? new ValueTask(AttachAsync(gate, command))
                : client.Wakeup.WaitAsync());
        }
    }

    private async Task AttachAsync(Gate gate, ClientCommand? command)
    {
        try
        {
            if (_link is { } kept)
            {
                // The same server leads a new epoch.
                State.Last.Lose();
                kept.Epoch = State.IsUntracked ? gate.Epoch : kept.Epoch;
                _ = State.IsUntracked || await login.IdentifyAsync(kept, gate.Epoch);
                return;
            }

            if (State.InTransaction
                && command is { Kind: CommandKind.Commit or CommandKind.Rollback } or { Code: CommandCode.ResetConnection })
            {
                State.EndTransaction(); // it has only read, so its end changes nothing
            }

            var (moves, news) = (login.Account is not null, proxy.Cluster.News);
            if (await login.AttachAsync(gate, State) is not { } link)
            {
                await news.WaitAsync(Retry).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return;
            }

            (link.Wire.Wakeup, _link, _cleanAt, MarkIsCurrent) = (client.Wakeup, link, Clock.Now, true);
            if (gate.Epoch == _brokeIn)
            {
                throw new SessionClosedException(CloseReasons.EndedByServer);
            }

            proxy.Counters.Moved(moves ? 1 : 0);
            await RepeatReadsAsync(link);
        }
        catch (WireEndedException e) when (e.Wire != client)
        {
            await LoseAsync();
        }
    }

    private async Task RepeatReadsAsync(ServerLink link)
    {
        foreach (var (read, digest) in State.Reads.All)
        {
            if (!await RepeatAsync(link, read, State.Reads) || State.Reads.TakeDigest()?.SequenceEqual(digest) != true)
            {
                State.EndTransaction();
                State.Lost = new LostTransaction();
                _ = await link.Add("ROLLBACK AND NO CHAIN NO RELEASE").RunAsync();
                return;
            }
        }
    }

    private bool IsBrieflyPinned() => Clock.Now - _pinnedAt < Patience;

    private bool IsBusy(Drain drain, bool commandWaits) => _link is not null
        && ((State.InTransaction && (!State.Reads.IsRepeatable || Clock.Now - _activeAt < Patience)) || IsBrieflyPinned()
            || (drain.Step == DrainStep.Hold && !commandWaits && State.Last.MayBeAskedFor && Clock.Now - _activeAt < Linger));

    private async Task SettleAsync(Drain drain, ServerLink? link)
    {
        if (link is not null && State.Obstacle is null)
        {
            try
            {
                // Idle sessions are saved before the hold, and log in at their next command.
                if (drain.Step == DrainStep.Hold || Clock.Now - _activeAt >= 2 * Patience)
                {
                    await SaveAsync(link);
                }
                else if (drain.Next is { } next && next.Node != link.Target.Node)
                {
                    login.Prepare(next, proxy.Cluster.Gate.Closing);
                }
            }
            catch (WireEndedException)
            {
                await LoseAsync();
            }
        }

        (_settled, _isHeld) = (drain, drain.Step == DrainStep.Hold);
        proxy.Settled.Set();
    }

    private async Task SaveAsync(ServerLink link)
    {
        if (State.UnexplainedAt > Instant.Zero && link.Server.HiddenSince(State.UnexplainedAt) is null)
        {
            _ = await proxy.Cluster.ListHiddenAsync();
        }

        AddHiddenVariables(link);
        if (State.Values.NeedReading)
        {
            State.Last.Lose();
            await State.Values.ReadAsync(link);
        }
    }

    private void AddHiddenVariables(ServerLink link) =>
        State.Values.Add(link.Server.HiddenSince(_cleanAt)?.Variables.GetValueOrDefault(link.Greeting.Connection) ?? []);

    /// <summary>Only a list that is newer than the last GET_LOCK shows that the lock is released.</summary>
    private string? ObstacleOn(ServerLink link)
    {
        var (server, id, changed) = (link.Server, link.Greeting.Connection, State.UnexplainedAt);
        var locks = server.HiddenSince(Instant.Later(_cleanAt, _lockedAt))?.Locks.Contains(id) ?? _lockedAt > Instant.Zero;
        var hides = changed > Instant.Zero && server.HiddenSince(changed)?.Objects.Contains(id) != false;
        return State.Obstacle ?? (locks ? CloseReasons.UserLock : hides ? CloseReasons.UnknownState : null);
    }

    private void Detach(ServerLink link)
    {
        AddHiddenVariables(link);
        if ((ObstacleOn(link) ?? (State.Values.VariablesChanged ? CloseReasons.UserVariable : null)) is { } closes)
        {
            throw new SessionClosedException(closes);
        }

        (_link, _lockedAt, _mayHoldLock, _pinnedAt) = (null, Instant.Zero, false, null);
        link.Dispose();
        State.ServerLost();
    }
}
