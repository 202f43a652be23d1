using System.CommandLine;
using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary><c>mysqlha promote</c>: makes a standby the primary.</summary>
internal static class PromoteCommand
{
    private const string CutOff = "If the old primary runs and cannot reach the backups, "
        + "it still takes writes: keep applications off it.";

    private static readonly Option<bool> AcceptLoss = Confirmation.AcceptLoss(
        "Promote even if the primary does not answer, or rows or settings differ. Commits that this cluster lacks are lost");

    private static readonly Option<bool> Force = new("--force")
    {
        Description = "With --accept-data-loss: do not ask the primary, "
            + "and open even if the backups are unavailable or incomplete",
    };

    private static readonly Option<bool> DryRun = new("--dry-run")
    {
        Description = "Only name the primary, and check rows, settings and the way back; "
            + "exit code 4 if one is not in order",
    };

    public static Command Build()
    {
        const string Description = "Makes this standby the primary. "
            + "No commit is lost if the primary answers; otherwise it needs --accept-data-loss";
        var timeout = WaitCommand.TimeoutOption();
        timeout.Description = "How long to try again while the standby catches up or its leader "
            + "changes, like 30s or 5m";
        var command = new Command("promote", Description)
        {
            AcceptLoss, Force, DryRun, timeout, Confirmation.Yes, ClientOptions.Json,
        };
        command.Validators.Add(result =>
        {
            if (result.GetValue(Force) && !result.GetValue(AcceptLoss) && !result.GetValue(DryRun))
            {
                result.AddError("--force loses the commits that this cluster lacks; add --accept-data-loss");
            }
        });
        return command.Client((parse, client, cancellation) =>
            RunAsync(parse, client, Times.OrZero(parse.GetValue(timeout)), cancellation));
    }

    private static async Task<int> RunAsync(
        ParseResult parse, ClusterClient client, TimeSpan limit, CancellationToken cancellation)
    {
        var view = await client.ViewAsync(cancellation);
        if (parse.GetValue(DryRun))
        {
            return await OperatorCall.PrintAsync(parse, Outlook(view));
        }

        var request = new StandbyRequest(0, StandbyAction.Promote, parse.GetValue(AcceptLoss), parse.GetValue(Force));
        var own = OwnStatus(view);
        var risk = request.Force ? "The primary is not asked to close first." : "This goes on even if the primary does not answer.";
        if (request.AcceptDataLoss && !IsConfirmed(parse, risk, own?.Until))
        {
            return await StandbyCommand.NotConfirmedAsync(parse);
        }

        using var members = client.WithMembers(view);
        var messages = CommandOutput.Messages(parse);
        if (own is { LacksWayBack: true })
        {
            messages.WriteLine($"warning: {own.Caveat}");
        }

        var run = new PromoteRun(members, view, limit, messages, cancellation);
        var answer = await run.RunAsync(request);
        var code = await OperatorCall.PrintAsync(parse, answer);
        if (code == ExitCodes.Ok)
        {
            messages.WriteLine(string.Join('\n', NextSteps(parse, answer.Promotion)));
        }

        return code;
    }

    private static StandbyStatus? OwnStatus(ClusterView view) =>
        view.Standby?.Standbys.FirstOrDefault(standby => standby.Cluster == view.ClusterId);

    private static OperatorAnswer Outlook(ClusterView view)
    {
        if (view.Standby is not { Phase: StandbyPhase.Following } standby
            || OwnStatus(view) is not { } own)
        {
            var role = view.Standby?.Summary ?? "this cluster neither is a standby nor has one";
            return Refused(
                RequestCodes.Standby,
                $"only a standby that follows can be promoted without a loss, and {role}");
        }

        var closing = $"a promotion would close {StandbyView.NameOf(standby.Primary)} for writes";
        if (PromotionRisks.Joined(own.Risk, own.Caveat) is { } doubt)
        {
            return Refused(RequestCodes.StandbyDiffers, $"{closing}, but {doubt}");
        }

        var fine = new Reason(
            RequestCodes.Standby,
            $"{closing}. Rows, settings and the way back are in order. Nothing was changed");
        return standby.Problem is { } problem
            ? Refused(RequestCodes.Standby, $"{closing}, but {problem}")
            : new OperatorAnswer(OperatorOutcome.Done, fine);

        static OperatorAnswer Refused(ReasonCode code, string text) =>
            new(OperatorOutcome.Refused, new Reason(code, text));
    }

    private static bool IsConfirmed(ParseResult parse, string why, DateTimeOffset? until)
    {
        var loss = until is { } moment
            ? $"This cluster has its commits up to {StandbyView.TextOf(moment)}. "
                + "Later ones will be missing here."
            : "It is not known which of its commits this cluster has. "
                + "All others will be missing here.";
        string[] lines = [$"{why} {loss}", CutOff];
        return Confirmation.IsAgreed(parse, lines, "the word", "promote");
    }

    /// <param name="promotion">Null: the answer was lost, so it is not known whether the old primary closed first.</param>
    private static IEnumerable<string> NextSteps(ParseResult parse, PromotionView? promotion)
    {
        var program = CommandTree.ProgramOf(parse);
        var dsn = StandbyCommand.LineOf(parse, "dsn");
        yield return "Point the applications at this cluster; "
            + $"'{dsn}' prints the connection string.";
        if (promotion is { Planned: true, LacksWayBack: true })
        {
            yield return "The old primary is read-only, "
                + $"and cannot follow this cluster until you run '{program} upgrade' there.";
            yield break;
        }

        if (promotion is { Planned: true })
        {
            yield return "The old primary is read-only, and follows this cluster by itself. "
                + $"To go back, run '{program} promote' there.";
            yield break;
        }

        yield return CutOff;
        yield return "Once it reaches them, it takes no writes. "
            + $"On that cluster, '{program} standby status' then lists the transactions"
            + $" that are missing here, and '{program} standby rejoin' makes it a standby.";
    }
}
