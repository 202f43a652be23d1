using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>Why a member whose mysqld runs cannot be counted on as a follower of an epoch.</summary>
internal static class FollowerFaults
{
    public static IEnumerable<Reason> Of(MemberReport report, string name, EpochRecord open)
    {
        if (report.RoleEpoch != open.Number)
        {
            yield return new Reason(ReasonCodes.NotAttached, $"{name} does not follow epoch {open.Number}");
        }

        if (report.AckHistoryInDoubt)
        {
            yield return new Reason(
                ReasonCodes.InDoubt,
                $"{name} may lack commits that it acknowledged;"
                    + " the next commit that it receives settles this");
        }

        if (report.Status is { ReceiverRunning: false } || report.CannotReceive is not null)
        {
            yield return new Reason(ReasonCodes.NotReceiving, $"{name} receives nothing from the leader");
        }

        if (report.Status is { ApplierRunning: false, ApplierError: var error })
        {
            var cause = string.IsNullOrEmpty(error) ? "" : $": {error}";
            yield return new Reason(ReasonCodes.NotApplying, $"the applier of {name} does not run{cause}");
        }

        if (report.DiskFull)
        {
            yield return new Reason(ReasonCodes.DiskFull, $"the disk of {name} is full");
        }

        if (report.Unguarded)
        {
            yield return new Reason(ReasonCodes.Unguarded, $"{name} has no guard");
        }

        if (report.CatchingUp)
        {
            yield return new Reason(
                ReasonCodes.CatchingUp,
                $"{name} does not yet have everything that the leader had when {name} began to follow");
        }

        if (report.Status?.LagSeconds is > 5 and var lag)
        {
            yield return new Reason(ReasonCodes.Lag, $"{name} is {lag:0.0} s behind{FailoverDelay.Cause(report.Status)}; at most 5 s");
        }
    }
}
