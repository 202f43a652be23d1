using System.Collections.Immutable;
using System.Globalization;
using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>Decides whether this node does its job, and if not, why. Pure functions for <see cref="HealthEndpoints"/>.</summary>
internal static class HealthChecks
{
    private static readonly Reason Rebooting =
        new(RequestCodes.Rebooting, "a rolling reboot has taken this node out of service");

    /// <summary>
    /// Empty: this node leads with a lease, or follows. A node that does neither is of no use to clients, whatever the cause.
    /// </summary>
    public static ImmutableArray<Reason> HealthCheckFailures(ClusterView view, TimeSpan leaseLeft)
    {
        var me = view.Member(view.Self);
        if (me is { Role: MemberRole.Leader })
        {
            return [.. LeadingFailures(view, leaseLeft), .. MemberFailures(me)];
        }

        if (me is not null && Follows(view, me))
        {
            return FollowingFailures(view, maxLag: null);
        }

        return WithCauses(new Reason(ReasonCodes.NoRole, "this node neither leads nor follows"), view);
    }

    /// <summary>Empty: this node leads, and its cluster is the primary. So a load balancer for several regions finds one node.</summary>
    public static ImmutableArray<Reason> LeaderCheckFailures(ClusterView view, TimeSpan leaseLeft) =>
        view.Standby is { ReadOnly: true } standby
            ? LeadingFailures(view, leaseLeft).Add(new Reason(RequestCodes.Standby, standby.Summary))
            : LeadingFailures(view, leaseLeft);

    /// <summary>Empty: this node is the leader, is writable unless a link or the cluster's role forbids it, and has a lease.</summary>
    public static ImmutableArray<Reason> LeadingFailures(ClusterView view, TimeSpan leaseLeft)
    {
        var me = view.Member(view.Self);
        if (view.Leader != view.Self || !view.EpochOpen || me is null)
        {
            return view.Leader is { } leader && view.EpochOpen
                ? [new Reason(ReasonCodes.NotTheLeader, $"the leader is {Named(view, leader)}")]
                : [new Reason(ReasonCodes.NoLeader, "there is no leader"), .. view.Reasons];
        }

        var reasons = ImmutableArray.CreateBuilder<Reason>();
        if (leaseLeft <= TimeSpan.Zero)
        {
            reasons.Add(new Reason(
                ReasonCodes.NoLease, "this node leads the epoch, but its lease has run out"));
        }

        var mayBeReadOnly = view is { Link: not null } or { Standby.ReadOnly: true };
        if (!me.Writable && !(mayBeReadOnly && view.LeaderServes))
        {
            reasons.Add(new Reason(
                ReasonCodes.NotWritable, "this node leads the epoch, but is not writable"));
        }

        return reasons.ToImmutable();
    }

    /// <summary>Empty: this node is a healthy follower, and its lag is within the limit (null: no limit).</summary>
    public static ImmutableArray<Reason> FollowerCheckFailures(ClusterView view, TimeSpan? maxLag) =>
        RequireData(view, FollowingFailures(view, maxLag));

    /// <summary>Empty: clients may read from this node. It leads, or it follows with a lag within the limit.</summary>
    public static ImmutableArray<Reason> ReaderCheckFailures(
        ClusterView view, TimeSpan leaseLeft, TimeSpan? maxLag)
    {
        var failures = view.SelfLeads()
            ? LeadingFailures(view, leaseLeft)
            : FollowingFailures(view, maxLag);
        return RequireData(view, failures);
    }

    /// <summary>Empty: this node leads, or it receives from a leader and clients may read from it.</summary>
    public static ImmutableArray<Reason> ReadinessFailures(
        ClusterView view, TimeSpan leaseLeft, TimeSpan? maxLag)
    {
        var failures = view.SelfLeads()
            ? LeadingFailures(view, leaseLeft)
            : FollowingFailures(view, maxLag, receives: true);
        return RequireData(view, failures);
    }

    /// <summary>
    /// Empty: the agent's loop makes progress. On a leader it may hang for one lease, because after that its mysqld is killed. On other
    /// nodes, where nothing is lost, it may take twice as long.
    /// </summary>
    public static ImmutableArray<Reason> LivenessFailures(
        ClusterView view, TimeSpan sinceStep, TimeSpan lease)
    {
        var allowed = view.SelfLeads() ? lease : lease * 2;
        if (sinceStep <= allowed)
        {
            return [];
        }

        var text = $"the agent's loop ended its last step {Seconds(sinceStep.TotalSeconds)} ago; "
            + $"{Seconds(allowed.TotalSeconds)} are allowed";
        return [new Reason(ReasonCodes.LoopHeldUp, text)];
    }

    /// <summary>Empty: this node's session proxy should get new clients. It needs neither this node's mysqld nor a leader.</summary>
    public static ImmutableArray<Reason> SessionFailures(ClusterView view) => view switch
    {
        _ when view.Member(view.Self) is { Rebooting: true } => [Rebooting],
        { Proxy.Sessions: not null } => [],
        _ => [new Reason(ReasonCodes.SessionProxy, "this node's session proxy does not run")],
    };

    public static string Named(ClusterView view, NodeId id) =>
        view.Member(id) is { } member ? $"{member.Name} at {member.Address.Host}" : id.Short;

    /// <summary>
    /// Whether the node follows. While the next leader is being elected, the followers of the closed epoch count too: nobody writes then,
    /// so their data is not stale. A node without a majority cannot know that.
    /// </summary>
    private static bool Follows(ClusterView view, MemberView me)
    {
        var isElecting = view is { EpochOpen: false, Election: ElectionStatus.Running };
        var hasFollowed = me is { Role: MemberRole.None, Readable: true, Writable: false, ApplierRunning: true };
        return me.Role == MemberRole.Follower || (isElecting && hasFollowed);
    }

    /// <summary>The failure, then this node's problems and the cluster's, which may explain it.</summary>
    private static ImmutableArray<Reason> WithCauses(Reason failure, ClusterView view) =>
        [failure, .. view.Member(view.Self)?.Problems ?? [], .. view.Reasons];

    private static string Seconds(double seconds) =>
        string.Create(CultureInfo.InvariantCulture, $"{seconds:0.###} s");

    private static ImmutableArray<Reason> RequireData(ClusterView view, ImmutableArray<Reason> failures) =>
        view.Standby is { HasData: false }
            ? failures.Add(new Reason(RequestCodes.Standby, "this standby has no copy of the primary's data yet"))
            : failures;

    private static ImmutableArray<Reason> FollowingFailures(ClusterView view, TimeSpan? maxLag)
    {
        // Without a leader no receiver can run. The data can still be read, unless the caller limits the lag.
        var hasLeader = view is { EpochOpen: true, Leader: not null };
        return FollowingFailures(view, maxLag, receives: hasLeader || maxLag is not null);
    }

    private static ImmutableArray<Reason> FollowingFailures(ClusterView view, TimeSpan? maxLag, bool receives)
    {
        if (view.Member(view.Self) is not { } me || !Follows(view, me))
        {
            return view.Leader == view.Self
                ? [new Reason(ReasonCodes.NotAFollower, "this node is the leader")]
                : WithCauses(new Reason(ReasonCodes.NotAFollower, "this node does not follow"), view);
        }

        var reasons = ImmutableArray.CreateBuilder<Reason>();
        reasons.AddRange(MemberFailures(me));
        if (!me.Readable)
        {
            reasons.Add(new Reason(ReasonCodes.Closed, "mysqld does not accept clients yet"));
        }

        if (me.Checks?.MayShowOtherIds(view.Leader is { } leader ? view.Member(leader)?.Checks : null) == true)
        {
            reasons.Add(new Reason(ReasonCodes.UnprovedIds, "this node has not compared the rows that it numbered yet"));
        }

        if (me.Defect is { OnlyStopWords: true } defect)
        {
            reasons.Add(defect.ToReason());
        }

        if (receives && !me.ReceiverRunning)
        {
            reasons.Add(new Reason(
                ReasonCodes.ReceiverStopped, "this node is not receiving from the leader"));
        }

        if (!me.ApplierRunning)
        {
            reasons.Add(new Reason(
                ReasonCodes.ApplierStopped, "this node is not applying received transactions"));
        }

        reasons.AddRange(me.Problems.Where(p => p.Is(ReasonCodes.CatchingUp, RequestCodes.ConfigurationRefused)));
        if (me.Rebooting)
        {
            reasons.Add(Rebooting);
        }

        if (me.Maintenance is { } maintenance)
        {
            var until = maintenance.Until.UtcDateTime.ToString("s", CultureInfo.InvariantCulture);
            reasons.Add(new Reason(ReasonCodes.Maintenance, $"in maintenance until {until}Z"));
        }
        else if (me.Tags.Contains("noload"))
        {
            reasons.Add(new Reason(ReasonCodes.Noload, "this node is tagged noload"));
        }

        if (maxLag is { } limit)
        {
            AddLag(me.LagSeconds, limit, reasons);
        }

        return reasons.ToImmutable();
    }

    private static void AddLag(double? lag, TimeSpan limit, ImmutableArray<Reason>.Builder reasons)
    {
        if (lag is not { } seconds)
        {
            reasons.Add(new Reason(ReasonCodes.LagUnknown, "this node's replication lag is unknown"));
        }
        else if (seconds > limit.TotalSeconds)
        {
            var text = $"{Seconds(seconds)} behind, {Seconds(limit.TotalSeconds)} are allowed";
            reasons.Add(new Reason(ReasonCodes.LagTooHigh, text));
        }
    }

    private static IEnumerable<Reason> MemberFailures(MemberView me)
    {
        if (me.Mysqld != MysqldState.Running)
        {
            var state = me.Mysqld.ToString().ToLowerInvariant();
            yield return new Reason(ReasonCodes.MysqldNotRunning, $"mysqld is {state}");
        }

        if (me.Health is MemberHealth.Ok or MemberHealth.Warning)
        {
            yield break;
        }

        yield return me.Health == MemberHealth.Critical
            ? new Reason(ReasonCodes.HealthCritical, "this node's health is critical")
            : new Reason(ReasonCodes.HealthUnknown, "this node's health is not known");
        foreach (var problem in me.Problems)
        {
            yield return problem;
        }
    }
}
