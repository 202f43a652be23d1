using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>A command that was sent, and whose connection has ended before its answer did.</summary>
/// <param name="Mark">See <see cref="OutcomeQuestion.Mark"/>.</param>
/// <param name="Enclosed">See <see cref="SessionState.Encloses"/>.</param>
/// <param name="Deadline">How long it waits for the next leader.</param>
internal sealed record LostAttempt(BackendConnection Link, ClientCommand Command, Answer Answer, long Mark, bool Enclosed, Instant Deadline)
{
    /// <summary>It has had an effect that no log shows.</summary>
    public bool IsCut => Answer.HasEffect || Command.Facts.Has(SqlTraits.Kills);
}

/// <summary>R19: decides what has become of a command that was sent to a lost server, and answers the client.</summary>
internal sealed class LostCommandJudge(SessionProxy proxy, Wire client, Attachment attachment)
{
    private SessionState State => attachment.State;

    /// <summary>False: the command has not happened, and <see cref="ResendGuard"/> decides on it.</summary>
    public async Task<bool> JudgeAsync(LostAttempt lost)
    {
        if (lost.IsCut)
        {
            throw new SessionClosedException(CloseReasons.AnswerCut);
        }

        var outcome = await OutcomeAsync(lost);
        switch (VerdictOn(lost, outcome))
        {
            case LostVerdict.Undone:
                return false;
            case LostVerdict.Confirm:
                ConfirmCommit();
                return true;
            case LostVerdict.CommittedWithoutAnswer:
                proxy.Counters.Interrupted("committed-without-answer");
                _ = await proxy.Agents.UpdateCodeAsync();
                ReportCommitted(lost.Command);
                return true;
            default:
                var reason = outcome == CommitOutcome.Committed
                    ? CloseReasons.PartlyDone
                    : CloseReasons.OutcomeUnknown;
                throw new SessionClosedException(reason);
        }
    }

    public async Task<CommitOutcome> OutcomeAsync(LostAttempt lost)
    {
        if (MayHideCommits(lost.Command))
        {
            return CommitOutcome.Unknown;
        }

        if (!LostCommand.MayCommit(lost.Command.Kind, lost.Enclosed))
        {
            return CommitOutcome.NotCommitted;
        }

        return await proxy.Agents.OutcomeAsync(lost.Link, lost.Mark, lost.Deadline);
    }

    public LostVerdict VerdictOn(LostAttempt lost, CommitOutcome outcome) =>
        LostCommand.Rules.Judge(lost.Command.Kind, lost.Enclosed, attachment.MarkIsCurrent, outcome);

    public void ConfirmCommit()
    {
        State.Lost = null;
        State.EndTransaction();
        State.Last.AnsweredByProxy(failed: false);
        proxy.Counters.Interrupted("confirmed");
        attachment.WriteOk();
    }

    /// <summary>These variables can hide commits from the log's reader.</summary>
    private static bool MayHideCommits(ClientCommand command) =>
        command.Facts.SystemVariables.Overlaps(["gtid_next", "pseudo_thread_id"]);

    private void ReportCommitted(ClientCommand command)
    {
        command.Reached = proxy.Agents.Code.ReachedBy(command.Facts.Effects);
        State.CommittedUnanswered(command);
        if (Obstacles.ReasonToClose(State, locksAreCopied: false) is not null)
        {
            throw new SessionClosedException(CloseReasons.UnknownState, SqlError.WasCommitted);
        }

        client.Output.Whole(SqlError.WasCommitted.Payload);
    }
}
