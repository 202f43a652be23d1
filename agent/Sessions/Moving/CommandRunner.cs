using System.Runtime.CompilerServices;
using MySqlHa.Model;

namespace MySqlHa.Sessions;

/// <summary>
/// Runs a client's commands on the leader, at most once each, and answers truthfully for a server that is lost meanwhile.
/// </summary>
internal sealed class CommandRunner(SessionProxy proxy, Wire client, Attachment attachment)
{
    private uint _lastStatement;

    private SessionState State => attachment.State;

    private Capabilities Capabilities => attachment.Login.Request.Capabilities;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask RunAsync(ClientCommand command)
    {
        var sequence = client.Output.Sequence;
        for (var deadline = Clock.Now + proxy.Options.Wait; ;)
        {
            var link = await attachment.ReadyAsync(command, deadline);
            var (mark, enclosed, answer, delivered) = (0L, State.Encloses(command), (Answer?)null, false);
            try
            {
                if (!await PrepareAsync(link, command))
                {
                    break;
                }

                var (wasInTransaction, recorded) = (State.InTransaction, State.Records(command));
                (mark, link.Wire.Output.Sequence) = (link.Server.Newest, 0);
                answer = new Answer(command.Code, State, Capabilities, client.Output) { StatementId = _lastStatement + 1 };
                State.BeginCommand();
                await link.Wire.SendAsync(command.Statement?.ForServer(command, isRepeated: false) ?? command.Payload);
                await AnswerRelay.RunAsync(link.Wire, answer, client, recorded ? State.Reads : null);
                if (answer.Error is null || await ErrorStandsAsync(link, command, answer))
                {
                    Finish(link, command, answer, wasInTransaction, recorded);
                    delivered = true;
                    await (State.TrackersChanged && !State.IsUntracked ? RestoreTrackersAsync(link, command.Facts) : Task.CompletedTask);
                    break;
                }

                Discard(sequence);
            }
            catch (WireEndedException e) when (e.Wire != client)
            {
                if (delivered)
                {
                    break;
                }

                // A statement may have run for longer than a command waits for a leader.
                deadline = Clock.Now + proxy.Options.Wait;
                Discard(sequence);
                await attachment.LoseAsync(answer is { HasEffect: false } ? answer.Error : null);
                if (answer is not null && await JudgeAsync(link, command, answer, mark, enclosed, deadline))
                {
                    break;
                }
            }
        }

        attachment.CommandEnded(command);
    }

    public void WriteOk() => new OkPacket { Status = State.ShownStatus }.Write(client.Output, Capabilities);

    private void Discard(byte sequence)
    {
        client.Output.Clear();
        client.Output.Sequence = sequence;
    }

    /// <summary>Does what a command needs on this connection beforehand. False: that has settled the command.</summary>
    private async ValueTask<bool> PrepareAsync(ServerLink link, ClientCommand command)
    {
        if (command.OnlyOn is { } meant && meant != link)
        {
            client.Output.Whole(SqlError.Of(1094, "HY000", "Unknown thread id, because the leader has changed; try again").Payload);
            return false;
        }

        var error = State.Lost is { } lost ? RefuseRest(lost, command) : null;
        if (error is null && command.Facts.Has(SqlTraits.ReadsDiagnostics | SqlTraits.ReadsInsertId))
        {
            error = await KnowsAskedValuesAsync(link, command.Facts) ? null : SqlError.ValueLost;
        }

        if (error is null && command.Statement is { } statement && !statement.IsOn(link))
        {
            error = await statement.PrepareAsync(link, State);
        }

        if (command.Code == CommandCode.LongData)
        {
            // It has no answer. The statement's execution meets the same error.
            State.SetMidway(command.Statement!, error is null);
            link.Wire.Output.Sequence = 0;
            await (error is null ? link.Wire.SendAsync(command.Statement!.ForServer(command, isRepeated: false)) : default);
            return false;
        }

        if (error is not null)
        {
            client.Output.Whole(error.Payload);
            return false;
        }

        if (command.Code == CommandCode.ResetConnection && !State.IsUntracked)
        {
            var reset = await link.Add(CommandCode.ResetConnection).Add($"SET {SessionState.TrackersOn}").RunAsync();
            attachment.Reset(OkPacket.Read(reset.Ok).Status & ServerStatus.OfSession);
            WriteOk();
            return false;
        }

        if (!attachment.MarkIsCurrent && LostCommand.MayCommit(command.Kind, State.Encloses(command))
            && !command.Facts.Has(SqlTraits.ReadsDiagnostics) && State.Obstacle is null)
        {
            attachment.MarkIsCurrent = await attachment.Login.IdentifyAsync(link, link.Epoch);
            State.Last.Lose();
        }

        return true;
    }

    private SqlError? RefuseRest(LostTransaction lost, ClientCommand command)
    {
        if (command.RunsSql && !lost.IsReported)
        {
            proxy.Counters.Interrupted("rolled-back");
        }

        if (lost.Admit(command, State.Status.HasFlag(ServerStatus.Autocommit), Clock.Now))
        {
            return null;
        }

        if (command.Kind == CommandKind.Commit)
        {
            State.Lost = null;
        }

        return SqlError.RolledBack;
    }

    private async Task<bool> KnowsAskedValuesAsync(ServerLink link, SqlFacts facts)
    {
        if (facts.Has(SqlTraits.ReadsInsertId) && State.Values.InsertIdIsLost)
        {
            State.Last.Lose();
            if (State.Values.InsertIdIsLost = (await link.Add(ServerLink.Select("LAST_INSERT_ID()")).RunAsync()).Text(0) == "0")
            {
                return false;
            }
        }

        return State.Last.LostOf(facts) == SqlTraits.None
            || (State.Last.CountingRead is { } read && await attachment.RepeatAsync(link, read, null));
    }

    /// <summary>False: the error only says that this server no longer leads, and nothing was done.</summary>
    private async Task<bool> ErrorStandsAsync(ServerLink link, ClientCommand command, Answer answer)
    {
        if (answer is { Error.SaysReadOnly: true, HasEffect: false } && attachment.Obstacle is null
            && command.Kind != CommandKind.Compound && !(command.Kind == CommandKind.ImplicitCommit && State.InTransaction)
            && await attachment.LeaveReadOnlyAsync(link))
        {
            return false;
        }

        try
        {
            // An error has no status and no tracker data.
            State.Track(OkPacket.Read((await link.Add(CommandCode.Ping).RunAsync()).Ok));
        }
        catch (RefusedException)
        {
            State.Pin(new Pin(CloseReasons.UnknownState));
        }

        return true;
    }

    private void Finish(ServerLink link, ClientCommand command, Answer answer, bool wasInTransaction, bool recorded)
    {
        var failed = answer.Error is not null;
        link.Server.Committed(State.Committed);
        attachment.MarkIsCurrent &= !LostCommand.Rules.OutdatesMark(command.Kind, wasInTransaction, failed)
            && !(command.Kind == CommandKind.ImplicitCommit && wasInTransaction);
        if (answer.Prepared is var (serverId, parameters))
        {
            var facts = SqlFacts.Of(command.Payload.Span[1..], State.Dialect, State.Settings.Schema);
            (State.Statements[++_lastStatement] = new(command.Payload.ToArray(), facts, State.Settings, parameters))
                .Prepared(link, serverId);
        }
        else if (command.Statement is { } statement)
        {
            State.SetMidway(statement, answer.LeavesCursor);
        }
        else if (command.Code == CommandCode.SetOption && !failed)
        {
            var several = command.Payload.Span[1] == 0 ? Capabilities.MultiStatements : 0;
            attachment.Login.Request =
                attachment.Login.Request with { Capabilities = (Capabilities & ~Capabilities.MultiStatements) | several };
        }

        State.EndCommand(command, wasInTransaction, recorded, failed);
    }

    /// <summary>The client's choice of trackers may have hidden the other assignments of its statement, so these are read.</summary>
    private async Task RestoreTrackersAsync(ServerLink link, SqlFacts facts)
    {
        var names = facts.SystemVariables.Union(SessionSettings.CharacterSets).Select(SessionSettings.Literal);
        var values = await link.Add($"SET {SessionState.TrackersOn}").Add(
            "SELECT CAST(VARIABLE_NAME AS BINARY), CAST(VARIABLE_VALUE AS BINARY) FROM performance_schema.session_variables"
            + $" WHERE VARIABLE_NAME IN ({string.Join(", ", names)}) ORDER BY 1 LIMIT 1000")
            .RunAsync();
        for (var row = 0; row < values.Rows.Count; row++)
        {
            State.Set(values.Text(0, row), values.Text(1, row));
        }

        if (facts.Kind == CommandKind.Compound)
        {
            State.Pin(new Pin(CloseReasons.UnknownState));
        }

        State.Last.Lose();
        (State.TrackersChanged, attachment.MarkIsCurrent) = (false, false);
    }

    /// <summary>R19, for a command that was sent to a lost server. False: it has not happened, and is taken up again.</summary>
    private async Task<bool> JudgeAsync(ServerLink lost, ClientCommand command, Answer answer, long mark, bool enclosed, Instant deadline)
    {
        if (answer.HasEffect || command.Facts.Has(SqlTraits.Kills))
        {
            throw new SessionClosedException(CloseReasons.AnswerCut);
        }

        // These could have hidden their commits from the log's reader.
        var outcome = command.Facts.SystemVariables.Overlaps(["gtid_next", "pseudo_thread_id"]) ? CommitOutcome.Unknown
            : LostCommand.MayCommit(command.Kind, enclosed) ? await proxy.Cluster.OutcomeAsync(lost, mark, deadline)
            : CommitOutcome.NotCommitted;
        switch (LostCommand.Rules.Judge(command.Kind, enclosed, attachment.MarkIsCurrent, outcome))
        {
            case LostVerdict.Undone:
                proxy.Counters.Interrupted("sent-again", State.Lost is { IsEnding: false } ? 0 : 1);
                return false;
            case LostVerdict.Confirm:
                State.Lost = null;
                State.EndTransaction();
                proxy.Counters.Interrupted("confirmed");
                WriteOk();
                return true;
            case LostVerdict.CommittedWithoutAnswer:
                proxy.Counters.Interrupted("committed-without-answer");
                if (!State.Values.Names.IsEmpty || !command.Facts.UserVariables.IsEmpty
                    || command.Facts.Has(SqlTraits.TakesLock | SqlTraits.Sets))
                {
                    throw new SessionClosedException(CloseReasons.UnknownState, SqlError.WasCommitted);
                }

                State.EndTransaction();
                State.Values.InsertIdChanged();
                State.ServerLost();
                client.Output.Whole(SqlError.WasCommitted.Payload);
                return true;
            default:
                throw new SessionClosedException(
                    outcome == CommitOutcome.Committed ? CloseReasons.PartlyDone : CloseReasons.OutcomeUnknown);
        }
    }
}
