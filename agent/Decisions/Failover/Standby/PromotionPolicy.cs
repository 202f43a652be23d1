using MySqlHa.Model;
using static MySqlHa.Failover.StandbyMove;

namespace MySqlHa.Failover;

/// <summary>
/// R25: how a standby becomes the primary. It catches up and asks for the turn. When the primary has released it or stays silent, the
/// standby applies the rest, logs its claim, and writes the next turn.
/// </summary>
internal static class PromotionPolicy
{
    private const string OrForce = "or run 'mysqlha promote --force --accept-data-loss', which loses all later commits";

    /// <summary>A primary that has neither answered nor archived for this time is taken for lost.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(6);

    /// <summary>An object that was on its way when the primary was lost may move the archive's end by this much.</summary>
    private static readonly TimeSpan LastObject = TimeSpan.FromSeconds(2);

    /// <summary>After this time, the request of another standby no longer blocks this one.</summary>
    private static readonly TimeSpan Abandoned = TimeSpan.FromSeconds(30);

    /// <summary>The time for a primary that was not asked to read the new turn and to close.</summary>
    private static readonly TimeSpan Notice = TimeSpan.FromSeconds(2);

    /// <summary>Null: the request waits for the phase's own steps.</summary>
    public static StandbyMove? Request(StandbyInput input, StandbyCall call)
    {
        var record = input.Record;
        return record.Phase switch
        {
            StandbyPhase.Promoting => null,
            StandbyPhase.Primary when record.Turn.Generation > call.Generation => Report(input),
            StandbyPhase.Primary => Refuse("this cluster is the primary already; run the command on its standby"),
            StandbyPhase.Replacing => Later(StandbyView.SummaryOf(record)),
            StandbyPhase.Closing when !call.Request.Force => Later(StandbyView.SummaryOf(record)),
            _ => Obstacle(input, call) ?? (call.Request.Force ? Run(StandbyStep.Drain) : Ask(input, call)),
        };
    }

    public static StandbyMove CaughtUp(StandbyInput input, StandbyResult result)
    {
        if (NotAtEnd(result) is { } refusal)
        {
            return refusal;
        }

        // Only the loss of the primary is worth commits that cannot be restored.
        var primaryArchives = input.WallClock - result.Applied!.Until < Silence;
        if (!input.HasBaseCopy && primaryArchives)
        {
            return Later("this cluster has no base copy of its own yet");
        }

        var mustBeEqual = primaryArchives && !input.Call!.Request.AcceptDataLoss && input.Rules.RefuseDifferent;
        if (mustBeEqual && StatusIn(result)?.Risk is { } risk)
        {
            return Refuse(new Reason(RequestCodes.StandbyDiffers, $"{risk}. To promote all the same, add --accept-data-loss"));
        }

        var asked = input.Newest.Successor() with { Stage = PrimaryTermStage.Asked, Next = input.Self };
        return Append(asked) with { Call = input.Call! with { CaughtUp = result.Applied, Asked = asked.Number } };
    }

    public static StandbyMove Drained(StandbyInput input, StandbyResult result)
    {
        var turn = input.Newest;
        var isReleased = turn.Stage == PrimaryTermStage.Released && turn.Next == input.Self;
        var isExact = input.Record.Phase == StandbyPhase.Following && NotAtEnd(result) is null;
        var hasFinal = isReleased && isExact && result.Applied!.Transactions.Contains(turn.Final!);
        var isPlanned = hasFinal || (isReleased && !input.Rules.ApplyFinalSet);
        var isForced = input.Call is { Request.Force: true };
        if (isReleased && !isPlanned && !isForced)
        {
            var refusal = NotAtEnd(result) ?? Refuse("the backups lack the primary's last commits; see 'mysqlha backup list' there");
            return Append(turn.Successor()) with { Answer = refusal.Answer };
        }

        if (result.Own is not { } own)
        {
            return NotAtEnd(result)!;
        }

        if (!isPlanned && !isForced && AgainstLoss(input, input.Call!, result) is { } against)
        {
            return against;
        }

        var applied = result.Applied ?? input.Record.Position;
        var status = StatusIn(result);
        var promotion = new Promotion(turn.Primary, isPlanned, own)
        {
            Applied = applied,
            IsExact = isExact,
            Inherited = result.Inherited ?? input.Record.Inherited,
            Caveat = PromotionRisks.Joined(status?.Risk, status?.Caveat),
            LacksWayBack = status?.LacksWayBack == true,
        };
        var next = turn.Successor() with
        {
            Primary = input.Self,
            Generation = turn.Generation + 1,
            Standbys = turn.Standbys.Add(turn.Primary).RemoveAll(id => id == input.Self),
            Promotion = promotion,
        };
        var claim = new Claim(next, input.Record.Phase, isForced);
        var login = result.Login ?? input.Record.Login;
        return Log(input.Record with { Phase = StandbyPhase.Promoting, Position = applied, Claim = claim, Login = login });
    }

    public static StandbyMove TakeTurn(StandbyInput input)
    {
        var claim = input.Record.Claim!;
        if (input.Seen.Number < claim.Turn.Number)
        {
            return Append(claim.Turn);
        }

        var hasWon = input.Seen.Primary == input.Self && input.Seen.Generation == claim.Turn.Generation;
        if (!hasWon && input.Rules.WinTurn)
        {
            var resumed = input.Record with { Phase = claim.Resumes, Claim = null };
            return Log(FollowingPolicy.TakenOver(input with { Record = resumed }));
        }

        return claim.Forced && input.SeenFor < Notice ? None : Run(StandbyStep.Finish);
    }

    public static StandbyRecord Promoted(StandbyRecord record) =>
        new(record.Root, StandbyPhase.Primary, record.Claim!.Turn) { Mark = record.Mark, Login = record.Login };

    private static StandbyMove? Obstacle(StandbyInput input, StandbyCall call)
    {
        var record = input.Record;
        var turn = input.Newest;
        if (turn.Generation > call.Generation && record.Phase != StandbyPhase.Fenced)
        {
            return Refuse($"{StandbyView.NameOf(turn.Primary)} has just been promoted; see 'mysqlha standby status'");
        }

        if (turn.Next is { } other && other != input.Self && input.SeenFor < Abandoned)
        {
            return Refuse($"the promotion of {StandbyView.NameOf(other)} is under way; wait for its end");
        }

        if (!record.HasData(input.Self))
        {
            return Refuse("this standby has no data yet; wait until its first copy is complete");
        }

        var hasOldData = record.Phase != StandbyPhase.Following && !call.Request.Force;
        return hasOldData ? Incomplete(StandbyView.SummaryOf(record), record.Position) : null;
    }

    private static StandbyMove? Ask(StandbyInput input, StandbyCall call)
    {
        var turn = input.Newest;
        if (turn.Next == input.Self && turn.Stage == PrimaryTermStage.Released)
        {
            return Run(StandbyStep.Drain);
        }

        if (call.CaughtUp is null)
        {
            return Run(StandbyStep.CatchUp);
        }

        if (turn.Next == input.Self)
        {
            return input.SeenFor >= Silence ? Run(StandbyStep.Drain) : null;
        }

        return turn is { Refusal: { } why } && turn.Number > call.Asked
            ? Refuse($"the primary keeps the writes: {why}")
            : Later("another cluster has changed the turn meanwhile");
    }

    /// <summary>Null: the primary is lost, and the operator accepts that.</summary>
    private static StandbyMove? AgainstLoss(StandbyInput input, StandbyCall call, StandbyResult result)
    {
        if (NotAtEnd(result) is { } refusal)
        {
            return refusal;
        }

        if (result.Applied!.Until - call.CaughtUp!.Until > LastObject)
        {
            return Refuse($"the primary still archives, but does not answer; check its status, {OrForce}");
        }

        var why = new Reason(
            RequestCodes.PrimarySilent,
            $"the primary does not answer. {Holdings(result.Applied)}; to give up later ones, add --accept-data-loss");
        return call.Request.AcceptDataLoss ? null : Refuse(why, PromotionView.Of(result.Applied, planned: false));
    }

    /// <summary>Null: the step has applied the primary's whole archive.</summary>
    private static StandbyMove? NotAtEnd(StandbyResult result)
    {
        if (result.IsBehind)
        {
            return Later("this standby still applies the primary's archived log");
        }

        return (result.Break ?? result.Problem) is { } why ? Incomplete(why, result.Applied) : null;
    }

    private static StandbyMove Later(string why) => Refuse(new Reason(RequestCodes.StandbyBehind, $"{why}; try again"));

    private static StandbyMove Incomplete(string why, ArchivePosition? applied) => Refuse(
        new Reason(RequestCodes.StandbyIncomplete, $"{why.TrimEnd('.')}. {Holdings(applied)}; wait until it follows again, {OrForce}"),
        PromotionView.Of(applied, planned: false));

    private static StandbyMove Report(StandbyInput input)
    {
        var promotion = input.Record.Turn.Promotion!;
        if (promotion.From == input.Self)
        {
            return Done("this cluster is the primary again", new PromotionView(Planned: false));
        }

        var former = StandbyView.NameOf(promotion.From);
        var text = promotion switch
        {
            { Planned: false } => $"this cluster has replaced {former} as the primary. {Holdings(promotion.Applied)}",
            { Caveat: null } => $"this cluster is the primary now, and {former} becomes its standby; nothing is lost",
            _ => $"this cluster is the primary now, and has all commits of {former}",
        };
        var caveat = PromotionRisks.AfterPromotion(promotion.Caveat);
        var unprotected = input.HasBaseCopy ? "" : ". Its commits can be restored only from its next base copy on";
        return Done(text + caveat + unprotected, PromotionView.Of(promotion));
    }

    private static StandbyStatus? StatusIn(StandbyResult result) => result.Progress?.Standbys.FirstOrDefault();

    private static string Holdings(ArchivePosition? applied) => applied is null
        ? "It is not known which of the primary's commits this cluster has"
        : $"This cluster has the commits up to {StandbyView.TextOf(applied.Until)}";
}
