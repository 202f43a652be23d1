using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>
/// Orders the followers for a reader of the binary log, whose position TLS hides. A follower that lags may lack what the reader has read
/// already, and one with short logs, as after a clone or a repair, what it has not. Both tests are coarse, so that the order seldom
/// changes, and the connections of one program reach one server.
/// </summary>
internal static class BinlogOrder
{
    public static IEnumerable<NodeId> Of(IReadOnlyList<(NodeId Node, MysqldStatus Status)> followers, NodeId self, TimeSpan mostLag)
    {
        var longest = followers.Select(follower => Logged(follower.Status)).DefaultIfEmpty().Max();
        return followers
            .OrderBy(follower => follower.Status.LagSeconds > mostLag.TotalSeconds)
            .ThenBy(follower => Logged(follower.Status) < longest / 2)
            .ThenBy(follower => follower.Node != self)
            .ThenBy(follower => follower.Node)
            .Select(follower => follower.Node);
    }

    private static long Logged(MysqldStatus status) => status.Executed.Count - status.Purged.Count;
}
