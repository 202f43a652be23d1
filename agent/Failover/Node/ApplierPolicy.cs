using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>What happens to an applier that ended with an error: it is started again, or the node is cloned.</summary>
internal static class ApplierPolicy
{
    /// <summary>After this many failed starts, a persistent error is treated as a difference in the data.</summary>
    private const int EnoughStarts = 3;

    /// <summary>
    /// Whether this node cannot apply what it receives. It lasts until something is applied again.
    /// </summary>
    /// <param name="starts">How often the applier was started since it last applied something.</param>
    /// <param name="error">The error number with which it ended before the last start.</param>
    public static bool CannotApply(int starts, int error) => starts >= EnoughStarts && IsPersistent(error);

    /// <summary>The applier was started after a persistent error, and has applied nothing since.</summary>
    public static bool IsOnTrial(int starts, int error) => starts > 0 && IsPersistent(error);

    public static bool HasFailed(MysqldStatus status) =>
        status is { ApplierRunning: false, AllApplied: false } && IsPersistent(status.ApplierErrorNumber);

    /// <summary>
    /// R18: the epoch began without transactions that this node received and cannot apply, because an operator accepted their loss. They
    /// are only in the relay log, so no clone is needed to remove them.
    /// </summary>
    internal static MysqldAction.DropRelayLog? DropInapplicable(MysqldInput seen, GtidSet extra) =>
        HasFailed(seen) && !extra.IsEmpty && extra.Common(seen.Mysqld.Status!.Executed).IsEmpty && seen.Local.Archived is null
        && seen.Rules.DropInapplicable
            ? new MysqldAction.DropRelayLog(new Reason("surplus", $"transactions that cannot be applied are archived: {extra}"))
            { Extra = extra }
            : null;

    /// <summary>Starts the applier again. Null: it runs, has nothing to do, or waits before its next start.</summary>
    internal static MysqldAction.StartApplier? Restart(MysqldInput seen) =>
        seen.Mysqld is { ApplierHeldBack: false, Status: { ApplierRunning: false, AllApplied: false, SourceHost.Length: > 0 } status }
            && status.ApplierErrorNumber != Errants.UnknownBranch && seen.Rules.RestartApplier // that error has its own handling
            ? new MysqldAction.StartApplier(new Reason(
                "applier-off",
                $"the applier is off: it is started again{(status.ApplierError.Length > 0 ? $" ({status.ApplierError})" : "")}"))
            : null;

    /// <summary>
    /// For a follower that receives. A node that cannot apply what it acknowledges could never lead, so its receiver is stopped, even if
    /// commits then have to wait. A promise for the epoch before does that, and does not keep the node from following again.
    /// </summary>
    internal static MysqldAction? HandleFailure(MysqldInput seen, EpochRecord open) =>
        !HasFailed(seen) || WaitsForOtherAckers(seen, open) || !IsUnreliable(seen) ? Restart(seen)
        : seen.Rules.StopBrokenFollower ? new MysqldAction.MakePromise(open.Number - 1, AckHistoryPolicy.HistoryNow(seen), Failure(seen))
        : Repair(seen, open);

    /// <summary>
    /// For a follower whose receiver is off. Null: it may follow. If it cannot be cloned now, the applier is started again and again,
    /// because a person may repair the data.
    /// </summary>
    internal static MysqldAction? RepairFirst(MysqldInput seen, EpochRecord open) =>
        !MustNotReceive(seen) || !seen.Rules.StopBrokenFollower ? null
        : HasFailed(seen) ? Repair(seen, open)
        : Restart(seen) ?? (MysqldAction)Decisions.Hold("applier-failed", "nothing is received until the applier has applied something");

    private static bool MustNotReceive(MysqldInput seen) => !seen.Mysqld.Status!.AllApplied && IsUnreliable(seen);

    /// <summary>The applier has failed, and has applied nothing since.</summary>
    private static bool IsUnreliable(MysqldInput seen) =>
        (seen.Mysqld.CannotApply || (seen.Rules.StopAtFirstFailure && (HasFailed(seen) || seen.Mysqld.ApplierOnTrial)))
        && !RepairPolicy.RepairsApplier(seen);

    private static MysqldAction Repair(MysqldInput seen, EpochRecord open)
    {
        var clone = seen.Mysqld.CannotApply && seen.Rules.CloneBrokenFollower
            ? ClonePolicy.Reseed(seen, open, GtidSet.Empty, Failure(seen))
            : new MysqldAction.Hold(Failure(seen));
        return clone is MysqldAction.Reseed ? clone : Restart(seen) ?? clone;
    }

    /// <summary>
    /// Members tagged nosync should acknowledge in place of this one. That needs a new epoch, which a waiting commit would delay until the
    /// leader is killed. So the controller gets the time of six starts.
    /// </summary>
    private static bool WaitsForOtherAckers(MysqldInput seen, EpochRecord open) => seen.Mysqld.ApplierStarts < 2 * EnoughStarts
        && open.Ackers.Contains(seen.Self) && seen.Rules.WaitForOtherAckers
        && seen.State.Members.Keys.Any(m => m != open.Leader && !open.Ackers.Contains(m) && OperatorPreferences.Tags(seen.State, m).NoSync);

    private static bool HasFailed(MysqldInput seen) => seen.Mysqld.Status is { } status && HasFailed(status);

    private static Reason Failure(MysqldInput seen) => new(
        "applier-failed", $"this node acknowledges nothing, because it cannot apply what it received: {seen.Mysqld.Status!.ApplierError}");

    private static bool IsPersistent(int error) => !IsTransient(error) && error != Errants.UnknownBranch;

    /// <summary>
    /// Errors that say nothing about the data: 1205 and 1213 (locks), 0 (the applier was stopped), 1317 and 1927 (killed), 3572 (NOWAIT on
    /// a locked row), and lack of disk space or memory: 3, 5, 20, 1021, 1026, 1037, 1038, 1041, 1114, 1206, 1878, 3015 and 3675.
    /// </summary>
    private static bool IsTransient(int error) => error is 0 or 3 or 5 or 20 or 1021 or 1026 or 1037 or 1038 or 1041 or 1114 or 1205
        or 1206 or 1213 or 1317 or 1878 or 1927 or 3015 or 3572 or 3675;
}
