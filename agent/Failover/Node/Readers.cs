using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// Clients' sessions that delay a change of leader. On a follower they may hold locks that the applier waits for; a change of leader does
/// not wait for them. On the leader they may be in the middle of a statement; a planned change waits for them before it stops any write.
/// </summary>
public static class Readers
{
    /// <summary>How long a switchover waits for a statement on the leader before it is dropped. Writes continue meanwhile.</summary>
    public static readonly TimeSpan StatementTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Whether the cluster waits until this node has applied what it received, because it leads or may lead next. On any other follower,
    /// readers have <c>reader-patience</c>.
    /// </summary>
    public static bool AreInTheWay(ClusterState state, NodeId self) => state.Current switch
    {
        null => false,
        { Closed: true } closed => closed.Leader == self || closed.Ackers.Contains(self),
        { } open when open.Leader == self => true,
        { } open => state.Switchover is { } switchover && switchover.Epoch == open.Number
            && (switchover.Target == self || (switchover.Target is null && open.Ackers.Contains(self))),
    };

    /// <summary>The sessions that the member's applier waits for, as text; empty: none.</summary>
    public static string InTheWayOf(MemberReport? report) => report is { Blocking: { IsEmpty: false } sessions } ? Named(sessions) : "";

    /// <summary>Sentences about what a switchover without options does to these clients; empty: there are none.</summary>
    public static string DescribeImpact(ImmutableArray<ClientSession> clients) =>
        (clients.RemoveAll(c => c.IsPrepared()) is { IsEmpty: false } ended ? $". It would end {Named(ended)}" : "")
        + (clients.RemoveAll(c => !c.IsPrepared()) is { IsEmpty: false } kept ? $". The next leader would take over {Named(kept)}" : "");

    public static string Named(ImmutableArray<ClientSession> sessions) =>
        string.Join("; ", sessions.Take(3)) + (sessions.Length > 3 ? $"; and {sessions.Length - 3} more" : "");
}
