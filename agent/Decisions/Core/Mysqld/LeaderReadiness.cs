using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>When a leader may run the steps of a link or of a standby.</summary>
internal sealed class LeaderReadiness(NodeState node, LeaseCoordinator leases)
{
    public bool Leads =>
        node.Mysqld.Role == MysqldRole.Leading
        && node.State.IsOpenFor(node.Self, node.Mysqld.RoleEpoch);

    public bool IsReady =>
        Leads
        && leases.IsHeld
        && node.State.Current!.Established
        && node.Mysqld is { UnderWay: null, Status.Writable: true };

    /// <summary>Without acknowledgements a commit of the channel would wait, and the channel could not be stopped.</summary>
    public bool CanCommit => node.Mysqld.Status is { SourceHost: "" } status
        && (status.AttachedAckers >= node.State.Current!.AcksNeeded || !node.Options.Rules.LinkNeedsAckers);
}
