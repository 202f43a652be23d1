using System.CommandLine;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha failover</c>: replaces the leader now, for a leader that is known to be lost.</summary>
internal static class FailoverCommand
{
    public static Command Build()
    {
        var loss = new Option<bool>("--accept-data-loss")
        {
            Description = "Make the --to node leader even if acknowledged commits are missing there; they are then lost",
        };
        var next = ClientOptions.Next();
        const string Description = "Replaces the leader now, without a handover; for a leader that is known to be lost";
        var command = new Command("failover", Description) { next, ClientOptions.To, loss };
        command.NextOrTo(next);
        command.Validators.Add(result =>
        {
            if (result.GetValue(loss) && (result.GetValue(ClientOptions.To) ?? result.GetValue(next)) is null)
            {
                result.AddError("--accept-data-loss needs --to N: name the member whose data to keep");
            }
        });
        return command.SendsRequest(
            (parse, view) => new FailoverRequest(view.Epoch, OperatorCall.Target(parse, view, next)?.Id, parse.GetValue(loss)),
            (parse, view, request) => IsAgreed(parse, view, (FailoverRequest)request));
    }

    /// <summary>Without a leader, and without accepted data loss, nothing can be lost, so no confirmation is needed.</summary>
    private static bool IsAgreed(ParseResult parse, ClusterView view, FailoverRequest request)
    {
        var leader = ViewText.Leader(view);
        if (leader is null && !request.AcceptDataLoss)
        {
            return true;
        }

        List<string> what = [];
        if (leader is not null)
        {
            what.Add($"This abandons the leader, {leader.Name}. Its clients lose their connections, and nobody can commit until another"
                + " node leads. 'mysqlha switchover' changes the leader without that.");
        }

        if (request is { AcceptDataLoss: true, To: { } chosen })
        {
            what.Add($"Acknowledged commits that {view.NameOf(chosen)} does not have are lost for good.");
            return Confirmation.IsAgreed(parse, what, "the next leader's name", view.NameOf(chosen));
        }

        return Confirmation.IsAgreed(parse, what, "the leader's name", leader!.Name);
    }
}
