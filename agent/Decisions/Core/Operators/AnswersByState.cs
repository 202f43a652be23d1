using MySqlHa.Model;
using MySqlHa.Failover;
using static MySqlHa.Core.OperatorRequestHandler;

namespace MySqlHa.Core;

/// <summary>The answers that any node can give from its applied state, also after a change of controller.</summary>
internal static class AnswersByState
{
    /// <summary>The answer to a request that is done according to the state alone; null: it is not.</summary>
    public static OperatorAnswer? DoneBy(OperatorRequest request, ClusterState state) => request switch
    {
        VotersRequest voters when state.VotersTarget == voters.Count =>
            Done(RequestCodes.Voters, $"the cluster will have {voters.Count} voters; 'mysqlha status' shows the progress"),
        RemoveRequest { DryRun: false } remove when state.Removed.TryGetValue(remove.Node, out var removed) =>
            Done(ReasonCodes.Removed, $"{removed.Name} ({removed.Host}) is no longer a member; its data is left alone"),
        AddRequest add when state.Members.Values.FirstOrDefault(m => m.Address.Host == add.Host && m.Address.RingPort == add.Port)
            is { } member =>
            Done(ReasonCodes.Added, $"{member.Name} ({member.Address.Host}) is a member; it gets the data, then follows"
                + (add.Votes == false ? " without a vote" : "")),
        VotingRequest vote when state.Members.GetValueOrDefault(vote.Node)?.Votes == vote.Votes =>
            Done(ReasonCodes.VoteWished, $"{Name(state, vote.Node)}"
                + $" {(vote.Votes ? "will vote as soon as it can" : "will stop voting as soon as it is not needed")}"),
        _ => null,
    };

    /// <summary>The answer to a request that replaces the leader of this epoch; null: there is no next leader yet.</summary>
    public static OperatorAnswer? NextLeader(OperatorRequest request, long epoch, ClusterState state)
    {
        var isLossy = request is FailoverRequest { AcceptDataLoss: true };
        if (state.Current is not { Closed: false } current || current.Number <= epoch || !(current.Established || isLossy))
        {
            return null;
        }

        var leads = $"{Name(state, current.Leader)} leads epoch {current.Number}";
        return request is SwitchoverRequest { To: { } to } && current.Leader != to
            ? Refused(
                RequestCodes.AnotherLeads, $"{leads} instead: {Name(state, to)} did not promise in time, or the leader was lost meanwhile")
            : Done(RequestCodes.NewLeader, leads);
    }
}
