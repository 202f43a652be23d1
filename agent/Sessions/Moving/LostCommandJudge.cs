using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>R19: decides what has become of a command that was sent to a lost server, and answers the client.</summary>
internal sealed class LostCommandJudge(SessionProxy proxy, Wire client, Attachment attachment)
{
    private SessionState State => attachment.State;

    /// <summary>False: the command has not happened, and <see cref="ResendGuard"/> decides on it.</summary>
    public async Task<bool> JudgeAsync(
        ServerLink lost,
        ClientCommand command,
        Answer answer,
        long mark,
        bool enclosed,
        Instant deadline)
    {
        if (answer.HasEffect || command.Facts.Has(SqlTraits.Kills))
        {
            throw new SessionClosedException(CloseReasons.AnswerCut);
        }

        var outcome = CommitOutcome.NotCommitted;
        if (MayHideCommits(command))
        {
            outcome = CommitOutcome.Unknown;
        }
        else if (LostCommand.MayCommit(command.Kind, enclosed))
        {
            outcome = await proxy.Agents.OutcomeAsync(lost, mark, deadline);
        }

        switch (LostCommand.Rules.Judge(command.Kind, enclosed, attachment.MarkIsCurrent, outcome))
        {
            case LostVerdict.Undone:
                return false;
            case LostVerdict.Confirm:
                ConfirmCommit();
                return true;
            case LostVerdict.CommittedWithoutAnswer:
                proxy.Counters.Interrupted("committed-without-answer");
                _ = await proxy.Agents.UpdateCodeAsync();
                ReportCommitted(command);
                return true;
            default:
                var reason = outcome == CommitOutcome.Committed
                    ? CloseReasons.PartlyDone
                    : CloseReasons.OutcomeUnknown;
                throw new SessionClosedException(reason);
        }
    }

    /// <summary>These variables can hide commits from the log's reader.</summary>
    private static bool MayHideCommits(ClientCommand command) =>
        command.Facts.SystemVariables.Overlaps(["gtid_next", "pseudo_thread_id"]);

    private void ConfirmCommit()
    {
        State.Lost = null;
        State.EndTransaction();
        State.Last.AnsweredByProxy(failed: false);
        proxy.Counters.Interrupted("confirmed");
        attachment.WriteOk();
    }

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
