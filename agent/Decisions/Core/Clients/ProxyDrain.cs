using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>A change that waits for the proxies.</summary>
/// <param name="Id">Tells it from others of its kind.</param>
/// <param name="GiveUp">When the last hold is due.</param>
/// <param name="Switchover">Null: the direction of a link changes.</param>
internal sealed record DrainOrder(long Id, Instant GiveUp, NodeId? Target, Switchover? Switchover)
{
    /// <summary>The link's next revision is proposed, and cannot be taken back.</summary>
    public bool IsProposed { get; init; }

    public (long Id, bool IsOfLink) Key => (Id, Switchover is null);

    public ClientGrace Clients => Switchover?.Clients ?? ClientGrace.None;
}

/// <summary>
/// R20, on a leader: a switchover, or a change of a link's direction, waits until the session proxies hold their clients between
/// transactions. Held clients wait for the slowest transaction, so a hold that takes too long is released, and tried again for twice as
/// long. From <see cref="DrainOrder.GiveUp"/> on, a hold is a last one: the change proceeds when its time is over, complete or not.
/// </summary>
internal sealed class ProxyDrain(NodeState node, SwitchoverProgress switchovers, LeaderClients clients) : NodePart
{
    /// <summary>A last hold is released too if the leader does not stop. Each repetition pauses all clients again.</summary>
    private const int MostLastHolds = 3;

    /// <summary>The last hold with --force: <see cref="SessionRoute.ShortHold"/> for transactions, the rest for saving sessions.</summary>
    private static readonly TimeSpan ForcedHold = TimeSpan.FromSeconds(0.75);

    /// <summary>
    /// Limits a hold, and then the wait for the leader's stop. More would let longer transactions end, and pause all other clients longer.
    /// </summary>
    private static readonly TimeSpan LongestHold = TimeSpan.FromSeconds(2);

    /// <summary>Clients work for at least this long between two holds. More would ease their load, and delay the change.</summary>
    private static readonly TimeSpan BetweenHolds = TimeSpan.FromSeconds(0.5);

    /// <summary>Longer than the controller waits for a next leader that lags.</summary>
    private static readonly TimeSpan LongestPlacing = TimeSpan.FromSeconds(12);

    private ProxiesNoted _proxies = ProxiesNoted.None;
    private Phase _phase;
    private (long Id, bool IsOfLink) _order;
    private Instant _until = Instant.Never;
    private TimeSpan _hold;
    private int _lastHolds;

    private enum Phase
    {
        /// <summary>No change waits, or no proxy is connected.</summary>
        Idle,

        /// <summary>Clients work, while proxies log in at the next leader and see each session between two transactions once.</summary>
        Preparing,

        /// <summary>A switchover waits for its followers, and for long statements, before any client is held.</summary>
        Prepared,

        /// <summary>Proxies begin no transaction, and wait for those under way.</summary>
        Holding,

        /// <summary>The hold is complete, or was a last one. The change may proceed, and clients stay held.</summary>
        Drained,

        /// <summary>The hold took too long, or the change did not follow. Clients work until the next attempt.</summary>
        Released,

        /// <summary>The last holds are used up. The change no longer waits for the proxies.</summary>
        GivenUp,
    }

    public long Round { get; private set; }

    public DrainWait Wait { get; private set; }

    public DrainStep Step => _phase switch
    {
        Phase.Preparing or Phase.Prepared or Phase.Released => DrainStep.Prepare,
        Phase.Holding or Phase.Drained => DrainStep.Hold,
        _ => DrainStep.None,
    };

    /// <summary>When the last hold began.</summary>
    public Instant HeldSince { get; private set; } = Instant.Zero;

    /// <summary>See <see cref="SessionRoute.Next"/>.</summary>
    public NodeId? Next { get; private set; }

    /// <summary>See <see cref="MemberReport.Announced"/>.</summary>
    public NodeId? Announced => node.State.Switchover is not null && _order == (switchovers.Index, false) ? Next : null;

    /// <summary>No hold can begin yet, so the next leader is not announced.</summary>
    public bool IsPreparing => _phase is Phase.Preparing or Phase.Released;

    /// <summary>See <see cref="MemberReport.Draining"/>.</summary>
    public bool IsDraining => node.Options.Rules.WaitForProxies && (IsPreparing || _phase is Phase.Prepared or Phase.Holding);

    /// <summary>See <see cref="MemberReport.Pinned"/>.</summary>
    public string? Pinned => node.Mysqld.Role == MysqldRole.Leading ? _proxies.Pinned : null;

    /// <summary>A change of a link's direction is prepared, and not logged yet; null: none.</summary>
    public DrainOrder? OfLink { get; set; }

    /// <summary>See <see cref="MemberReport.ClearFor"/>.</summary>
    public long ClearFor => IsPreparing ? 0 : clients.ClearFor;

    public bool ClientsInTheWay => switchovers.Current is not null && ClearFor != switchovers.Index;

    /// <summary>Why this leader gives up the switchover; empty: it does not.</summary>
    public string SwitchoverProblem => switchovers.Stuck.Length > 0 ? switchovers.Stuck
        : switchovers.Current is { } current && node.Mysqld.Role == MysqldRole.Leading && ClientsInTheWay
            ? clients.ProblemFor(current)
        : "";

    public override Instant NextDeadline => (_phase == Phase.Prepared ? HoldAt : _until) is var due && due > node.Now ? due : Instant.Never;

    /// <summary>A leader that does not hear a follower never learns that it is in place, while the controller waits for the hold.</summary>
    private Instant HoldAt => Instant.Earlier(switchovers.ClientsToldAt, switchovers.PreparingSince + LongestPlacing);

    private bool IsStepDone => _proxies.Round is null || _proxies.Round == Round;

    /// <summary>A switchover does not concern sessions that are on a link's source.</summary>
    private DrainOrder? SwitchoverOrder =>
        switchovers.Current is { } switchover && node.State.Link?.KeepsClusterReadOnly() != true
            ? new DrainOrder(switchovers.Index, switchovers.Since + switchover.Clients.Timeout, switchover.Target, switchover)
            : null;

    public void Noted(ProxiesNoted noted) => _proxies = noted;

    public override void Advance()
    {
        var readOnly = node.Mysqld is { Role: MysqldRole.Demoted } or { UnderWay: DemoteServer or PromoteServer };
        var isStopping = readOnly && node.State.IsOpenFor(node.Self, node.Mysqld.RoleEpoch);
        if (_phase == Phase.Drained && (isStopping || OfLink is { IsProposed: true }))
        {
            return; // the hold lasts until the change is logged, or this server is writable again
        }

        if ((OfLink ?? SwitchoverOrder) is not { } order || node.State.Current!.Leader != node.Self)
        {
            Enter(Phase.Idle, Instant.Never);
            return;
        }

        if (_order != order.Key && _proxies.Round is not null)
        {
            _order = order.Key;
            _hold = SessionRoute.ShortHold;
            _lastHolds = 0;
            Next = order.Target;
            var waitsForAll = order.Clients is { WaitMilliseconds: not null, WritersOnly: false };
            Wait = waitsForAll ? DrainWait.All : DrainWait.Usual;
            Enter(Phase.Preparing, order.GiveUp);
        }

        if (order.Switchover is { Target: null } && _phase != Phase.Idle && !readOnly)
        {
            Announce(ChooseNext(), order.GiveUp);
        }

        Phase before;
        do
        {
            before = _phase;
            Proceed(order);
        }
        while (_phase != before);
    }

    /// <summary>The choice changes only if its server has failed, because sessions have logged in there.</summary>
    private NodeId? ChooseNext()
    {
        if (!node.Options.Rules.AnnounceOnLongerWay)
        {
            return null;
        }

        var reports = node.Reports.Fresh;
        var stillRuns = Next is { } next && reports.GetValueOrDefault(next) is { Mysqld: MysqldState.Running };
        return stillRuns ? Next : SwitchoverPreparation.BestFollower(node.State, reports) ?? Next;
    }

    private void Announce(NodeId? next, Instant giveUp)
    {
        if (next != Next && _phase != Phase.GivenUp)
        {
            Next = next;
            Enter(Phase.Preparing, giveUp);
        }
    }

    private void Proceed(DrainOrder order)
    {
        var due = node.Now >= _until;
        var late = node.Now >= order.GiveUp;
        switch (_phase)
        {
            case Phase.Preparing when IsStepDone || due:
                Enter(Phase.Prepared, Instant.Never);
                break;
            case Phase.Prepared when order.Switchover is null || IsReady(order.Switchover):
                if (late)
                {
                    Wait = DrainWait.Last;
                    _lastHolds++;
                    var saving = order.Clients.Force ? ForcedHold : LongestHold;
                    _hold = node.Options.Rules.SaveInLastHold ? saving : _hold;
                }

                HeldSince = node.Now;
                Enter(Phase.Holding, node.Now + _hold);
                break;
            case Phase.Holding when IsStepDone || (due && Wait == DrainWait.Last):
                if (Wait == DrainWait.Last && node.Now - HeldSince >= SessionRoute.ShortHold)
                {
                    node.Out.Event(EventCodes.DrainIncomplete, "the switchover no longer waits for the transactions of proxies' clients");
                }

                Enter(Phase.Drained, node.Now + LongestHold);
                break;
            case Phase.Holding or Phase.Drained when due:
                _hold = _hold < LongestHold ? _hold * 2 : _hold;
                var givesUp = _lastHolds >= (node.Options.Rules.RepeatLastHold ? MostLastHolds : 1);
                Enter(givesUp ? Phase.GivenUp : Phase.Released, node.Now + BetweenHolds);
                break;
            case Phase.Released when due:
                Enter(Phase.Preparing, order.GiveUp);
                break;
        }
    }

    private bool IsReady(Switchover switchover) => !ClientsInTheWay && (switchover.Behind.IsEmpty || node.Now >= HoldAt);

    private void Enter(Phase phase, Instant until)
    {
        if (phase != _phase)
        {
            node.ReportSoon();
        }

        Round += phase is Phase.Preparing or Phase.Holding or Phase.Released ? 1 : 0;
        _phase = phase;
        _until = until;
    }
}
