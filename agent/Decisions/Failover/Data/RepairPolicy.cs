using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// R17: when and how a follower repairs its data. Tables are copied from the leader while the receiver goes on acknowledging. For any
/// other defect the node is cloned, but only while other nodes acknowledge.
/// </summary>
public static class RepairPolicy
{
    /// <summary>After this many failed repairs of tables, the node is cloned.</summary>
    private const int MaxFailures = 5;

    /// <summary>An applier that stops at a table again after a restart shows that the table differs.</summary>
    public static MysqldAction.NoteDefect? OfApplier(MysqldInput input)
    {
        if (input.Mysqld is not { ApplierStarts: > 0, Status: { ApplierTable: { } table } status })
        {
            return null;
        }

        var isKnown = input.Local.Defect is { Differs: true };
        if (isKnown || !ApplierPolicy.HasFailed(status) || !CanCopyTables(input))
        {
            return null;
        }

        var what = $"table {table} differs from the leader's: {status.ApplierError}";
        return new MysqldAction.NoteDefect(DataDefect.OfTable(table, what));
    }

    /// <summary>A repair of tables will let the applier continue, so the receiver need not stop.</summary>
    public static bool RepairsApplier(MysqldInput input) =>
        (input.Mysqld.Status?.ApplierTable is not null || input.Local.Defect is { Differs: true })
        && CanCopyTables(input);

    /// <summary>The repair that could begin now if it were this node's turn; null: none.</summary>
    public static MysqldAction? Wanted(MysqldInput input) =>
        Plan(input) is { } plan and not MysqldAction.Hold ? plan : null;

    /// <summary>For a follower that receives: the repair, or what it waits for. Null: there is no defect.</summary>
    public static MysqldAction? Decide(MysqldInput input) => Plan(input) switch
    {
        null => null,

        // With another code, the leader would stop its commits for the clone.
        MysqldAction.Hold hold => Waits(hold.Why.Text),
        var repair => WaitForTurn(input) ?? repair,
    };

    /// <summary>For a mysqld that is down and cannot run on its data. Null: it is started.</summary>
    public static MysqldAction.Discard? Discard(MysqldInput input)
    {
        if (!DataIsUnusable(input) || !ReplacementIsAllowed(input))
        {
            return null;
        }

        // A node records one archive at a time, until the cluster's history names it.
        if (input.Local.Archived is not null)
        {
            return null;
        }

        // The last copy is never deleted: another node leads, and a donor is ready whose data fits on this disk.
        if (input.State.Current is not { Closed: false } open || open.Leader == input.Self)
        {
            return null;
        }

        var leader = input.ReportOf(open.Leader);
        var hasDonor = CloneDonors.For(input.Self, input, open).Exists(donor => CloneDonors.Fits(input, donor));
        if (leader?.Status is not { } status || !HandOverPolicy.Leads(leader, open) || !hasDonor)
        {
            return null;
        }

        var why = new Reason(ReasonCodes.Discard, "mysqld cannot run on this data, so it is replaced");
        return new MysqldAction.Discard(Keep: status.Executed, why);
    }

    private static bool DataIsUnusable(MysqldInput input)
    {
        var crashesAtDamage = IsDamaged(input) && input.Mysqld.CrashesRepeatedly;
        var hasNoRoomForReinit = input.ReinitAsked && input.DiskFull;
        return input.Mysqld.CannotStart || crashesAtDamage || hasNoRoomForReinit;
    }

    /// <summary>A start can fail for other causes than the data, so only known damage is replaced without an operator.</summary>
    private static bool ReplacementIsAllowed(MysqldInput input)
    {
        var repairsItself = IsDamaged(input) && IsAutomatic(input);
        return (input.ReinitAsked || repairsItself) && input.Rules.DiscardUnstartable;
    }

    private static bool IsDamaged(MysqldInput input) => input.Local.Defect is { Damaged: true };

    private static MysqldAction.Hold? WaitForTurn(MysqldInput input)
    {
        if (!input.Rules.RepairInTurn)
        {
            return null;
        }

        if (input.Reports.Values.FirstOrDefault(r => ComesFirst(input, r)) is { } other)
        {
            return Waits($"the repair waits for that of {input.NameOf(other.Node)}");
        }

        return input.RepairAnnounced ? null : Waits("the repair is about to begin");
    }

    private static MysqldAction? Plan(MysqldInput input)
    {
        if (input.Local.Defect is not { } defect || !input.Rules.RepairDefects)
        {
            return null;
        }

        if (input.State.Current is not { } open || !FollowsStableLeader(input, open))
        {
            return Waits("the repair waits until this node follows an established leader");
        }

        if (defect.Differs && RightIds.Keep(input, open, new Reason(ReasonCodes.Repair, "this node needs a repair")) is { } kept)
        {
            return kept;
        }

        if (CanCopyTables(input))
        {
            var tables = defect.Tables.Union(defect.StopWords ?? []).Take(5).ToList();
            return new MysqldAction.RepairTables(new Reason(ReasonCodes.Repair, tables.Count == 0
                ? "the binary logs are purged"
                : $"tables are repaired from the leader: {string.Join(", ", tables)}"));
        }

        // A node acknowledges nothing while it is cloned.
        if (!OthersAcknowledge(input, open) && input.Rules.RepairInTurn)
        {
            return Waits("this node is cloned when other nodes can acknowledge commits meanwhile");
        }

        var why = input.State.Paused ? "this node needs a repair" : "this node has to be cloned";
        return ClonePolicy.Reseed(input, open, GtidSet.Empty, new Reason(ReasonCodes.Repair, why));
    }

    private static bool FollowsStableLeader(MysqldInput input, EpochRecord open)
    {
        var isStable = open.Established && !open.Closed && input.State.Switchover is null;
        var receives = input.Mysqld.Status is { ReceiverRunning: true };
        var setsTablesAside = input.ReportOf(open.Leader) is { Checks.HasUnprovedIds: true };
        return isStable && input.Mysqld.Follows(open) && receives && !setsTablesAside;
    }

    private static bool OthersAcknowledge(MysqldInput input, EpochRecord open)
    {
        var others =
            open.Ackers.Count(a => a != input.Self && input.ReportOf(a)?.Receives(open) == true);
        return others >= open.AcksNeeded && input.Reports.ContainsKey(open.Leader);
    }

    private static bool IsAutomatic(MysqldInput input) =>
        !input.State.Paused
        && !input.State.Maintenance.ContainsKey(input.Self)
        && input.Rules.RepairDefects;

    private static bool CanCopyTables(MysqldInput input)
    {
        if (!IsAutomatic(input) || !input.Rules.RepairTablesInPlace)
        {
            return false;
        }

        // A repair that has not ended may have left tables incomplete.
        var needsClone = input.Local.Repairing || input.Local.Defect is { NeedsClone: true };
        if (needsClone || input.RepairsFailed >= MaxFailures)
        {
            return false;
        }

        // The leader's rows overwrite this node's, so they have to be intact.
        var leader = input.State.Current is { } open ? input.ReportOf(open.Leader) : null;
        return leader is { Defect: not { Damaged: true } };
    }

    private static bool ComesFirst(MysqldInput input, MemberReport other)
    {
        var isRepairing = other.Repairing || other.Mysqld == MysqldState.Cloning;
        var checksClone =
            other is { Mysqld: MysqldState.Running, Checks.ChecksClone: true, Defect: null };
        var isEarlierInLine = other.WantsRepair && other.Node.CompareTo(input.Self) < 0;
        return other.Node != input.Self && (isRepairing || checksClone || isEarlierInLine);
    }

    private static MysqldAction.Hold Waits(string why) => Holding.Hold(ReasonCodes.RepairWaits, why);
}
