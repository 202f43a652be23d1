using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// What a node does that was removed from the cluster, or that the members no longer accept. Its data is kept, because somebody may need
/// it.
/// </summary>
internal static class Removal
{
    public static MysqldAction Decide(MysqldInput seen)
    {
        var why = seen.Local.RemovedBecause;
        var runs = seen.Mysqld.State is MysqldState.Running or MysqldState.Hung;
        if (seen.Local.Disbelieved is { Length: > 0 } code)
        {
            return runs
                ? new MysqldAction.Kill(new Reason(code, $"the other members no longer accept this node: {why}"))
                : new MysqldAction.Hold(new Reason(code, $"this node is no longer accepted: {why}. mysqld stays down, and its data is kept."
                    + " Stop the agent, empty its data directory, including node-id, and start it: it joins as a new node"));
        }

        return runs
            ? new MysqldAction.Kill(new Reason("removed", $"this node was removed from the cluster: {why}"))
            : new MysqldAction.Hold(new Reason("removed", $"this node was removed from the cluster ({why});"
                + " mysqld stays down, and its data is kept. "
                + "With an empty data directory the machine can join as a new node"
                + (seen.Host.Length > 0 ? $" (mysqlha add {seen.Host})" : "")));
    }
}
