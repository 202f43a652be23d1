using MySqlHa.Model;
using static MySqlHa.Failover.StandbyMove;

namespace MySqlHa.Failover;

/// <summary>R25: how a primary gives its turn to a standby, or finds that one has taken it.</summary>
internal static class PrimaryPolicy
{
    /// <summary>How long clients wait for a standby that has asked and then fails.</summary>
    private static readonly TimeSpan LongestRelease = TimeSpan.FromSeconds(10);

    public static StandbyMove Serve(StandbyInput input)
    {
        var (_, record, seen) = input;
        if (StandbyPolicy.Supersedes(seen, record))
        {
            var fenced = record with { Phase = StandbyPhase.Fenced, Turn = seen };
            return input.Rules.CloseWhenReplaced ? Log(fenced) : None;
        }

        // The backups were unavailable at the promotion, or have moved since.
        var lackTurn = seen.Generation < record.Turn.Generation || seen.Number < record.Turn.Number;
        if (lackTurn)
        {
            var again = record.Turn with { Number = Math.Max(seen.Number + 1, record.Turn.Number) };
            return input.ReachesBackups ? Append(again) : None;
        }

        if (seen.Number > record.Turn.Number)
        {
            var phase = seen.Stage == PrimaryTermStage.Open ? StandbyPhase.Primary : StandbyPhase.Closing;
            return Log(record with { Phase = phase, Turn = seen });
        }

        return seen.Number > 0 ? Repeat(StandbyStep.Watch) : None;
    }

    /// <summary>A request is logged before it is answered. So no leader opens by a turn from before the request.</summary>
    public static StandbyMove Close(StandbyInput input)
    {
        var record = input.Record;
        var turn = input.Newest;
        if (StandbyPolicy.Supersedes(turn, record))
        {
            return Run(StandbyStep.FindLostWrites);
        }

        return turn.Stage switch
        {
            PrimaryTermStage.Open => Log(record with { Phase = StandbyPhase.Primary, Turn = turn }),
            PrimaryTermStage.Asked when turn.Number > record.Turn.Number => Log(record with { Turn = turn }),
            PrimaryTermStage.Asked when input.State.Link is { Phase: not LinkPhase.Ended } =>
                Keep(turn, "it has a link; run 'mysqlha link end' there"),
            PrimaryTermStage.Asked => Run(StandbyStep.Close),
            _ when input.SeenFor < LongestRelease => None,
            _ => Keep(turn, "the standby did not take over in time; try again"),
        };
    }

    public static StandbyMove Closed(StandbyInput input, StandbyResult result)
    {
        var asked = input.Record.Turn;
        return result.Own is { Transactions: var final }
            ? Append(asked.Successor() with { Stage = PrimaryTermStage.Released, Next = asked.Next, Final = final })
            : Keep(asked, result.Problem);
    }

    public static StandbyMove Counted(StandbyInput input, StandbyResult result)
    {
        if (result is not { Lost: { } lost, Own: { } own })
        {
            return None;
        }

        // The mark of a copy is in no log, and is no write.
        lost = lost with { Transactions = lost.Transactions.Minus(input.Record.Mark ?? GtidSet.Empty) };
        var fenced = input.Record with { Phase = StandbyPhase.Fenced, Turn = input.Newest, Lost = lost };
        var wasHandedOver = fenced.Turn.Promotion is { Planned: true } promotion && promotion.From == input.Self;
        return wasHandedOver && lost.Transactions.IsEmpty
            ? Log(AsStandby(input with { Executed = own.Transactions }, fenced) with { Lost = null })
            : Log(fenced);
    }

    /// <summary>A former primary needs no copy if it has exactly what its successor began with.</summary>
    public static StandbyRecord AsStandby(StandbyInput input, StandbyRecord fenced)
    {
        var holdsTheSame = fenced.Turn.Promotion is { IsExact: true, Applied: { } applied } promotion
            && promotion.From == input.Self
            && input.Executed.Contains(applied.Transactions)
            && fenced.Lost!.Transactions.IsEmpty;
        var inheriting = fenced with { Inherited = fenced.Turn.Promotion?.Inherited };
        return FollowingPolicy.OfNewPrimary(input, inheriting, fenced.Turn, holdsTheSame);
    }

    private static StandbyMove Keep(PrimaryTerm turn, string? why) => Append(turn.Successor() with { Refusal = why });
}
