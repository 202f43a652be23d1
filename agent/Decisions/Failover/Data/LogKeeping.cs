using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// Which binary logs may be purged before they expire. MySQL purges by age, so after a few busy days the disks of all nodes fill up at
/// about the same time, and then no node can lead.
/// </summary>
public static class LogKeeping
{
    /// <summary>No member needs the logs of these transactions.</summary>
    /// <param name="reports">The last report of each member, however old.</param>
    public static GtidSet ExecutedByAll(IReadOnlyCollection<NodeId> members, IReadOnlyDictionary<NodeId, MemberReport> reports) =>
        ExecutedBy(members.Count, members, reports);

    /// <summary>
    /// A member that lacks these transactions can be cloned, so it must not fill the others' disks, whether it is dead, stopped or slow.
    /// </summary>
    /// <param name="fresh">The reports of members that are heard now.</param>
    public static GtidSet ExecutedByMajority(IReadOnlyCollection<NodeId> voters, IReadOnlyDictionary<NodeId, MemberReport> fresh) =>
        ExecutedBy((voters.Count / 2) + 1, voters, fresh);

    private static GtidSet ExecutedBy(int count, IEnumerable<NodeId> nodes, IReadOnlyDictionary<NodeId, MemberReport> reports)
    {
        // Element n has the transactions that more than n of the nodes so far have executed.
        var byMoreThan = Enumerable.Repeat(GtidSet.Empty, Math.Max(1, count)).ToArray();
        foreach (var report in nodes.Select(reports.GetValueOrDefault))
        {
            var executed = report?.Status?.Executed ?? report?.LastExecuted ?? GtidSet.Empty;
            for (var n = byMoreThan.Length - 1; n > 0; n--)
            {
                byMoreThan[n] = byMoreThan[n].Union(byMoreThan[n - 1].Common(executed));
            }

            byMoreThan[0] = byMoreThan[0].Union(executed);
        }

        return byMoreThan[^1];
    }
}
