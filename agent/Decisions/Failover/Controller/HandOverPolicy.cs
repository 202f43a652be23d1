using MySqlHa.Model;
using static MySqlHa.Failover.Holding;

namespace MySqlHa.Failover;

/// <summary>R8: what the old leader, and the followers, do in a hand-over.</summary>
public static class HandOverPolicy
{
    /// <summary>The next epoch is open, and its leader waits for the final GTID set of this node.</summary>
    internal static MysqldAction? StopToHandOver(MysqldInput input) => input.Mysqld.Role switch
    {
        MysqldRole.Leading => Demote(input, input.Mysqld.RoleEpoch),
        MysqldRole.Demoted => Release(input, input.Mysqld.RoleEpoch),
        _ => null,
    };

    private static MysqldAction? Demote(MysqldInput input, long epoch)
    {
        var own = input.State.HandingOver();
        if (own is null || own.Number != epoch || own.Leader != input.Self)
        {
            return null;
        }

        if (!input.SuccessorIsKnown && input.Rules.AnnounceBeforeStop)
        {
            return Hold(
                RequestCodes.Announcing,
                "this node is about to hand over; the others are notified first,"
                    + " so that their proxies can move clients");
        }

        return new MysqldAction.Demote(epoch, new Reason(ReasonCodes.HandOver, own.CloseReason));
    }

    private static MysqldAction? Release(MysqldInput input, long epoch)
    {
        var isReleased = input.Local.Released >= epoch;
        if (isReleased || input.State.Current is not { } open || open.Number <= epoch)
        {
            return null;
        }

        var leader = input.ReportOf(open.Leader);
        if (!Leads(leader, open) && IsRecent(input, open))
        {
            return Hold(
                ReasonCodes.WaitingForLeader,
                $"mysqld is read-only; {input.NameOf(open.Leader)} was sent this node's final GTID set,"
                    + " and does not lead yet");
        }

        if (YieldsToFirstCommit(input, open, leader))
        {
            return Hold(
                ReasonCodes.WaitingForFirstCommit,
                $"mysqld is read-only; {input.NameOf(open.Leader)} leads epoch {open.Number}");
        }

        var why = new Reason(
            ReasonCodes.Released,
            "mysqld is read-only, and the next leader was sent this node's final GTID set");
        return new MysqldAction.Release(epoch, why);
    }

    /// <summary>
    /// Whether this node postpones following and releasing its epoch. The new leader has enough followers without it, and this work would
    /// delay the clients' first commits.
    /// </summary>
    internal static bool YieldsToFirstCommit(
        MysqldInput input, EpochRecord open, MemberReport? leader) =>
        IsRecent(input, open)
        && (leader?.Status?.AttachedAckers >= open.AcksNeeded || !input.Rules.FollowUnestablished);

    /// <summary>The epoch was handed over, and its first commit is not overdue.</summary>
    private static bool IsRecent(MysqldInput input, EpochRecord open)
    {
        var mayBeOverdue = input.Rules.FollowWhenOverdue && input.Rules.FollowUnestablished;
        var isOverdue = !input.HandedOverLately && mayBeOverdue;
        return open is { HandedOver: true, Established: false } && !isOverdue;
    }

    public static bool Leads(MemberReport? leader, EpochRecord open) =>
        leader is { Leading: true, Status.Writable: true } && leader.RoleEpoch == open.Number;

    /// <summary>The node that this one should follow: the leader, or before a switchover the next leader.</summary>
    internal static NodeId SourceIn(MysqldInput input, EpochRecord open)
    {
        if (input.State.Switchover is not { Target: { } next } switchover)
        {
            return open.Leader;
        }

        var movesEarly = switchover.Epoch == open.Number && switchover.Behind.Contains(input.Self);
        return movesEarly ? next : open.Leader;
    }

    internal static bool IsSource(MysqldInput input, NodeId from, MysqldStatus status) =>
        !input.State.Members.TryGetValue(from, out var member)
        || status.SourceHost == member.Address.Host;
}
