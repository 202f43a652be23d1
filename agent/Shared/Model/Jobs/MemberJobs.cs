namespace MySqlHa.Model;

/// <summary>What a view shows of the work after which members serve. Work without a job counts by its activity.</summary>
public static class MemberJobs
{
    /// <summary>The member's own work, and that of the others if it cannot go on without them.</summary>
    public static IReadOnlyList<JobProgress> Of(ClusterView view, NodeId id)
    {
        var member = view.Member(id);
        var needsLeader = !view.Established || !view.LeaderServes || view.Standby?.AwaitsData() == true;
        var mayNeedDonor = member is { Role: MemberRole.None, Mysqld: MysqldState.Running or MysqldState.Cloning };
        return needsLeader || mayNeedDonor ? WithOthers(view, id) : Own(view, member);
    }

    /// <summary>The member's own work, and that of all others.</summary>
    public static IReadOnlyList<JobProgress> WithOthers(ClusterView view, NodeId id) =>
        [.. Own(view, view.Member(id)), .. view.Members.Where(other => other.Id != id).SelectMany(Awaited)];

    /// <summary>The starts, clones and catching up of all members.</summary>
    public static IReadOnlyList<JobProgress> OfAll(ClusterView view) => [.. view.Members.SelectMany(Awaited)];

    private static List<JobProgress> Own(ClusterView view, MemberView? member)
    {
        var copy = view.Standby is { ReadOnly: true, Standbys: [{ Copying: { } copying }] } ? new JobProgress(copying) : null;
        JobProgress?[] signs = member is null ? [copy] : [copy, ActivityOf(member), member.Job ?? CatchUp.AfterConnecting(member)];
        return [.. signs.OfType<JobProgress>()];
    }

    /// <summary>Other activities, such as a base copy, bring no member back.</summary>
    private static IEnumerable<JobProgress> Awaited(MemberView other)
    {
        JobProgress?[] signs = [other.Mysqld == MysqldState.Cloning ? ActivityOf(other) : null, other.Job];
        return signs.OfType<JobProgress>().Select(sign => sign with { WaitsFor = other.Name });
    }

    private static JobProgress? ActivityOf(MemberView member) => member.Activity.Length > 0 ? new JobProgress(member.Activity) : null;
}
