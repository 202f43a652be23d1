using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha restart-mysqld</c>: restarts one mysqld, or with <c>--rolling</c> each one that needs it.</summary>
internal static class RestartCommand
{
    private static readonly WaitOptions Waiting = BusyClientOptions.Waiting("each restarted mysqld is back", byDefault: true);

    public static Command Build(string name)
    {
        var node = new Argument<string?>("N")
        {
            Description = "Member number, name, address, or beginning of an id: a follower; the leader only with --interrupt-writes",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var rolling = new Option<bool>("--rolling")
        {
            Description = "Restart every mysqld with settings that need it: followers first, the leader's last, after a switchover."
                + " The cluster continues even if this command is interrupted."
                + " It stops at the first problem; repeat the command to continue",
        };
        var all = new Option<bool>("--all")
        {
            Description = "With --rolling: also restart those that do not need it; repeating the command restarts all of them again",
        };
        var dryRun = new Option<bool>("--dry-run") { Description = "With --rolling: only print the order" };
        var cancel = new Option<bool>("--cancel") { Description = "With --rolling: stop the one in progress after its current step" };
        var interrupt = new Option<bool>("--interrupt-writes")
        {
            Description = "Restart the leader N if no other node can lead; nobody can write until it leads again. "
                + "Asks for confirmation, unless --yes is given",
        };
        var command = new Command(name, "Restarts the mysqld of a follower, or with --rolling every mysqld that needs it")
        {
            node, rolling, all, dryRun, cancel, interrupt, Confirmation.Yes, ClientOptions.Json,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(node) is null == !result.GetValue(rolling))
            {
                result.AddError("pass either a member or --rolling");
                BusyClientOptions.RequireMemberBeforeWait(result, node);
            }

            if (!result.GetValue(rolling) && (result.GetValue(all) || result.GetValue(dryRun) || result.GetValue(cancel)))
            {
                result.AddError("--all, --dry-run and --cancel require --rolling");
            }

            if (result.GetValue(rolling) && result.GetValue(interrupt))
            {
                result.AddError("--interrupt-writes requires a single member: a rolling restart interrupts no writes");
            }

            if (result.GetValue(Confirmation.Yes) && !result.GetValue(interrupt))
            {
                result.AddError("--yes requires --interrupt-writes");
            }

            if (result.GetValue(cancel) && (result.GetValue(all) || result.GetValue(dryRun)))
            {
                result.AddError("--cancel cannot be used with --all or --dry-run");
            }

            if ((result.GetValue(cancel) || result.GetValue(dryRun)) && BusyClientOptions.AreGiven(result))
            {
                result.AddError("--grace and --force cannot be used with --cancel or --dry-run");
            }

            if (!result.GetValue(rolling) && result.GetValue(BusyClientOptions.WritersOnly))
            {
                result.AddError("--writers-only requires --rolling: the restart of one member changes no leader");
            }

            if (!result.GetValue(rolling) && result.GetValue(Waiting.NoWait))
            {
                result.AddError("--no-wait requires --rolling: the restart of one member is answered within 30 s");
            }
        });
        return BusyClientOptions.WithLeaderChange(command, Waiting).Client(async (parse, client, cancellation) =>
        {
            if (parse.GetValue(cancel))
            {
                return await OperatorCall.PrintAsync(parse, await client.AskAsync(new StopRollingRequest(0), cancellation));
            }

            var (wait, force) = (BusyClientOptions.Milliseconds(parse), parse.GetValue(BusyClientOptions.Force));
            if (parse.GetValue(rolling))
            {
                var watch = new RollingWatch(client, CommandOutput.Messages(parse), parse.InvocationConfiguration.Error);
                var writersOnly = parse.GetValue(BusyClientOptions.WritersOnly);
                var restarts = new RollingRequest(0, parse.GetValue(all), parse.GetValue(dryRun), wait, force, writersOnly);
                return await watch.RunCommandAsync(parse, restarts, Waiting.Waits(parse), cancellation);
            }

            var view = await client.ViewAsync(cancellation);
            var member = MemberLookup.Find(view, parse.GetValue(node)!);
            var request = new RestartRequest(view.Epoch, member.Id, parse.GetValue(interrupt), wait, force);
            // If the node does not lead, the cluster refuses the request, so no confirmation is needed.
            if (request.InterruptWrites && member.Id == view.Leader && !Confirmed(parse, member))
            {
                return ExitCodes.Refused;
            }

            return await OperatorCall.PrintAsync(parse, await client.AskAsync(request, cancellation));
        });
    }

    private static bool Confirmed(ParseResult parse, MemberView leader) => Confirmation.IsGiven(
        parse,
        "whether writes may be interrupted",
        [$"This kills mysqld on {leader.Name}, which leads. Its clients lose their connections, and nobody can read or write until it"
            + " leads again. No acknowledged commit is lost."],
        "the leader's name",
        leader.Name);
}
