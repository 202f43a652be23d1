using MySqlHa.Model;
using static MySqlHa.Failover.Decisions;

namespace MySqlHa.Failover;

/// <summary>
/// R22: how a node changes the program of its mysqld. An order may arrive late, so the node itself checks that the cluster can spare it.
/// </summary>
internal static class ProgramPolicy
{
    /// <summary>For a running mysqld.</summary>
    public static MysqldAction? End(MysqldInput seen) =>
        Ordered(seen) is { } order && seen.State is { Current: { Closed: false } open, Switchover: null }
        && (IsAlone(seen) || (AnotherLeads(seen) && !IsNeeded(seen, open)))
            ? Fencing.Kill("upgrade", $"this node changes to MySQL {order.Version}")
            : null;

    /// <summary>For a mysqld that would be started now. Without a leader it starts as it is, because its promise may be needed.</summary>
    public static MysqldAction? BeforeStart(MysqldInput seen)
    {
        if (Ordered(seen) is not { } order || !(IsAlone(seen) || AnotherLeads(seen)))
        {
            return null;
        }

        if (MysqlVersions.CompareSeries(seen.Local.Program?.Version, order.Version) <= 0 || !seen.Rules.ReplaceNewerData)
        {
            return new MysqldAction.ChangeProgram(order, new Reason("upgrade", $"the data is prepared for MySQL {order.Version}"));
        }

        return seen.Local.Archived is null && LeaderOf(seen)?.Status is { } leader
            && MysqlVersions.CompareSeries(leader.Version, order.Version) == 0
                ? new MysqldAction.Discard(leader.Executed, new Reason("discard", $"MySQL {order.Version} needs data of its own series"))
                : null;
    }

    /// <summary>For a node without data. It takes the leader's program, because MySQL clones only within a series.</summary>
    public static MysqldAction? BeforeInitialising(MysqldInput seen)
    {
        if (seen.State is not { Upgrade.Orders: { IsEmpty: false } orders, Current: { Closed: false } open } || open.Leader == seen.Self)
        {
            return null;
        }

        if (LeaderOf(seen) is not { Status: { } status } leader)
        {
            return Hold("upgrade", "waiting for the leader to report its program");
        }

        var number = Math.Max(orders.GetValueOrDefault(seen.Self)?.Number ?? 0, seen.Local.Program?.Number ?? 0);
        var wanted = new ProgramOrder(number, leader.Program?.Path, status.Version);
        return wanted == seen.Local.Program ? null
            : new MysqldAction.TakeProgram(wanted, new Reason("upgrade", $"this node takes the leader's MySQL {status.Version}"));
    }

    private static ProgramOrder? Ordered(MysqldInput seen) =>
        seen.State.Upgrade?.Orders.GetValueOrDefault(seen.Self) is { } order && order.Number > (seen.Local.Program?.Number ?? 0)
            ? order
            : null;

    private static MemberReport? LeaderOf(MysqldInput seen) => seen.Reports.GetValueOrDefault(seen.State.Current!.Leader);

    private static bool IsAlone(MysqldInput seen) => seen.State.Current is { Ackers.IsEmpty: true } last && last.Leader == seen.Self;

    private static bool AnotherLeads(MysqldInput seen) =>
        seen.State.Current is { Closed: false } open && open.Leader != seen.Self && HandOverPolicy.Leads(LeaderOf(seen), open);

    private static bool IsNeeded(MysqldInput seen, EpochRecord open)
    {
        var others = open.Ackers.Count(acker => acker != seen.Self && seen.Reports.GetValueOrDefault(acker)?.Receives(open) == true);
        return seen.Rules.UpgradeOnlyIfSpare && others < open.AcksNeeded && CanAcknowledge(seen, open);
    }

    /// <summary>A receiver is stopped for a moment after each start of the agent, and at each change of leader.</summary>
    private static bool CanAcknowledge(MysqldInput seen, EpochRecord open)
    {
        var own = seen.Mysqld.Status!;
        if (!open.Ackers.Contains(seen.Self) || ApplierPolicy.HasFailed(own))
        {
            return false;
        }

        var isAttaching = own.ReceiverConnecting || FollowerPolicy.FollowLeader(seen, open) is MysqldAction.Follow;
        return own.ReceiverRunning || (isAttaching && seen.Rules.AttachBeforeUpgrade);
    }
}
