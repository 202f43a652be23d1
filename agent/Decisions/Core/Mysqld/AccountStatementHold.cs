using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// On a leader: makes account statements wait while too few followers are connected. A statement like CREATE USER blocks all logins until
/// it is acknowledged, so no follower could connect any more, and only a kill of mysqld would end that.
/// </summary>
internal sealed class AccountStatementHold(NodeState node, SwitchoverProgress switchovers) : NodePart
{
    private readonly EffectSlot _holding = new(node.Effects);
    private long _mysqldRun = -1; // identifies the current run of mysqld
    private Instant _next = Instant.Zero;
    private AccountStatementMode? _mode; // null: unknown

    /// <summary>An account statement would have to wait now.</summary>
    public bool IsOn => _mode is AccountStatementMode.Wait or AccountStatementMode.Fail && node.Mysqld.Stops == _mysqldRun;

    public override void Advance()
    {
        if (node.Mysqld.Stops != _mysqldRun)
        {
            _mysqldRun = node.Mysqld.Stops;
            _holding.Abandon();
            _mode = AccountStatementMode.Run;
        }

        if (node.Mysqld.State == MysqldState.Running && !_holding.IsBusy && node.Now >= _next && Wanted() is var wanted && wanted != _mode)
        {
            _mode = wanted;
            _holding.Begin(new HoldAccountStatements(wanted), Ended);
        }
    }

    private void Ended(Reason? failure)
    {
        if (failure is not null)
        {
            _mode = null;
            _next = node.Now + node.Timing.Probe;
        }
    }

    private AccountStatementMode Wanted()
    {
        // The steps of a new leader come first: they change accounts too, and clients wait for them.
        if (node.Mysqld is not { Role: MysqldRole.Leading, Status: { } status } || !node.Options.Rules.HoldAccountStatements
            || node.State.Current is not { } epoch || epoch.Number != node.Mysqld.RoleEpoch
            || (!IsOn && (node.Mysqld.Busy || !status.Writable || status.OfflineMode))
            || Math.Min(status.AttachedAckers, epoch.Ackers.Count(MayReceive)) >= epoch.AcksNeeded)
        {
            return AccountStatementMode.Run;
        }

        // A switchover would wait for a waiting statement, and it may be the one that makes other followers count.
        return switchovers.Current is not null && node.Options.Rules.EndHeldAccountStatements
            ? AccountStatementMode.Fail
            : AccountStatementMode.Wait;
    }

    /// <summary>mysqld counts a follower until it fails to send to it. The follower's agent knows sooner.</summary>
    private bool MayReceive(NodeId acker) =>
        node.Reports.Fresh.GetValueOrDefault(acker) is not { } report || SwitchoverPreparation.ReceivesFromLeader(node.State, report);
}
