using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>What the node knows about its mysqld, and which effects on it are under way.</summary>
internal sealed class MysqldTracker(Timing timing)
{
    private static readonly TimeSpan LongLogin = TimeSpan.FromSeconds(5);
    private const int MaxDoublings = 5;
    private readonly Dictionary<long, (long Epoch, ImmutableSortedDictionary<NodeId, ReportStamp> Witnesses)> _markers = [];
    private (long Id, Instant Since)? _probe;
    private Instant _silentFrom = Instant.Zero; // silence before it does not count
    private Instant _steppedAt = Instant.Zero;
    private int _killedForHanging;
    private readonly StalledCommits _commits = new(timing.Lease * 5);
    private Instant? _loginsWaitSince;
    private Instant? _timedOutSince; // a status query that has to log in fails after a while, and the next one continues its wait
    private Instant _nextProbe = Instant.Zero;
    private Instant _probedAt = Instant.Zero;
    private bool _isProbeOutdated; // a step has ended since the status query began
    private bool _killSent;
    private int _clonesFailed;
    private Instant _accessHeldUntil = Instant.Zero;
    private Instant _sourceHeldUntil = Instant.Zero;
    private readonly EventEnabling _events = new(retryAfter: timing.Lease);

    public ApplierStarts Applier { get; } = new();

    public StartBackoff Starts { get; } = new();
    public MysqldState State { get; private set; } = MysqldState.Unknown;
    public MysqldRole Role { get; private set; }
    public long RoleEpoch { get; private set; }
    public MysqldStatus? Status { get; private set; }
    public GtidSet FinalSet { get; private set; } = GtidSet.Empty;
    public ReplicationAccess? Access { get; private set; }
    public Instant DemotedAt { get; private set; }

    /// <summary>When mysqld last ended, as far as this agent saw.</summary>
    public Instant StoppedAt { get; private set; } = Instant.Zero;

    /// <summary>A server that answered, and whose commits did not stand still, counts as working until the next query is due.</summary>
    public Instant WorksUntil { get; private set; } = Instant.Zero;
    public int Pid { get; private set; }
    public Reason? Problem { get => field == EffectNames.SlowCleanup && Status?.SourceHost is "" ? null : field; private set; }

    public Effect? UnderWay { get; private set; }

    /// <summary>
    /// Grows each time mysqld stops. A confirmation of the current epoch counts only for the stop that it was requested for.
    /// </summary>
    public long Stops { get; private set; }

    /// <summary>
    /// The interval of status queries. It is shorter while others wait for the result, and then the next query is due at once. When it gets
    /// longer, the next query may wait, because clients wait at that moment and a query costs a busy host some milliseconds.
    /// </summary>
    public TimeSpan ProbeInterval
    {
        get;
        set
        {
            _nextProbe = value < field ? Instant.Zero
                : value > field && _nextProbe > Instant.Zero ? Instant.Later(_nextProbe, _probedAt + value)
                : _nextProbe;
            field = value;
        }
    } = timing.Probe;

    public bool Busy => UnderWay is not null || _killSent;

    public bool CanBeKilled => State is MysqldState.Starting or MysqldState.Running or MysqldState.Hung && !_killSent;

    public MysqldView View(Instant now) => new()
    {
        State = _killSent ? MysqldState.Stopping : State,
        Role = Role,
        RoleEpoch = RoleEpoch,
        Status = Status,
        Busy = Busy,
        HeldDown = now < Starts.Until,
        CannotStart = Starts.CannotStart,
        CrashesRepeatedly = Starts.Failures > 1,
        StartsForLong = State == MysqldState.Starting && now - Starts.StartedAt >= timing.Starved,
        Hung = IsHung(now),
        HungForLong = IsHung(now) && now >= SilentSince + Timeout,
        Unanswered = IsOverdue(now) && !IsHung(now),
        UnansweredForLong = State == MysqldState.Running && now - (_timedOutSince ?? _probe?.Since ?? now) >= timing.HungTimeout,
        LoginsWait = _loginsWaitSince is { } since && now - since >= timing.Lease,
        MarkerUnderWay = _markers.Count > 0,
        CommitsStandStill = _commits.StandStill,
        LongUnderWay = _commits.TooLong(now),
        FinalSet = FinalSet,
        ClonesFailed = _clonesFailed,
        ApplierStarts = Applier.Count,
        CannotApply = Applier.CannotApply,
        ApplierOnTrial = ApplierPolicy.IsOnTrial(Applier.Count, Applier.After),
        ApplierHeldBack = Applier.HeldBack(now),
        Access = Access,
        AccessHeldBack = now < _accessHeldUntil,
        SourceHeldBack = now < _sourceHeldUntil,
        EventsHandled = _events.IsHandled(RoleEpoch, now),
    };

    public MysqldState ShownState(Instant now) => IsHung(now) ? MysqldState.Hung : _killSent ? MysqldState.Stopping : State;

    public string Activity => EffectNames.Activity(UnderWay);

    /// <summary>The member that this node is being cloned from; null: no clone is under way.</summary>
    public NodeId? Donor => (UnderWay as ReseedServer)?.Donor.Id;

    /// <summary>mysqld was already running when this agent started.</summary>
    public bool Found { get; private set; }

    public void Begin(MysqldState state, int pid)
    {
        State = state;
        Pid = pid;
        Found = state == MysqldState.Running;
        if (state == MysqldState.Running)
        {
            _nextProbe = Instant.Zero;
        }
    }

    public void Started(Effect effect, Instant now)
    {
        switch (effect)
        {
            case KillMysqld:
                _killedForHanging += IsHung(now) ? 1 : 0;
                _killSent = true;
                return;
            case ProbeMysqld:
                _probe = (effect.Id, now);
                _isProbeOutdated = false;
                _probedAt = now;
                _nextProbe = now + ProbeInterval;
                return;
            case EnableEvents:
                _events.Started(effect.Id);
                return;
            case WriteMarker:
                throw new InvalidOperationException("a marker needs its witnesses; call MarkerStarted");
            case InitialiseData:
                State = MysqldState.Initialising;
                break;
            case StartMysqld:
                State = MysqldState.Starting;
                Starts.StartedAt = now;
                break;
            case PromoteServer promote:
                SetRole(MysqldRole.Leading, promote.Epoch);
                _events.MakeDue(); // an earlier demotion stopped the scheduled events
                _nextProbe = Instant.Later(_nextProbe, now + timing.Probe);
                break;
            case DemoteServer:
                _nextProbe = Instant.Later(_nextProbe, now + timing.Probe);
                break;
            case StartApplier:
                Applier.Begin(Status);
                break;
            case ReseedServer:
                State = MysqldState.Cloning;
                Forget();
                break;
            case StopReceiving or FollowSource or DropRelayLog or ReceiveCommits:
                SetRole(MysqldRole.None, 0);
                break;
        }

        UnderWay = effect;
    }

    public void MarkerStarted(WriteMarker marker, ImmutableSortedDictionary<NodeId, ReportStamp> witnesses) =>
        _markers[marker.Id] = (marker.Epoch, witnesses);

    /// <summary>Null: since mysqld started there was no marker with that number.</summary>
    public (long Epoch, ImmutableSortedDictionary<NodeId, ReportStamp> Witnesses)? MarkerEnded(long id) =>
        _markers.Remove(id, out var marker) ? marker : null;

    public bool ManyMarkers => _markers.Count >= 4;

    /// <summary>Markers are limited, because each holds a connection.</summary>
    public bool TooManyMarkers => _markers.Count >= 16;

    /// <summary>Whether this is the result of <see cref="EnableEvents"/>.</summary>
    public bool EventsEnded(long id, EffectResult result, Instant now) => _events.Ended(id, result, RoleEpoch, now);

    /// <summary>The effect that this result ends; null: it belongs to an earlier run of mysqld.</summary>
    public Effect? Ended(long id, EffectResult result, Instant now)
    {
        if (_probe?.Id == id)
        {
            _timedOutSince = result.Status is null && now - _probe.Value.Since >= LongLogin ? _timedOutSince ?? _probe.Value.Since : null;
            _probe = null;
            if (result.Status is { } status && !_isProbeOutdated && State == MysqldState.Running)
            {
                Status = status;
                Applier.Observe(status);
                Applier.TrackFailure(status);
                _commits.Observe(now, status);
                WorksUntil = _commits.StandStill ? WorksUntil : _probedAt + timing.Probe;
                _loginsWaitSince = status.LoginsWait ? _loginsWaitSince ?? now : null;
                Pid = result.MysqldPid > 0 ? result.MysqldPid : Pid;
            }

            return null;
        }

        if (UnderWay?.Id != id)
        {
            return null;
        }

        var ended = UnderWay;
        UnderWay = null;
        _isProbeOutdated = true;
        Status = result.Status ?? (State != MysqldState.Running ? Status : KnownStatus.After(Status, ended, result));
        Applier.TrackFailure(result.Status);
        _nextProbe = result.Status is not null ? now + ProbeInterval
            : ended is AwaitApplied or PromoteServer or DemoteServer && Status is not null ? now + timing.SwitchoverProbe
            : Instant.Zero;
        Problem = EffectNames.ProblemOf(ended, result.Failure);
        Settle(ended, result, now);
        return ended;
    }

    /// <summary>mysqld has ended, and all effects with it.</summary>
    public void Exited(Instant now)
    {
        Stops++;
        Found = false;
        StoppedAt = now;
        _killSent = false;
        if (UnderWay is not (ReseedServer or InitialiseData or DiscardData or RewindBinlog or ReadOwnLog or InstallCopy))
        {
            UnderWay = null;
        }

        Starts.Exited(now);
        Forget();
        State = MysqldState.Stopped;
    }

    public bool ProbeIsDue(Instant now) => State == MysqldState.Running && _probe is null && !_killSent && now >= _nextProbe;

    public void ProbeNow() => _nextProbe = Instant.Zero;

    /// <summary>mysqld is alive, even if the status query has no answer.</summary>
    public void GaveSignOfLife(Instant now) => _silentFrom = now;

    /// <summary>This agent is running. After a pause of the agent, its own pause does not count as silence of mysqld.</summary>
    public void AgentSteps(Instant now)
    {
        if (now - _steppedAt > timing.Heartbeat * 2)
        {
            _silentFrom = now;
        }

        _steppedAt = now;
    }

    public void SetRole(MysqldRole duty, long epoch)
    {
        Role = duty;
        RoleEpoch = epoch;
    }

    public Instant NextDeadline(Instant now)
    {
        var next = Instant.Never;
        if (State == MysqldState.Running && !_killSent)
        {
            next = _probe is { } probe ? NextHangCheck(probe.Since, now) : _nextProbe;
        }

        return State == MysqldState.Stopped && now < Starts.Until ? Instant.Earlier(next, Starts.Until) : next;
    }

    /// <summary>Since when mysqld has given no sign of life, as far as is known. Valid only while a status query is under way.</summary>
    private Instant SilentSince => Instant.Later(_probe?.Since ?? Instant.Zero, _silentFrom);

    /// <summary>How long a mysqld may hang if nobody waits for it.</summary>
    private TimeSpan Timeout => timing.HungTimeout * Math.Pow(2, Math.Min(_killedForHanging, MaxDoublings));

    /// <summary>
    /// When an unanswered status query changes its meaning next: first it is overdue, then mysqld hangs, then it has hung for long.
    /// </summary>
    private Instant NextHangCheck(Instant asked, Instant now) =>
        asked + timing.Hung is var overdue && overdue > now ? overdue
        : SilentSince + timing.Hung is var hung && hung > now ? hung
        : SilentSince + Timeout is var forLong && forLong > now ? forLong
        : Instant.Never;

    private bool IsOverdue(Instant now) => State == MysqldState.Running && _probe is { } probe && now - probe.Since >= timing.Hung;

    private bool IsHung(Instant now) => IsOverdue(now) && now - SilentSince >= timing.Hung;

    private void Settle(Effect ended, EffectResult result, Instant now)
    {
        switch (ended)
        {
            case InitialiseData:
                State = result.Ok ? MysqldState.Stopped : MysqldState.Absent;
                if (!result.Ok)
                {
                    Starts.Failed(now);
                }

                break;
            case StartMysqld when result.Ok:
                State = MysqldState.Running;
                Pid = result.MysqldPid;
                Starts.CannotStart = false;
                break;
            case StartMysqld:
                Exited(now);
                Starts.CannotStart = true;
                break;
            case CloseData or InstallCopy:
                Starts.Reset();
                break;
            case DiscardData:
                State = result.Ok ? MysqldState.Absent : State;
                Starts.Reset();
                break;
            case ReseedServer reseed:
                Stops++;
                _clonesFailed = result.Ok ? 0 : _clonesFailed + 1;
                State = reseed.ValueIn(result) is { DataLost: true } ? MysqldState.Absent : MysqldState.Stopped;
                if (!result.Ok)
                {
                    Starts.Failed(now);
                }

                break;
            case FollowSource follow when result.Ok:
                SetRole(MysqldRole.Following, follow.Epoch);
                break;
            case FollowSource:
                Starts.Failed(now, atMost: 4);
                break;
            case StopReceiving stop when result.Ok:
                SetRole(MysqldRole.Promised, stop.Epoch);
                break;
            case PromoteServer promote when result.Ok:
                // The accounts of other members are locked before the server becomes writable. Missing accounts are created afterwards.
                Access = promote.Access with { LetIn = [] };
                break;
            case StartApplier:
                Applier.Ended(Status, now, timing.Probe);
                break;
            case SetAccess set:
                Access = result.Ok ? set.Access : Access;
                _accessHeldUntil = result.Ok ? Instant.Zero : now + timing.Lease;
                break;
            case ForgetSource:
                _sourceHeldUntil = result.Ok ? Instant.Zero : now + timing.Lease;
                break;
            case DemoteServer demote when demote.ValueIn(result) is { } demoted:
                SetRole(MysqldRole.Demoted, demote.Epoch);
                FinalSet = demoted.Final;
                DemotedAt = now;
                break;
        }
    }

    private void Forget()
    {
        SetRole(MysqldRole.None, 0);
        Status = null;
        Pid = 0;
        _probe = null;
        Access = null;
        _markers.Clear();
        _loginsWaitSince = null;
        _timedOutSince = null;
        _commits.Observe(Instant.Zero, null);
        _events.Forget();
        _isProbeOutdated = true;
        _nextProbe = Instant.Zero;
    }
}
