using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>Does what a command needs on its connection before it is sent, or answers it in place of the server.</summary>
internal sealed class CommandPreparer(SessionProxy proxy, Wire client, Attachment attachment)
{
    private const int UnknownThread = 1094;

    public LostValues LostValues { get; } = new(proxy.Agents, attachment);

    private SessionState State => attachment.State;

    /// <summary>False: the command is settled, and must not be sent.</summary>
    /// <param name="index">The stored code that was known before the command waited.</param>
    public async ValueTask<bool> PrepareAsync(
        BackendConnection link, ClientCommand command, CodeIndex index)
    {
        if (command.OnlyOn is { } meant && meant != link)
        {
            const string Text = "Unknown thread id, because the leader has changed; try again";
            client.Output.Whole(SqlError.Of(UnknownThread, "HY000", Text).Payload);
            return false;
        }

        if (index != proxy.Agents.Code)
        {
            command.Reached = proxy.Agents.Code.ReachedBy(command.Facts.Effects);
        }

        SqlError? error = null;
        if (State.Context.LacksSchema)
        {
            error = await SelectSchemaAsync(link, command);
        }

        if (attachment.OwesReads)
        {
            await ContinueTransactionAsync(link, command);
        }

        if (State.Lost is { } lost)
        {
            error = RefuseRest(lost, command);
        }

        if (error is null && command.Statement is { } statement && !statement.IsOn(link))
        {
            link.Sent = new SentCommand(command, Clock.Now);
            error = await statement.PrepareAsync(link, State);
            link.Sent = null;
        }

        if (error is null && command.RunsSql && LostValues.AreAny)
        {
            error = await LostValues.RefuseAsync(link, command);
        }

        error ??= EngineRefusal.Of(command);
        if (error is null && LargeNumbering.MayConcern(command))
        {
            error = await LargeNumbering.RefuseAsync(link, command, State.Context.Schema);
        }

        if (command.Code == CommandCode.LongData)
        {
            // It has no answer. The statement's execution meets the same error.
            State.SetMidway(command.Statement!, error is null);
            link.Wire.Output.Sequence = 0;
            if (error is null)
            {
                await link.Wire.SendAsync(command.ForServer(isRepeated: false));
            }

            return false;
        }

        if (error is not null)
        {
            client.Output.Whole(error.Payload);
            State.Last.AnsweredByProxy(failed: true);
            return false;
        }

        if (State.Lost is { IsEnding: true, IsReported: false } unnoticed
            && command.Kind == CommandKind.Compound)
        {
            // A ROLLBACK that chains keeps the kind of its transaction.
            await new StateRestorer(link, State).BeginTransactionAsync(unnoticed.Beginning);
        }

        if (NeedsConfirmedSettings(command))
        {
            _ = await StateReader.ConfirmAsync(link, State);
        }

        if (State.Last.NeedsRestoring)
        {
            _ = await State.Last.AddRestoring(link).RunAsync();
        }

        if (command.Code == CommandCode.ResetConnection && !State.IsUntracked)
        {
            await ResetAsync(link);
            return false;
        }

        if (NeedsNewMark(command))
        {
            attachment.MarkIsCurrent = await proxy.Agents.ReadMarkAsync(link);
        }

        if (command.Has(SqlTraits.TakesLock))
        {
            // Other proxies learn of the lock before the client does.
            attachment.Locks.Claim(mayHold: true, link.Term);
        }

        return true;
    }

    /// <summary>Answers a command that must not be sent again. Its transaction is lost, so that no other part of it commits.</summary>
    public async Task RefuseAsync(BackendConnection link, ClientCommand command, SqlError refusal)
    {
        // The cause may be a read that the proxy was repeating.
        attachment.OwesReads = false;
        State.Last.ForgetRead();
        if (State.Lost is null && State.Encloses(command))
        {
            await ReadRepeater.GiveUpTransactionAsync(link, State);
        }

        if (State.Lost is { } lost)
        {
            _ = RefuseRest(lost, command);
            lost.Refused(Clock.Now);
        }

        if (command.Code == CommandCode.LongData)
        {
            // It has no answer, and the statement must not run without its data.
            throw new SessionClosedException(CloseReasons.Cursor);
        }

        client.Output.Whole(refusal.Payload);
        State.Last.AnsweredByProxy(failed: true);
    }

    /// <summary>A statement keeps the settings that it is prepared with, and its preparation clears the warnings anyway.</summary>
    private bool NeedsConfirmedSettings(ClientCommand command) =>
        command.Code == CommandCode.Prepare
        && State is { Context.IsUnconfirmed: true, Last.HasRowCount: false, CanBeRead: true };

    private bool NeedsNewMark(ClientCommand command)
    {
        var usuallyCommits = command.Kind != CommandKind.Read
            && LostCommand.MayCommit(command.Kind, State.Encloses(command));
        return !attachment.MarkIsCurrent && usuallyCommits && State.Obstacle is null;
    }

    private async Task ResetAsync(BackendConnection link)
    {
        link.Add(CommandCode.ResetConnection);
        link.Add($"SET {SessionState.TrackersOn}");
        var reset = await link.RunAsync();
        var after = State.AfterReset(OkPacket.Read(reset.Ok).Status & ServerStatus.OfSession);
        await proxy.Defaults.InheritAsync(link, after, attachment.Login.Request);
        State.Dispose();
        attachment.State = after;
        after.Hidden.Reset();
        attachment.WriteOk();
    }

    private async Task ContinueTransactionAsync(BackendConnection link, ClientCommand command)
    {
        attachment.OwesReads = false;
        if (command.IsCommitOrRollback || command.Code == CommandCode.ResetConnection)
        {
            return; // it has only read, so its end changes nothing
        }

        await ReadRepeater.RepeatTransactionAsync(link, State);
    }

    /// <summary>The schema may exist again. Without it the server refuses its tables, but would say NULL for its name.</summary>
    private async Task<SqlError?> SelectSchemaAsync(BackendConnection link, ClientCommand command)
    {
        var context = State.Context;
        if (command.Has(SqlTraits.ReadsDiagnostics) && !command.Has(SqlTraits.ReadsSchemaName))
        {
            return null;
        }

        try
        {
            State.Last.Replace(keepsFoundRows: true);
            _ = await SessionContext.AddSchema(link, context.Schema, context.Settings).RunAsync();
            context.LacksSchema = false;
            return null;
        }
        catch (RefusedException e)
        {
            return command.Has(SqlTraits.ReadsSchemaName) ? e.Error : null;
        }
    }

    private SqlError? RefuseRest(LostTransaction lost, ClientCommand command)
    {
        if (command.RunsSql && !lost.IsReported)
        {
            proxy.Counters.Interrupted("rolled-back");
        }

        var autocommit = State.Status.HasFlag(ServerStatus.Autocommit);
        var isAdmitted = lost.Admit(command, autocommit, Clock.Now);
        if (isAdmitted)
        {
            return null;
        }

        if (command.Kind == CommandKind.Commit)
        {
            State.Lost = null;
        }

        return SqlError.RolledBack;
    }
}
