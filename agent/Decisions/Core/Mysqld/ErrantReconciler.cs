using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// Handles errant transactions (<see cref="Errants"/>). Each node reads in its own binary log what they did. The leader commits those that
/// changed no data, so that no node has to be cloned because of them.
/// </summary>
internal sealed class ErrantReconciler(NodeContext node)
{
    private readonly ErrantTracker _tracker = new();

    /// <summary>
    /// Says that the applier cannot continue, because an XA transaction ended in another way on this server; empty: it can.
    /// </summary>
    public string EndedOtherwise => _tracker.EndedOtherwise;

    public GtidSet Known => _tracker.Known(node.Local, node.Mysqld.Status);

    public ErrantTransactions Report => _tracker.ToReport(Known, Pending(node.Reports.Leader));

    /// <summary>The transactions that this server wrote before its demotion; null: it was not just demoted.</summary>
    public GtidSet? WrittenAsLeader =>
        node.Mysqld is { Role: MysqldRole.Demoted, Status: { } status }
            ? node.Mysqld.FinalSet.OnlyServer(status.ServerUuid)
            : null;

    public void Hear(ErrantTransactions? errants) => _tracker.Hear(errants);

    public void Advance()
    {
        _tracker.ResetIfRestarted(node.Mysqld.Stops);
        if (node.Mysqld is not { State: MysqldState.Running, Status: { } status })
        {
            return;
        }

        var leads = node.Mysqld.Role == MysqldRole.Leading && status.Writable;
        var leader = node.Reports.Leader;
        // A leader also checks transactions that its followers can no longer get, because their logs are purged.
        var unsure = leads
            ? Known.OnlyServer(status.ServerUuid).Common(status.Purged)
            : Pending(leader).Union(node.Mysql.Surplus.OnlyServer(status.ServerUuid));
        if (leader is not null
            && _tracker.MayRead(node.Now)
            && _tracker.ToRead(unsure) is { IsEmpty: false } unread)
        {
            Begin(new ReadErrants(node.Mysqld.NextId(), unread));
        }

        if (_tracker.MayTakeIn(node.Now) && ToTakeIn(leads, leader, status) is { } missing)
        {
            Begin(new CommitErrants(node.Mysqld.NextId(), missing, leads));
        }

        var stoppedAtXaEnd =
            status is { ApplierErrorNumber: Errants.UnknownBranch, ApplierRunning: false };
        if (stoppedAtXaEnd && _tracker.MayPass(node.Now) && node.Options.Rules.PassKnownXaEnds)
        {
            var hasNoLeader = node.State.Current is not { Closed: false };
            Begin(new PassKnownEnd(node.Mysqld.NextId(), Force: hasNoLeader));
        }

        void Begin(Effect effect)
        {
            _tracker.Began(effect, status.ServerUuid);
            node.Out.Begin(effect);
        }
    }

    /// <summary>Whether this result is that of an effect about errant transactions.</summary>
    public bool Ended(EffectDone done)
    {
        var isOwnEffect = _tracker.Ended(done.Id, done.Result, node.Now + node.Timing.Lease);
        if (!isOwnEffect)
        {
            return false;
        }

        if (done.Result.Failure is { } why)
        {
            node.Out.Event(EventCodes.EffectFailed, $"handling errant transactions failed: {why.Text}");
        }

        // These were written by a leader without followers, or right before this node led. A client may have been told, so the leader
        // commits them.
        var ends = XaEnd.Gtids(done.Result.Ends);
        if (!Known.Contains(ends) && node.Options.Rules.KeepLateXaEnds)
        {
            node.KeepLocal(node.Local with { Errant = node.Local.Errant.Union(ends) });
        }

        if (!done.Result.Set.IsEmpty && node.Local.Written is { } written)
        {
            // These changed data, so a leader cannot commit them.
            node.KeepLocal(node.Local with { Written = written.Union(done.Result.Set) });
        }

        node.Mysqld.ProbeNow();
        node.Reporter.ReportSoon();
        return true;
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
