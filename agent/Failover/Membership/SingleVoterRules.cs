using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// R9: a cluster with one voter. Its commits wait for no acknowledgement (W = 0), so no other node is certain to hold them. After a crash
/// the node leads again with everything in its own binary log, and no other node can lead.
/// </summary>
internal static class SingleVoterRules
{
    /// <summary>Why only this node can lead, and what to do about it; null: there are other voters.</summary>
    public static Reason? Of(ControllerInput seen)
    {
        if (seen.Voters.Count != 1)
        {
            return null;
        }

        var (node, name) = (seen.Voters[0], seen.State.NameOf(seen.Voters[0]));
        var host = seen.State.Members.GetValueOrDefault(node)?.Address.Host ?? "HOST";
        return new Reason("no-failover-possible", seen.Standalone
            ? $"{name} is the only node (topology standalone): no failover is possible."
                + " To add nodes, restart its agent with topology leader,"
                + $" then start two more agents with --peer {host}"
            : seen.State.Members.Count == 1
                ? $"{name} is the only member: no failover is possible. Start two more agents with --peer {host}, or 'mysqlha add' them"
            : $"{name} is the only voter so far: no failover is possible until two more members are ready to vote");
    }

    /// <summary>Why an operator's request is refused in such a cluster; null: it is not.</summary>
    public static Reason? Against(ControllerInput seen, OperatorRequest request) => request switch
    {
        // Allowed, because it is the last resort: the epoch is opened with whatever data is left.
        FailoverRequest { AcceptDataLoss: true } => null,
        SwitchoverRequest or SwitchoverCheckRequest or StepDownRequest => Of(seen),
        PlanSwitchoverRequest or DrillRequest or FailoverRequest => Of(seen),
        VotersRequest or AddRequest or VotingRequest when seen.Standalone => RefuseGrowth(seen),
        _ => null,
    };

    public static Reason RefuseGrowth(ControllerInput seen) => new(
        "standalone", $"{seen.State.NameOf(seen.Self)} is the only node (topology standalone) and accepts no others: to add nodes,"
            + " restart its agent with topology leader first");

    /// <summary>
    /// Changes the target number of voters when a single node should accept more members, or is configured to stay alone.
    /// </summary>
    public static SetVotersTarget? Retargeted(ControllerInput seen)
    {
        var wanted = seen.Standalone ? 1 : seen.VotersWanted;
        return wanted > 0 && seen.State.Members.Count == 1 && seen.Voters.Count == 1 && seen.State.VotersTarget != wanted
            && (seen.Standalone || seen.State.VotersTarget == 1)
            ? new SetVotersTarget(wanted)
            : null;
    }
}
