using System.CommandLine;
using System.CommandLine.Parsing;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha failover</c>: replaces the leader now, for a leader that is known to be lost.</summary>
internal static class FailoverCommand
{
    private static readonly Option<bool> AcceptLoss = Confirmation.AcceptLoss(
        "Make the --to node leader even if acknowledged commits are missing there; they are then lost");

    private static readonly Argument<string?> Next = ClientOptions.Next();

    public static Command Build()
    {
        const string Description =
            "Replaces the leader now, without a handover; for a leader that is known to be lost";
        var command = new Command("failover", Description) { Next, ClientOptions.To, AcceptLoss };
        command.NextOrTo(Next);
        command.Validators.Add(Validate);
        return command.SendsRequest(
            RequestOf, (parse, view, request) => IsAgreed(parse, view, (FailoverRequest)request));
    }

    private static void Validate(CommandResult result)
    {
        if (result.GetValue(AcceptLoss) && TargetIn(result) is null)
        {
            result.AddError("--accept-data-loss needs --to N: name the member whose data to keep");
        }
    }

    private static string? TargetIn(CommandResult result) =>
        result.GetValue(ClientOptions.To) ?? result.GetValue(Next);

    private static FailoverRequest RequestOf(ParseResult parse, ClusterView view) =>
        new(view.Epoch, OperatorCall.Target(parse, view, Next)?.Id, parse.GetValue(AcceptLoss));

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
            what.Add(
                $"This abandons the leader, {leader.Name}. "
                + "Its clients lose their connections, and nobody can commit until another"
                + " node leads. 'mysqlha switchover' changes the leader without that.");
        }

        if (request is { AcceptDataLoss: true, To: { } chosen })
        {
            var name = view.NameOf(chosen);
            what.Add($"Acknowledged commits that {name} does not have are lost for good.");
            return Confirmation.IsAgreed(parse, what, "the next leader's name", name);
        }

        return Confirmation.IsAgreed(parse, what, "the leader's name", leader!.Name);
    }
}
