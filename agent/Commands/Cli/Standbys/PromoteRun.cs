using MySqlHa.ApiClient;
using MySqlHa.Model;

namespace MySqlHa.Cli;

/// <summary>
/// Asks for a promotion until there is a final answer or the time is up. It repeats the request only if the view shows that no cluster was
/// promoted meanwhile, because otherwise it could take the writes from a new primary.
/// </summary>
/// <param name="before">The view before the first request.</param>
internal sealed class PromoteRun(
    ClusterClient client,
    ClusterView before,
    TimeSpan limit,
    TextWriter messages,
    CancellationToken cancellation)
{
    private static readonly TimeSpan Pause = ProgressWait.Pause;

    private readonly HashSet<string> _said = new(StringComparer.Ordinal);
    private long _began;

    private bool IsTimeUp => client.Clock.GetElapsedTime(_began) >= limit;

    public async Task<OperatorAnswer> RunAsync(StandbyRequest request)
    {
        if (before.Standby is not { ReadOnly: true })
        {
            return await client.AskAsync(request, cancellation);
        }

        _began = client.Clock.GetTimestamp();
        var isInDoubt = false;
        while (true)
        {
            var answer = await AskAsync(request);
            var isUnknown = answer.Outcome == OperatorOutcome.Unknown;
            var why = answer.Reason;
            var isPassing = why.Is(RequestCodes.StandbyBehind, ReasonCodes.NoLeader, ReasonCodes.NotHeard, ReasonCodes.MysqldDown);
            var mayRepeat = isUnknown || isPassing;

            // These refusals show that no earlier request is at work. Another one may be the result of such a request.
            var isStillStandby =
                why.Is(RequestCodes.StandbyBehind, RequestCodes.StandbyIncomplete, RequestCodes.StandbyDiffers, RequestCodes.PrimarySilent);
            isInDoubt = isUnknown || (isInDoubt && !isStillStandby);
            var isFinal = answer.Outcome == OperatorOutcome.Done || !(mayRepeat || isInDoubt);
            if (isFinal || cancellation.IsCancellationRequested)
            {
                return answer;
            }

            var isNew = _said.Add(answer.Reason.Text);
            if (isNew)
            {
                var obstacle = answer.Reason.Text.Split("; try again")[0];
                await messages.WriteLineAsync($"  waiting: {obstacle}");
            }

            if (await WatchAsync(isInDoubt ? ProgressWait.ViewDelay : Pause) is { } result)
            {
                return result;
            }

            if (!mayRepeat || IsTimeUp)
            {
                return isInDoubt ? answer with { Outcome = OperatorOutcome.Unknown } : answer;
            }
        }
    }

    private async Task<OperatorAnswer> AskAsync(StandbyRequest request)
    {
        try
        {
            return await client.AskAsync(request, cancellation);
        }
        catch (ClientException e)
        {
            // No node has received the request.
            var reason = new Reason(ReasonCodes.NotHeard, PlainText.OneLine(e.Message));
            return new OperatorAnswer(OperatorOutcome.Refused, reason);
        }
    }

    /// <summary>Null: the time is up, or the cluster has been a standby with a leader for as long as <paramref name="steady"/>.</summary>
    private async Task<OperatorAnswer?> WatchAsync(TimeSpan steady)
    {
        var changedAt = client.Clock.GetTimestamp();
        do
        {
            await Task.Delay(Pause, client.Clock, cancellation);
            var view = await ViewAsync();
            if (ResultIn(view) is { } result)
            {
                return result;
            }

            var hasLeader = view is { Established: true, LeaderServes: true };
            var isStandby = view?.Standby is { ReadOnly: true, Phase: not StandbyPhase.Promoting };
            if (!hasLeader || !isStandby)
            {
                changedAt = client.Clock.GetTimestamp();
            }
        }
        while (client.Clock.GetElapsedTime(changedAt) < steady && !IsTimeUp);

        return null;
    }

    private OperatorAnswer? ResultIn(ClusterView? view)
    {
        if (view?.Standby is not { } standby)
        {
            return null;
        }

        if (standby.Phase == StandbyPhase.Primary && view.LeaderWritable)
        {
            var data = standby.Promotion is { Planned: false, Until: { } until }
                ? $", with the commits up to {StandbyView.TextOf(until)}"
                : "";
            var caveat = PromotionRisks.AfterPromotion(standby.Promotion?.Caveat);
            var done = new Reason(RequestCodes.Standby, $"this cluster is the primary now{data}{caveat}");
            return new OperatorAnswer(OperatorOutcome.Done, done) { Promotion = standby.Promotion };
        }

        var former = before.Standby!.Primary;
        var isBetweenOthers = standby.Primary != view.ClusterId && former != view.ClusterId;
        var anotherHasWon = standby.Primary != former && isBetweenOthers;
        if (!anotherHasWon)
        {
            return null;
        }

        var why = $"{StandbyView.NameOf(standby.Primary)} has just been promoted; "
            + "see 'mysqlha standby status'";
        return new OperatorAnswer(OperatorOutcome.Refused, new Reason(RequestCodes.Standby, why));
    }

    /// <summary>Null: no node with a leader answers.</summary>
    private async Task<ClusterView?> ViewAsync()
    {
        try
        {
            var view = await client.ViewAsync(cancellation);
            return ViewText.Leader(view) is null ? null : view;
        }
        catch (ClientException)
        {
            return null;
        }
    }
}
