using MySqlHa.Model;
using static MySqlHa.Failover.Decisions;

namespace MySqlHa.Failover;

/// <summary>R8: what the old leader, and the followers, do in a hand-over.</summary>
internal static class HandOverPolicy
{
    /// <summary>The next epoch is open, and its leader waits for the final GTID set of this node.</summary>
    internal static MysqldAction? StopToHandOver(MysqldInput seen) => seen.Mysqld switch
    {
        { Role: MysqldRole.Leading, RoleEpoch: var epoch }
            when seen.State.HandingOver() is { } own && own.Number == epoch && own.Leader == seen.Self =>
            seen.SuccessorIsKnown || !seen.Rules.AnnounceBeforeStop
            ? new MysqldAction.Demote(epoch, new Reason("hand-over", own.CloseReason))
            : Hold("announcing", "this node is about to hand over; the others are notified first, so that their proxies can move clients"),
        { Role: MysqldRole.Demoted, RoleEpoch: var epoch }
            when seen.State.Current is { } open && epoch < open.Number && seen.Local.Released < epoch =>
            seen.Reports.GetValueOrDefault(open.Leader) is var leader && !Leads(leader, open) && IsRecent(seen, open)
                ? Hold("waiting-for-leader", $"mysqld is read-only; {seen.State.NameOf(open.Leader)} was sent this node's final GTID set,"
                    + " and does not lead yet")
            : YieldsToFirstCommit(seen, open, leader)
                ? Hold("waiting-for-first-commit", $"mysqld is read-only; {seen.State.NameOf(open.Leader)} leads epoch {open.Number}")
            : new MysqldAction.Release(
                epoch, new Reason("released", "mysqld is read-only, and the next leader was sent this node's final GTID set")),
        _ => null,
    };

    /// <summary>
    /// Whether this node postpones following and releasing its epoch. The new leader has enough followers without it, and this work would
    /// delay the clients' first commits.
    /// </summary>
    internal static bool YieldsToFirstCommit(MysqldInput seen, EpochRecord open, MemberReport? leader) => IsRecent(seen, open)
        && (leader?.Status?.AttachedAckers >= open.AcksNeeded || !seen.Rules.FollowUnestablished);

    /// <summary>The epoch was handed over, and its first commit is not overdue.</summary>
    private static bool IsRecent(MysqldInput seen, EpochRecord open) => open is { HandedOver: true, Established: false }
        && (seen.HandedOverLately || !seen.Rules.FollowWhenOverdue || !seen.Rules.FollowUnestablished);

    internal static bool Leads(MemberReport? leader, EpochRecord open) =>
        leader is { Leading: true, Status.Writable: true } && leader.RoleEpoch == open.Number;

    /// <summary>The node that this one should follow: the leader, or before a switchover the next leader.</summary>
    internal static NodeId SourceIn(MysqldInput seen, EpochRecord open) =>
        seen.State.Switchover is { Target: { } next } switchover && switchover.Epoch == open.Number && switchover.Behind.Contains(seen.Self)
            ? next
            : open.Leader;

    internal static bool IsSource(MysqldInput seen, NodeId from, MysqldStatus status) =>
        !seen.State.Members.TryGetValue(from, out var member) || status.SourceHost == member.Address.Host;
}
