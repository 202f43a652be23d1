using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>A client's prepared statement. It is prepared again at its first use on another server.</summary>
/// <param name="prepare">The payload of its COM_STMT_PREPARE.</param>
/// <param name="settings">The session's settings at that time; empty: unknown.</param>
internal sealed class PreparedStatement(
    byte[] prepare,
    SqlFacts facts,
    StrongBox<SessionSettings?> settings,
    string schema,
    int parameters)
{
    private byte[] _types = [];
    private BackendConnection? _link;
    private uint _serverId;
    private bool _serverKnowsTypes;

    public SqlFacts Facts => facts;

    public ReadOnlySpan<byte> Sql => prepare.AsSpan(1);

    /// <summary>The client has closed it. Only a repeated read can still use it.</summary>
    public bool IsClosed { get; set; }

    /// <summary>In COM_STMT_EXECUTE, the byte that says whether types follow: after code, id, flags, count and NULL bits.</summary>
    private int TypesFlag => 1 + 4 + 1 + 4 + ((parameters + 7) / 8);

    public bool IsOn(BackendConnection link) => _link == link;

    public void Adapt(Func<SessionSettings, SessionSettings> change)
    {
        if (settings.Value is { } known)
        {
            settings.Value = change(known);
        }
    }

    public void Prepared(BackendConnection link, uint serverId)
    {
        _link = link;
        _serverId = serverId;
        _serverKnowsTypes = false;
    }

    /// <summary>Returns the server's error, or null.</summary>
    public async Task<SqlError?> PrepareAsync(BackendConnection link, SessionState state)
    {
        var context = state.Context;
        var changesSchema = schema.Length > 0 && schema != context.Schema;
        // No command leaves a schema.
        var cannotReturn = changesSchema && (context.Schema.Length == 0 || context.LacksSchema);
        if (settings.Value is null || cannotReturn)
        {
            throw new SessionClosedException(CloseReasons.UnknownState);
        }

        if (context.IsUnconfirmed)
        {
            var isConfirmed = await StateReader.ConfirmAsync(link, state);
            if (!isConfirmed)
            {
                throw new SessionClosedException(CloseReasons.UnknownState);
            }
        }

        var earlier = settings.Value.With(SystemVariables.SchemaCollation, "");
        var differs = changesSchema
            || earlier.AssignmentsFrom(context.Settings, SystemVariables.OfParsing).Count > 0;
        if (differs)
        {
            state.Last.Replace(keepsFoundRows: true);
            await ChangeAsync(link, changesSchema ? schema : null, context.Settings, earlier);
        }

        var discarded = new PacketWriter();
        var answer = new Answer(CommandCode.Prepare, state, Capabilities.Offered, discarded);
        link.Wire.Output.Sequence = 0;
        await link.Wire.SendAsync(prepare);
        await AnswerRelay.RunAsync(link.Wire, answer, client: null, reads: null);
        if (answer.Prepared is var (id, _))
        {
            Prepared(link, id);
        }

        if (differs)
        {
            var presentSchema = changesSchema ? context.Schema : null;
            await ChangeAsync(link, presentSchema, earlier, context.Settings);
        }

        return answer.Error;
    }

    /// <summary>Adds COM_STMT_CLOSE, which has no answer, to the connection's output.</summary>
    public void CloseOn(BackendConnection link)
    {
        link.Wire.Output.Sequence = 0;
        link.Wire.Output.Begin().Byte((byte)CommandCode.CloseStatement).Fixed(_serverId, 4).End();
        _link = null;
    }

    /// <summary>Clients send the parameters' types once, also with a command that never reaches a server.</summary>
    public void NoteTypes(ReadOnlySpan<byte> execute)
    {
        var length = 2 * parameters; // a type and its flags
        var hasTypes = length > 0 && execute.Length > TypesFlag + length && execute[TypesFlag] != 0;
        if (!hasTypes)
        {
            return;
        }

        var types = execute.Slice(TypesFlag + 1, length);
        if (!types.SequenceEqual(_types))
        {
            _types = types.ToArray();
            _serverKnowsTypes = false;
        }
    }

    /// <summary>Null: the command has its types, or needs none.</summary>
    public byte[]? WithTypes(ReadOnlySpan<byte> execute)
    {
        var lacksTypes = _types.Length > 0 && execute.Length > TypesFlag && execute[TypesFlag] == 0;
        if (!lacksTypes)
        {
            return null;
        }

        return [.. execute[..TypesFlag], 1, .. _types, .. execute[(TypesFlag + 1)..]];
    }

    /// <param name="isRepeated">The command is an earlier one, whose types may not be the newest.</param>
    public Memory<byte> ForServer(ClientCommand command, bool isRepeated)
    {
        var payload = command.Payload;
        if (command.Code == CommandCode.Execute)
        {
            if (!_serverKnowsTypes && WithTypes(payload.Span) is { } typed)
            {
                payload = typed;
            }

            _serverKnowsTypes = !isRepeated;
        }

        BinaryPrimitives.WriteUInt32LittleEndian(payload.Span[1..], _serverId);
        return payload;
    }

    private static async Task ChangeAsync(
        BackendConnection link, string? schema, SessionSettings from, SessionSettings to)
    {
        if (schema is not null)
        {
            _ = SessionContext.AddSchema(link, schema, from);
        }

        _ = await link.AddSet(to.AssignmentsFrom(from, SystemVariables.OfParsing)).RunAllAsync();
    }
}
