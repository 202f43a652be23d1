using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>Why a member whose mysqld runs cannot be counted on as a follower of an epoch.</summary>
internal static class FollowerFaults
{
    public static IEnumerable<Reason> Of(MemberReport report, string name, EpochRecord open)
    {
        if (report.RoleEpoch != open.Number)
        {
            yield return new Reason("not-attached", $"{name} does not follow epoch {open.Number}");
        }

        if (report.AckHistoryInDoubt)
        {
            yield return new Reason(
                "in-doubt",
                $"{name} may lack commits that it acknowledged;"
                    + " the next commit that it receives settles this");
        }

        if (report.Status is { ReceiverRunning: false } || report.CannotReceive is not null)
        {
            yield return new Reason("not-receiving", $"{name} receives nothing from the leader");
        }

        if (report.Status is { ApplierRunning: false, ApplierError: var error })
        {
            var cause = string.IsNullOrEmpty(error) ? "" : $": {error}";
            yield return new Reason("not-applying", $"the applier of {name} does not run{cause}");
        }

        if (report.DiskFull)
        {
            yield return new Reason("disk-full", $"the disk of {name} is full");
        }

        if (report.Unguarded)
        {
            yield return new Reason("unguarded", $"{name} has no guard");
        }

        if (report.CatchingUp)
        {
            yield return new Reason(
                "catching-up",
                $"{name} does not yet have everything that the leader had when {name} began to follow");
        }

        if (report.Status?.LagSeconds is > 5 and var lag)
        {
            yield return new Reason("lag", $"{name} is {lag:0.0} s behind{FailoverDelay.Cause(report.Status)}; at most 5 s");
        }
    }
}
