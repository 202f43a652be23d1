using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>Tells a session that is closed for a lost named lock what has become of its statement. Nothing is sent again.</summary>
internal sealed class LastAnswer(SessionProxy proxy, Wire client, Attachment attachment, LostCommandJudge judge)
{
    /// <summary>Gives no answer if the outcome cannot be proven.</summary>
    /// <param name="lost">Null: no server has the command.</param>
    /// <param name="serverLives">The proxy has stopped it on a server that still leads.</param>
    public async Task GiveAsync(ClientCommand command, LostAttempt? lost, bool serverLives)
    {
        if (!LockLoss.GetsOutcome(command, attachment.State))
        {
            return;
        }

        var verdict = await JudgeAsync(lost, serverLives);
        switch (verdict)
        {
            case LostVerdict.Undone:
                proxy.Counters.Interrupted("rolled-back");
                client.Output.Whole(SqlError.LockLost.Payload);
                break;
            case LostVerdict.Confirm:
                judge.ConfirmCommit();
                break;
            case LostVerdict.CommittedWithoutAnswer:
                proxy.Counters.Interrupted("committed-without-answer");
                client.Output.Whole(SqlError.WasCommitted.Payload);
                break;
        }
    }

    private async Task<LostVerdict> JudgeAsync(LostAttempt? lost, bool serverLives)
    {
        if (lost is null)
        {
            return LostVerdict.Undone;
        }

        // Only the leader of a later epoch can tell what a connection has committed.
        var mayStillCommit = serverLives && LostCommand.MayCommit(lost.Command.Kind, lost.Enclosed);
        if (lost.IsCut || mayStillCommit)
        {
            return LostVerdict.Close;
        }

        var outcome = await judge.OutcomeAsync(lost);
        return judge.VerdictOn(lost, outcome);
    }
}
