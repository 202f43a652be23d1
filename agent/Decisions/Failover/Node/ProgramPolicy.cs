using MySqlHa.Model;
using static MySqlHa.Failover.Holding;

namespace MySqlHa.Failover;

/// <summary>
/// R22: how a node changes the program of its mysqld. An order may arrive late, so the node itself checks that the cluster can spare it.
/// </summary>
internal static class ProgramPolicy
{
    /// <summary>For a running mysqld.</summary>
    public static MysqldAction? End(MysqldInput input)
    {
        if (Ordered(input) is not { } order)
        {
            return null;
        }

        if (input.State is not { Current: { Closed: false } open, Switchover: null })
        {
            return null;
        }

        var isSpare = AnotherLeads(input) && !IsNeeded(input, open);
        return IsAlone(input) || isSpare
            ? Fencing.Kill(RequestCodes.Upgrade, $"this node changes to MySQL {order.Version}")
            : null;
    }

    /// <summary>For a mysqld that would be started now. Without a leader it starts as it is, because its promise may be needed.</summary>
    public static MysqldAction? BeforeStart(MysqldInput input)
    {
        if (Ordered(input) is not { } order || !(IsAlone(input) || AnotherLeads(input)))
        {
            return null;
        }

        var goesBack = MysqlVersions.CompareSeries(input.Local.Program?.Version, order.Version) > 0;
        if (!goesBack || !input.Rules.ReplaceNewerData)
        {
            return new MysqldAction.ChangeProgram(
                order, new Reason(RequestCodes.Upgrade, $"the data is prepared for MySQL {order.Version}"));
        }

        // A node records one archive at a time, until the cluster's history names it.
        if (input.Local.Archived is not null)
        {
            return null;
        }

        // An older series cannot open the data. It is deleted only if a leader of that series can replace it.
        var leader = LeaderOf(input)?.Status;
        if (leader is null || MysqlVersions.CompareSeries(leader.Version, order.Version) != 0)
        {
            return null;
        }

        var byDonor = CloneDonors.For(input.Self, input, input.State.Current!)
            .ConvertAll(donor => CloneDonors.AgainstSize(input, input.Self, donor));
        if (byDonor is [[var tooLarge], ..] && byDonor.TrueForAll(reasons => !reasons.IsEmpty))
        {
            return Hold(ReasonCodes.NotCloneable, $"MySQL {order.Version} needs a clone, but {tooLarge}; enlarge that disk");
        }

        var why = new Reason(ReasonCodes.Discard, $"MySQL {order.Version} needs data of its own series");
        return new MysqldAction.Discard(Keep: leader.Executed, why);
    }

    /// <summary>For a node without data. It takes the leader's program, because MySQL clones only within a series.</summary>
    public static MysqldAction? BeforeInitialising(MysqldInput input)
    {
        var follows = input.State.Current is { Closed: false } open && open.Leader != input.Self;
        if (!follows || input.State.Upgrade?.Orders is not { IsEmpty: false } orders)
        {
            return null;
        }

        if (LeaderOf(input) is not { Status: { } status } leader)
        {
            return Hold(RequestCodes.Upgrade, "waiting for the leader to report its program");
        }

        var ordered = orders.GetValueOrDefault(input.Self)?.Number ?? 0;
        var number = Math.Max(ordered, input.Local.Program?.Number ?? 0);
        var wanted = new ProgramOrder(number, leader.Program?.Path, status.Version);
        var why = new Reason(RequestCodes.Upgrade, $"this node takes the leader's MySQL {status.Version}");
        return wanted == input.Local.Program ? null : new MysqldAction.TakeProgram(wanted, why);
    }

    private static ProgramOrder? Ordered(MysqldInput input)
    {
        var order = input.State.Upgrade?.Orders.GetValueOrDefault(input.Self);
        var taken = input.Local.Program?.Number ?? 0;
        return order?.Number > taken ? order : null;
    }

    private static MemberReport? LeaderOf(MysqldInput input) =>
        input.ReportOf(input.State.Current!.Leader);

    private static bool IsAlone(MysqldInput input) =>
        input.State.Current is { Ackers.IsEmpty: true } last && last.Leader == input.Self;

    private static bool AnotherLeads(MysqldInput input) =>
        input.State.Current is { Closed: false } open
        && open.Leader != input.Self
        && HandOverPolicy.Leads(LeaderOf(input), open);

    private static bool IsNeeded(MysqldInput input, EpochRecord open)
    {
        var others = open.Ackers.Count(acker =>
            acker != input.Self && input.ReportOf(acker)?.Receives(open) == true);
        return input.Rules.UpgradeOnlyIfSpare
            && others < open.AcksNeeded
            && CanAcknowledge(input, open);
    }

    /// <summary>A receiver is stopped for a moment after each start of the agent, and at each change of leader.</summary>
    private static bool CanAcknowledge(MysqldInput input, EpochRecord open)
    {
        var own = input.Mysqld.Status!;
        if (!open.Ackers.Contains(input.Self) || ApplierPolicy.HasFailed(own))
        {
            return false;
        }

        var isAttaching = own.ReceiverConnecting
            || FollowerPolicy.FollowLeader(input, open) is MysqldAction.Follow;
        return own.ReceiverRunning || (isAttaching && input.Rules.AttachBeforeUpgrade);
    }
}
