using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>
/// R20: one session's part of a drain. In each step it is busy until a good moment, which is mostly the end of a transaction, and then
/// settles:
/// <list type="bullet">
/// <item>In <see cref="DrainStep.Prepare"/> it logs in at the next leader, and goes on working. Logins would make a hold too long.</item>
/// <item>In <see cref="DrainStep.Hold"/> it saves its state, copies its locks, and is held until the gate opens.</item>
/// </list>
/// A held session sends nothing, so the saved state stays true. A busy one must not be held, because it could never end its transaction.
/// </summary>
internal sealed class SessionDrain(SessionProxy proxy, Attachment attachment)
{
    /// <summary>How long a drain waits for an idle transaction that only read, or for state that is usually given up soon.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    /// <summary>How long a hold waits for a question about the last statement.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromMilliseconds(50);

    /// <summary>After this time a session is unlikely to run a command before the hold, which would outdate its saved state.</summary>
    private static readonly TimeSpan LongIdle = 2 * Patience;

    private volatile Drain? _settled;
    private Instant? _pinnedAt;
    private bool _tookLock;

    /// <summary>The session sends nothing until the gate is open again.</summary>
    public bool IsHeld { get; set; }

    /// <summary>The real state was read after the last command.</summary>
    public bool IsSaved { get; private set; }

    private SessionState State => attachment.State;

    private bool IsBrieflyPinned => Clock.Now - _pinnedAt < Patience;

    /// <summary>Any thread may ask.</summary>
    public bool HasDone(Drain drain)
    {
        if (_settled == drain)
        {
            return drain.Step == DrainStep.Hold || attachment.Login.Prepared.IsCompleted;
        }

        return attachment.IsRunning && IsOverdue(drain);
    }

    /// <summary>Whether a command passes a hold, because that lets the session reach a good moment.</summary>
    public bool LetsPass(ClientCommand? command)
    {
        if (IsHeld)
        {
            return false;
        }

        if (State.InTransaction || IsBrieflyPinned)
        {
            return true;
        }

        return command is not null && command.Has(SqlTraits.ReadsDiagnostics | SqlTraits.Kills);
    }

    public void CommandEnded(ClientCommand command)
    {
        var releases = command.Has(SqlTraits.ReleasesLock)
            || command.Code == CommandCode.ResetConnection;
        _tookLock = command.Facts.Has(SqlTraits.TakesLock) || (_tookLock && !releases);
        if (_tookLock || State.Obstacle is not null)
        {
            _pinnedAt ??= Clock.Now;
        }
        else
        {
            _pinnedAt = null;
        }

        IsSaved = false;
    }

    public void Changed() => IsSaved = false;

    public bool IsDue(Drain drain, bool commandWaits) =>
        _settled != drain && !IsBusy(drain, commandWaits);

    public async Task SettleAsync(Drain drain)
    {
        if (attachment.Link is { } link && State.CanBeRead)
        {
            await PrepareAsync(drain, link);
        }

        if (drain.Wait == DrainWait.All && attachment.Obstacle is not null)
        {
            return;
        }

        // A transaction that the last hold gives up on may still end in time, and others may wait for its rows.
        var continues = State.HasUnrepeatableTransaction && attachment.Locks.Copy is null;
        IsHeld = drain.Step == DrainStep.Hold && !continues;
        _settled = drain;
        proxy.Settled.Set();
    }

    public async Task SaveAsync(BackendConnection link)
    {
        var isListed = State.Hidden.CurrentList is not null || proxy.Agents.CannotList;
        if (!isListed || proxy.Agents.CodeAt <= State.Hidden.RanAt)
        {
            _ = await proxy.Agents.UpdateAsync();
        }

        State.Review(proxy.Agents);
        var mustRead = !IsSaved || State.Values.VariablesChanged || State.Context.IsUnconfirmed;
        if (!mustRead)
        {
            return;
        }

        if (State.Obstacle is not null)
        {
            IsSaved = false;
            return;
        }

        IsSaved = await StateReader.ConfirmAsync(link, State, withVariables: true);
    }

    private async Task PrepareAsync(Drain drain, BackendConnection link)
    {
        // Idle sessions are saved before the hold, to keep that short.
        var holds = drain.Step == DrainStep.Hold;
        var isIdle = attachment.IdleFor >= LongIdle;
        if (holds || isIdle)
        {
            await SaveAsync(link);
        }

        var locks = attachment.Locks;
        if (drain.Next is not { } next || next.Node == link.Target.Node)
        {
            return;
        }

        if (attachment.Obstacle is not null)
        {
            return;
        }

        var mayHoldLock = State.Hidden.MayHoldLock;
        if (!holds || mayHoldLock)
        {
            attachment.Login.Prepare(next, isIdle && !mayHoldLock, proxy.Cluster.Gate.Closing);
        }

        if (holds && mayHoldLock && locks.Copy?.Target != next)
        {
            var nextLink = await attachment.Login.Prepared;
            var areCopied = await locks.CopyAsync(link, State, nextLink);
            locks.AreStuck = !areCopied;
        }
    }

    private bool IsOverdue(Drain drain) =>
        drain is { Step: DrainStep.Hold, Wait: DrainWait.Last }
        && Clock.Now - proxy.Cluster.DrainSince >= SessionRoute.ShortHold;

    private bool IsBusy(Drain drain, bool commandWaits)
    {
        if (attachment.Link is null || IsOverdue(drain))
        {
            return false;
        }

        var risksError = drain.Wait == DrainWait.All
            && (State.RisksTransaction || attachment.Obstacle is not null);
        var isInTransaction = State.InTransaction
            && (!State.Reads.IsRepeatable || attachment.IdleFor < Patience);
        var isIdleInHold = drain.Step == DrainStep.Hold && !commandWaits;
        var mayAsk = isIdleInHold && State.Last.MayBeAskedFor && attachment.IdleFor < Linger;
        return risksError || isInTransaction || IsBrieflyPinned || mayAsk;
    }
}
