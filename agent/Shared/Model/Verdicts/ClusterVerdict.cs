using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace MySqlHa.Model;

[JsonConverter(typeof(CamelCaseEnum<VerdictLevel>))]
public enum VerdictLevel
{
    Ok,

    /// <summary>There is an alarm, planned work or an unhealthy member, or the cluster is not founded yet.</summary>
    Warning,

    /// <summary>Clients cannot commit.</summary>
    Critical,
}

/// <summary>
/// Whether the cluster does its work, as one node sees it. The commands, the page, the metrics and CloudWatch all show this. It needs
/// nothing but a view.
/// </summary>
/// <param name="Summary">One sentence.</param>
public sealed record ClusterVerdict(VerdictLevel Level, string Summary, ImmutableArray<Alarm> Alarms, ImmutableArray<PlannedWork> Planned)
{
    /// <summary>The epoch is still open, but its leader is lost.</summary>
    public bool LeaderIsDown { get; init; }

    public static ClusterVerdict Of(ClusterView view)
    {
        var members = view.Members.Where(IsWatched).OrderBy(m => m.Number).ToList();
        var planned = members.Select(m => PlannedWork.On(view, m)).OfType<PlannedWork>().ToImmutableArray();
        var ofMembers = members.SelectMany(m => MemberAlarms.Of(view, m)).ToList();
        var hasUnplannedLoss = ofMembers.Exists(a => a.Code is Alarm.MemberGone or Alarm.NotFollowing);
        var lacksOnlyPlanned = planned.Any(p => view.Member(p.Member)!.Voter) && !hasUnplannedLoss;
        ImmutableArray<Alarm> alarms = [.. ClusterAlarms.Of(view, lacksOnlyPlanned), .. ofMembers];
        if (alarms.FirstOrDefault(StopsCommits) is { } stop)
        {
            var level = view.Election == ElectionStatus.None ? VerdictLevel.Warning : VerdictLevel.Critical;
            return new ClusterVerdict(level, stop.Text, alarms, planned) { LeaderIsDown = ClusterAlarms.LeaderIsDown(view) };
        }

        var leads = $"{view.NameOf(view.Leader!.Value)} leads {WorkOf(view)}";
        return Caveat(view, alarms, planned) is { } caveat
            ? new ClusterVerdict(VerdictLevel.Warning, $"{leads}; {caveat}", alarms, planned)
            : new ClusterVerdict(VerdictLevel.Ok, ClusterAlarms.IsAlone(view) ? $"{leads}, alone" : leads, alarms, planned);
    }

    public bool Has(string code) => Alarms.Any(a => a.Code == code);

    /// <summary>A leader serves, and its commits are acknowledged. A standby also counts while its new copy is cloned.</summary>
    public bool Commits() => !Alarms.Any(StopsCommits);

    private static string WorkOf(ClusterView view) => view switch
    {
        { Standby: { Phase: StandbyPhase.Fenced } fenced } => $"read-only, because {StandbyView.NameOf(fenced.Primary)} was promoted",
        { Standby: { ReadOnly: true } standby } => $"a standby of {StandbyView.NameOf(standby.Primary)}",
        { Link: { ReadOnly: true } link } => $"and is linked to {link.Source}",
        _ => "and takes writes",
    };

    private static bool StopsCommits(Alarm alarm) => alarm.Code is Alarm.NoLeader or Alarm.WritesWait;

    /// <summary>A leaving member that has lost its vote may stop without an alarm.</summary>
    private static bool IsWatched(MemberView member) => member.Voter || member.Standing == MemberStanding.Learner;

    /// <summary>The most important reason why not all is well; null: there is none.</summary>
    private static string? Caveat(ClusterView view, ImmutableArray<Alarm> alarms, ImmutableArray<PlannedWork> planned)
    {
        if (alarms.Any(a => a.Code == Alarm.RebootStopped))
        {
            return "a node has not returned from its reboot";
        }

        if (alarms.Any(a => a.Code == Alarm.Link))
        {
            return "the link has a problem";
        }

        if (alarms.Any(a => a.Code == Alarm.Standby))
        {
            return view.Standby!.Phase switch
            {
                StandbyPhase.Fenced => "this cluster does not follow it",
                StandbyPhase.Promoting => "it is being promoted",
                _ => "the standby has a problem",
            };
        }

        if (view.Explanation is { FailoverPossible: true, Delay: { } delay })
        {
            return delay.Text;
        }

        bool IsAway(MemberView m) => m.Maintenance is not null || planned.Any(p => p.Member == m.Id);
        var unwell = view.Members.Where(m => m.Voter && m.Health != MemberHealth.Ok).ToList();
        var paused = ClusterAlarms.IsAlone(view) ? "automatic recovery is paused" : "failover is paused";
        var copies = view.Standby?.Phase is StandbyPhase.Copying or StandbyPhase.Replacing;
        return Are(unwell.Where(m => !IsAway(m)), "unhealthy")
            ?? Are(view.Members.Where(m => alarms.Any(a => a.Member == m.Id)), "in need of attention")
            ?? (copies ? "it is copying the primary's data" : null)
            ?? planned.FirstOrDefault()?.Text
            ?? Are(unwell, "in maintenance")
            ?? (view.Paused ? paused : alarms.FirstOrDefault()?.Text);
    }

    private static string? Are(IEnumerable<MemberView> members, string what) => members.Select(m => m.Name).ToArray() switch
    {
        [] => null,
        [var one] => $"{one} is {what}",
        [.. var first, var last] => $"{string.Join(", ", first)} and {last} are {what}",
    };
}
