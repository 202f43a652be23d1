using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// Clients' sessions that delay a change of leader. On a follower they may hold locks that the applier waits for; a change of leader does
/// not wait for them. On the leader they may be in the middle of a statement; a planned change waits for them before it stops any write.
/// </summary>
public static class BlockingSessions
{
    /// <summary>How long a switchover waits for a statement on the leader before it is dropped. Writes continue meanwhile.</summary>
    public static readonly TimeSpan StatementTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Whether the cluster waits until this node has applied what it received, because it leads or may lead next. On any other follower,
    /// readers have <c>reader-patience</c>.
    /// </summary>
    public static bool AreInTheWay(ClusterState state, NodeId self)
    {
        if (state.Current is not { } epoch)
        {
            return false;
        }

        var isAcker = epoch.Ackers.Contains(self);
        if (epoch.Leader == self || (epoch.Closed && isAcker))
        {
            return true;
        }

        var switchover = state.Switchover;
        if (epoch.Closed || switchover is null || switchover.Epoch != epoch.Number)
        {
            return false;
        }

        return switchover.Target is { } target ? target == self : isAcker;
    }

    /// <summary>The sessions that the member's applier waits for, as text; empty: none.</summary>
    public static string InTheWayOf(MemberReport? report) =>
        report is { Blocking: { IsEmpty: false } sessions } ? Named(sessions) : "";

    /// <summary>Sentences about what a switchover without options does to these clients; empty: there are none.</summary>
    public static string DescribeImpact(ImmutableArray<ClientSession> clients)
    {
        var ended = clients.RemoveAll(c => c.IsPrepared());
        var kept = clients.RemoveAll(c => !c.IsPrepared());
        return (ended.IsEmpty ? "" : $". It would end {Named(ended)}")
            + (kept.IsEmpty ? "" : $". The next leader would take over {Named(kept)}");
    }

    public static string Named(ImmutableArray<ClientSession> sessions) =>
        string.Join("; ", sessions.Take(3))
            + (sessions.Length > 3 ? $"; and {sessions.Length - 3} more" : "");
}
