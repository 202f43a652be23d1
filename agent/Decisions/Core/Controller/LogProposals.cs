using System.Text.Json;
using MySqlHa.Consensus;
using MySqlHa.Failover;
using MySqlHa.Model;

namespace MySqlHa.Core;

/// <summary>On the controller: proposes entries for the replicated log.</summary>
internal sealed class LogProposals(NodeState node)
{
    private long _proposedIndex;

    /// <summary>A proposal of this controller is not applied yet. There is one at a time.</summary>
    public bool ProposalUnderWay => _proposedIndex > node.AppliedIndex;

    /// <summary>The epoch that this controller has proposed to close: its leader gets no more leases. 0: none.</summary>
    public long ClosingEpoch { get; private set; }

    /// <summary>False: this node may not propose.</summary>
    public bool Propose(ClusterCommand command)
    {
        var bytes = JsonSerializer.SerializeToUtf8Bytes(command, FailoverJson.Default.ClusterCommand);
        if (node.Raft!.Propose(node.Now, bytes) != ProposeOutcome.Accepted)
        {
            return false;
        }

        _proposedIndex = node.Raft.LastIndex;
        ClosingEpoch = command is CloseEpoch close ? close.Epoch : ClosingEpoch;
        return true;
    }

    public bool ProposeVoters(VoterChange change)
    {
        if (node.Raft!.ProposeConfiguration(node.Now, new RaftConfiguration(change.Voters, change.Learners)) != ProposeOutcome.Accepted)
        {
            return false;
        }

        _proposedIndex = node.Raft.LastIndex;
        node.Out.Event(EventCodes.Voters, change.Why.Text);
        return true;
    }

    /// <summary>Forgets the proposals of earlier terms. Called when this node becomes the controller.</summary>
    public void ForgetProposals()
    {
        _proposedIndex = 0;
        ClosingEpoch = 0;
    }
}
