using System.CommandLine;
using System.CommandLine.Parsing;
using MySqlHa.ApiClient;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha restart-mysqld</c>: restarts one mysqld, or with <c>--rolling</c> each one that needs it.</summary>
internal static class RestartCommand
{
    private static readonly WaitOptions Waiting = new("each restarted mysqld is back");

    private static readonly Argument<string?> Node = new("N")
    {
        Description = "Member number, name, address, or beginning of an id: a follower; "
            + "the leader only with --interrupt-writes",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Option<bool> Rolling = new("--rolling")
    {
        Description = "Restart every mysqld with settings that need it: followers first, "
            + "the leader's last, after a switchover."
            + " The cluster continues even if this command is interrupted."
            + " It stops at the first problem; repeat the command to continue",
    };

    private static readonly Option<bool> All = new("--all")
    {
        Description = "With --rolling: also restart those that do not need it; "
            + "repeating the command restarts all of them again",
    };

    private static readonly Option<bool> DryRun = new("--dry-run")
    {
        Description = "With --rolling: only print the order",
    };

    private static readonly Option<bool> Cancel = new("--cancel")
    {
        Description = "With --rolling: stop the one in progress after its current step",
    };

    private static readonly Option<bool> Interrupt = new("--interrupt-writes")
    {
        Description = "Restart the leader N if no other node can lead; "
            + "nobody can write until it leads again. "
            + "Asks for confirmation, unless --yes is given",
    };

    public static Command Build()
    {
        var command = new Command(
            "restart-mysqld", "Restarts the mysqld of a follower, or with --rolling every mysqld that needs it")
        {
            Node, Rolling, All, DryRun, Cancel, Interrupt, Confirmation.Yes, ClientOptions.Json,
        };
        command.Validators.Add(Validate);
        return Waiting.AddTo(BusyClientOptions.WithLeaderChange(command)).Client(RunAsync);
    }

    private static void Validate(CommandResult result)
    {
        var hasMember = result.GetValue(Node) is not null;
        var isRolling = result.GetValue(Rolling);
        if (hasMember == isRolling)
        {
            result.AddError("pass either a member or --rolling");
        }

        if (!isRolling && (result.GetValue(All) || result.GetValue(DryRun) || result.GetValue(Cancel)))
        {
            result.AddError("--all, --dry-run and --cancel require --rolling");
        }

        if (isRolling && result.GetValue(Interrupt))
        {
            result.AddError(
                "--interrupt-writes requires a single member: "
                + "a rolling restart interrupts no writes");
        }

        if (result.GetValue(Confirmation.Yes) && !result.GetValue(Interrupt))
        {
            result.AddError("--yes requires --interrupt-writes");
        }

        if (result.GetValue(Cancel) && (result.GetValue(All) || result.GetValue(DryRun)))
        {
            result.AddError("--cancel cannot be used with --all or --dry-run");
        }

        var restartsNothing = result.GetValue(Cancel) || result.GetValue(DryRun);
        if (restartsNothing && BusyClientOptions.AreGiven(result))
        {
            result.AddError("--grace and --force cannot be used with --cancel or --dry-run");
        }

        if (!isRolling && result.GetValue(BusyClientOptions.WritersOnly))
        {
            result.AddError(
                "--writers-only requires --rolling: the restart of one member changes no leader");
        }

        if (!isRolling && result.GetValue(Waiting.NoWait))
        {
            result.AddError("--no-wait requires --rolling: leave it out to restart one member");
        }
    }

    private static Task<int> RunAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        if (parse.GetValue(Cancel))
        {
            return OperatorCall.SendAsync(parse, client, new StopRollingRequest(0), cancellation);
        }

        return parse.GetValue(Rolling)
            ? RestartInTurnAsync(parse, client, cancellation)
            : RestartOneAsync(parse, client, cancellation);
    }

    private static Task<int> RestartInTurnAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var request = new RollingRequest(
            0,
            parse.GetValue(All),
            parse.GetValue(DryRun),
            BusyClientOptions.Milliseconds(parse),
            parse.GetValue(BusyClientOptions.Force),
            parse.GetValue(BusyClientOptions.WritersOnly));
        var error = parse.InvocationConfiguration.Error;
        var watch = new RollingProgress(client, CommandOutput.Messages(parse), error);
        return watch.RunCommandAsync(parse, request, Waiting.Waits(parse), cancellation);
    }

    private static async Task<int> RestartOneAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var grace = BusyClientOptions.Milliseconds(parse);
        var force = parse.GetValue(BusyClientOptions.Force);
        var view = await client.ViewAsync(cancellation);
        var member = MemberLookup.Find(view, parse.GetValue(Node)!);
        var request = new RestartRequest(view.Epoch, member.Id, parse.GetValue(Interrupt), grace, force);
        // If the node does not lead, the cluster refuses the request, so no confirmation is needed.
        if (request.InterruptWrites && member.Id == view.Leader && !Confirmed(parse, member))
        {
            return ExitCodes.Refused;
        }

        var answer = await client.AskAsync(request, cancellation);
        if (!ProgressWait.IsStillAtWork(answer))
        {
            return await OperatorCall.PrintAsync(parse, answer);
        }

        // The recovery of a large server can take any time.
        var begun = new OperatorAnswer(OperatorOutcome.Done, new Reason(RequestCodes.Restarted, answer.Reason.Text));
        return await ProgressWait.FinishAsync(parse, client, begun, now => StateOf(now, member, request), cancellation);
    }

    private static WorkState StateOf(ClusterView view, MemberView before, RestartRequest request) =>
        view.Member(before.Id) is { } member && member.MysqldPid != before.MysqldPid
            ? AddCommand.StateOf(view, member, request)
            : new WorkState($"the mysqld of {before.Name} is not restarted yet");

    private static bool Confirmed(ParseResult parse, MemberView leader)
    {
        var warning = $"This kills mysqld on {leader.Name}, which leads. "
            + "Its clients lose their connections, and nobody can read or write until it"
            + " leads again. No acknowledged commit is lost.";
        return Confirmation.IsGiven(
            parse,
            "whether writes may be interrupted",
            [warning],
            "the leader's name",
            leader.Name);
    }
}
