using MySqlHa.Model;
using MySqlHa.Consensus;
using MySqlHa.Failover;

namespace MySqlHa.Core;

/// <summary>
/// A planned restart of the leader's agent, for an upgrade or a changed configuration. On a slow machine it may take longer than a lease,
/// so the agent first requests a longer one from a majority, and the Raft log records it. The price: if the leader is lost completely
/// before its agent is back, it is replaced that much later. No acknowledged write depends on it.
/// </summary>
internal sealed class PlannedAgentRestart(NodeState node, LeaseCoordinator leases, LogProposals proposals)
{
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(10);
    private (long Epoch, Instant Asked, bool Granted)? _request;

    /// <summary>
    /// The agent can stop without a delay for others: Raft's leadership is handed over, and a leader's longer lease is granted.
    /// </summary>
    public bool MayStop => (node.Raft is not { Role: RaftRole.Leader } raft || raft.Configuration.Voters.Count == 1)
        && _request is null or { Granted: true };

    public void Begin()
    {
        var epoch = leases.Epoch;
        if (node.Raft is null || _request is not null || epoch == 0 || !leases.Holds(epoch))
        {
            return;
        }

        _request = (epoch, node.Now, false);
        leases.RestartRequest = new AgentRestartRequest(epoch, (int)node.Timing.Rest.TotalMilliseconds, node.Local.Life);
        leases.RenewSoon();
    }

    /// <summary>On the controller: proposes the longer lease that the leader requests.</summary>
    public void Requested(NodeId from, AgentRestartRequest ask)
    {
        if (node.IsController && !proposals.ProposalUnderWay && proposals.ClosingEpoch != ask.Epoch && node.State.Switchover is null
            && node.State.IsOpenFor(from, ask.Epoch))
        {
            _ = proposals.Propose(new ExtendLease(ask.Epoch, Math.Clamp(ask.Milliseconds, 1, (int)Longest.TotalMilliseconds), ask.Life));
        }
    }

    /// <param name="applied">The applied entry; null: it was another command.</param>
    /// <param name="again">
    /// This agent was restarted since and applies the entry again. Every later controller has it in its log before it leads.
    /// </param>
    public void Applied(ExtendLease? applied, bool again)
    {
        if (applied is null || (again && !node.Options.Rules.RememberAgentRestarts))
        {
            return;
        }

        if (applied.Milliseconds == 0)
        {
            leases.ExtensionIsOver(applied.Epoch);
            return;
        }

        var length = TimeSpan.FromMilliseconds(applied.Milliseconds);
        if (node.Options.Rules.ShareAgentRestarts || node.IsController)
        {
            leases.ExtendGranted(applied.Epoch, length, applied.Life);
        }

        if (_request is { Granted: false } request && request.Epoch == applied.Epoch
            && applied.Life == node.Local.Life && node.State.Current?.Leader == node.Self)
        {
            // Counted from the first request, because it is not known which one was granted.
            _request = request with { Granted = true };
            leases.RestartRequest = null;
            leases.ExtendHeld(request.Epoch, request.Asked, length);
        }
    }

    /// <summary>On the controller: the command that ends the longer lease; null: it has not ended, or there is none.</summary>
    public ClusterCommand? EndIfOver() => node.State.Current is { Closed: false, RestMilliseconds: > 0 } current
        && leases.IsExtensionOver
        ? new ExtendLease(current.Number, 0, 0)
        : null;
}
