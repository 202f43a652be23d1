using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// How fast a clone may read. Its donor is usually the only follower that acknowledges, or the leader, so a donor that suffers slows all
/// commits down. Rates are in MiB per second.
/// </summary>
/// <param name="usualSync">The donor's <see cref="MemberView.SyncMilliseconds"/> before the clone.</param>
public sealed class ClonePace(NodeId donor, int? usualSync)
{
    public const int Unlimited = 0;

    /// <summary>The donor's trouble may have another cause, and the cluster lacks a copy until the clone ends.</summary>
    public const int LeastRate = 20;

    /// <summary>Below the 5 s at which flow control begins by default.</summary>
    private const double MostLagSeconds = 2;

    /// <summary>A faster sync delays no commit noticeably.</summary>
    private const int FastSyncMilliseconds = 10;

    /// <summary>The next limit, after the clone has run at this speed.</summary>
    public int Next(ClusterView? view, int limit, int speed)
    {
        // Nobody commits, or commits wait for an acknowledgement that this node could give.
        if (view is not { LeaderCommits: true })
        {
            return Unlimited;
        }

        if (view.Member(donor) is { } member && Suffers(member))
        {
            var present = limit == Unlimited ? speed : Math.Min(limit, speed);
            return Math.Max(LeastRate, present / 2);
        }

        var isIdleLimit = limit == Unlimited || limit > speed * 4;
        return isIdleLimit ? Unlimited : limit + (limit / 10);
    }

    private bool Suffers(MemberView member)
    {
        // A long statement makes a follower lag with or without a clone, and delays no commit.
        var lags = member is { Role: MemberRole.Follower, LagSeconds: > MostLagSeconds, Applying: null };
        var syncsSlowly = member.SyncMilliseconds > Math.Max(FastSyncMilliseconds, (usualSync ?? 0) * 3);
        return lags || syncsSlowly;
    }
}
