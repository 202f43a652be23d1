using MySqlHa.Model;
using static MySqlHa.Failover.Holding;

namespace MySqlHa.Failover;

/// <summary>What a follower does about errant transactions (<see cref="Errants"/>).</summary>
internal static class ErrantPolicy
{
    internal static MysqldAction? Decide(MysqldInput input, EpochRecord open)
    {
        var leader = input.ReportOf(open.Leader);
        var status = input.Mysqld.Status!;
        var isLeading = leader is { Leading: true } && leader.RoleEpoch == open.Number;
        if (isLeading && CloneIfDiverged(input, open, leader) is { } clone)
        {
            return clone;
        }

        var stoppedAtXaEnd = status is { ApplierRunning: false, AllApplied: false }
            && status.ApplierErrorNumber == Errants.UnknownBranch;
        if (stoppedAtXaEnd && input.Mysqld.Role != MysqldRole.Following)
        {
            return Hold(
                ReasonCodes.Errant,
                "the applier stopped at the end of an XA transaction that has already ended here:"
                    + " this event is skipped first");
        }

        if (Errants.Expired(leader, status).IsEmpty || !input.Rules.IgnoreErrants)
        {
            return null;
        }

        return Hold(
            ReasonCodes.Errant,
            $"{input.NameOf(open.Leader)} has purged the logs of errant transactions that changed nothing:"
                + " this node commits them as empty ones first");
    }

    /// <summary>The leader cannot commit an opposite XA outcome or a change by hand, so only a clone makes the data equal.</summary>
    private static MysqldAction? CloneIfDiverged(
        MysqldInput input, EpochRecord open, MemberReport? leader)
    {
        if (input.EndedOtherwise.Length > 0)
        {
            var conflict = new Reason(ReasonCodes.XaEndedOtherwise, input.EndedOtherwise);
            return ClonePolicy.Reseed(input, open, GtidSet.Empty, conflict);
        }

        if (!input.Mysqld.Follows(open) || !input.Rules.RemoveSurplus)
        {
            return null;
        }

        var extra = Errants.ByHand(input, leader);
        if (extra.IsEmpty)
        {
            return null;
        }

        var why = new Reason(
            ReasonCodes.Surplus, $"this node holds transactions that the leader never had: {extra}");
        return ClonePolicy.Reseed(input, open, extra, why);
    }
}
