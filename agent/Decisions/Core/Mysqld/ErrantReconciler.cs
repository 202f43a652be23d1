using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// Handles errant transactions (<see cref="Errants"/>). Each node reads in its own binary log what they did. The leader commits those that
/// changed no data, so that no node has to be cloned because of them.
/// </summary>
internal sealed class ErrantReconciler(NodeState node, MysqldSteps steps) : NodePart
{
    private readonly ErrantTracker _tracker = new();
    private readonly EffectSlot _reading = new(node.Effects);
    private readonly EffectSlot _takingIn = new(node.Effects);
    private readonly EffectSlot _passing = new(node.Effects);
    private long _mysqldRun = -1;
    private Instant _heldUntil = Instant.Zero;

    /// <summary>
    /// Says that the applier cannot continue, because an XA transaction ended in another way on this server; empty: it can.
    /// </summary>
    public string EndedOtherwise { get; private set; } = "";

    public GtidSet Known => _tracker.Known(node.Local, node.Mysqld.Status);

    public ErrantTransactions Report => _tracker.ToReport(Known, Pending(node.Reports.Leader));

    /// <summary>The transactions that this server wrote before its demotion; null: it was not just demoted.</summary>
    public GtidSet? WrittenAsLeader =>
        node.Mysqld is { Role: MysqldRole.Demoted, Status: { } status }
            ? node.Mysqld.FinalSet.OnlyServer(status.ServerUuid)
            : null;

    public void Hear(ErrantTransactions? errants) => _tracker.Hear(errants);

    public override void Advance()
    {
        ResetIfRestarted();
        if (node.Mysqld is not { State: MysqldState.Running, Status: { } status })
        {
            return;
        }

        var leads = node.Mysqld.Role == MysqldRole.Leading && status.Writable;
        var leader = node.Reports.Leader;
        // A leader also checks transactions that its followers can no longer get, because their logs are purged.
        var unsure = leads
            ? Known.OnlyServer(status.ServerUuid).Common(status.Purged)
            : Pending(leader).Union(steps.Surplus.OnlyServer(status.ServerUuid));
        if (leader is not null && MayBegin(_reading) && _tracker.ToRead(unsure) is { IsEmpty: false } unread)
        {
            _reading.Begin(new ReadErrants(unread), (found, failure) => WasRead(unread, status.ServerUuid, found, failure));
        }

        if (MayBegin(_takingIn) && ToTakeIn(leads, leader, status) is { } missing)
        {
            _takingIn.Begin(new CommitErrants(missing, leads), Ended);
        }

        var stoppedAtXaEnd =
            status is { ApplierErrorNumber: Errants.UnknownBranch, ApplierRunning: false };
        if (stoppedAtXaEnd && MayBegin(_passing) && node.Options.Rules.PassKnownXaEnds)
        {
            var hasNoLeader = node.State.Current is not { Closed: false };
            _passing.Begin(new PassKnownEnd(Force: hasNoLeader), Passed);
        }
    }

    /// <summary>After a restart of mysqld, earlier effects have ended.</summary>
    private void ResetIfRestarted()
    {
        if (node.Mysqld.Stops != _mysqldRun)
        {
            _mysqldRun = node.Mysqld.Stops;
            _reading.Abandon();
            _takingIn.Abandon();
            _passing.Abandon();
            _heldUntil = Instant.Zero;
            EndedOtherwise = "";
            _tracker.ForgetLogs();
        }
    }

    private bool MayBegin(EffectSlot slot) => !slot.IsBusy && node.Now >= _heldUntil;

    private void WasRead(GtidSet asked, string serverUuid, ErrantFindings? found, Reason? failure)
    {
        _tracker.Read(asked, serverUuid, found);

        // These were written by a leader without followers, or right before this node led. A client may have been told, so the leader
        // commits them.
        var ends = XaEnd.Gtids(found?.Ends ?? []);
        if (!Known.Contains(ends) && node.Options.Rules.KeepLateXaEnds)
        {
            node.KeepLocal(node.Local with { Errant = node.Local.Errant.Union(ends) });
        }

        if (found is { Data.IsEmpty: false } && node.Local.Written is { } written)
        {
            // These changed data, so a leader cannot commit them.
            node.KeepLocal(node.Local with { Written = written.Union(found.Data) });
        }

        Ended(failure);
    }

    private void Passed(Reason? failure)
    {
        EndedOtherwise = failure?.Is(ReasonCodes.EndedOtherwise) == true ? failure.Text : "";
        Ended(failure);
    }

    private void Ended(Reason? failure)
    {
        if (failure is not null)
        {
            _heldUntil = node.Now + node.Timing.Lease;
            node.Out.Event(EventCodes.EffectFailed, $"handling errant transactions failed: {failure.Text}");
        }

        node.Mysqld.ProbeNow();
        node.ReportSoon();
    }

    private ErrantTransactions? ToTakeIn(bool leads, MemberReport? leader, MysqldStatus status)
    {
        if (!node.Options.Rules.TakeInErrants)
        {
            return null;
        }

        if (leads)
        {
            var others = node.Reports.Fresh.Values.Where(r => r.Node != node.Self);
            return Errants.ToCommit(
                others, status.Executed, node.Options.Rules.TakeInOnlyDescribed);
        }

        var expired = leader is not null && node.Mysqld.Role != MysqldRole.Leading
            ? Errants.Expired(leader, status)
            : GtidSet.Empty;
        return expired.IsEmpty ? null : new ErrantTransactions(expired);
    }

    /// <summary>Errant transactions here that the leader does not have.</summary>
    private GtidSet Pending(MemberReport? leader) =>
        node.Mysqld.Status is { } status && Known is { IsEmpty: false } known
            ? known.Common(status.Executed).Minus(leader?.Status?.Executed ?? GtidSet.Empty)
            : GtidSet.Empty;
}
