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
        Description = "Copy this server into the new sandbox and follow it, as 'link start' does", HelpName = "USER@HOST[:PORT]",
    };

    private static readonly WaitOptions ForCopy = new("the copy is complete and the cluster follows the source", byDefault: false);

    /// <summary>One query may have to open all tables of a server.</summary>
    private static readonly TimeSpan LongestStep = TimeSpan.FromMinutes(10);

    /// <summary>Adds <c>--link-from</c> to <c>./sandbox up</c>.</summary>
    public static void AddToUp(Command sandbox)
    {
        var up = sandbox.Subcommands.Single(c => c.Name == "up");
        var start = (AsynchronousCommandLineAction)up.Action!;
        Array.ForEach([From, LinkOptions.PasswordFile, LinkOptions.Ca], up.Options.Add);
        up.Validators.Add(result =>
        {
            if (result.GetValue(From) is not null && result.GetValue(SandboxCommand.ForCluster.NoWait))
            {
                result.AddError("--link-from needs a running cluster: leave --no-wait out");
            }
        });
        up.SetAction(async (parse, cancellation) =>
        {
            try
            {
                var request = parse.GetValue(From) is { } from ? LinkOptions.Request(parse, LinkAction.Start, from) : null;
                var code = await start.InvokeAsync(parse, cancellation);
                if (code != ExitCodes.Ok || request is null)
                {
                    return code;
                }

                parse.InvocationConfiguration.Output = SandboxCommand.Messages(parse);
                using var client = await SandboxTarget.ConnectAsync(parse, SandboxTarget.Of(parse)!, cancellation);
                return (await client.ViewAsync(cancellation)).Link is null ? await AskAsync(parse, client, request, cancellation)
                    : await StatusAsync(parse, client, cancellation);
            }
            catch (ClientException e)
            {
                await parse.InvocationConfiguration.Error.WriteLineAsync($"sandbox: {PlainText.OneLine(e.Message)}");
                return e.ExitCode;
            }
        });
    }

    internal static IEnumerable<string> Lines(LinkView link)
    {
        var (left, change) =
            (link.SecondsLeft is { } s ? $", about {TimeSpan.FromSeconds(s):c} left" : "", link.ReadOnly ? "switch" : "back");
        string?[] lines =
        [
            $"{link.Phase.ToString().ToLowerInvariant()}: {link.Summary}",
            link.Copied is { } copied ? $"copied: {Share(copied)}" : null,
            link.Compared is null ? null : link.LagSeconds is { } lag ? Invariant($"lag: {lag:0.00} s") : "lag: not known",
            link.Compared is not { } compared ? null
                : $"compared: {Share(compared)}{(link.EqualAt is { } at ? Invariant($", equal at {at.UtcDateTime:s}Z") : "")}",
            link.Problem is { } problem ? $"PROBLEM: {problem}" : null,
            .. link.WaitsFor.Where(w => w != link.Problem).Select(w => $"'link {change}' waits: {w}"),
            link.WaitsFor.IsEmpty ? $"'mysqlha link {change}' has nothing to wait for" : null,
        ];
        return lines.OfType<string>().Select(PlainText.OneLine);

        string Share(double share) => share >= 1 ? "all rows" : Invariant($"about {share * 100:0} % of the rows{left}");
    }

    public static Command Build()
    {
        var source = new Argument<string?>("USER@HOST[:PORT]")
        {
            Description = "An administrator of the source, such as the master user of RDS", Arity = ArgumentArity.ZeroOrOne,
        };
        var transaction = new Argument<string>("TRANSACTION") { Description = "As 'link status' names it" };
        var noWayBack = new Option<bool>("--no-way-back") { Description = "Do not let the source follow the cluster afterwards" };
        var unverified = new Option<bool>("--unverified") { Description = "Do not wait for a clean comparison" };
        var abandon = new Option<bool>("--abandon")
        {
            Description = "End before the switch: both sides take writes, and the proxy ports lead to the cluster",
        };
        return new Command("link", "Moves a live MySQL server into the cluster, with a way back")
        {
            Asking(
                new("check", "Names what is in the way of a link; only reads") { source, LinkOptions.PasswordFile, LinkOptions.Ca },
                parse => LinkOptions.Request(parse, LinkAction.Check, parse.GetValue(source))),
            Start(source),
            new Command("status", "Shows progress, lag, the comparison, and what a switch would wait for") { ClientOptions.Json }
                .Client(StatusAsync),
            Asking(
                new("switch", "Locks the source's accounts and moves the writes to the cluster") { noWayBack },
                parse => new LinkRequest(0, LinkAction.Switch, Force: parse.GetValue(noWayBack))),
            Asking(
                new("back", "Moves the writes back to the source") { unverified },
                parse => new LinkRequest(0, LinkAction.Back, Force: parse.GetValue(unverified))),
            Asking(
                new("skip", "Leaves out the transaction at which the link has stopped, and compares again") { transaction },
                parse => new LinkRequest(0, LinkAction.Skip, Transaction: parse.GetValue(transaction))),
            Asking(
                new("end", "Ends the link and the way back; the source keeps its data") { abandon, Confirmation.Yes },
                parse => Confirmation.IsGiven(
                    parse, "whether the link may end", ["Neither side will get the other's changes any more."], "the word", "end")
                    ? new LinkRequest(0, LinkAction.End, Force: parse.GetValue(abandon))
                    : null),
        };

        static Command Asking(Command command, Func<ParseResult, LinkRequest?> requestOf)
        {
            command.Options.Add(ClientOptions.Json);
            return command.Client(async (parse, client, cancellation) =>
                requestOf(parse) is { } request ? await AskAsync(parse, client, request, cancellation) : ExitCodes.Refused);
        }
    }

    private static Command Start(Argument<string?> source)
    {
        var again = new Option<bool>("--again") { Description = "Drop the cluster's copy, and copy the linked source again" };
        var command = new Command("start", "Makes the empty cluster read-only, copies the source into it, and follows the source")
        {
            source, LinkOptions.PasswordFile, LinkOptions.Ca, again, ClientOptions.Json, ProgressWait.Timeout,
        };
        return ForCopy.AddTo(command).Client(async (parse, client, cancellation) =>
        {
            if (parse.GetValue(again) && parse.GetValue(source) is not null)
            {
                throw new ClientException(ExitCodes.Usage, "--again copies the source that is linked; name none");
            }

            var request = parse.GetValue(again)
                ? new LinkRequest(0, LinkAction.Recopy)
                : LinkOptions.Request(parse, LinkAction.Start, parse.GetValue(source));
            var code = await AskAsync(parse, client, request, cancellation);
            if (code != ExitCodes.Ok || !ForCopy.Waits(parse))
            {
                return code;
            }

            if (request.Action == LinkAction.Recopy)
            {
                await Task.Delay(ProgressWait.ViewDelay, cancellation);
            }

            var hasTimeout = parse.GetResult(ProgressWait.Timeout) is { Implicit: false };
            return await ProgressWait.RunAsync(parse, client, view => CopyState(view, endsIfBlocked: hasTimeout), cancellation);
        });
    }

    internal static WorkState CopyState(ClusterView view, bool endsIfBlocked) => view.Link switch
    {
        null => new WorkState("there is no link"),
        { Phase: not (LinkPhase.Starting or LinkPhase.Copying) } link => new WorkState(link.Summary, IsDone: true),
        { Problem: { } problem } => new WorkState(problem),
        { IsBlocked: true, WaitsFor: [var obstacle, ..] } => new WorkState(obstacle, IsAdvancing: !endsIfBlocked),
        _ when ViewText.Leader(view) is null => new WorkState("there is no leader"),
        var link => new WorkState(Invariant($"copied about {(link.Copied ?? 0) * 100:0} % of the rows"), IsAdvancing: true),
    };

    /// <summary>Repeats a request while the leader's work for it advances.</summary>
    internal static async Task<OperatorAnswer> RepeatAsync(Func<Task<OperatorAnswer>> ask, TextWriter messages, TimeProvider clock)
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

            if (work.HasStalledAfter(job))
            {
                var why = $"no progress for {LongestStep.TotalMinutes:0} minutes in {job.Phase}; look for locks there, and try again";
                return answer with { Reason = new Reason(answer.Reason.Code, why), Job = null };
            }

            if (work.Doing != shown)
            {
                await messages.WriteLineAsync($"  {PlainText.OneLine(job.Phase)}");
            }
        }
    }

    private static async Task<int> AskAsync(ParseResult parse, ClusterClient client, LinkRequest request, CancellationToken cancellation)
    {
        var answer = await RepeatAsync(
            () => client.AskAsync(request, cancellation), CommandOutput.Messages(parse), TimeProvider.System);
        foreach (var line in answer.Findings is not { } found || parse.GetValue(ClientOptions.Json) ? []
            : found.Obstacles.Select(f => $"obstacle: {f}").Concat(found.BeforeSwitch.Select(f => $"before the switch: {f}"))
                .Concat(found.WayBack.Select(f => $"no way back: {f}")).Concat(found.Notes.Select(f => $"note: {f}")))
        {
            await parse.InvocationConfiguration.Output.WriteLineAsync(PlainText.OneLine(line));
        }

        return await OperatorCall.PrintAsync(parse, answer);
    }

    private static async Task<int> StatusAsync(ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var link = (await client.ViewAsync(cancellation)).Link
            ?? throw new ClientException(ExitCodes.Refused, "there is no link; begin with 'mysqlha link check'");
        await parse.InvocationConfiguration.Output.WriteLineAsync(
            parse.GetValue(ClientOptions.Json) ? JsonSerializer.Serialize(link, ViewJson.Default.LinkView)
                : string.Join('\n', Lines(link)));
        return link.Problem is null ? ExitCodes.Ok : ExitCodes.Error;
    }
}
