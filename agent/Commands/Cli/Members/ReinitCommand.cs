using System.CommandLine;
using System.CommandLine.Invocation;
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

    private static readonly WaitOptions Waiting =
        BusyClientOptions.Waiting("the node is cloned and follows again", byDefault: false);

    public static Command Build()
    {
        var command = new Command(
            "reinit", "Deletes a follower's data and clones it again from another member")
        {
            Node, Confirmation.Yes, ClientOptions.Json, ProgressWait.Timeout,
        };
        command.Validators.Add(result => BusyClientOptions.RequireMemberBeforeWait(result, Node));
        _ = BusyClientOptions.With(command, Waiting).Client(RunAsync);
        var askCluster = (AsynchronousCommandLineAction)command.Action!;
        command.SetAction((parse, cancellation) => AskUserFirstAsync(parse, askCluster, cancellation));
        return command;
    }

    /// <summary>A sandbox knows its nodes, so it asks the user before it asks the cluster.</summary>
    private static async Task<int> AskUserFirstAsync(
        ParseResult parse, AsynchronousCommandLineAction askCluster, CancellationToken cancellation)
    {
        var node = SandboxTarget.Of(parse)?.Node(parse.GetRequiredValue(Node));
        if (node is not null && !IsAgreed(parse, node.Name))
        {
            return ExitCodes.Refused;
        }

        return await askCluster.InvokeAsync(parse, cancellation);
    }

    private static bool IsAgreed(ParseResult parse, string name) =>
        Confirmation.IsAgreed(parse, [Warning], "the node's name", name);

    private static async Task<int> RunAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var view = await client.ViewAsync(cancellation);
        var member = MemberLookup.Find(parse, view, parse.GetRequiredValue(Node));
        if (SandboxTarget.Of(parse) is null && !IsAgreed(parse, member.Name))
        {
            return ExitCodes.Refused;
        }

        var force = parse.GetValue(BusyClientOptions.Force);
        var grace = BusyClientOptions.Milliseconds(parse);
        var request = new ReinitRequest(view.Epoch, member.Id, grace, force);
        var code = await OperatorCall.SendAsync(parse, client, request, cancellation);
        if (code != ExitCodes.Ok || !Waiting.Waits(parse))
        {
            return code;
        }

        return await ProgressWait.RunAsync(
            parse, client, now => StateOf(now, member, request), cancellation);
    }

    private static WorkState StateOf(ClusterView view, MemberView before, ReinitRequest request)
    {
        if (view.Member(before.Id) is not { } member)
        {
            return new WorkState($"{before.Name} is not listed any more");
        }

        // A clone ends with a restart of mysqld. Until it begins, the node looks as healthy as after it.
        var isPending = member.Problems.Any(problem => problem.Code == "reinit");
        var isCloned = member.MysqldPid != before.MysqldPid && !isPending;
        var state = AddCommand.StateOf(view, member, request);
        return state.IsDone && !isCloned ? new WorkState($"{member.Name} is not cloned yet") : state;
    }
}
