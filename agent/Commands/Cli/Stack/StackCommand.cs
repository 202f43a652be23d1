using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using MySqlHa.ApiClient;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary>
/// <c>mysqlha stack</c>: the decisions of the cloud stack's steps, whose scripts only install. These commands also meet the agents of
/// the previous release, so they use only what those answer.
/// </summary>
internal static class StackCommand
{
    private static readonly Option<string> Node = new("--node")
    {
        Description = "Name of this machine's node",
        HelpName = "NAME",
        Required = true,
    };

    private static readonly Option<string[]> Peer = new("--peer")
    {
        Description = "Another node, which stays in the cluster. May be repeated",
        HelpName = "HOST[:9631]",
    };

    private static readonly Option<string> Timeout = WaitCommand.TimeoutOption();

    public static Command Build() => new("stack", "Steps that the cloud stack and the systemd unit run on a node")
    {
        Founded(),
        Turn(),
        Rejoin(),
        Members(),
        Upgrade(),
        Versions(),
        HandOver(),
    };

    private static Command Founded()
    {
        const string Description =
            "Exits with 0 if a node knows of a cluster that has had a leader, and otherwise with 3";
        return Step(new Command("founded", Description), async (_, step) =>
        {
            var views = await step.ViewsAsync();
            return views.Exists(view => view.Epoch > 0) ? ExitCodes.Ok : ExitCodes.NoLeader;
        });
    }

    private static Command Turn()
    {
        var round = new Option<string>("--round")
        {
            Description = "The first round skips the leader; in the last one it hands over",
            Required = true,
        };
        round.TakeOneOf("first", "last");
        var installed = new Option<bool>("--installed")
        {
            Description = "The node runs the release already",
        };
        var mysqld = Mysqld(required: false);
        const string Description = "Prepares a restart of this node's agent. Exit code 0: go on; "
            + "3: go on, but no node leads; 4: later";
        var command = new Command("turn", Description) { round, installed, mysqld };
        return Step(command, (parse, step) => parse.GetValue(round) == "first"
            ? RolloutStep.FirstTurnAsync(step, parse.GetValue(installed), parse.GetValue(mysqld))
            : RolloutStep.LastTurnAsync(step, parse.GetValue(installed)));
    }

    private static Command Rejoin()
    {
        var release = new Option<string>("--release")
        {
            Description = "The release that is installed, for messages",
            HelpName = "ID",
            Required = true,
        };
        var leaderless = new Option<bool>("--leaderless")
        {
            Description = "Wait only until the agent answers",
        };
        var command = new Command(
            "rejoin", "Waits until this node leads or has caught up, and reports what it runs")
        {
            release, leaderless,
        };
        return Step(command, (parse, step) =>
            RolloutStep.RejoinAsync(step, parse.GetRequiredValue(release), parse.GetValue(leaderless)));
    }

    private static Command Members()
    {
        var keep = new Option<string[]>("--keep")
        {
            Description = "Names of the members that stay",
            HelpName = "NAME",
            Required = true,
            AllowMultipleArgumentsPerToken = true,
        };
        var voters = new Option<string>("--voters")
        {
            Description = "How many members vote",
            Required = true,
        };
        voters.TakeOneOf("1", "3", "5", "7");
        var command = new Command(
            "members", "Removes all other members for good, and sets the number of voters")
        {
            keep, voters,
        };
        return Step(command, (parse, step) =>
        {
            var count = int.Parse(parse.GetRequiredValue(voters), CultureInfo.InvariantCulture);
            return MembersStep.RunAsync(step, parse.GetRequiredValue(keep), count);
        });
    }

    private static Command Upgrade()
    {
        var mysqld = Mysqld(required: true);
        var command = new Command(
            "upgrade",
            "Upgrades the cluster unless this node runs the program, and reports its version")
        {
            mysqld,
        };
        return Step(command, (parse, step) => MysqlStep.RunAsync(step, parse.GetRequiredValue(mysqld)));
    }

    private static Command Versions()
    {
        var wanted = new Option<string?>("--wanted")
        {
            Description = "The stack's mysqlVersion",
            HelpName = "VERSION",
        };
        var package = new Option<string?>("--package")
        {
            Description = "Version of the server's package on this machine",
            HelpName = "VERSION",
        };
        var offered = new Option<string[]>("--offered")
        {
            Description = "A version in the package archive. May be repeated",
            HelpName = "VERSION",
        };
        const string Description = "Prints a warning if a node runs another MySQL than wanted, "
            + "or if a newer one is available";
        return Step(new Command("versions", Description) { wanted, package, offered }, WarnAsync);

        async Task<int> WarnAsync(ParseResult parse, StackStep step)
        {
            var notice = new VersionNotice(
                parse.GetValue(wanted), step.Node, parse.GetValue(package), parse.GetValue(offered) ?? []);
            foreach (var line in notice.Lines(await step.AnyViewAsync()))
            {
                await parse.InvocationConfiguration.Output.WriteLineAsync(line);
            }

            return ExitCodes.Ok;
        }
    }

    private static Command HandOver()
    {
        const string Description =
            "Makes this node hand over if it leads, before its machine stops";
        var command = new Command("hand-over", Description) { ClientOptions.Json };
        return OnThisNode(command, HandOverAsync);
    }

    private static async Task<int> HandOverAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var view = await client.ViewAsync(cancellation);
        if (view.Standalone || !view.SelfLeads())
        {
            return ExitCodes.Ok;
        }

        var request = new StepDownRequest(view.Epoch);
        return await OperatorCall.SendAsync(parse, client, request, cancellation);
    }

    private static Option<string> Mysqld(bool required) => new("--mysqld")
    {
        Description = "The server program that the stack wants, at the same path on every node",
        HelpName = "PATH",
        Required = required,
        Validators = { RequireProgram },
    };

    private static void RequireProgram(OptionResult result)
    {
        if (result.Tokens is [{ Value: var path }] && !UpgradeRequest.IsPath(path))
        {
            result.AddError($"--mysqld '{PlainText.OneLine(path)}': name {UpgradeRequest.Paths}");
        }
    }

    private static Command Step(Command command, Func<ParseResult, StackStep, Task<int>> run)
    {
        command.Options.Add(Node);
        command.Options.Add(Peer);
        command.Options.Add(Timeout);
        return OnThisNode(
            command, (parse, client, cancellation) => RunStepAsync(parse, client, run, cancellation));
    }

    private static async Task<int> RunStepAsync(
        ParseResult parse,
        ClusterClient client,
        Func<ParseResult, StackStep, Task<int>> run,
        CancellationToken cancellation)
    {
        var peers = parse.GetValue(Peer) ?? [];
        var step = new StackStep(client, parse.InvocationConfiguration.Output, cancellation)
        {
            Node = parse.GetRequiredValue(Node),
            Peers = [.. peers.Select(peer => NodeAddresses.Parse(peer, Peer.Name))],
            Patience = Times.OrZero(parse.GetValue(Timeout)),
        };
        try
        {
            return await run(parse, step);
        }
        catch (ClientException e)
        {
            // Pulumi shows the errors of all machines together. To a script, other exit codes are answers.
            var line = $"{step.Node} ({client.Addresses[0].Host}): {e.Message}, "
                + "then run pulumi up again";
            parse.InvocationConfiguration.Error.WriteLine(PlainText.OneLine(line));
            return ExitCodes.Error;
        }
    }

    private static Command OnThisNode(
        Command command, Func<ParseResult, ClusterClient, CancellationToken, Task<int>> run)
    {
        command.Options.Add(ClientOptions.Address);
        return command.Client(
            (_, given) => [NodeAddresses.Here(given, NodeAddresses.File)[0]], run);
    }
}
