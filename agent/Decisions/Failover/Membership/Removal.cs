using MySqlHa.Model;
using static MySqlHa.Failover.Holding;

namespace MySqlHa.Failover;

/// <summary>
/// What a node does that was removed from the cluster, or that the members no longer accept. Its data is kept, because somebody may need
/// it.
/// </summary>
internal static class Removal
{
    public static MysqldAction Decide(MysqldInput input)
    {
        var why = input.Local.RemovedBecause;
        var runs = input.Mysqld.State is MysqldState.Running or MysqldState.Hung;
        if (input.Local.Disbelieved is { Length: > 0 } code)
        {
            if (runs)
            {
                return new MysqldAction.Kill(Reason.Received(code, $"the other members no longer accept this node: {why}"));
            }

            return new MysqldAction.Hold(Reason.Received(
                code,
                $"this node is no longer accepted: {why}. mysqld stays down, and its data is kept."
                    + " Stop the agent, empty its data directory, including node-id, and start it:"
                    + " it joins as a new node"));
        }

        if (runs)
        {
            return Fencing.Kill(ReasonCodes.Removed, $"this node was removed from the cluster: {why}");
        }

        var command = input.Host.Length > 0 ? $" (mysqlha add {input.Host})" : "";
        return Hold(ReasonCodes.Removed, $"this node was removed from the cluster ({why});"
            + " mysqld stays down, and its data is kept. "
            + "With an empty data directory the machine can join as a new node"
            + command);
    }
}
