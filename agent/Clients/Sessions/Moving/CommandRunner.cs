using System.Runtime.CompilerServices;
using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>
/// Runs a client's commands on the leader, at most once each, and answers truthfully for a server that is lost meanwhile. What follows a
/// loss depends on how far the command has got:
/// <list type="bullet">
/// <item>Not sent: it waits for the next leader.</item>
/// <item>Sent: <see cref="LostCommandJudge"/> finds out whether it was committed. If not, it is sent again unless <see cref="ResendGuard"/>
/// suspects it. If the outcome is unknown, or the client has a part of the answer, the session is closed.</item>
/// <item>Answered: the answer stands, and the loss is handled between commands.</item>
/// </list>
/// The mark is taken before each send, because the next leader searches only the transactions after it.
/// </summary>
internal sealed class CommandRunner(SessionProxy proxy, Wire client, Attachment attachment, ProxySession session)
{
    private readonly CommandPreparer _preparer = new(proxy, client, attachment);
    private readonly LostCommandJudge _judge = new(proxy, client, attachment);
    private uint _lastStatement;

    /// <summary>The present command, from the loss of its server until its outcome is known.</summary>
    private LostAttempt? _unjudged;

    /// <summary>Null: the present command has met no lost server.</summary>
    private ResendGuard? _guard;

    private SessionState State => attachment.State;

    private Capabilities Capabilities => attachment.Login.Request.Capabilities;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder))]
    public async ValueTask RunAsync(ClientCommand command)
    {
        var sequence = client.Output.Sequence;
        var deadline = Clock.Now + proxy.Options.Wait;
        if (State.Hidden.IsReviewDue)
        {
            State.Review(proxy.Agents); // later it would count against this command
        }

        while (true)
        {
            var index = proxy.Agents.Code;
            command.Reached = index.ReachedBy(command.Facts.Effects);
            var link = await attachment.Wait.ReadyAsync(command, deadline);
            var enclosed = State.Encloses(command);
            var mark = 0L;
            Answer? answer = null;
            var delivered = false;
            try
            {
                var refusal = _guard?.Decide();
                if (refusal is not null)
                {
                    await _preparer.RefuseAsync(link, command, refusal);
                    break;
                }

                var mustSend = await _preparer.PrepareAsync(link, command, index);
                if (!mustSend)
                {
                    break;
                }

                var wasInTransaction = State.InTransaction;
                var recorded = State.Records(command);
                mark = link.Server.Newest;
                attachment.Locks.BeginCommand(LockLoss.LetsFinish(command, enclosed));
                answer = Begin(link, command);
                link.Sent = new SentCommand(command, Clock.Now);
                await link.Wire.SendAsync(command.ForServer(isRepeated: false));
                var reads = recorded ? State.Reads : null;
                await AnswerRelay.RunAsync(link.Wire, answer, client, reads);
                var isFinal = answer.Error is null || await ErrorStandsAsync(link, command, answer);
                if (!isFinal)
                {
                    Discard(sequence);
                    continue;
                }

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
            catch (WireEndedException e) when (e.Wire != client)
            {
                if (delivered)
                {
                    break;
                }

                if (link.Sent is { } sent)
                {
                    _guard ??= new ResendGuard(proxy, attachment, session);
                    _guard.Interrupted(link, sent, answer?.Error);

                    // A statement may have run for longer than a command waits for a leader.
                    deadline = Clock.Now + proxy.Options.Wait;
                }

                Discard(sequence);
                _unjudged = answer is null ? null : new LostAttempt(link, command, answer, mark, enclosed, deadline);
                await attachment.LoseAsync(answer is { HasEffect: false } ? answer.Error : null);
                if (_unjudged is null)
                {
                    continue; // the command was not sent
                }

                var isAnswered = await _judge.JudgeAsync(_unjudged);
                _unjudged = null;
                if (isAnswered)
                {
                    break;
                }
            }
            finally
            {
                attachment.IsRunning = false;
                attachment.Locks.EndCommand();
                link.Sent = null;
            }
        }

        _guard = null;
        attachment.CommandEnded(command);
    }

    /// <summary>Settles a command during which the session has to be closed.</summary>
    /// <param name="sequence">The number of its answer's first packet.</param>
    public async Task EndAsync(ClientCommand command, byte sequence, SessionClosedException closing)
    {
        var serverLives = closing.Reason == CloseReasons.EndedByServer;
        if (closing.IsForLostLock)
        {
            // The job's other sessions do not wait for this outcome.
            attachment.LoseLocks();
            Discard(sequence);
            serverLives = _unjudged is { } lost && await attachment.Wait.StillServesAsync(lost.Link);
            await new LastAnswer(proxy, client, attachment, _judge).GiveAsync(command, _unjudged, serverLives);
        }

        if (!serverLives)
        {
            _ = _guard?.NameLaterAsync();
        }
    }

    private void Discard(byte sequence)
    {
        client.Output.Clear();
        client.Output.Sequence = sequence;
    }

    private Answer Begin(BackendConnection link, ClientCommand command)
    {
        link.Wire.Output.Sequence = 0;
        var answer = new Answer(command.Code, State, Capabilities, client.Output)
        {
            StatementId = _lastStatement + 1,
            IsForClient = true,
        };
        attachment.IsRunning = true;
        attachment.Drain.Changed();
        State.BeginCommand();
        return answer;
    }

    /// <summary>False: the error only says that this server no longer leads, and nothing was done.</summary>
    private async Task<bool> ErrorStandsAsync(BackendConnection link, ClientCommand command, Answer answer)
    {
        if (answer.Error!.SaysReadOnly && !proxy.Cluster.Gate.ReadOnly)
        {
            var mayBePartlyDone = MayBePartlyDone(command, answer);
            var canMove = attachment.Obstacle is null && !State.Hidden.MayHoldLock;
            if (!mayBePartlyDone && canMove)
            {
                var hasLeft = await attachment.LeaveReadOnlyAsync(link);
                if (hasLeft)
                {
                    return false;
                }
            }

            if (!proxy.Cluster.Gate.IsOpen || proxy.Cluster.Gate.Term != link.Term)
            {
                // The next leader tells what has become of it.
                throw new WireEndedException(link.Wire);
            }
        }

        try
        {
            // An error has no status and no tracker data.
            var result = await link.AddOption().RunAsync();
            State.Track(OkPacket.Read(result.Ok));
        }
        catch (RefusedException)
        {
            State.Pins.Add(new Pin(CloseReasons.UnknownState));
        }

        return true;
    }

    private bool MayBePartlyDone(ClientCommand command, Answer answer)
    {
        if (answer.HasEffect || command.Kind == CommandKind.Compound)
        {
            return true;
        }

        if (command.Has(SqlTraits.LeavesState) || !command.Facts.Effects.UserVariables.IsEmpty)
        {
            return true;
        }

        // The statement may have committed the open transaction before it failed.
        return command.Kind == CommandKind.ImplicitCommit && State.InTransaction;
    }

    private void Finish(
        BackendConnection link, ClientCommand command, Answer answer, bool wasInTransaction, bool recorded)
    {
        var failed = answer.Error is not null;
        UpdateMark(link, command, wasInTransaction, failed);
        if (answer.Prepared is var (serverId, parameters))
        {
            KeepPrepared(link, command, serverId, parameters);
        }
        else if (command.Statement is { } statement)
        {
            State.SetMidway(statement, answer.LeavesCursor);
        }
        else if (command.Code == CommandCode.SetOption && !failed)
        {
            KeepOption(link, allowsSeveralStatements: command.Payload.Span[1] == 0);
        }

        State.EndCommand(command, wasInTransaction, recorded, failed);
        if (link.Target.IsSource())
        {
            State.Last.ForgetRead(); // a server without GTIDs reports no commits
        }

        if (!failed)
        {
            _preparer.LostValues.Succeeded(command);
        }
    }

    private void UpdateMark(
        BackendConnection link, ClientCommand command, bool wasInTransaction, bool failed)
    {
        link.Server.Committed(State.Committed ?? 0);
        if (State.Committed is null)
        {
            attachment.MarkIsCurrent = false;
            return;
        }

        var coversReportedCommits = attachment.MarkIsCurrent || State.Committed > 0;
        attachment.MarkIsCurrent = coversReportedCommits
            && !LostCommand.Rules.OutdatesMark(command.Kind, wasInTransaction, failed);
    }

    private void KeepPrepared(BackendConnection link, ClientCommand command, uint serverId, int parameters)
    {
        var context = State.Context;
        var facts = SqlFacts.Of(command.Payload.Span[1..], State.Dialect, context.Schema);
        var payload = command.Payload.ToArray();
        var settings = context.Snapshot();
        var prepared = new PreparedStatement(payload, facts, settings, context.Schema, parameters);
        prepared.Prepared(link, serverId);
        _lastStatement++;
        State.Statements[_lastStatement] = prepared;
    }

    private void KeepOption(BackendConnection link, bool allowsSeveralStatements)
    {
        link.AllowsSeveralStatements = allowsSeveralStatements;
        var capabilities = allowsSeveralStatements
            ? Capabilities | Capabilities.MultiStatements
            : Capabilities & ~Capabilities.MultiStatements;
        attachment.Login.Request = attachment.Login.Request with { Capabilities = capabilities };
    }

    /// <summary>The client's choice of trackers may have hidden the other assignments of its statement, so these are read.</summary>
    private async Task RestoreTrackersAsync(BackendConnection link, SqlFacts facts)
    {
        var context = State.Context;
        var areAllRead = facts.SystemVariables.Except(SystemVariables.OfRoutines)
            .All(name => SystemVariables.IsTracker(name)
                || context.Settings.Values.ContainsKey(name));
        if (facts.Kind == CommandKind.Compound || !facts.Has(SqlTraits.SetsTrackers) || !areAllRead)
        {
            State.Pins.Add(new Pin(CloseReasons.UnknownState));
            if (!State.Last.CanBeRestored)
            {
                return; // the client may ask for its row count or warnings first
            }
        }

        var changesAll = !State.InTransaction
            || facts.SystemVariables.Contains("session_track_gtids");
        var trackers = changesAll ? SessionState.TrackersOn : SessionState.TrackersInTransaction;
        _ = await link.Add($"SET {trackers}").RunAsync();
        State.Last.Replace(keepsFoundRows: true);
        context.TrackersChanged = false;
        context.IsUnconfirmed = true;
        attachment.MarkIsCurrent = false;
    }
}
