using MySqlHa.Model;

namespace MySqlHa.Api;

/// <summary>Writes the cluster's role and how far each standby is. A cluster that neither is a standby nor has one omits them.</summary>
internal static class StandbyMetrics
{
    public static void Write(MetricsText text, ClusterView view, TimeSpan leaseLeft)
    {
        if (view.Standby is not { } role)
        {
            return;
        }

        text.Gauge(
            "mysqlha_standby_role",
            "Role of the cluster: 0 primary, 1 closing, 2 fenced, 3 copying, 4 replacing, "
            + "5 following, 6 promoting.",
            Number(role.Phase));
        text.Flag(
            "mysqlha_standby_leader",
            "1 while this node leads, and the cluster's role keeps it read-only.",
            role.ReadOnly && HealthChecks.LeadingFailures(view, leaseLeft).IsEmpty);
        text.Gauge(
            "mysqlha_standby_lost_transactions",
            "Transactions that this cluster committed as the primary, "
            + "and that its successor never got.",
            role.Lost?.Transactions.Count ?? 0);

        Each(
            "data_until_timestamp_seconds",
            "The standby has the primary's commits up to this time.",
            s => Seconds(s.Until));
        Each(
            "equal_timestamp_seconds",
            "When the standby's rows were last proved equal to the primary's.",
            s => Seconds(s.EqualAt));
        Each(
            "idle",
            "1 while the primary confirms to the standby that it commits nothing.",
            s => s.Idle ? 1 : 0);
        Each(
            "copying",
            "1 while the standby restores the primary's backups.",
            s => s.Copying is null ? 0 : 1);
        Each(
            "problem",
            "1 while the standby reports a problem, or does not report.",
            s => s.Problem is null ? 0 : 1);

        void Each(string name, string help, Func<StandbyStatus, double?> value)
        {
            var samples = role.Standbys.Select(s => (new[] { ("standby", s.Cluster) }, value(s)));
            text.Gauges($"mysqlha_standby_{name}", help, samples);
        }
    }

    private static double? Seconds(DateTimeOffset? moment) =>
        moment?.ToUnixTimeMilliseconds() / 1000.0;

    private static int Number(StandbyPhase phase) => phase switch
    {
        StandbyPhase.Primary => 0,
        StandbyPhase.Closing => 1,
        StandbyPhase.Fenced => 2,
        StandbyPhase.Copying => 3,
        StandbyPhase.Replacing => 4,
        StandbyPhase.Following => 5,
        StandbyPhase.Promoting => 6,
        _ => -1,
    };
}
