using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>R22: who should lead while the nodes run different series of MySQL. An older server cannot apply all of a newer one.</summary>
internal static class MixedSeries
{
    /// <summary>Too few other voters could apply whatever this node commits. A voter that is not heard may be able to.</summary>
    public static Reason? AgainstLeading(ControllerInput seen, NodeId node)
    {
        var (own, others) = (VersionOf(seen, node), seen.Voters.Count - 1);
        var older = seen.Voters.Count(voter => MysqlVersions.CompareSeries(VersionOf(seen, voter), own) < 0);
        return older > others - ((others + 1) / 2) && older > 0 && seen.Rules.LeaveLoneNewSeries
            ? new Reason("newer-series", $"{seen.State.NameOf(node)} runs MySQL {own}, and too many other voters run an older series")
            : null;
    }

    /// <summary>The node runs another series than the last leader. That does not count once a switchover has closed the epoch.</summary>
    public static Reason? OtherThanLeader(ControllerInput seen, NodeId node) =>
        seen.State.Current is { } last && !(last.Closed && seen.State.Switchover?.Epoch == last.Number) && seen.Rules.PreferLeadersSeries
        && MysqlVersions.CompareSeries(VersionOf(seen, node), last.Series) != 0
            ? new Reason("mixed-series", $"{seen.State.NameOf(node)} runs another series of MySQL than the last leader, {last.Series}")
            : null;

    /// <summary>Null: the members that are heard run one series.</summary>
    public static Reason? Warning(IEnumerable<MemberView> members) =>
        members.Select(m => MysqlVersions.Series(m.MysqlVersion)).OfType<string>().Distinct().Skip(1).Any()
            ? new Reason("mixed-series", "the nodes run different series of MySQL, and an older one stops at statements that it does not"
                + $" know: {string.Join(", ", members.Where(m => m.MysqlVersion.Length > 0).Select(m => $"{m.Name} {m.MysqlVersion}"))};"
                + " run 'mysqlha upgrade --mysqld PATH' with the newest one")
            : null;

    /// <summary>When the leader's series last changed, in Unix milliseconds; null: not within the history.</summary>
    public static long? ChangedAt(ClusterState state) => state.Epochs.Zip(state.Epochs.Skip(1))
        .LastOrDefault(pair => MysqlVersions.CompareSeries(pair.First.Series, pair.Second.Series) != 0).Second?.OpenedAt;

    private static string? VersionOf(ControllerInput seen, NodeId node) => seen.Reports.GetValueOrDefault(node)?.Status?.Version;
}
