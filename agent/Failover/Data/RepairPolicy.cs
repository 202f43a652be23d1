using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// R17: when and how a follower repairs its data. Tables are copied from the leader while the receiver goes on acknowledging. For any
/// other defect the node is cloned, but only while other nodes acknowledge.
/// </summary>
internal static class RepairPolicy
{
    /// <summary>After this many failed repairs of tables, the node is cloned.</summary>
    private const int MaxFailures = 5;

    /// <summary>An applier that stops at a table again after a restart shows that the table differs.</summary>
    public static MysqldAction.NoteDefect? OfApplier(MysqldInput seen) =>
        seen is { Local.Defect: not { Differs: true }, Mysqld: { ApplierStarts: > 0, Status: { ApplierTable: { } table } status } }
        && ApplierPolicy.HasFailed(status) && CanCopyTables(seen)
            ? new MysqldAction.NoteDefect(DataDefect.OfTable(table, $"table {table} differs from the leader's: {status.ApplierError}"))
            : null;

    /// <summary>A repair of tables will let the applier continue, so the receiver need not stop.</summary>
    public static bool RepairsApplier(MysqldInput seen) =>
        (seen.Mysqld.Status?.ApplierTable is not null || seen.Local.Defect is { Differs: true }) && CanCopyTables(seen);

    /// <summary>The repair that could begin now if it were this node's turn; null: none.</summary>
    public static MysqldAction? Wanted(MysqldInput seen) => Plan(seen) is { } plan and not MysqldAction.Hold ? plan : null;

    /// <summary>For a follower that receives: the repair, or what it waits for. Null: there is no defect.</summary>
    public static MysqldAction? Decide(MysqldInput seen) => Plan(seen) switch
    {
        null => null,
        MysqldAction.Hold hold => Waits(hold.Why.Text), // with another code, the leader would stop its commits for the clone
        var repair => !seen.Rules.RepairInTurn ? repair
            : seen.Reports.Values.FirstOrDefault(r => ComesFirst(seen, r)) is { } other
                ? Waits($"the repair waits for that of {seen.State.NameOf(other.Node)}")
            : seen.RepairAnnounced ? repair : Waits("the repair is about to begin"),
    };

    /// <summary>For a mysqld that is down and cannot run on its data. Null: it is started.</summary>
    public static MysqldAction.Discard? Discard(MysqldInput seen)
    {
        var isDamaged = seen.Local.Defect is { Damaged: true };
        var isUseless = seen.Mysqld.CannotStart || (isDamaged && seen.Mysqld.CrashesRepeatedly) || (seen.ReinitAsked && seen.DiskFull);
        return isUseless && (seen.ReinitAsked || (isDamaged && IsAutomatic(seen))) && seen.Rules.DiscardUnstartable
            && seen.Local is { Archived: null } && seen.State.Current is { Closed: false } open && open.Leader != seen.Self
            && seen.Reports.GetValueOrDefault(open.Leader) is { Status: { } status } leader && HandOverPolicy.Leads(leader, open)
            && CloneDonors.For(seen.Self, seen, open).Count > 0
                ? new MysqldAction.Discard(status.Executed, new Reason("discard", "mysqld cannot run on this data, so it is replaced"))
                : null;
    }

    private static MysqldAction? Plan(MysqldInput seen)
    {
        if (seen.Local.Defect is not { } defect || !seen.Rules.RepairDefects)
        {
            return null;
        }

        if (seen.State is not { Current: { Closed: false, Established: true } open, Switchover: null }
            || seen.Mysqld is not { Role: MysqldRole.Following, Status.ReceiverRunning: true } || seen.Mysqld.RoleEpoch != open.Number)
        {
            return Waits("the repair waits until this node follows an established leader");
        }

        if (CanCopyTables(seen))
        {
            return new MysqldAction.RepairTables(new Reason("repair", defect.Tables.IsEmpty
                ? "the binary logs are purged"
                : $"tables are repaired from the leader: {string.Join(", ", defect.Tables.Take(5))}"));
        }

        var others = open.Ackers.Count(a => a != seen.Self && seen.Reports.GetValueOrDefault(a) is { } report && report.Receives(open));
        return (others >= open.AcksNeeded && seen.Reports.ContainsKey(open.Leader)) || !seen.Rules.RepairInTurn
            ? ClonePolicy.Reseed(seen, open, GtidSet.Empty,
                new Reason("repair", seen.State.Paused ? "this node needs a repair" : "this node has to be cloned"))
            : Waits("this node is cloned when other nodes can acknowledge commits meanwhile");
    }

    private static bool IsAutomatic(MysqldInput seen) =>
        !seen.State.Paused && !seen.State.Maintenance.ContainsKey(seen.Self) && seen.Rules.RepairDefects;

    private static bool CanCopyTables(MysqldInput seen) => IsAutomatic(seen) && seen.Rules.RepairTablesInPlace
        && seen is { Local: { Repairing: false, Defect: not { NeedsClone: true } }, RepairsFailed: < MaxFailures, State.Current: { } open }
        && seen.Reports.GetValueOrDefault(open.Leader) is { Understands: >= MemberReport.Repairs, Defect: not { Damaged: true } };

    private static bool ComesFirst(MysqldInput seen, MemberReport other) => other.Node != seen.Self
        && (other is { Repairing: true } or { Mysqld: MysqldState.Cloning }
                or { Mysqld: MysqldState.Running, Checks.ChecksClone: true, Defect: null }
            || (other.WantsRepair && other.Node.CompareTo(seen.Self) < 0));

    private static MysqldAction.Hold Waits(string why) => Decisions.Hold("repair-waits", why);
}
