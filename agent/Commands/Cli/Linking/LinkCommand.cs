using System.CommandLine;
using System.CommandLine.Invocation;
using System.Text.Json;
using MySqlHa.ApiClient;
using MySqlHa.Model;
using MySqlHa.Sandbox;
using static System.FormattableString;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha link</c>: moves a live server into the cluster, and back.</summary>
internal static class LinkCommand
{
    private static readonly Option<string?> From = new("--link-from")
    {
        Description = "Copy this server into the new sandbox and follow it, as 'link start' does",
        HelpName = "USER@HOST[:PORT]",
    };

    private static readonly WaitOptions ForCopy = new("the copy is complete and the cluster follows the source");

    private static readonly Argument<string?> Source = new("USER@HOST[:PORT]")
    {
        Description = "An administrator of the source, such as the master user of RDS",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private static readonly Argument<string> Transaction = new("TRANSACTION")
    {
        Description = "As 'link status' names it",
    };

    private static readonly Option<bool> NoWayBack = new("--no-way-back")
    {
        Description = "Do not let the source follow the cluster afterwards",
    };

    private static readonly Option<string[]> AcceptDifference = new("--accept-difference")
    {
        Description = "Switch although this setting decides results, and the source has another value. Repeatable",
        HelpName = "SETTING",
    };

    private static readonly Option<bool> Unverified = new("--unverified")
    {
        Description = "Do not wait for a clean comparison",
    };

    private static readonly Option<bool> Abandon = new("--abandon")
    {
        Description = "End before the switch: both sides take writes, "
            + "and the proxy ports lead to the cluster",
    };

    private static readonly Option<bool> Again = new("--again")
    {
        Description = "Drop the cluster's copy, and copy the linked source again",
    };

    /// <summary>One query may have to open all tables of a server.</summary>
    private static readonly TimeSpan LongestStep = TimeSpan.FromMinutes(10);

    /// <summary>Adds <c>--link-from</c> to <c>./sandbox up</c>.</summary>
    public static void AddToUp(Command sandbox)
    {
        var up = sandbox.Subcommands.Single(c => c.Name == "up");
        var start = (AsynchronousCommandLineAction)up.Action!;
        Array.ForEach<Option>([From, LinkOptions.PasswordFile, LinkOptions.Ca, LinkOptions.Unverified], up.Options.Add);
        up.Validators.Add(result =>
        {
            if (result.GetValue(From) is not null
                && result.GetValue(SandboxCommand.ForCluster.NoWait))
            {
                result.AddError("--link-from needs a running cluster: leave --no-wait out");
            }
        });
        up.SetAction((parse, cancellation) => UpAsync(parse, start, cancellation));
    }

    private static async Task<int> UpAsync(
        ParseResult parse, AsynchronousCommandLineAction start, CancellationToken cancellation)
    {
        try
        {
            var from = parse.GetValue(From);
            var request = from is null ? null : LinkOptions.Request(parse, LinkAction.Start, from);
            var code = await start.InvokeAsync(parse, cancellation);
            if (code != ExitCodes.Ok || request is null)
            {
                return code;
            }

            parse.InvocationConfiguration.Output = SandboxCommand.Messages(parse);
            var sandbox = SandboxTarget.Of(parse)!;
            using var client = await SandboxTarget.ConnectAsync(parse, sandbox, cancellation);
            var view = await client.ViewAsync(cancellation);
            return view.Link is null
                ? await CopyAsync(parse, client, request, cancellation)
                : await StatusAsync(parse, client, cancellation);
        }
        catch (ClientException e)
        {
            var error = parse.InvocationConfiguration.Error;
            error.WriteLine($"sandbox: {PlainText.OneLine(e.Message)}");
            return e.ExitCode;
        }
    }

    internal static IEnumerable<string> Lines(LinkView link)
    {
        var left = link.SecondsLeft is { } s ? $", about {TimeSpan.FromSeconds(s):c} left" : "";
        var change = link.ReadOnly ? "switch" : "back";
        var lag = link.LagSeconds is { } seconds ? Invariant($"{seconds:0.00} s") : "not known";
        var equal = link.EqualAt is { } at ? Invariant($", equal at {at.UtcDateTime:s}Z") : "";
        var obstacles = link.WaitsFor.Where(obstacle => obstacle != link.Problem);
        string?[] lines =
        [
            $"{link.Phase.ToString().ToLowerInvariant()}: {link.Summary}",
            link.Copied is { } copied ? $"copied: {Share(copied)}" : null,
            link.Compared is null ? null : $"lag: {lag}",
            link.Compared is { } compared ? $"compared: {Share(compared)}{equal}" : null,
            link.Problem is { } problem ? $"PROBLEM: {problem}" : null,
            .. obstacles.Select(obstacle => $"'link {change}' waits: {obstacle}"),
            link.WaitsFor.IsEmpty ? $"'mysqlha link {change}' has nothing to wait for" : null,
        ];
        return lines.OfType<string>().Select(PlainText.OneLine);

        string Share(double share) =>
            share >= 1 ? "all rows" : Invariant($"about {share * 100:0} % of the rows{left}");
    }

    public static Command Build()
    {
        var check = new Command("check", "Names what is in the way of a link; only reads")
        {
            Source, LinkOptions.PasswordFile, LinkOptions.Ca, LinkOptions.Unverified,
        };
        var start = new Command(
            "start",
            "Makes the empty cluster read-only, copies the source into it, and follows the source")
        {
            Source, LinkOptions.PasswordFile, LinkOptions.Ca, LinkOptions.Unverified, Again,
            Confirmation.Yes, ClientOptions.Json, ProgressWait.Timeout,
        };
        var status = new Command(
            "status", "Shows progress, lag, the comparison, and what a switch would wait for")
        {
            ClientOptions.Json,
        };
        var switching = new Command(
            "switch", "Locks the source's accounts and moves the writes to the cluster")
        {
            NoWayBack, AcceptDifference,
        };
        var back = new Command("back", "Moves the writes back to the source") { Unverified };
        var skip = new Command(
            "skip", "Leaves out the transaction at which the link has stopped, and compares again")
        {
            Transaction,
        };
        var end = new Command("end", "Ends the link and the way back; the source keeps its data")
        {
            Abandon, Confirmation.Yes,
        };
        return new Command("link", "Moves a live MySQL server into the cluster, with a way back")
        {
            Asking(check, parse => LinkOptions.Request(parse, LinkAction.Check, parse.GetValue(Source))),
            ForCopy.AddTo(start).Client(StartAsync),
            status.Client(StatusAsync),
            Asking(switching, parse => new(0, LinkAction.Switch, Force: parse.GetValue(NoWayBack))
            {
                AcceptDifferences = parse.GetValue(AcceptDifference) is [_, ..] names ? [.. names] : null,
            }),
            Asking(back, parse => new(0, LinkAction.Back, Force: parse.GetValue(Unverified))),
            Asking(skip, parse => new(0, LinkAction.Skip, Transaction: parse.GetValue(Transaction))),
            Asking(end, ConfirmedEnd),
        };
    }

    /// <param name="requestOf">Returns null if the user does not confirm the request.</param>
    private static Command Asking(Command command, Func<ParseResult, LinkRequest?> requestOf)
    {
        command.Options.Add(ClientOptions.Json);
        return command.Client(async (parse, client, cancellation) =>
            requestOf(parse) is { } request
                ? await OperatorCall.PrintAsync(parse, await AskAsync(parse, client, request, cancellation))
                : ExitCodes.Refused);
    }

    private static LinkRequest? ConfirmedEnd(ParseResult parse)
    {
        const string Warning = "Neither side will get the other's changes any more.";
        return Confirmation.IsGiven(parse, "whether the link may end", [Warning], "the word", "end")
            ? new LinkRequest(0, LinkAction.End, Force: parse.GetValue(Abandon))
            : null;
    }

    private static async Task<int> StartAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        if (parse.GetValue(Again) && parse.GetValue(Source) is not null)
        {
            throw new ClientException(
                ExitCodes.Usage, "--again copies the source that is linked; name none");
        }

        const string Warning = "This drops the cluster's copy of the source's data. Until the new copy is complete, there is no switch.";
        if (parse.GetValue(Again) && !Confirmation.IsGiven(parse, "that the cluster's copy is dropped", [Warning], "the word", "again"))
        {
            return ExitCodes.Refused;
        }

        var request = parse.GetValue(Again)
            ? new LinkRequest(0, LinkAction.Recopy)
            : LinkOptions.Request(parse, LinkAction.Start, parse.GetValue(Source));
        return await CopyAsync(parse, client, request, cancellation);
    }

    private static async Task<int> CopyAsync(
        ParseResult parse, ClusterClient client, LinkRequest request, CancellationToken cancellation)
    {
        var answer = await AskAsync(parse, client, request, cancellation);
        if (answer.Outcome != OperatorOutcome.Done || !ForCopy.Waits(parse))
        {
            return await OperatorCall.PrintAsync(parse, answer);
        }

        if (request.Action == LinkAction.Recopy)
        {
            await Task.Delay(ProgressWait.ViewDelay, client.Clock, cancellation);
        }

        var hasTimeout = parse.GetResult(ProgressWait.Timeout) is { Implicit: false };
        return await ProgressWait.FinishAsync(
            parse, client, answer, view => CopyState(view, endsIfBlocked: hasTimeout), cancellation);
    }

    internal static WorkState CopyState(ClusterView view, bool endsIfBlocked) => view.Link switch
    {
        null => new WorkState("there is no link"),
        { Phase: not (LinkPhase.Starting or LinkPhase.Copying) } link =>
            new WorkState(link.Summary, IsDone: true),
        { Problem: { } problem } => new WorkState(problem),
        { IsBlocked: true, WaitsFor: [var obstacle, ..] } =>
            new WorkState(obstacle, IsAdvancing: !endsIfBlocked),
        _ when ViewText.Leader(view) is null => new WorkState("there is no leader"),
        var link => new WorkState(
            Invariant($"copied about {(link.Copied ?? 0) * 100:0} % of the rows"), IsAdvancing: true),
    };

    /// <summary>Repeats a request while the leader's work for it advances.</summary>
    internal static async Task<OperatorAnswer> RepeatAsync(
        Func<Task<OperatorAnswer>> ask, TextWriter messages, TimeProvider clock)
    {
        var work = new TimedJob(LongestStep, clock);
        while (true)
        {
            var answer = await ask();
            var shown = work.Doing;
            if (answer.Job is not { } job)
            {
                return answer;
            }

            var hasStalled = work.HasStalledAfter(job);
            if (hasStalled)
            {
                var why = $"no progress for {LongestStep.TotalMinutes:0} minutes in {job.Phase}; "
                    + "look for locks there, and try again";
                return answer with { Reason = answer.Reason with { Text = why }, Job = null };
            }

            if (work.Doing != shown)
            {
                await messages.WriteLineAsync($"  {PlainText.OneLine(job.Phase)}");
            }
        }
    }

    /// <summary>Sends the request, and prints what was found on the source.</summary>
    private static async Task<OperatorAnswer> AskAsync(
        ParseResult parse,
        ClusterClient client,
        LinkRequest request,
        CancellationToken cancellation)
    {
        var messages = CommandOutput.Messages(parse);
        var answer = await RepeatAsync(
            () => client.AskAsync(request, cancellation), messages, TimeProvider.System);
        if (answer.Findings is { } found && !parse.GetValue(ClientOptions.Json))
        {
            string[] lines =
            [
                .. found.Obstacles.Select(f => $"obstacle: {f}"),
                .. found.BeforeSwitch.Select(f => $"before the switch: {f}"),
                .. found.WayBack.Select(f => $"no way back: {f}"),
                .. found.Notes.Select(f => $"note: {f}"),
            ];
            foreach (var line in lines)
            {
                parse.InvocationConfiguration.Output.WriteLine(PlainText.OneLine(line));
            }
        }

        return answer;
    }

    private static async Task<int> StatusAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var link = (await client.ViewAsync(cancellation)).Link
            ?? throw new ClientException(
                ExitCodes.Refused, "there is no link; begin with 'mysqlha link check'");
        var text = parse.GetValue(ClientOptions.Json)
            ? JsonSerializer.Serialize(link, ViewJson.Default.LinkView)
            : string.Join('\n', Lines(link));
        parse.InvocationConfiguration.Output.WriteLine(text);
        return link.Problem is null ? ExitCodes.Ok : ExitCodes.Error;
    }
}
