using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>Refuses a command that may read a value which a change of leader has lost. The server would give a wrong one.</summary>
internal sealed class LostValues(AgentQuestions agents, Attachment attachment)
{
    /// <summary>A busy proxy renews the index in each heartbeat, so this one has missed a renewal.</summary>
    private static readonly TimeSpan OldIndex = 2 * SessionProxy.Heartbeat;

    private InsertTarget? _lastInsert;
    private bool _refusedIndirectRead;

    private SessionState State => attachment.State;

    public bool AreAny => State.Values.InsertIdIsLost || State.Last.Lost != SqlTraits.None;

    public void Succeeded(ClientCommand command)
    {
        if (!State.Values.InsertIdIsLost)
        {
            _lastInsert = null;
        }
        else if (command.Facts.Effects.LastInsert is { } insert)
        {
            _lastInsert = insert;
        }
    }

    /// <summary>Null: the command may run. Throws <see cref="SessionClosedException"/>.</summary>
    public async Task<SqlError?> RefuseAsync(BackendConnection link, ClientCommand command)
    {
        if (NeedsPresentCode(command))
        {
            var isRenewed = await agents.RenewCodeAsync(link);
            if (!isRenewed)
            {
                return SqlError.ValueLost;
            }

            command.Reached = agents.Code.ReachedBy(command.Facts.Effects);
        }

        var hasInsertId = await HasInsertIdAsync(link, command);
        if (hasInsertId)
        {
            var hasDiagnostics = await HasDiagnosticsAsync(link, command);
            if (hasDiagnostics)
            {
                return null;
            }
        }

        // Such a command may be all that the client ever sends, and a pool would keep the session.
        var isIndirect = command.Reached != ReachedCode.None
            || command.Kind == CommandKind.Compound;
        if (isIndirect && _refusedIndirectRead)
        {
            throw new SessionClosedException(CloseReasons.LostValue, SqlError.ValueLost);
        }

        _refusedIndirectRead |= isIndirect;
        return SqlError.ValueLost;
    }

    /// <summary>Whether stored code of any age has to be known, because it may have been created a moment ago.</summary>
    private bool NeedsPresentCode(ClientCommand command)
    {
        if (command is { Facts: { Control: not TransactionControl.None, HasSeveralStatements: false } } or { IsCommitOrRollback: true })
        {
            return false;
        }

        // MySQL promises FOUND_ROWS() only to the next statement. A session that only writes would otherwise ask before each one, for ever.
        var lacksOnlyExpiredValue = !State.Values.InsertIdIsLost && State.Last.LacksOnlyOlderFoundRows
            && command.Kind == CommandKind.Write;
        return !lacksOnlyExpiredValue || Clock.Now - agents.CodeAt > OldIndex;
    }

    private async Task<bool> HasInsertIdAsync(BackendConnection link, ClientCommand command)
    {
        var values = State.Values;
        List<InsertTarget> sources =
            [.. command.Facts.Effects.IdSources, .. command.Reached.IdSources];
        var reads = command.Has(SqlTraits.ReadsInsertId)
            || (command.Has(SqlTraits.CallsRoutine) && agents.Code == CodeIndex.Unknown);
        if (!values.InsertIdIsLost || (!reads && sources.Count == 0))
        {
            return true;
        }

        // A later statement may have set it. Asking the server would lose a row count.
        if (values.InsertIdChanged)
        {
            var mayAskServer = State.Last.CanBeRestored || !command.Has(SqlTraits.ReadsDiagnostics);
            if (mayAskServer)
            {
                _ = await StateReader.ConfirmAsync(link, State);
            }
            else if (_lastInsert is { } insert && await AllGenerateIdsAsync([insert]))
            {
                values.InsertIdGenerated();
            }
        }

        if (!values.InsertIdIsLost)
        {
            return true;
        }

        return !reads && await AllGenerateIdsAsync(sources);
    }

    /// <summary>The agent cannot see a temporary table that hides another of its name.</summary>
    private async Task<bool> AllGenerateIdsAsync(List<InsertTarget> inserts) =>
        attachment.Obstacle is null && await agents.GenerateIdsAsync(inserts);

    private async Task<bool> HasDiagnosticsAsync(BackendConnection link, ClientCommand command)
    {
        var last = State.Last;
        var lacksOnlyFoundRows = (command.Traits & last.Lost) == SqlTraits.ReadsFoundRows;
        if (lacksOnlyFoundRows && last.CountingRead is { } read)
        {
            var isRepeated = await ReadRepeater.RepeatAsync(link, State, read, reads: null);
            if (isRepeated)
            {
                last.CountedAgain();
            }
        }

        return !command.Has(last.Lost);
    }
}
