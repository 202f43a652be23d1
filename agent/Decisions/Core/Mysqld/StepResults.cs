using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// Handles the results of the effects that <see cref="MysqldTracker"/> follows. Records which leader the node follows, and what it
/// promised, held and acknowledged.
/// </summary>
internal sealed class StepResults(
    NodeState node, MysqldSteps steps, SettingsReconciler settings, DataRepairs repairs, PrimaryTermTracker terms, ErrantReconciler errants)
{
    /// <summary>
    /// A receiver that is trying to connect stops only after that attempt, so the stop is tried this many times before mysqld is killed.
    /// </summary>
    private const int MaxStops = 3;

    private (long Epoch, GtidSet? Set) _began;
    private (long Epoch, NodeId Leader) _followed;
    private FinalGtidSet? _final;
    private AckHistory _promiseHistory;
    private int _failedStops;
    private GtidSet? _owed;

    // The stop of mysqld and the epoch for which its binary log was read. Server is null if the log is inconclusive.
    private (long Stops, long Epoch, ServerAtRest? Server) _readAtRest = (-1, 0, null);

    /// <summary>For each member, the newest report that had arrived when the last acknowledged marker began.</summary>
    public ImmutableSortedDictionary<NodeId, ReportStamp> MarkedAfter { get; private set; } =
        ImmutableSortedDictionary<NodeId, ReportStamp>.Empty;

    /// <summary>The last epoch in which a marker of this leader was acknowledged.</summary>
    public long MarkerAcknowledged { get; private set; }

    /// <summary>The first report of this node after its receiver was attached.</summary>
    public ReportStamp AttachedAt { get; private set; }

    /// <summary>
    /// This follower does not have everything yet that the leader had when it was attached. Until then its lag is unknown, because it has
    /// applied all that it received.
    /// </summary>
    public bool IsCatchingUp { get; private set; } = true;

    /// <summary>Everything that this node held when it stopped leading an epoch that is now closed.</summary>
    public FinalGtidSet? Final => _final is { } last && node.State.Epochs.Any(e => e.Number == last.Epoch && e.Closed) ? last : null;

    /// <summary>The transactions with which the epoch that this node leads began.</summary>
    public GtidSet? FirstSet => node.Mysqld is { Role: MysqldRole.Leading } && _began.Epoch == node.Mysqld.RoleEpoch ? _began.Set : null;

    /// <summary>R10: the transactions of the stopped mysqld, read from its binary log.</summary>
    public ServerAtRest? AtRest => WasReadAtRest ? _readAtRest.Server : null;

    /// <summary>For which epoch that was read; -1: the log is inconclusive; null: it was not read.</summary>
    public long? ReadAtRestFor => !WasReadAtRest ? null : _readAtRest.Server is null ? -1 : _readAtRest.Epoch;

    /// <summary>How often <see cref="ReceiveCommits"/> has succeeded.</summary>
    public int CommitsReceived { get; private set; }

    private bool WasReadAtRest => node.Mysqld.State == MysqldState.Stopped && _readAtRest.Stops == node.Mysqld.Stops;

    public void PromiseWith(AckHistory receipts) => _promiseHistory = receipts;

    public void ForgetFinalSet() => _final = null;

    public void ForgetMarker() => MarkerAcknowledged = 0;

    /// <summary>
    /// This node may have lost transactions that it acknowledged. Its acknowledgements count again when a marker has shown that it holds
    /// everything. Its promise is no longer valid, except if the node again holds everything that it named.
    /// </summary>
    public void DoubtAckHistory()
    {
        if (node.Options.Rules.DoubtDroppedRelayLog)
        {
            node.KeepLocal(node.Local with
            {
                Attachment = node.Local.Attachment is { AckHistory: AckHistory.Complete } whole
                    ? whole with { AckHistory = AckHistory.InDoubt }
                    : node.Local.Attachment,
                Promise = node.Local.Promise is { } made ? made with { BootId = "" } : null,
            });
        }
    }

    public void Ended(EffectDone done)
    {
        if (node.Mysqld.MarkerEnded(done.Id) is { } marker)
        {
            MarkerEnded(done, marker.Epoch, marker.Witnesses);
            return;
        }

        if (node.Mysqld.EventsEnded(done.Id, done.Result, node.Now))
        {
            LogFailure("enabling scheduled events", done.Result);
            return;
        }

        var before = Reported(node.Mysqld.Status);
        var isKnownRollback = node.Mysqld.Problem?.Is(ReasonCodes.RollingBack) == true
            && done.Result.FailedWith(ReasonCodes.RollingBack);
        var ended = node.Mysqld.Ended(done.Id, done.Result, node.Now);
        WatchCatchingUp();
        if (ended is not null || before != Reported(node.Mysqld.Status)
            || node.State.Current is { Closed: true } or { Established: false } || node.State.Switchover is not null)
        {
            node.ReportSoon();
        }

        TakeOverLeader();
        if (ended is not null)
        {
            steps.Activity = "";
            if (!isKnownRollback)
            {
                LogFailure(EffectNames.Of(ended), done.Result);
            }

            Settle(ended, done.Result);
        }
    }

    /// <summary>A change of these values is reported to the other members at once.</summary>
    private static (bool?, bool?, bool?, int?) Reported(MysqldStatus? status) =>
        (status?.ReceiverRunning, status?.Writable, status?.OfflineMode, status?.AttachedAckers);

    private void LogFailure(string what, EffectResult result)
    {
        if (result.Failure is { } rollback && rollback.Is(ReasonCodes.RollingBack))
        {
            node.Out.Event(EventCodes.Duty, rollback.Text);
        }
        else if (result.Failure is { } why)
        {
            node.Out.Event(EventCodes.EffectFailed, $"{what} failed: {why.Text}");
        }
    }

    private void Settle(Effect ended, EffectResult result)
    {
        switch (ended)
        {
            case StopReceiving stop when result.Ok:
                _failedStops = 0;
                KeepPromise(stop.Epoch, stop.ValueIn(result)!);
                break;
            case ReceiveCommits when result.Ok:
                CommitsReceived++;
                break;
            case FollowSource follow when follow.ValueIn(result) is { IsEmpty: false } lost:
                node.Out.Event(
                    EventCodes.RelayLogLost,
                    $"{lost.Count} received transactions were deleted with the relay log; they are fetched again");
                DoubtAckHistory();
                break;
            case FollowSource follow when result.Ok:
                Follows(follow);
                break;
            case DemoteServer demote when demote.ValueIn(result) is { } demoted:
                _final = new FinalGtidSet(demote.Epoch, demoted.Final);
                node.Out.SessionsEnded(demoted.Ended, "it kept this server from becoming read-only");
                break;
            case PromoteServer promote when promote.ValueIn(result) is { } promoted:
                _began = (promote.Epoch, promoted.First);
                Announce(promote);
                break;
            case StartMysqld start:
                settings.Started(result.Failure, start.ValueIn(result) is { EndedByItself: true });
                break;
            case CloseData close:
                node.KeepLocal(node.Local with { Program = close.Next, Settings = node.Local.Settings.TriedAgain() });
                break;
            case ReadOwnLog read:
                _readAtRest = (node.Mysqld.Stops, read.Epoch, read.ValueIn(result));
                if (_readAtRest.Server is { } atRest)
                {
                    KeepPromise(read.Epoch, atRest.Holds);
                }

                break;
            case RewindBinlog rewind:
                Rewound(rewind.ValueIn(result));
                break;
            case RepairTables repair:
                repairs.Ended(repair, result);
                break;
            case DiscardData or DropRelayLog when result.Ok && ((IEffect<ArchivedTail>)ended).ValueIn(result) is { } archived:
                node.KeepLocal(node.Local with { Archived = archived });
                break;
            case InstallCopy install:
                if (result.Ok)
                {
                    repairs.Replaced();
                }

                node.KeepLocal(node.Local with { InstalledCopy = install.Mark, Archived = install.ValueIn(result) ?? node.Local.Archived });
                break;
            case ReseedServer reseed:
                if (result.Ok)
                {
                    repairs.Replaced();
                }

                node.KeepLocal(node.Local with
                {
                    Archived = reseed.ValueIn(result)?.Archived ?? node.Local.Archived,
                    Unchecked = LocalRecord.Cloned,
                    ReinitAsked = node.Local.ReinitAsked && !result.Ok,
                    Settings = result.Ok ? node.Local.Settings.TriedAgain() : node.Local.Settings, // they may depend on the data
                });
                break;
            case StopReceiving when result.FailedWith(ReasonCodes.Unknown) && ++_failedStops < MaxStops && node.Options.Rules.RetrySlowStop:
                break; // the stop is retried; nothing was promised yet
            case DropRelayLog when result.FailedWith(ReasonCodes.RollingBack):
                break; // it is repeated
            case StopReceiving or PromoteServer or DemoteServer or DropRelayLog when !result.Ok:
                // It is unknown whether the effect took place. A dead mysqld neither receives nor writes.
                _ = steps.Kill(result.Failure!);
                break;
        }
    }

    /// <summary>Hooks may send clients here, so a leader that another cluster keeps read-only is announced when it opens.</summary>
    private void Announce(PromoteServer promote)
    {
        var hasOtherCluster = node.State.Standby is not null || terms.Seen?.Generation > 0;
        if (!(promote.ReadOnly && hasOtherCluster))
        {
            node.Out.Event(EventCodes.Promoted, $"this node's mysqld is writable in epoch {promote.Epoch}", epoch: promote.Epoch);
        }
    }

    private void Follows(FollowSource follow)
    {
        if (_followed != (follow.Epoch, follow.Leader.Id))
        {
            _followed = (follow.Epoch, follow.Leader.Id);
            node.Out.Event(EventCodes.Follows, $"this node follows {follow.Leader.Name} in epoch {follow.Epoch}", epoch: follow.Epoch);
        }

        AttachedAt = node.NextStamp;
        node.Mysqld.ProbeNow();
    }

    private void Rewound(ArchivedTail? cut)
    {
        if (cut is not null)
        {
            node.Out.Event(
                EventCodes.Rewound,
                $"{cut.Transactions.Count} unacknowledged transactions are archived in {cut.Path} and removed from the binary log");
        }

        node.KeepLocal(node.Local with
        {
            Rewindable = 0,
            Archived = cut ?? node.Local.Archived,
            Unchecked = cut is null ? node.Local.Unchecked : LocalRecord.Rewound,
        });
    }

    private void KeepPromise(long epoch, GtidSet held)
    {
        // A promise from before the host's reboot is valid again if the node still holds everything that it named.
        var receipts = _promiseHistory == AckHistory.InDoubt
            && node.Local.Promise is { AckHistory: AckHistory.Complete } old && old.Epoch == epoch
            && held.Contains(old.Set) ? AckHistory.Complete : _promiseHistory;
        node.KeepLocal(node.Local with { Promise = new Promise(epoch, held, node.Options.BootId, receipts), Errant = errants.Known });
        node.Out.Event(
            EventCodes.Promised,
            $"this node promised to accept nothing more from epochs up to {epoch}; it holds {held.Count} transactions");
        node.ReportSoon();
    }

    /// <summary>
    /// A marker proves something only about its own epoch: the same leader's next epoch counts on other nodes, and the acknowledgement may
    /// be late.
    /// </summary>
    private void MarkerEnded(EffectDone done, long epoch, ImmutableSortedDictionary<NodeId, ReportStamp> witnesses)
    {
        if (!done.Result.Ok || node.Mysqld.Role != MysqldRole.Leading
            || (node.Mysqld.RoleEpoch != epoch && node.Options.Rules.IgnoreLateMarkers))
        {
            return;
        }

        MarkerAcknowledged = Math.Max(MarkerAcknowledged, node.Mysqld.RoleEpoch);
        MarkedAfter = MarkedAfter.SetItems(witnesses);
        node.Mysqld.ProbeNow();
        node.ReportSoon();
    }

    private void WatchCatchingUp()
    {
        if (node.Mysqld is not { Role: MysqldRole.Following, Status: { ReceiverRunning: true } status })
        {
            _owed = null;
            IsCatchingUp = true;
            return;
        }

        if (IsCatchingUp)
        {
            _owed ??= node.State.Current is { } open && node.Reports.Fresh.TryGetValue(open.Leader, out var leader)
                && leader.RoleEpoch == open.Number
                ? leader.Status?.Executed
                : null;
            IsCatchingUp = _owed is null || !status.Executed.Contains(_owed);
            if (!IsCatchingUp)
            {
                node.ReportSoon();
            }
        }
    }

    /// <summary>
    /// A mysqld that was writable when this agent started belongs to the epoch that the agent led before its restart. That clients are let
    /// in does not prove that a commit was acknowledged, because after a hand-over they are let in at once.
    /// </summary>
    private void TakeOverLeader()
    {
        var led = node.Local.Led;
        if (led > node.Local.Released
            && node.Mysqld is { Role: MysqldRole.None, State: MysqldState.Running, Status: { Writable: true, OfflineMode: false } })
        {
            node.Mysqld.SetRole(MysqldRole.Leading, led);
            var established = !node.Options.Rules.ProveAdoptedEpoch || node.State.Epochs.Any(e => e.Number == led && e.Established);
            MarkerAcknowledged = established ? led : 0;
            node.Out.Event(EventCodes.Adopted, $"mysqld runs and is writable in epoch {led}; this agent takes it over");
        }
    }
}
