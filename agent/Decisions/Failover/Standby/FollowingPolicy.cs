using MySqlHa.Model;
using static MySqlHa.Failover.StandbyMove;

namespace MySqlHa.Failover;

/// <summary>R26: when a standby applies its primary's archived log, and when it needs a new copy.</summary>
internal static class FollowingPolicy
{
    /// <summary>The next leader reads the log again from the logged position.</summary>
    private static readonly TimeSpan LogEvery = TimeSpan.FromSeconds(10);

    /// <summary>The first record of a new leader, or of a new run of its agent.</summary>
    public static StandbyRecord TakenOver(StandbyInput input)
    {
        var record = input.Record;
        var mayLackTransactions = EpochCause.AcceptedLoss.OpenedEpochAfter(input.State, record.Epoch);
        return mayLackTransactions && input.Rules.CopyStandbyAfterLoss
            ? ToCopy(record, "an operator accepted a loss on the standby") with { Position = null }
            : record;
    }

    public static StandbyRecord ToCopy(StandbyRecord record, string cause) =>
        record with { Phase = StandbyPhase.Copying, CopyCause = cause };

    public static StandbyMove Copy(StandbyInput input) => StandbyPolicy.Supersedes(input.Seen, input.Record)
        ? Log(input.Record with { Turn = input.Seen, Position = null })
        : KeepTurn(input) ?? Repeat(StandbyStep.Copy);

    /// <summary>A pause or a maintenance would keep the nodes from taking the copy.</summary>
    public static StandbyMove Copied(StandbyInput input, StandbyResult result)
    {
        var record = WithReceived(input.Record, result);
        if (result.Staged is { } copy && !input.State.Paused && input.State.Maintenance.IsEmpty)
        {
            return Log(record with { Phase = StandbyPhase.Replacing, Staged = copy });
        }

        return record == input.Record ? None : Log(record);
    }

    /// <summary>The epoch in which the copy was logged ends (<see cref="CopyPolicy"/>). The next leader's data shows the outcome.</summary>
    public static StandbyMove Replace(StandbyInput input)
    {
        if (input.Record.Epoch == input.State.Current!.Number)
        {
            return None;
        }

        var copy = input.Record.Staged!;
        var record = input.Record with { Staged = null };
        return input.Executed.Contains(copy.Mark) || !input.Rules.RequireCopyMark
            ? Log(From(copy.Position, record) with { Mark = copy.Mark })
            : Log(record with { Phase = StandbyPhase.Copying });
    }

    public static StandbyMove Follow(StandbyInput input)
    {
        var isReleased = input.Newest.Stage == PrimaryTermStage.Released && input.Newest.Next == input.Self;
        return ChangesPrimary(input) || isReleased
            ? Run(StandbyStep.Drain)
            : KeepTurn(input) ?? Repeat(StandbyStep.Follow);
    }

    public static StandbyMove Followed(StandbyInput input, StandbyResult result)
    {
        var logged = input.Record;
        var received = WithReceived(logged, result);
        var record = received with { Position = result.Applied ?? logged.Position };
        if (result.Break is { } cause)
        {
            return Log(ToCopy(record, cause));
        }

        var hasAdvanced = record.Position!.Until - logged.Position!.Until >= LogEvery;
        return hasAdvanced || received != logged ? Log(record) : None;
    }

    /// <summary>Another standby was promoted.</summary>
    public static bool ChangesPrimary(StandbyInput input) =>
        input.Record.Phase == StandbyPhase.Following && StandbyPolicy.Supersedes(input.Seen, input.Record);

    public static StandbyMove Drained(StandbyInput input, StandbyResult result)
    {
        var waitsForBackups = result is { Problem: not null, Break: null } && !input.ReachesBackups;
        if (result.Own is null || waitsForBackups)
        {
            return None;
        }

        var holdsTheSame = input.Seen.Promotion is { IsExact: true, Applied: { } theirs } promotion
            && promotion.From == input.Record.Turn.Primary
            && result is { Break: null, Problem: null, Applied: { } ours }
            && ours.Transactions.Equals(theirs.Transactions);
        return Log(OfNewPrimary(input, input.Record, input.Seen, holdsTheSame));
    }

    /// <param name="holdsTheSame">This cluster has exactly the commits of clients with which the new primary began.</param>
    public static StandbyRecord OfNewPrimary(StandbyInput input, StandbyRecord record, PrimaryTerm turn, bool holdsTheSame)
    {
        // If either cluster has numbered rows by itself, the two may differ although they have the same transactions.
        var numbered = record.Position?.Numbered ?? turn.Promotion?.Applied?.Numbered;
        record = record with { Turn = turn, Position = null };
        return holdsTheSame || !input.Rules.CopyDivergedData
            ? From(turn.Promotion!.Start with { Numbered = numbered }, record)
            : ToCopy(record, "the new primary began with other transactions than this cluster has");
    }

    private static StandbyRecord WithReceived(StandbyRecord record, StandbyResult result) =>
        record with { Login = result.Login ?? record.Login, Inherited = result.Inherited ?? record.Inherited };

    private static StandbyRecord From(ArchivePosition position, StandbyRecord record) => record with
    {
        Phase = StandbyPhase.Following,
        Position = position,
        Origin = position.Transactions,
        CopyCause = null,
    };

    /// <summary>Enters this cluster as a standby, and withdraws a request for which no operator waits.</summary>
    private static StandbyMove? KeepTurn(StandbyInput input)
    {
        var turn = input.Seen;
        if (!input.ReachesBackups || turn.Number < input.Record.Turn.Number)
        {
            return null;
        }

        if (turn.Next == input.Self && input.Call is null)
        {
            return Append(turn.Successor());
        }

        var isUnknown = turn.Stage == PrimaryTermStage.Open && !turn.Standbys.Contains(input.Self);
        return isUnknown ? Append(turn.Successor() with { Standbys = turn.Standbys.Add(input.Self) }) : null;
    }
}
