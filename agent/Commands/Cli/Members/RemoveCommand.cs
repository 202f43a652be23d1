using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha remove N</c>: removes a member for good. For the leader, this starts a switchover first.</summary>
internal static class RemoveCommand
{
    private const string Warning = "This takes that node out of the cluster for good. "
        + "Its mysqld stops; it can rejoin only with an empty directory.";

    private static readonly Argument<string> Node = new("N")
    {
        Description = "Member number, name, address, or beginning of an id",
    };

    private static readonly Option<bool> DryRun = new("--dry-run")
    {
        Description = "Only report whether it is possible now",
    };

    public static Command Build()
    {
        var command = new Command(
            "remove", "Removes a member from the cluster for good; its data is not deleted")
        {
            Node, DryRun, ClientOptions.Json, Confirmation.Yes,
        };
        return command.Client(RunAsync);
    }

    private static async Task<int> RunAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var view = await client.ViewAsync(cancellation);
        var member = MemberLookup.Find(view, parse.GetRequiredValue(Node));
        var request = new RemoveRequest(0, member.Id, parse.GetValue(DryRun));
        if (!request.DryRun && !Confirmation.IsGiven(parse, $"that {member.Name} is removed", [Warning], "the node's name", member.Name))
        {
            return ExitCodes.Refused;
        }

        var answer = await client.AskAsync(request, cancellation);
        if (request.DryRun || !ProgressWait.IsStillAtWork(answer))
        {
            return await OperatorCall.PrintAsync(parse, answer);
        }

        var begun = new OperatorAnswer(OperatorOutcome.Done, new Reason(ReasonCodes.Removed, $"{member.Name} is still leaving"));
        return await ProgressWait.FinishAsync(parse, client, begun, now => StateOf(now, member), cancellation);
    }

    private static WorkState StateOf(ClusterView view, MemberView leaving) =>
        view.Member(leaving.Id) is null or { Standing: MemberStanding.Removed }
            ? new WorkState($"{leaving.Name} is no longer a member; its data is left alone", IsDone: true)
            : new WorkState($"{leaving.Name} is still a member{AddCommand.Reasons(view)}");
}
