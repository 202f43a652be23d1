using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// Measures the phases of a change of leader by this node's own clock. Every node does so, because any of them may become the controller
/// and record them. Phases that a node did not see, because it was started meanwhile or its log lagged, stay unknown.
/// </summary>
internal sealed class PhaseClock
{
    private Change? _change;
    private (long Epoch, bool Closed) _last;

    /// <param name="lapsed">This node is the controller, and the leader's lease has expired.</param>
    /// <param name="asked">An operator requested a failover from this controller.</param>
    public void Observe(
        Instant now, ClusterState state, bool lapsed, bool asked, IReadOnlyDictionary<NodeId, (MemberReport Report, Instant At)> reports)
    {
        if (state.Current is not { } current)
        {
            return;
        }

        var leader = reports.TryGetValue(current.Leader, out var known) ? known.Report : null;
        if (current.Closed)
        {
            Closed(now, current, reports);
        }
        else
        {
            if (_change is { } change && change.Next == current.Number && current.Phases is null)
            {
                HandedOver(now, change, state, reports);
                Opened(now, change, current, leader);
            }

            ObserveLoss(now, state, current, leader, lapsed, asked);
        }

        _last = (current.Number, current.Closed);
    }

    /// <summary>The phases of the change to this epoch, as far as they are known; null: nothing is.</summary>
    public EpochPhases? Of(long epoch)
    {
        if (_change is not { } change || change.Next != epoch || (change.Known ?? change.Closed) is not { } first)
        {
            return null;
        }

        var zero = change.Known is not null && change.SinceEnd is { } since ? first - since : first;
        int? Since(Instant? at) => at is { } instant ? (int)Math.Round((instant - zero).TotalMilliseconds) : null;
        return new EpochPhases
        {
            Zero = change.Known is null ? PhaseZero.Close
                : change.SinceEnd is not null ? PhaseZero.MysqldEnd
                : change.Requested ? PhaseZero.Asked
                : PhaseZero.Known,
            Detect = Since(change.Known),
            Release = change.Requested ? Since(change.Released) : null,
            Close = Since(change.Closed),
            Promise = Since(change.Promised),
            Open = Since(change.Opened),
            Apply = Since(change.Applied),
            Writable = Since(change.Writable),
            Established = Since(change.Established),
            Clients = Since(change.Clients),
        };
    }

    public bool EstablishedBefore(Instant at) => _change?.Established is { } established && established < at;

    private void ObserveLoss(Instant now, ClusterState state, EpochRecord open, MemberReport? leader, bool lapsed, bool asked)
    {
        var released = leader?.Released >= open.Number;
        var requested = asked || state.Switchover?.Epoch == open.Number;
        if (!released && !lapsed && !requested)
        {
            // The leader was not lost after all, or the switchover was dropped.
            _change = _change?.Next == open.Number + 1 ? null : _change;
            return;
        }

        if (_change?.Next != open.Number + 1)
        {
            _change = new Change(open.Number + 1)
            {
                Known = now,
                Requested = requested,
                SinceEnd = released && !requested && leader!.MysqldEndedAgo is { } ago ? TimeSpan.FromMilliseconds(ago) : null,
            };
        }

        _change.Released ??= released ? now : null;
    }

    private void Closed(Instant now, EpochRecord closed, IReadOnlyDictionary<NodeId, (MemberReport Report, Instant At)> reports)
    {
        if (_change?.Next != closed.Number + 1)
        {
            _change = new Change(closed.Number + 1);
        }

        _change.Closed ??= _last == (closed.Number, false) ? now : null;
        var promised = 0;
        foreach (var (node, (report, _)) in reports)
        {
            if (report.StandingPromise(closed.Number) is { } promise)
            {
                // The old leader's promise alone is enough, if another node holds as much.
                promised += node == closed.Leader ? closed.PromisesNeeded - 1
                    : promise.AckHistory == AckHistory.Complete && closed.Ackers.Contains(node) ? 1 : 0;
                if (report.Status is { AllApplied: true })
                {
                    _ = _change.AppliedBy.TryAdd(node, now);
                }
            }
        }

        _change.Promised ??= promised >= closed.PromisesNeeded ? now : null;
    }

    /// <summary>
    /// One entry closed the epoch and opened the next one. The old leader's final GTID set takes the place of the promises.
    /// </summary>
    private void HandedOver(
        Instant now, Change change, ClusterState state, IReadOnlyDictionary<NodeId, (MemberReport Report, Instant At)> reports)
    {
        if (state.Current is not { HandedOver: true } current || state.Epochs.Length < 2)
        {
            return;
        }

        var before = state.Epochs[^2];
        if (_last == (before.Number, false))
        {
            change.Closed ??= now;
            change.Opened ??= now;
        }

        var said = reports.TryGetValue(before.Leader, out var old) && old.Report.Final?.Epoch == before.Number;
        change.Promised ??= said ? now : null;
    }

    private void Opened(Instant now, Change change, EpochRecord open, MemberReport? leader)
    {
        change.Opened ??= _last == (open.Number - 1, true) ? now : null;
        if (leader?.Status is { } status)
        {
            var leads = leader.RoleEpoch == open.Number && leader.Leading && status.Writable;
            change.Applied ??= change.AppliedBy.TryGetValue(open.Leader, out var at) ? at
                : (open.HandedOver ? leads : status.Executed.Contains(open.FirstSet)) ? now
                : null;
            change.Writable ??= leads ? now : null;
            change.Clients ??= leads && !status.OfflineMode ? now : null;
        }

        change.Established ??= open.Established ? now : null;
    }

    private sealed class Change(long next)
    {
        public long Next => next;
        public bool Requested { get; init; }

        /// <summary>How long mysqld had been dead at <see cref="Known"/>; null: unknown.</summary>
        public TimeSpan? SinceEnd { get; init; }
        public Instant? Known { get; init; }
        public Instant? Released { get; set; }
        public Instant? Closed { get; set; }
        public Instant? Promised { get; set; }
        public Dictionary<NodeId, Instant> AppliedBy { get; } = [];
        public Instant? Opened { get; set; }
        public Instant? Applied { get; set; }
        public Instant? Writable { get; set; }
        public Instant? Established { get; set; }
        public Instant? Clients { get; set; }
    }
}
