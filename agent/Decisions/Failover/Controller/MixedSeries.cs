using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>R22: who should lead while the nodes run different series of MySQL. An older server cannot apply all of a newer one.</summary>
public static class MixedSeries
{
    /// <summary>Too few other voters could apply whatever this node commits. A voter that is not heard may be able to.</summary>
    public static Reason? AgainstLeading(ControllerInput input, NodeId node)
    {
        var own = VersionOf(input, node);
        var others = input.Voters.Count - 1;
        var older = input.Voters.Count(voter =>
            MysqlVersions.CompareSeries(VersionOf(input, voter), own) < 0);
        var acksNeeded = (others + 1) / 2;
        var tooManyAreOlder = older > 0 && others - older < acksNeeded;
        return tooManyAreOlder && input.Rules.LeaveLoneNewSeries
            ? new Reason(
                RequestCodes.NewerSeries,
                $"{input.NameOf(node)} runs MySQL {own}, and too many other voters run an older series")
            : null;
    }

    /// <summary>The node runs another series than the last leader. That does not count once a switchover has closed the epoch.</summary>
    public static Reason? OtherThanLeader(ControllerInput input, NodeId node)
    {
        if (input.State.Current is not { } last || !input.Rules.PreferLeadersSeries)
        {
            return null;
        }

        var switchesOver = last.Closed && input.State.Switchover?.Epoch == last.Number;
        if (switchesOver || MysqlVersions.CompareSeries(VersionOf(input, node), last.Series) == 0)
        {
            return null;
        }

        return new Reason(
            RequestCodes.MixedSeries,
            $"{input.NameOf(node)} runs another series of MySQL than the last leader, {last.Series}");
    }

    /// <summary>Null: the members that are heard run one series.</summary>
    public static Reason? Warning(IEnumerable<MemberView> members)
    {
        var series = members.Select(m => MysqlVersions.Series(m.MysqlVersion)).OfType<string>();
        if (series.Distinct().Count() <= 1)
        {
            return null;
        }

        var versions =
            members.Where(m => m.MysqlVersion.Length > 0).Select(m => $"{m.Name} {m.MysqlVersion}");
        return new Reason(
            RequestCodes.MixedSeries,
            "the nodes run different series of MySQL, and an older one stops at statements"
                + $" that it does not know: {string.Join(", ", versions)};"
                + " run 'mysqlha upgrade --mysqld PATH' with the newest one");
    }

    /// <summary>When the leader's series last changed, in Unix milliseconds; null: not within the history.</summary>
    public static long? ChangedAt(ClusterState state) => state.Epochs.Zip(state.Epochs.Skip(1))
        .LastOrDefault(pair => MysqlVersions.CompareSeries(pair.First.Series, pair.Second.Series) != 0).Second?.OpenedAt;

    private static string? VersionOf(ControllerInput input, NodeId node) =>
        input.ReportOf(node)?.Status?.Version;
}
