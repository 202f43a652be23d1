using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>Writes the verdict. Alarms that do not hold are 0, so that a rule can ask whether all nodes agree.</summary>
internal static class VerdictMetrics
{
    public static void Write(MetricsText text, ClusterView view)
    {
        var verdict = view.Verdict;
        double? Holds(string code, NodeId? member) =>
            verdict.Alarms.Any(a => a.Code == code && a.Member == member) ? 1 : 0;
        double? Planned(MemberView member) => verdict.Planned.Count(p => p.Member == member.Id);

        text.Gauges(
            "mysqlha_alarm",
            "Alarms of the verdict about the cluster, by code; 1 while the condition holds.",
            Alarm.OfCluster.Select(code => (new[] { ("code", code) }, Holds(code, null))));
        text.Gauges(
            "mysqlha_member_alarm",
            "Alarms of the verdict about the member, by code; 1 while the condition holds.",
            from member in view.Members
            from code in Alarm.OfMembers
            select (MemberMetrics.LabelsOf(member, code), Holds(code, member.Id)));
        text.Gauges(
            "mysqlha_member_planned_work",
            "1 while a rolling reboot, a rolling restart, "
            + "an upgrade or its first clone has the member out of service.",
            view.Members.Select(m => (MemberMetrics.LabelsOf(m), Planned(m))));
    }
}
