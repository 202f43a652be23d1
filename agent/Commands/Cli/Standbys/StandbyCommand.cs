using System.CommandLine;
using System.Diagnostics;
using System.Text.Json;
using MySqlHa.ApiClient;
using MySqlHa.Backups;
using MySqlHa.Model;
using MySqlHa.Sandbox;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha standby</c>: shows and changes the role of a cluster that is a standby or has one.</summary>
internal static class StandbyCommand
{
    private const string NoStandby = "this cluster neither is a standby nor has one";

    private static readonly WaitOptions Waiting = new("the cluster follows the primary");

    private static readonly Option<bool> AcceptLoss = Confirmation.AcceptLoss(
        "Rejoin even if this cluster has commits that the new primary lacks; they then remain only in an archive");

    public static Command Build()
    {
        var status = new Command(
            "status",
            "Shows the role, up to which moment the standby has the data, and lost transactions")
        {
            ClientOptions.Json,
        };
        var rejoin = new Command(
            "rejoin", "Makes this former primary a standby of the cluster that replaced it")
        {
            AcceptLoss, Confirmation.Yes, ClientOptions.Json, ProgressWait.Timeout,
        };
        var recopy = new Command(
            "recopy",
            "Restores the primary's backups again; "
            + "this standby keeps its data until that is complete")
        {
            ClientOptions.Json, ProgressWait.Timeout,
        };
        return new Command(
            "standby",
            "Shows and changes a standby: a cluster that follows the backups of another one")
        {
            status.Client(StatusAsync),
            Waiting.AddTo(rejoin).Client(RejoinAsync),
            Waiting.AddTo(recopy).Client(RecopyAsync),
            Forget(),
        };
    }

    /// <summary>A command line for the same program, and for the same sandbox.</summary>
    public static string LineOf(ParseResult parse, string words) =>
        SandboxTarget.Of(parse) is { } sandbox
            ? $"{CommandTree.SandboxScript} {words} --base-ip {sandbox.BaseIp}"
            : $"{CommandTree.Program} {words}";

    /// <summary>Adds the JSON document to the refusal that <see cref="Confirmation"/> has printed, and returns the exit code.</summary>
    public static async Task<int> NotConfirmedAsync(ParseResult parse)
    {
        var why = new Reason(RequestCodes.NotConfirmed, "the command was not confirmed; pass --yes");
        var answer = new OperatorAnswer(OperatorOutcome.Refused, why);
        return parse.GetValue(ClientOptions.Json)
            ? await OperatorCall.PrintAsync(parse, answer)
            : ExitCodes.Refused;
    }

    /// <summary>How far a standby is on its way to following the primary.</summary>
    public static WorkState StateOf(ClusterView view)
    {
        if (view.Standby is not { } standby)
        {
            return new WorkState(NoStandby);
        }

        if (standby.Phase == StandbyPhase.Following)
        {
            return new WorkState(standby.Summary, IsDone: true);
        }

        // Old data is a problem for as long as its copy takes.
        if (standby is { Problem: { } problem, Standbys: not [{ CopyRuns: true }] })
        {
            return new WorkState(problem);
        }

        if (standby is { Phase: StandbyPhase.Copying, Standbys: [{ Copying: { } copying }] })
        {
            var hasMaintenance = view.Members.Any(member => member.Maintenance is not null);
            var isHeld = view.Paused || hasMaintenance || ViewText.Leader(view) is null;
            return new WorkState($"the standby's copy: {copying}", IsAdvancing: !isHeld);
        }

        var clones = view.Members.Any(member => member.Mysqld == MysqldState.Cloning);
        return new WorkState(standby.Summary, IsAdvancing: clones);
    }

    private static Command Forget()
    {
        var id = new Argument<string>("ID")
        {
            Description = "The standby's id or its beginning, as 'standby status' shows it",
        };
        var command = new Command(
            "forget",
            "On the primary: stops expecting a standby that was deleted, which ends its alarm")
        {
            id,
        };
        command.Validators.Add(result =>
        {
            var given = result.GetResult(id)?.Tokens;
            if (given is [{ Value: var text }] && !ClusterIdPrefix.IsValid(text))
            {
                result.AddError(
                    $"ID: '{PlainText.OneLine(text)}' is not allowed; "
                    + $"allowed: {ClusterIdPrefix.Allowed}");
            }
        });
        return command.SendsRequest(
            (parse, _) => new StandbyRequest(0, StandbyAction.Forget, Cluster: parse.GetValue(id)));
    }

    private static async Task<int> StatusAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var view = await client.ViewAsync(cancellation);
        var standby = view.Standby ?? throw new ClientException(
            ExitCodes.Refused, $"{NoStandby}; create one with 'standby-of'");
        string[] lines =
        [
            $"cluster {view.ClusterId}: {ViewText.Word(standby.Phase)}",
            .. StandbyLines.Of(standby, DateTimeOffset.UtcNow),
            .. LostLines(parse, view),
        ];
        parse.InvocationConfiguration.Output.WriteLine(parse.GetValue(ClientOptions.Json)
            ? JsonSerializer.Serialize(standby, ViewJson.Default.StandbyView)
            : string.Join('\n', lines));
        return standby.Problem is null ? ExitCodes.Ok : ExitCodes.Error;
    }

    private static IEnumerable<string> LostLines(ParseResult parse, ClusterView view)
    {
        if (view.Standby?.Lost is not { Transactions.IsEmpty: false } lost)
        {
            if (view.Standby?.Phase == StandbyPhase.Fenced)
            {
                var count = IsCounting(view) ? "not counted yet" : "none";
                yield return $"lost transactions: {count}";
            }

            yield break;
        }

        yield return $"lost transactions: {lost.Transactions.Count}, "
            + "which this cluster committed and its successor never got";
        yield return $"  GTIDs: {lost.Transactions}";
        if (lost is { First: { } first, Last: { } last })
        {
            // A sandbox reads its own backups. Without --cluster, mysqlha would read those of the new primary.
            var cluster = SandboxTarget.Of(parse) is null ? $" --cluster {view.ClusterId}" : "";
            var period = $"--since {RestorePoint.TextOf(first)} --until "
                + $"{RestorePoint.TextOf(last)}";
            var find = $"backup find{cluster} {period}";
            yield return $"  first: {StandbyView.TextOf(first)}";
            yield return $"  last: {StandbyView.TextOf(last)}";
            yield return $"  contents: {LineOf(parse, find)}";
        }
    }

    private static bool IsCounting(ClusterView view) =>
        view.Standby is { Phase: StandbyPhase.Fenced, Lost: null };

    /// <summary>The leader asks no question. So without --accept-data-loss, the view has to show that nothing is lost.</summary>
    private static async Task<int> RejoinAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation)
    {
        var limit = Times.OrZero(parse.GetValue(ProgressWait.Timeout));
        var clock = Stopwatch.StartNew();
        var view = await client.ViewAsync(cancellation);
        while (IsCounting(view) && clock.Elapsed < limit)
        {
            await Task.Delay(ProgressWait.Pause, cancellation);
            view = await client.ViewAsync(cancellation);
        }

        var losesWrites = view.Standby is { Phase: StandbyPhase.Fenced, Lost.Transactions.IsEmpty: false };
        if (losesWrites)
        {
            PrintLoss(parse, view);
        }

        var obstacle = view.Standby switch
        {
            null or { Phase: StandbyPhase.Primary or StandbyPhase.Closing } =>
                "this cluster knows of no cluster that has replaced it; see 'mysqlha standby status'",
            _ when IsCounting(view) => "the leader has not counted the lost transactions yet; try again later",
            _ when losesWrites => "this cluster has commits that the new primary lacks; to give them up, add --accept-data-loss",
            _ => null,
        };
        if (obstacle is not null && !parse.GetValue(AcceptLoss))
        {
            var refusal = new OperatorAnswer(OperatorOutcome.Refused, new Reason(RequestCodes.Standby, obstacle));
            return await OperatorCall.PrintAsync(parse, refusal);
        }

        return obstacle is null || Confirmation.IsAgreed(parse, [], "the word", "rejoin")
            ? await FollowAsync(parse, client, StandbyAction.Rejoin, cancellation)
            : await NotConfirmedAsync(parse);
    }

    private static void PrintLoss(ParseResult parse, ClusterView view)
    {
        var messages = CommandOutput.Messages(parse);
        messages.WriteLine(string.Join('\n', LostLines(parse, view)));
        messages.WriteLine(
            "A copy of the new primary will replace this cluster's data. "
            + "These transactions are kept in an archive that"
            + $" '{LineOf(parse, "history")}' then names, "
            + "and in this cluster's own backups for as long as 'backup.keep' says.");
    }

    private static Task<int> RecopyAsync(
        ParseResult parse, ClusterClient client, CancellationToken cancellation) =>
        FollowAsync(parse, client, StandbyAction.Recopy, cancellation);

    private static async Task<int> FollowAsync(
        ParseResult parse,
        ClusterClient client,
        StandbyAction action,
        CancellationToken cancellation)
    {
        var request = new StandbyRequest(0, action);
        var answer = await client.AskAsync(request, cancellation);
        if (answer.Outcome != OperatorOutcome.Done || !Waiting.Waits(parse))
        {
            return await OperatorCall.PrintAsync(parse, answer);
        }

        if (action == StandbyAction.Recopy)
        {
            await Task.Delay(ProgressWait.ViewDelay, cancellation);
        }

        return await ProgressWait.FinishAsync(parse, client, answer, StateOf, cancellation);
    }
}
