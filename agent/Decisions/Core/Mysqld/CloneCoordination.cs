using MySqlHa.Model;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// Tells the other members whether this node needs a clone, and whether this leader lacks followers that could acknowledge. Without that, a
/// clone could wait for a commit that waits for the clone.
/// </summary>
internal sealed class CloneCoordination(NodeState node, MysqldState found) : NodePart
{
    private Instant? _ackersMissingSince;
    private Instant? _donorWaitsSince;

    /// <summary>
    /// True from the decision to clone this node until it follows or leads, even if epochs end or clones fail in between.
    /// </summary>
    public bool NeedsClone { get; private set; } =
        found == MysqldState.Absent
            && (node.Local.Joined || node.Local.Attachment is { AckHistory: AckHistory.Discarded });

    /// <summary>For a long time this leader has had too few followers that can acknowledge.</summary>
    public bool AckersMissing =>
        _ackersMissingSince is { } since && node.Now - since >= node.Timing.AckersMissing;

    /// <summary>See <see cref="MysqldInput.DonorWaitsInVain"/>.</summary>
    public bool DonorWaitsInVain =>
        _donorWaitsSince is { } since && node.Now - since >= node.Timing.AckersMissing;

    public void Decided(MysqldAction act)
    {
        // If the effect came too early to end the clone, it is repeated after the same time.
        if (act is MysqldAction.AbandonClone)
        {
            _donorWaitsSince = null;
        }

        var needs = act switch
        {
            MysqldAction.Reseed or MysqldAction.Discard => true,
            MysqldAction.Hold hold when hold.Why.Is(ReasonCodes.NoDonor, ReasonCodes.DonorCommits) => true,
            MysqldAction.Follow or MysqldAction.Promote => false,
            MysqldAction.Hold hold when hold.Why.Is(ReasonCodes.Paused, ReasonCodes.Maintenance, ReasonCodes.NotCloneable) => false,
            _ => NeedsClone,
        };
        if (needs != NeedsClone)
        {
            NeedsClone = needs;
            node.ReportSoon();
        }
    }

    public override void Advance()
    {
        WatchAckers();
        WatchDonor();
    }

    /// <summary>
    /// The time counts through all epochs that this node has led since it last followed. After a restart of mysqld the followers are still
    /// missing: a marker would wait for them, and their clone for the marker.
    /// </summary>
    private void WatchAckers()
    {
        var isDown = node.Mysqld.State != MysqldState.Running;
        var outlastsRestart = AckersMissing && node.Options.Rules.RememberMissingAckers;
        if (node.Mysqld.Role == MysqldRole.Following || (isDown && !outlastsRestart))
        {
            _ackersMissingSince = null;
        }
        else if (node.Mysqld is { Role: MysqldRole.Leading, Status: { } status }
            && node.State.Current is { } open)
        {
            var areMissing = status.AttachedAckers < open.AcksNeeded;
            _ackersMissingSince = areMissing ? _ackersMissingSince ?? node.Now : null;
        }
    }

    private void WatchDonor()
    {
        var waits = node.Mysqld.Donor is { } donor
            && node.State.Current is { Closed: false } open
            && open.Leader == donor
            && node.Reports.Of(donor)?.Status is { } leader
            && CloneDonors.WaitsInVain(leader, open);
        _donorWaitsSince = waits ? _donorWaitsSince ?? node.Now : null;
    }
}
