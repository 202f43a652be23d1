using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>What happens to an applier that ended with an error: it is started again, or the node is cloned.</summary>
public static class ApplierPolicy
{
    /// <summary>After this many failed starts, a persistent error is treated as a difference in the data.</summary>
    private const int EnoughStarts = 3;

    /// <summary>
    /// Whether this node cannot apply what it receives. It lasts until something is applied again.
    /// </summary>
    /// <param name="starts">How often the applier was started since it last applied something.</param>
    /// <param name="error">The error number with which it ended before the last start.</param>
    public static bool CannotApply(int starts, int error) =>
        starts >= EnoughStarts && IsPersistent(error);

    /// <summary>The applier was started after a persistent error, and has applied nothing since.</summary>
    public static bool IsOnTrial(int starts, int error) => starts > 0 && IsPersistent(error);

    public static bool HasFailed(MysqldStatus status) =>
        status is { ApplierRunning: false, AllApplied: false }
        && IsPersistent(status.ApplierErrorNumber);

    /// <summary>
    /// R18: the epoch began without transactions that this node received and cannot apply, because an operator accepted their loss. They
    /// are only in the relay log, so no clone is needed to remove them.
    /// </summary>
    internal static MysqldAction.DropRelayLog? DropInapplicable(MysqldInput input, GtidSet extra)
    {
        if (!HasFailed(input) || extra.IsEmpty || !input.Rules.DropInapplicable)
        {
            return null;
        }

        // Only a clone removes what was applied, and a node records one archive at a time.
        var someAreApplied = !extra.Common(input.Mysqld.Status!.Executed).IsEmpty;
        if (someAreApplied || input.Local.Archived is not null)
        {
            return null;
        }

        var why =
            new Reason(ReasonCodes.Surplus, $"transactions that cannot be applied are archived: {extra}");
        return new MysqldAction.DropRelayLog(why) { Extra = extra };
    }

    /// <summary>Starts the applier again. Null: it runs, has nothing to do, or waits before its next start.</summary>
    internal static MysqldAction.StartApplier? Restart(MysqldInput input)
    {
        var status = input.Mysqld.Status;
        if (status is not { ApplierRunning: false, AllApplied: false, SourceHost.Length: > 0 })
        {
            return null;
        }

        var hasOwnHandling = status.ApplierErrorNumber == Errants.UnknownBranch;
        if (input.Mysqld.ApplierHeldBack || hasOwnHandling || !input.Rules.RestartApplier)
        {
            return null;
        }

        var error = status.ApplierError.Length > 0 ? $" ({status.ApplierError})" : "";
        var why = new Reason(ReasonCodes.ApplierOff, $"the applier is off: it is started again{error}");
        return new MysqldAction.StartApplier(why);
    }

    /// <summary>
    /// For a follower that receives. A node that cannot apply what it acknowledges could never lead, so its receiver is stopped, even if
    /// commits then have to wait. A promise for the epoch before does that, and does not keep the node from following again.
    /// </summary>
    internal static MysqldAction? HandleFailure(MysqldInput input, EpochRecord open)
    {
        if (!HasFailed(input) || WaitsForOtherAckers(input, open) || !IsUnreliable(input))
        {
            return Restart(input);
        }

        if (!input.Rules.StopBrokenFollower)
        {
            return Repair(input, open);
        }

        var history = AckHistoryPolicy.HistoryNow(input);
        return new MysqldAction.MakePromise(open.Number - 1, history, Failure(input));
    }

    /// <summary>
    /// For a follower whose receiver is off. Null: it may follow. If it cannot be cloned now, the applier is started again and again,
    /// because a person may repair the data.
    /// </summary>
    internal static MysqldAction? RepairFirst(MysqldInput input, EpochRecord open)
    {
        if (!MustNotReceive(input) || !input.Rules.StopBrokenFollower)
        {
            return null;
        }

        if (HasFailed(input))
        {
            return Repair(input, open);
        }

        if (Restart(input) is { } restart)
        {
            return restart;
        }

        return Holding.Hold(
            ReasonCodes.ApplierFailed, "nothing is received until the applier has applied something");
    }

    private static bool MustNotReceive(MysqldInput input) =>
        !input.Mysqld.Status!.AllApplied && IsUnreliable(input);

    /// <summary>The applier has failed, and has applied nothing since.</summary>
    private static bool IsUnreliable(MysqldInput input)
    {
        var failedOnce = HasFailed(input) || input.Mysqld.ApplierOnTrial;
        var fails = input.Mysqld.CannotApply || (failedOnce && input.Rules.StopAtFirstFailure);
        return fails && !RepairPolicy.RepairsApplier(input);
    }

    private static MysqldAction Repair(MysqldInput input, EpochRecord open)
    {
        var clone = input.Mysqld.CannotApply && input.Rules.CloneBrokenFollower
            ? ClonePolicy.Reseed(input, open, GtidSet.Empty, Failure(input))
            : new MysqldAction.Hold(Failure(input));
        return clone is MysqldAction.Reseed ? clone : Restart(input) ?? clone;
    }

    /// <summary>
    /// Members tagged nosync should acknowledge in place of this one. That needs a new epoch, which a waiting commit would delay until the
    /// leader is killed. So the controller gets the time of six starts.
    /// </summary>
    private static bool WaitsForOtherAckers(MysqldInput input, EpochRecord open)
    {
        var hasTime = input.Mysqld.ApplierStarts < 2 * EnoughStarts;
        if (!hasTime || !open.Ackers.Contains(input.Self) || !input.Rules.WaitForOtherAckers)
        {
            return false;
        }

        return input.State.Members.Keys
            .Where(m => m != open.Leader && !open.Ackers.Contains(m))
            .Any(m => OperatorPreferences.Tags(input.State, m).NoSync);
    }

    private static bool HasFailed(MysqldInput input) =>
        input.Mysqld.Status is { } status && HasFailed(status);

    private static Reason Failure(MysqldInput input) => new(
        ReasonCodes.ApplierFailed,
        "this node acknowledges nothing, because it cannot apply what it received:"
            + $" {input.Mysqld.Status!.ApplierError}");

    private static bool IsPersistent(int error) =>
        !IsTransient(error) && error != Errants.UnknownBranch;

    /// <summary>
    /// Errors that say nothing about the data: 1205 and 1213 (locks), 0 (the applier was stopped), 1317 and 1927 (killed), 3572 (NOWAIT on
    /// a locked row), and lack of disk space or memory: 3, 5, 20, 1021, 1026, 1037, 1038, 1041, 1114, 1206, 1878, 3015 and 3675.
    /// </summary>
    private static bool IsTransient(int error) => error
        is 0 or 3 or 5 or 20 or 1021 or 1026 or 1037 or 1038 or 1041 or 1114 or 1205
        or 1206 or 1213 or 1317 or 1878 or 1927 or 3015 or 3572 or 3675;
}
