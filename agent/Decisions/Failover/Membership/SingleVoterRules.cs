using MySqlHa.Model;

namespace MySqlHa.Failover;

/// <summary>
/// R9: a cluster with one voter. Its commits wait for no acknowledgement (W = 0), so no other node is certain to hold them. After a crash
/// the node leads again with everything in its own binary log, and no other node can lead.
/// </summary>
public static class SingleVoterRules
{
    /// <summary>Why only this node can lead, and what to do about it; null: there are other voters.</summary>
    public static Reason? Of(ControllerInput input)
    {
        if (input.Voters.Count != 1)
        {
            return null;
        }

        var node = input.Voters[0];
        var name = input.NameOf(node);
        var host = input.State.Members.GetValueOrDefault(node)?.Address.Host ?? "HOST";
        if (input.Standalone)
        {
            return new Reason(
                ReasonCodes.NoFailoverPossible,
                $"{name} is the only node (topology standalone): no failover is possible."
                    + " To add nodes, restart its agent with topology leader,"
                    + $" then start two more agents with --peer {host}");
        }

        return new Reason(ReasonCodes.NoFailoverPossible, input.State.Members.Count == 1
            ? $"{name} is the only member: no failover is possible."
                + $" Start two more agents with --peer {host}, or 'mysqlha add' them"
            : $"{name} is the only voter so far:"
                + " no failover is possible until two more members are ready to vote");
    }

    /// <summary>Why an operator's request is refused in such a cluster; null: it is not.</summary>
    public static Reason? Against(ControllerInput input, OperatorRequest request) => request switch
    {
        // Allowed, because it is the last resort: the epoch is opened with whatever data is left.
        FailoverRequest { AcceptDataLoss: true } => null,
        SwitchoverRequest or SwitchoverCheckRequest or StepDownRequest => Of(input),
        PlanSwitchoverRequest or DrillRequest or FailoverRequest => Of(input),
        VotersRequest or AddRequest or VotingRequest when input.Standalone => RefuseGrowth(input),
        _ => null,
    };

    public static Reason RefuseGrowth(ControllerInput input) => new(
        ReasonCodes.Standalone,
        $"{input.NameOf(input.Self)} is the only node (topology standalone) and accepts no others:"
            + " to add nodes, restart its agent with topology leader first");

    /// <summary>
    /// Changes the target number of voters when a single node should accept more members, or is configured to stay alone.
    /// </summary>
    public static SetVotersTarget? Retargeted(ControllerInput input)
    {
        var wanted = input.Standalone ? 1 : input.VotersWanted;
        var isAlone = input.State.Members.Count == 1 && input.Voters.Count == 1;
        var differs = wanted > 0 && input.State.VotersTarget != wanted;
        var followsConfiguration = input.Standalone || input.State.VotersTarget == 1;
        return isAlone && differs && followsConfiguration ? new SetVotersTarget(wanted) : null;
    }
}
