using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// The controller's side of leases: it knows until when any leader may believe in its lease. Its count errs on the long side, so a lease
/// that has expired here has also expired on its holder's clock.
/// </summary>
internal sealed class LeaseGrantor(Timing configured, NodeRules rules)
{
    private readonly Timing _configured = configured;
    private readonly Dictionary<long, (NodeId From, LeaseRequest Ask, bool OlderOver)> _rounds = [];
    private long _nextContext = 1;

    // The end of the last lease that this controller, or one before it, may have granted for any epoch; and of the last one for older
    // epochs.
    private Instant _ends;
    private Instant _olderEnd;

    // The timing of the epochs' leaders. With the controller's own configuration, it might wait too short a time for their leases, or too
    // long.
    private Timing _counted = configured;
    private long _epoch;

    // Until when an agent that restarts may rely on the longer lease that it was granted, and for which epoch.
    private Instant _restEnds;
    private long _restEpoch;
    private long? _restLife;

    /// <summary>
    /// An earlier controller granted its last lease before this one was elected, because a majority had to confirm it then.
    /// </summary>
    public void BecomeController(Instant now, ClusterState state)
    {
        _rounds.Clear();
        UpdateTiming(state);
        _epoch = state.Current?.Number ?? 0;
        _ends = !rules.NewControllerWaitsForLeases ? now : now + _counted.LeaseOfController;
        var rests = !rules.AgentRestartsEndWithEpoch || state.EpochsToCover().Any(e => e.Number == _restEpoch);
        _olderEnd = state.Current is { Established: true } ? Instant.Zero : Instant.Later(_ends, rests ? _restEnds : Instant.Zero);
    }

    /// <summary>
    /// An applied log entry allows the leader's agent to be away. The time counts from now, which is later than the agent's own count.
    /// </summary>
    public void Extend(Instant now, long epoch, TimeSpan length, long? life)
    {
        _restLife = life;
        IsBack = false;
        _restEpoch = Math.Max(epoch, _restEpoch);
        _restEnds = Instant.Later(_restEnds, now + (length * (1 + _configured.ClockDrift)));
    }

    /// <summary>An applied log entry ends that time. A controller proposed it only after its own count had ended.</summary>
    public void EndExtension(long epoch) => _restEnds = epoch == _restEpoch ? Instant.Zero : _restEnds;

    public Instant RestEnds => _restEnds;

    /// <summary>
    /// The agent that requested the longer lease is back and has an ordinary lease, so it no longer relies on the longer one.
    /// </summary>
    public bool IsBack { get; private set; }

    /// <summary>
    /// A new epoch was applied. After the old lease, its leader gets the time of two leases to become writable. If the epoch before was
    /// established, all leases of older epochs have ended, because its leader could not have begun otherwise.
    /// </summary>
    public void EpochOpened(Instant now, ClusterState state)
    {
        var epoch = state.Current!.Number;
        var afterEstablished = state.Epochs is [.., { Established: true }, _];
        UpdateTiming(state);
        if (epoch > _epoch)
        {
            var ends = Ends;
            _epoch = epoch;
            _olderEnd = !rules.NewControllerWaitsForLeases ? _olderEnd
                : afterEstablished && rules.AgentRestartsEndWithEpoch ? ends
                : Instant.Later(_olderEnd, ends);
            _ends = Instant.Later(now, ends) + (_counted.Lease * 2);
        }
    }

    public bool Lapsed(Instant now) => now >= Ends;

    /// <summary>When <see cref="Lapsed"/> may become true.</summary>
    public Instant Ends => _restEpoch == _epoch ? Instant.Later(_ends, _restEnds) : _ends;

    /// <summary>
    /// Returns the context for a majority's confirmation, or null if the lease cannot be granted now. The old leader's lease must have
    /// ended, by time (including its guard's margin) or because it has reported that it is fenced. So no two nodes consider themselves
    /// leader at once, and no two servers are writable at once.
    /// </summary>
    public long? Ask(Instant now, ClusterState state, NodeId from, LeaseRequest ask, Func<EpochRecord, bool> released)
    {
        if (!state.IsOpenFor(from, ask.Epoch))
        {
            return null;
        }

        var current = state.Current!;
        var olderEnded = current.Established || OlderEnded(now);
        var olderOver = olderEnded
            || state.EpochsToCover().Where(e => e.Number < current.Number).All(e => e.Leader == current.Leader || released(e));
        // After a hand-over the new leader waits for the old one's final GTID set anyway, whatever leases there are.
        if (!olderOver && !current.HandedOver && rules.GrantAfterOldLease)
        {
            return null;
        }

        var context = _nextContext++;
        _rounds[context] = (from, ask, olderEnded || (olderOver && rules.AgentRestartsEndWithEpoch));
        if (_rounds.Count > 256)
        {
            _ = _rounds.Remove(_rounds.Keys.Min());
        }

        return context;
    }

    /// <summary>The old leader's lease has ended, and its guard had time to kill mysqld if the agent did not.</summary>
    private bool OlderEnded(Instant now) => now >= _olderEnd + (!rules.GrantAfterGuard ? TimeSpan.Zero : _counted.GuardMarginOfController);

    /// <summary>
    /// A majority has confirmed this controller after the request had arrived: grants the lease, if the epoch is still open.
    /// </summary>
    /// <param name="now">The time by this controller's clock.</param>
    /// <param name="state">The newest applied state.</param>
    /// <param name="context">The result of <see cref="Ask"/>.</param>
    public (NodeId To, LeaseResponse Answer)? Confirmed(Instant now, ClusterState state, long context)
    {
        if (!_rounds.Remove(context, out var round) || !state.IsOpenFor(round.From, round.Ask.Epoch))
        {
            return null;
        }

        UpdateTiming(state);
        _ends = Instant.Later(_ends, now + _counted.LeaseOfController);
        if (round.Ask.Epoch == _epoch && _ends > now + (_counted.Lease * 1.5) && round.OlderOver)
        {
            // The new leader did not need its whole time, and no older leader relies on a lease.
            _ends = now + _counted.LeaseOfController;
        }

        IsBack |= round.Ask.IsBack && round.Ask.Epoch == _restEpoch
            && (LeaseHolder.LifeOf(round.Ask) > _restLife || !rules.LaterLifeEndsAgentRestart);
        return (round.From, new LeaseResponse(round.Ask.Epoch, round.Ask.AskId) { Length = state.Current!.LeaseMilliseconds });
    }

    private void UpdateTiming(ClusterState state)
    {
        var own = (int)_configured.Lease.TotalMilliseconds;
        var longest = !rules.ControllerCountsEpochsLease
            ? own
            : state.EpochsToCover().Select(e => e.LeaseMilliseconds ?? own).DefaultIfEmpty(own).Max();
        _counted = longest == own ? _configured : _configured with { Lease = TimeSpan.FromMilliseconds(longest) };
    }
}
