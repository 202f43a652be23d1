using MySqlHa.Model;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>Refuses a command that may read a value which a change of leader has lost. The server would give a wrong one.</summary>
internal sealed class LostValues(AgentQuestions agents, Attachment attachment)
{
    private InsertTarget? _lastInsert;
    private bool _refusedIndirectRead;

    private SessionState State => attachment.State;

    public bool AreAny => State.Values.InsertIdIsLost || State.Last.Lost != SqlTraits.None;

    public void Succeeded(ClientCommand command) =>
        _lastInsert = State.Values.InsertIdIsLost ? command.Facts.Effects.LastInsert ?? _lastInsert : null;

    /// <summary>Null: the command may run. Throws <see cref="SessionClosedException"/>.</summary>
    public async Task<SqlError?> RefuseAsync(ServerLink link, ClientCommand command)
    {
        // Stored code may be newer than its index.
        var mayStoreLostValue = command.Kind is CommandKind.Write or CommandKind.Compound
            && (State.Values.InsertIdIsLost || command.Has(SqlTraits.CallsRoutine));
        var isIndexOld = Clock.Now - agents.CodeAt > 2 * SessionProxy.Heartbeat && agents.Code != CodeIndex.Unknown;
        if (isIndexOld || (mayStoreLostValue && !State.Hidden.HasUsedAll(command.Facts.Effects)))
        {
            _ = await agents.UpdateCodeAsync();
            command.Reached = agents.Code.ReachedBy(command.Facts.Effects);
        }

        if (await HasInsertIdAsync(link, command) && await HasDiagnosticsAsync(link, command))
        {
            return null;
        }

        // Such a command may be all that the client ever sends, and a pool would keep the session.
        var isIndirect = command.Reached != ReachedCode.None || command.Kind == CommandKind.Compound;
        if (isIndirect && _refusedIndirectRead)
        {
            throw new SessionClosedException(CloseReasons.LostValue, SqlError.ValueLost);
        }

        _refusedIndirectRead |= isIndirect;
        return SqlError.ValueLost;
    }

    private async Task<bool> HasInsertIdAsync(ServerLink link, ClientCommand command)
    {
        var values = State.Values;
        List<InsertTarget> sources = [.. command.Facts.Effects.IdSources, .. command.Reached.IdSources];
        var reads = command.Has(SqlTraits.ReadsInsertId) || (command.Has(SqlTraits.CallsRoutine) && agents.Code == CodeIndex.Unknown);
        if (!values.InsertIdIsLost || (!reads && sources.Count == 0))
        {
            return true;
        }

        // A later statement may have set it. Asking the server would lose a row count.
        if (values.InsertIdChanged && (State.Last.CanBeRestored || !command.Has(SqlTraits.ReadsDiagnostics)))
        {
            _ = await StateReader.ConfirmAsync(link, State);
        }
        else if (values.InsertIdChanged && _lastInsert is { } insert && await GenerateIdsAsync([insert]))
        {
            values.InsertIdGenerated();
        }

        return !values.InsertIdIsLost || (!reads && await GenerateIdsAsync(sources));
    }

    /// <summary>The agent cannot see a temporary table that hides another of its name.</summary>
    private async Task<bool> GenerateIdsAsync(List<InsertTarget> inserts) =>
        attachment.Obstacle is null && await agents.GenerateIdsAsync(inserts);

    private async Task<bool> HasDiagnosticsAsync(ServerLink link, ClientCommand command)
    {
        var last = State.Last;
        if ((command.Traits & last.Lost) == SqlTraits.ReadsFoundRows && last.CountingRead is { } read
            && await ReadRepeater.RepeatAsync(link, State, read, null))
        {
            last.CountedAgain();
        }

        return !command.Has(last.Lost);
    }
}
