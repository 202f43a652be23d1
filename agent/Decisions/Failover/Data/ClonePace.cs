using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// How fast a clone may read. Its donor is usually the only follower that acknowledges, or the leader, so a donor that suffers slows all
/// commits down. Rates are in MiB per second.
/// </summary>
/// <param name="usualSync">The donor's <see cref="MemberView.SyncMilliseconds"/> before the clone.</param>
public sealed class ClonePace(NodeId donor, int? usualSync)
{
    /// <summary>The next limit, after the clone has run at this speed.</summary>
    public int Next(ClusterView? view, int limit, int speed)
    {
        // Nobody commits, or commits wait for an acknowledgement that this node could give.
        if (view is not { LeaderCommits: true })
        {
            return CopyRate.Unlimited;
        }

        var suffers = view.Member(donor) is { } member && ClientStrain.Suffers(member, usualSync);
        return new CopyRate(CopyRate.Unlimited).Next(suffers, limit, speed);
    }
}
