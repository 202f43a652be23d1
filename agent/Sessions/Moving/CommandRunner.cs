using System.Runtime.CompilerServices;
using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>
/// Runs a client's commands on the leader, at most once each, and answers truthfully for a server that is lost meanwhile.
/// </summary>
internal sealed class CommandRunner(SessionProxy proxy, Wire client, Attachment attachment)
{
    private readonly LostValues _lostValues = new(proxy.Agents, attachment);
    private uint _lastStatement;

    private SessionState State => attachment.State;

    private Capabilities Capabilities => attachment.Login.Request.Capabilities;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask RunAsync(ClientCommand command)
    {
        var sequence = client.Output.Sequence;
        for (var deadline = Clock.Now + proxy.Options.Wait; ;)
        {
            var index = proxy.Agents.Code;
            command.Reached = index.ReachedBy(command.Facts.Effects);
            var link = await attachment.ReadyAsync(command, deadline);
            var (mark, enclosed, answer, delivered) = (0L, State.Encloses(command), (Answer?)null, false);
            try
            {
                if (!await PrepareAsync(link, command, index))
                {
                    break;
                }

                var (wasInTransaction, recorded) = (State.InTransaction, State.Records(command));
                (mark, link.Wire.Output.Sequence) = (link.Server.Newest, 0);
                answer = new Answer(command.Code, State, Capabilities, client.Output)
                {
                    StatementId = _lastStatement + 1, IsForClient = true,
                };
                attachment.IsRunning = true;
                attachment.Drain.Changed();
                State.BeginCommand();
                await link.Wire.SendAsync(command.Statement?.ForServer(command, isRepeated: false) ?? command.Payload);
                await AnswerRelay.RunAsync(link.Wire, answer, client, recorded ? State.Reads : null);
                if (answer.Error is null || await ErrorStandsAsync(link, command, answer))
                {
                    if (command.Facts.DefinesCode && !answer.HasSeveralResults)
                    {
                        command = command with { Facts = SqlFacts.None, Reached = ReachedCode.None };
                    }

                    Finish(link, command, answer, wasInTransaction, recorded);
                    delivered = true;
                    if (State.Context.TrackersChanged && !State.IsUntracked)
                    {
                        await RestoreTrackersAsync(link, command.Facts);
                    }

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
            finally
            {
                attachment.IsRunning = false;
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
    /// <param name="index">The stored code that was known before the command waited.</param>
    private async ValueTask<bool> PrepareAsync(ServerLink link, ClientCommand command, CodeIndex index)
    {
        if (command.OnlyOn is { } meant && meant != link)
        {
            client.Output.Whole(SqlError.Of(1094, "HY000", "Unknown thread id, because the leader has changed; try again").Payload);
            return false;
        }

        if (index != proxy.Agents.Code)
        {
            command.Reached = proxy.Agents.Code.ReachedBy(command.Facts.Effects);
        }

        var error = State.Context.LacksSchema ? await SelectSchemaAsync(link, command) : null;
        if (attachment.OwesReads)
        {
            await ContinueTransactionAsync(link, command);
        }

        error = State.Lost is { } lost ? RefuseRest(lost, command) : error;
        if (error is null && command.Statement is { } statement && !statement.IsOn(link))
        {
            error = await statement.PrepareAsync(link, State);
        }

        if (error is null && command.RunsSql && _lostValues.AreAny)
        {
            error = await _lostValues.RefuseAsync(link, command);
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
            State.Last.AnsweredByProxy(failed: true);
            return false;
        }

        if (State.Lost is { IsEnding: true, IsReported: false } unnoticed && command.Kind == CommandKind.Compound)
        {
            await new StateRestorer(link, State).BeginTransactionAsync(unnoticed.Beginning); // a ROLLBACK that chains keeps its kind
        }

        // A statement keeps the settings that it is prepared with, and its preparation clears the warnings anyway.
        if (command.Code == CommandCode.Prepare && State is { Context.IsUnconfirmed: true, Last.HasRowCount: false, CanBeRead: true })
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

        var usuallyCommits = command.Kind != CommandKind.Read && LostCommand.MayCommit(command.Kind, State.Encloses(command));
        if (!attachment.MarkIsCurrent && usuallyCommits && State.Obstacle is null)
        {
            attachment.MarkIsCurrent = await proxy.Agents.ReadMarkAsync(link);
        }

        if (command.Has(SqlTraits.TakesLock))
        {
            attachment.Locks.Claim(mayHold: true, link.Term); // other proxies learn of it before the client does
        }

        return true;
    }

    private async Task ResetAsync(ServerLink link)
    {
        var reset = await link.Add(CommandCode.ResetConnection).Add($"SET {SessionState.TrackersOn}").RunAsync();
        var after = State.AfterReset(OkPacket.Read(reset.Ok).Status & ServerStatus.OfSession);
        await proxy.Defaults.InheritAsync(link, after, attachment.Login.Request);
        State.Dispose();
        attachment.State = after;
        after.Hidden.Reset();
        WriteOk();
    }

    private async Task ContinueTransactionAsync(ServerLink link, ClientCommand command)
    {
        attachment.OwesReads = false;
        if (command is { Kind: CommandKind.Commit or CommandKind.Rollback } or { Code: CommandCode.ResetConnection })
        {
            return; // it has only read, so its end changes nothing
        }

        await ReadRepeater.RepeatTransactionAsync(link, State);
    }

    /// <summary>The schema may exist again. Without it the server refuses its tables, but would say NULL for its name.</summary>
    private async Task<SqlError?> SelectSchemaAsync(ServerLink link, ClientCommand command)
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

    /// <summary>False: the error only says that this server no longer leads, and nothing was done.</summary>
    private async Task<bool> ErrorStandsAsync(ServerLink link, ClientCommand command, Answer answer)
    {
        if (answer.Error!.SaysReadOnly)
        {
            var mayBePartlyDone = answer.HasEffect || command.Kind == CommandKind.Compound || command.Has(SqlTraits.LeavesState)
                || !command.Facts.Effects.UserVariables.IsEmpty || (command.Kind == CommandKind.ImplicitCommit && State.InTransaction);
            var canMove = attachment.Obstacle is null && !State.Hidden.MayHoldLock;
            if (!mayBePartlyDone && canMove && await attachment.LeaveReadOnlyAsync(link))
            {
                return false;
            }

            if (!proxy.Cluster.Gate.IsOpen || proxy.Cluster.Gate.Term != link.Term)
            {
                throw new WireEndedException(link.Wire); // the next leader tells what has become of it
            }
        }

        try
        {
            // An error has no status and no tracker data.
            State.Track(OkPacket.Read((await link.AddOption().RunAsync()).Ok));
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
        link.Server.Committed(State.Committed ?? 0);
        attachment.MarkIsCurrent = (attachment.MarkIsCurrent || State.Committed > 0) && State.Committed is not null
            && !LostCommand.Rules.OutdatesMark(command.Kind, wasInTransaction, failed);
        if (answer.Prepared is var (serverId, parameters))
        {
            var context = State.Context;
            var facts = SqlFacts.Of(command.Payload.Span[1..], State.Dialect, context.Schema);
            var prepared = new PreparedStatement(command.Payload.ToArray(), facts, context.Snapshot(), context.Schema, parameters);
            prepared.Prepared(link, serverId);
            State.Statements[++_lastStatement] = prepared;
        }
        else if (command.Statement is { } statement)
        {
            State.SetMidway(statement, answer.LeavesCursor);
        }
        else if (command.Code == CommandCode.SetOption && !failed)
        {
            link.AllowsSeveralStatements = command.Payload.Span[1] == 0;
            var several = link.AllowsSeveralStatements ? Capabilities.MultiStatements : 0;
            attachment.Login.Request =
                attachment.Login.Request with { Capabilities = (Capabilities & ~Capabilities.MultiStatements) | several };
        }

        State.EndCommand(command, wasInTransaction, recorded, failed);
        if (link.Target.IsSource())
        {
            State.Last.ForgetRead(); // a server without GTIDs reports no commits
        }

        if (!failed)
        {
            _lostValues.Succeeded(command);
        }
    }

    /// <summary>The client's choice of trackers may have hidden the other assignments of its statement, so these are read.</summary>
    private async Task RestoreTrackersAsync(ServerLink link, SqlFacts facts)
    {
        var context = State.Context;
        var areAllRead = facts.SystemVariables.Except(SystemVariables.OfRoutines)
            .All(name => SystemVariables.IsTracker(name) || context.Settings.Values.ContainsKey(name));
        if (facts.Kind == CommandKind.Compound || !facts.Has(SqlTraits.SetsTrackers) || !areAllRead)
        {
            State.Pin(new Pin(CloseReasons.UnknownState));
            if (!State.Last.CanBeRestored)
            {
                return; // the client may ask for its row count or warnings first
            }
        }

        var changesAll = !State.InTransaction || facts.SystemVariables.Contains("session_track_gtids");
        _ = await link.Add($"SET {(changesAll ? SessionState.TrackersOn : SessionState.TrackersInTransaction)}").RunAsync();
        State.Last.Replace(keepsFoundRows: true);
        context.TrackersChanged = false;
        context.IsUnconfirmed = true;
        attachment.MarkIsCurrent = false;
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
            : LostCommand.MayCommit(command.Kind, enclosed) ? await proxy.Agents.OutcomeAsync(lost, mark, deadline)
            : CommitOutcome.NotCommitted;
        switch (LostCommand.Rules.Judge(command.Kind, enclosed, attachment.MarkIsCurrent, outcome))
        {
            case LostVerdict.Undone:
                proxy.Counters.Interrupted("sent-again", State.Lost is { IsEnding: false } ? 0 : 1);
                return false;
            case LostVerdict.Confirm:
                State.Lost = null;
                State.EndTransaction();
                State.Last.AnsweredByProxy(failed: false);
                proxy.Counters.Interrupted("confirmed");
                WriteOk();
                return true;
            case LostVerdict.CommittedWithoutAnswer:
                proxy.Counters.Interrupted("committed-without-answer");
                _ = await proxy.Agents.UpdateCodeAsync();
                command.Reached = proxy.Agents.Code.ReachedBy(command.Facts.Effects);
                State.CommittedUnanswered(command);
                if (State.ReasonToClose(locksAreCopied: false) is not null)
                {
                    throw new SessionClosedException(CloseReasons.UnknownState, SqlError.WasCommitted);
                }

                client.Output.Whole(SqlError.WasCommitted.Payload);
                return true;
            default:
                throw new SessionClosedException(
                    outcome == CommitOutcome.Committed ? CloseReasons.PartlyDone : CloseReasons.OutcomeUnknown);
        }
    }
}
