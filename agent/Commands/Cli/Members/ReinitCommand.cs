using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha reinit N</c>: deletes a member's data and clones it again. Never the leader's.</summary>
internal static class ReinitCommand
{
    private const string Warning =
        "This deletes all data of that node, and clones it from another one. "
        + "Until then the cluster has one copy fewer.";

    private static readonly Argument<string> Node = new("N")
    {
        Description = "Member number, name, address, or beginning of an id",
    };

    private static readonly WaitOptions Waiting = new("the node is cloned and follows again");

    public static Command Build()
    {
        var command = new Command(
            "reinit", "Deletes a follower's data and clones it again from another member")
        {
            Node, Confirmation.Yes, ClientOptions.Json, ProgressWait.Timeout,
        };
        return Waiting.AddTo(BusyClientOptions.With(command)).Client(RunAsync);
    }

    private static async Task<int> RunAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var view = await client.ViewAsync(cancellation);
        var member = MemberLookup.Find(parse, view, parse.GetRequiredValue(Node));
        if (!Confirmation.IsGiven(parse, $"that the data of {member.Name} is deleted", [Warning], "the node's name", member.Name))
        {
            return ExitCodes.Refused;
        }

        var force = parse.GetValue(BusyClientOptions.Force);
        var grace = BusyClientOptions.Milliseconds(parse);
        var request = new ReinitRequest(view.Epoch, member.Id, grace, force);
        var answer = await client.AskAsync(request, cancellation);
        return Waiting.Waits(parse)
            ? await ProgressWait.FinishAsync(parse, client, answer, now => StateOf(now, member, request), cancellation)
            : await OperatorCall.PrintAsync(parse, answer);
    }

    private static WorkState StateOf(ClusterView view, MemberView before, ReinitRequest request)
    {
        if (view.Member(before.Id) is not { } member)
        {
            return new WorkState($"{before.Name} is not listed any more");
        }

        // A clone ends with a restart of mysqld. Until it begins, the node looks as healthy as after it.
        var isPending = member.Problems.Any(problem => problem.Is(ReasonCodes.Reinit));
        var isCloned = member.MysqldPid != before.MysqldPid && !isPending;
        var state = AddCommand.StateOf(view, member, request);
        return state.IsDone && !isCloned ? new WorkState($"{member.Name} is not cloned yet") : state;
    }
}
