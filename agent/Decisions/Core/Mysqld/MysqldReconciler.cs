using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// Makes this node's mysqld do what the cluster needs. <see cref="MysqldPolicy"/> decides the next step. This class stores what a restart
/// has to know about it, and begins it.
/// </summary>
internal sealed class MysqldReconciler(NodeContext node) : NodePart
{
    private (string? What, Instant Since) _difference;
    private Instant? _surplusSince;
    private GtidSet _heldCommits = GtidSet.Empty;
    private Instant? _ackersHoldSince;
    private MysqldInput? _decidedOn; // the input of _act, cached because most steps change nothing
    private MysqldAction _act = null!;
    private Instant _nextMarker = Instant.Zero;

    /// <summary>What this node does with its mysqld, or what it waits for.</summary>
    public Reason Reason { get; private set; } = new(ReasonCodes.Starting, "the agent starts");

    /// <summary>Describes a difference from the leader's data that has lasted for longer than a moment; null: there is none.</summary>
    public string? Difference => _difference is { What: { } what } && node.Now - _difference.Since >= node.Timing.Lease * 3 ? what : null;

    public override void Advance()
    {
        ForgetNamedArchive();
        WatchDifference();
        node.RepeatRoundIf(Decide());
    }

    /// <summary>Decides the next step and begins it. True: something changed that another decision may depend on.</summary>
    private bool Decide()
    {
        var observed = Observe();
        if (observed != _decidedOn)
        {
            _decidedOn = observed;
            _act = Preconditions.Checked(MysqldPolicy.Decide(observed), observed);
            node.Steps.Surplus = _act is MysqldAction.Hold hold ? hold.Surplus : GtidSet.Empty;
            _surplusSince = _act.Why.Is(ReasonCodes.SurplusSeen) ? _surplusSince ?? node.Now : null;
            _heldCommits = Fencing.HeldByAckers(observed);
            _ackersHoldSince = _heldCommits.IsEmpty ? null : _ackersHoldSince ?? node.Now;
            node.Repairs.Observe(observed);
        }

        var act = _act;
        if (!act.Why.Is(ReasonCodes.Busy, ReasonCodes.Marker, ReasonCodes.Access, ReasonCodes.Events, ReasonCodes.ForgetSource)
            && act.Why != Reason)
        {
            Reason = act.Why;
            node.Out.Event(EventCodes.Duty, act.Why.Text);
        }

        node.Clones.Decided(act);
        return Do(act);
    }

    public MysqldInput Observe() => new()
    {
        Self = node.Self,
        Host = node.Options.Address.Host,
        State = node.State,
        Local = node.Local,
        Mysqld = node.Mysqld.View(node.Now),
        BootId = node.Options.BootId,
        LeaseHeld = node.Leases.IsHeld,
        Fresh = node.Epochs.IsFresh,
        Reports = node.Reports.Fresh,
        Reaches = node.Reach.Reached,
        DiskFull = node.Host.IsDiskFull || node.Binlogs.DeletesFiles,
        RoomMayReturn = node.DiskPressure.MayReturn,
        WaitsForDiskSpace = node.Host.WaitsForDiskSpace,
        Unguarded = node.Host.IsUnguarded,
        AtRest = node.Results.ReadAtRestFor,
        SuccessorMayCome = node.Now - Instant.Later(node.Mysqld.StoppedAt, node.StartedAt) < node.Timing.Lease * 2,
        StoppedLately = node.Now - node.Mysqld.StoppedAt < node.Timing.FirstCommit,
        DifferenceStands = Difference is not null,
        ReportsMayCome = node.Now - node.StartedAt < node.Timing.Lease,
        EndedOtherwise = node.Errants.EndedOtherwise,
        SurplusPersists = _surplusSince is { } since && node.Now - since >= node.Timing.Lease,
        SuccessorIsKnown = node.Switchover.SuccessorIsKnown,
        ClientsInTheWay = node.Drain.ClientsInTheWay || node.Drain.IsDraining,
        Announced = node.Now - node.Mysqld.DemotedAt < node.Timing.Lease * 2 ? node.Drain.Announced : null,
        HandedOverLately = node.Switchover.EndedLately,
        ReinitAsked = node.Local.ReinitAsked,
        RepairAnnounced = node.Repairs.IsAnnounced,
        RepairsFailed = node.Repairs.Failures,
        CannotReceiveForLong = node.Receiver.ForLong,
        AckersMissing = node.Clones.AckersMissing,
        HeldCommits = _heldCommits,
        AcksAreOverdue = _ackersHoldSince is { } held && node.Now - held >= node.Timing.Lease * 2,
        DonorWaitsInVain = node.Clones.DonorWaitsInVain,
        MarkerAcknowledged = node.Results.MarkerAcknowledged == node.State.Current?.Number,
        MarkedAfter = node.Results.MarkedAfter,
        AttachedAt = node.Results.AttachedAt,
        RelayLogSurvivesPowerLoss = node.Options.RelayLogSurvivesPowerLoss,
        Turn = node.PrimaryTerms.Seen,
        PrimaryTermIsChecked = node.PrimaryTerms.IsChecked,
        StandbyRules = node.Options.StandbyRules,
        Rules = node.Options.MysqldRules,
    };

    private void WatchDifference()
    {
        var leader = node.State.Current is { } open ? node.Reports.Of(open.Leader) : null;
        var what = DataCheck.DifferenceOf(node.Local, node.State, node.Mysqld.Status, leader);
        _difference = what == _difference.What ? _difference : (what, node.Now);
    }

    /// <summary>The cluster's history names this node's archive now, so the node need not report it any more.</summary>
    private void ForgetNamedArchive()
    {
        if (node.Local.Archived is { } tail && node.State.Epochs.Any(e => e.Archived.Any(a => a.Node == tail.Node && a.Path == tail.Path)))
        {
            node.KeepLocal(node.Local with { Archived = null });
        }
    }

    private bool Do(MysqldAction act)
    {
        var local = node.Local;
        switch (act)
        {
            case MysqldAction.Hold:
                return false;
            case MysqldAction.Initialise:
                node.Repairs.Replaced();
                DiscardAckHistory(0);
                var adopt = node.State.Adopter == node.Self && node.State.Current is null;
                return node.Steps.Begin(new InitialiseData(local.ClusterSecret, [.. node.State.Members.Keys], adopt));
            case MysqldAction.Rewind rewind:
                return node.Steps.Begin(new RewindBinlog(rewind.Epoch, rewind.ServerUuid, rewind.Began, rewind.Keep));
            case MysqldAction.ForgoRewind:
                ForgoRewind();
                return true;
            case MysqldAction.RequireAcks require:
                node.Results.ForgetMarker(); // the next acknowledged marker proves that commits confirmed meanwhile are replicated
                return node.Steps.Begin(new RequireAcks(require.Epoch, require.Count));
            case MysqldAction.Start:
                ForgoRewind();
                return node.Steps.Begin(new StartMysqld() { Settings = node.Settings.ToStartWith() });
            case MysqldAction.ChangeProgram change:
                ForgoRewind();
                return node.Steps.Begin(new CloseData(change.Program));
            case MysqldAction.TakeProgram take:
                return Note(local with { Program = take.Program });
            case MysqldAction.Kill kill:
                return node.Steps.Kill(kill.Why);
            case MysqldAction.Release release:
                return Note(local with { Released = release.Epoch, Written = node.Errants.WrittenAsLeader ?? local.Written });
            case MysqldAction.MakePromise promise:
                node.Results.PromiseWith(promise.AckHistory);
                return node.Steps.Begin(new StopReceiving(promise.Epoch));
            case MysqldAction.PromiseAtRest promise:
                node.Results.PromiseWith(promise.AckHistory);
                return node.Steps.Begin(new ReadOwnLog(promise.Epoch, promise.Began));
            case MysqldAction.Follow follow when node.State.Members.TryGetValue(follow.Leader, out var leader):
                return Follow(follow, leader);
            case MysqldAction.DropRelayLog drop:
                node.Results.DoubtAckHistory();
                return node.Steps.Begin(new DropRelayLog() { Extra = drop.Extra });
            case MysqldAction.NoteDefect found:
                node.Repairs.Found(found.Defect);
                return true;
            case MysqldAction.RepairTables when node.State.Members.TryGetValue(node.State.Current!.Leader, out var source):
                return node.Steps.Begin(node.Repairs.Begin(AtNewestAddress(source)));
            case MysqldAction.Discard discard:
                ForgoRewind();
                DiscardAckHistory(node.CurrentEpoch);
                return node.Steps.Begin(new DiscardData(discard.Keep));
            case MysqldAction.InstallCopy install:
                ForgoRewind();
                return node.Steps.Begin(new InstallCopy(install.CopyMark, install.Lost));
            case MysqldAction.StartApplier:
                return node.Steps.Begin(new StartApplier());
            case MysqldAction.NoteChecked:
                node.KeepLocal(local with { Unchecked = "" });
                return true;
            case MysqldAction.ConfirmAckHistory whole:
                return Note(local with { Attachment = whole.Attachment });
            case MysqldAction.AwaitApplied wait:
                return node.Steps.Begin(new AwaitApplied(wait.Set));
            case MysqldAction.Promote promote:
                return Promote(promote);
            case MysqldAction.ForgetSource:
                return node.Steps.Begin(new ForgetSource());
            case MysqldAction.SetAccess set:
                return node.Steps.Begin(new SetAccess(set.Access));
            case MysqldAction.Mark mark:
                Mark(mark);
                return false;
            case MysqldAction.OpenToClients:
                return node.Steps.Begin(new OpenServerToClients());
            case MysqldAction.EnableEvents:
                node.Mysqld.Started(node.Effects.Begin(new EnableEvents()), node.Now);
                return true;
            case MysqldAction.Demote demote:
                return node.Steps.Begin(new DemoteServer(demote.Epoch, node.Timing.Lease * 2));
            case MysqldAction.Reseed reseed when node.State.Members.TryGetValue(reseed.Donor, out var donor):
                node.Busy.LogEnded("this node's data is cloned again");
                ForgoRewind();
                DiscardAckHistory(node.CurrentEpoch);
                return node.Steps.Begin(new ReseedServer(AtNewestAddress(donor), reseed.Extra, reseed.Why));
            case MysqldAction.AbandonClone:
                _ = node.Effects.Begin(new AbandonClone());
                return true;
            default:
                return false;
        }
    }

    private bool Follow(MysqldAction.Follow follow, MemberInfo leader)
    {
        node.KeepLocal(node.Local with { Attachment = follow.Attachment, Rewindable = 0, Written = follow.Written ?? node.Local.Written });
        return node.Steps.Begin(new FollowSource(follow.Epoch, AtNewestAddress(leader), follow.SemiSync)
        {
            // Read from the stored record, because the agent may have been restarted since.
            ReportedFinalSet = node.Local.Released >= node.Local.Led && node.Options.Rules.EndWaitsAfterFinalSet,
        });
    }

    private bool Promote(MysqldAction.Promote promote)
    {
        node.KeepLocal(node.Local with
        {
            Led = promote.Epoch,
            Rewindable = promote.AcksNeeded > 0 ? promote.Epoch : 0,
            Errant = node.Errants.Known,
            Written = null,
        });
        node.Repairs.Promoted();
        node.Switchover.ForgetProblem();
        node.Results.ForgetFinalSet();
        return node.Steps.Begin(new PromoteServer(promote.Epoch, promote.AcksNeeded, promote.Access, promote.After)
        {
            ReadOnly = promote.ReadOnly,
            ClosedToClients = promote.ClosedToClients,
            Settled = promote.Settled,
        });
    }

    private MemberInfo AtNewestAddress(MemberInfo member) => member with { Address = node.AddressOf(member.Id) ?? member.Address };

    /// <summary>From now on the node counts as holding nothing of what it acknowledged or committed before.</summary>
    private void DiscardAckHistory(long epoch)
    {
        if (epoch > 0 || node.Local.Attachment is not null || node.Local.Led > 0)
        {
            var attachment = new Attachment(Math.Max(epoch, node.Local.Attachment?.Epoch ?? 0), node.Options.BootId, AckHistory.Discarded);
            node.KeepLocal(node.Local with { Attachment = attachment });
        }
    }

    /// <summary>Gives up the rewind. The change is stored before the next effect begins.</summary>
    private void ForgoRewind()
    {
        if (node.Local.Rewindable > 0)
        {
            node.KeepLocal(node.Local with { Rewindable = 0 });
        }
    }

    private bool Note(LocalRecord record)
    {
        node.KeepLocal(record);
        node.ReportSoon();
        return true;
    }

    private void Mark(MysqldAction.Mark mark)
    {
        // Earlier markers may wait for ever: a follower that was cloned from this server already has them, and acknowledges only what it
        // receives. One more marker completes them.
        if (node.Now < _nextMarker || node.Mysqld.TooManyMarkers
            || (node.Mysqld.ManyMarkers && (node.Now < _nextMarker + node.Timing.Lease || !node.Options.Rules.RepeatMarkers)))
        {
            return;
        }

        _nextMarker = node.Now + node.Timing.Heartbeat;
        node.Mysqld.MarkerStarted(node.Effects.Begin(new WriteMarker(mark.Epoch)), node.Reports.StampsIn(mark.Epoch));
    }
}
