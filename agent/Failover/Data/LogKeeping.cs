using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// Which binary logs may be purged before they expire. MySQL purges by age, so after a few busy days the disks of all nodes fill up at
/// about the same time, and then no node can lead.
/// </summary>
public static class LogKeeping
{
    /// <summary>The transactions whose binary logs may be purged; null: none.</summary>
    /// <param name="reports">The last report of each member, however old.</param>
    /// <param name="fresh">The reports of members that are heard now.</param>
    public static GtidSet? Purgeable(
        ClusterState state, DiskRoom room,
        IReadOnlyDictionary<NodeId, MemberReport> reports,
        IReadOnlyDictionary<NodeId, MemberReport> fresh)
    {
        var members = state.Members.Keys.ToList();
        var counted = room == DiskRoom.Scarce ? fresh : reports;
        var sets = members.Select(m => counted.GetValueOrDefault(m)?.Status?.Executed)
            .OfType<GtidSet>()
            .ToList();
        if (room == DiskRoom.Scarce && sets.Count <= members.Count / 2)
        {
            // Stopped servers count only now, because one that stays down would keep the others from purging.
            var heard = members.Select(m => fresh.GetValueOrDefault(m));
            sets = [.. heard.Select(r => r?.Status?.Executed ?? r?.LastExecuted).OfType<GtidSet>()];
        }

        var enough = room switch
        {
            DiskRoom.Low => sets.Count == members.Count,
            DiskRoom.Scarce => sets.Count > members.Count / 2,
            _ => false,
        };
        if (!enough)
        {
            return null;
        }

        var executedByAll = sets.Aggregate((all, set) => all.Minus(all.Minus(set)));
        return executedByAll.IsEmpty ? null : executedByAll;
    }
}
