using MySqlHa.Model;
using static MySqlHa.Failover.StandbyMove;

namespace MySqlHa.Failover;

/// <summary>R25 and R26: what a leader does for its primary or its standbys, one step at a time.</summary>
public static class StandbyPolicy
{
    public static StandbyMove Next(StandbyInput input)
    {
        if (input.Record.Phase == StandbyPhase.Following && !input.OwnsRecord)
        {
            return Log(FollowingPolicy.TakenOver(input));
        }

        return ForRequest(input) ?? input.Record.Phase switch
        {
            StandbyPhase.Primary => PrimaryPolicy.Serve(input),
            StandbyPhase.Closing => PrimaryPolicy.Close(input),
            StandbyPhase.Fenced => input.Record.Lost is null ? Run(StandbyStep.FindLostWrites) : None,
            StandbyPhase.Copying => FollowingPolicy.Copy(input),
            StandbyPhase.Replacing => FollowingPolicy.Replace(input),
            StandbyPhase.Following => FollowingPolicy.Follow(input),
            _ => PromotionPolicy.TakeTurn(input),
        };
    }

    /// <param name="input">The one for which the step was begun.</param>
    public static StandbyMove After(StandbyInput input, StandbyStep step, StandbyResult result) => step switch
    {
        StandbyStep.Append => result.Problem is { } why ? NotAppended(input, why) : None,
        StandbyStep.Watch => result.HasOldKey ? Append(input.Seen.Successor()) : None,
        StandbyStep.Close => PrimaryPolicy.Closed(input, result),
        StandbyStep.FindLostWrites => PrimaryPolicy.Counted(input, result),
        StandbyStep.Copy => FollowingPolicy.Copied(input, result),
        StandbyStep.Follow => FollowingPolicy.Followed(input, result),
        StandbyStep.CatchUp => PromotionPolicy.CaughtUp(input, result),
        StandbyStep.Drain when FollowingPolicy.ChangesPrimary(input) => FollowingPolicy.Drained(input, result),
        StandbyStep.Drain => PromotionPolicy.Drained(input, result),
        _ => result.Problem is null ? Log(PromotionPolicy.Promoted(input.Record)) : None,
    };

    /// <summary>Whether this turn gives the writes to another cluster than the record does.</summary>
    internal static bool Supersedes(PrimaryTerm seen, StandbyRecord record) =>
        seen.Generation > record.Turn.Generation
        || (seen.Generation == record.Turn.Generation && seen.Primary != record.Turn.Primary);

    private static StandbyMove NotAppended(StandbyInput input, string why) => input.Record.Claim switch
    {
        { Forced: true } => Run(StandbyStep.Finish),
        null when input.Call is { Request.Force: false } => Refuse(why),
        _ => None,
    };

    /// <summary>Null: there is no request, or it waits for the phase's own steps.</summary>
    private static StandbyMove? ForRequest(StandbyInput input) => input.Call is not { } call ? null : call.Request.Action switch
    {
        StandbyAction.Promote => PromotionPolicy.Request(input, call),
        StandbyAction.Forget => Forget(input, call),
        _ when call.IsBegun => Done(StandbyView.SummaryOf(input.Record)),
        _ => Rejoin(input, call),
    };

    private static StandbyMove? Rejoin(StandbyInput input, StandbyCall call)
    {
        var record = input.Record;
        if (record is { Phase: StandbyPhase.Fenced, Lost: null })
        {
            return null;
        }

        if (input.State.Link is { Phase: not LinkPhase.Ended })
        {
            return Refuse("this cluster has a link; run 'mysqlha link end' first");
        }

        var next = (call.Request.Action, record.Phase) switch
        {
            (StandbyAction.Rejoin, StandbyPhase.Fenced) => PrimaryPolicy.AsStandby(input, record),
            (StandbyAction.Rejoin, StandbyPhase.Copying or StandbyPhase.Following) => record,
            (StandbyAction.Recopy, StandbyPhase.Following) => FollowingPolicy.ToCopy(record, "an operator asked for it"),
            _ => null,
        };
        return next is null ? NotNow(record) : Log(next) with { Call = call with { IsBegun = true } };
    }

    private static StandbyMove? Forget(StandbyInput input, StandbyCall call)
    {
        var turn = input.Newest;
        if (input.Record.Phase != StandbyPhase.Primary || turn.Stage != PrimaryTermStage.Open || turn.Primary != input.Self)
        {
            return NotNow(input.Record);
        }

        var name = call.Request.Cluster ?? "";
        var named = turn.Standbys.Where(id => id.StartsWith(name, StringComparison.OrdinalIgnoreCase)).ToList();
        if (named is [var standby])
        {
            var next = turn.Successor() with { Standbys = turn.Standbys.Remove(standby) };
            return Append(next) with { Call = call with { IsBegun = true } };
        }

        if (!call.IsBegun)
        {
            return Refuse($"{named.Count} standbys have an id that begins with {Quoted.Of(name)}; see 'mysqlha standby status'");
        }

        return input.Record.Turn.Number == turn.Number ? Done(StandbyView.SummaryOf(input.Record)) : null;
    }

    internal static StandbyMove NotNow(StandbyRecord record) =>
        Refuse($"that is not possible now: {StandbyView.SummaryOf(record)}; see 'mysqlha standby status'");
}
