using MySqlHa.Model;
using static MySqlHa.Failover.Decisions;

namespace MySqlHa.Failover;

/// <summary>What a follower does about errant transactions (<see cref="Errants"/>).</summary>
internal static class ErrantPolicy
{
    internal static MysqldAction? Decide(MysqldInput seen, EpochRecord open)
    {
        var (leader, status) = (seen.Reports.GetValueOrDefault(open.Leader), seen.Mysqld.Status!);
        if (leader is { Leading: true } && leader.RoleEpoch == open.Number)
        {
            if (seen.EndedOtherwise.Length > 0)
            {
                return ClonePolicy.Reseed(seen, open, GtidSet.Empty, new Reason("xa-ended-otherwise", seen.EndedOtherwise));
            }

            if (seen.Mysqld.Role == MysqldRole.Following && seen.Mysqld.RoleEpoch == open.Number && seen.Rules.RemoveSurplus
                && Errants.ByHand(seen, leader) is { IsEmpty: false } extra)
            {
                return ClonePolicy.Reseed(
                    seen, open, extra, new Reason("surplus", $"this node holds transactions that the leader never had: {extra}"));
            }
        }

        if (seen.Mysqld.Role != MysqldRole.Following
            && status is { ApplierErrorNumber: Errants.UnknownBranch, ApplierRunning: false, AllApplied: false })
        {
            return Hold(
                "errant", "the applier stopped at the end of an XA transaction that has already ended here: this event is skipped first");
        }

        return Errants.Expired(leader, status).IsEmpty || !seen.Rules.IgnoreErrants ? null
            : Hold("errant", $"{seen.State.NameOf(open.Leader)} has purged the logs of errant transactions that changed nothing:"
                + " this node commits them as empty ones first");
    }
}
