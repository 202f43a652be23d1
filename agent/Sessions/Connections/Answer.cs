using System.Buffers.Binary;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>Follows the packets of one answer, and writes them in the form that the client expects. The caller copies rows.</summary>
internal sealed class Answer(CommandCode command, SessionState state, Capabilities client, PacketWriter output)
{
    private Part _part = command is CommandCode.Fetch or CommandCode.FieldList ? Part.Rows : Part.First;
    private ulong _definitions;
    private ulong _laterDefinitions;
    private int _columnsEof;

    private enum Part
    {
        First,
        Definitions,
        BeforeRows,
        Rows,
        Done,
    }

    public PacketWriter Output => output;

    /// <summary>The id that the client gets for a prepared statement.</summary>
    public uint StatementId { get; init; }

    /// <summary>False: the proxy has repeated an earlier command.</summary>
    public bool IsForClient { get; init; }

    public (uint ServerId, int Parameters)? Prepared { get; private set; }

    public bool IsDone => _part == Part.Done;

    /// <summary>The output should be sent. It is kept longer while its EOF after the columns may still have to change.</summary>
    public bool IsFull => output.Count >= (_columnsEof > 0 && command == CommandCode.Execute ? 16 : 1) * Wire.Piece;

    public bool IsBetweenResults => _part == Part.First && HasEffect;

    /// <summary>The last packet asks the client for a file.</summary>
    public bool WantsFile { get; private set; }

    /// <summary>The client has received a part, or a statement has ended. The command cannot be sent again.</summary>
    public bool HasEffect { get; private set; }

    public bool HasSeveralResults { get; private set; }

    public bool LeavesCursor { get; private set; }

    public SqlError? Error { get; private set; }

    /// <summary>The output so far has gone to the client.</summary>
    public void Delivered() => (HasEffect, _columnsEof) = (true, 0);

    /// <summary>Whether the packet with this beginning is a row. All others go to <see cref="Take"/>.</summary>
    public bool BeginsRow(byte first, int length)
    {
        if (_part is not (Part.BeforeRows or Part.Rows) || first == Packet.Error || (first == Packet.End && length < Packet.Longest))
        {
            return false;
        }

        EndColumns();
        return true;
    }

    public void Take(ReadOnlySpan<byte> payload)
    {
        var reader = new PacketReader(payload);
        var first = reader.Byte();
        WantsFile = false;
        if (first == Packet.Error)
        {
            EndColumns();
            output.Whole(payload);
            (Error, _part) = (new SqlError(payload.ToArray()), Part.Done);
        }
        else if (_part == Part.Definitions)
        {
            output.Whole(payload);
            CountDefinition();
        }
        else if (command == CommandCode.Prepare)
        {
            var id = (uint)reader.Fixed(4);
            output.Begin().Byte(first).Fixed(StatementId, 4).Bytes(reader.Rest).End();
            var (columns, parameters) = (reader.Fixed(2), reader.Fixed(2));
            Prepared = (id, (int)parameters);
            state.Last.Prepared(warns: reader.Fixed(3) >> 8 > 0, IsForClient);
            (_definitions, _laterDefinitions) = parameters > 0 ? (parameters, columns) : (columns, 0);
            _part = _definitions > 0 ? Part.Definitions : Part.Done;
        }
        else if (command == CommandCode.Statistics)
        {
            output.Whole(payload);
            _part = Part.Done;
        }
        else if (first is Packet.Ok or Packet.End)
        {
            EndResult(OkPacket.Read(payload));
        }
        else
        {
            output.Whole(payload);
            WantsFile = first == Packet.LocalFile;
            (_definitions, _part) = WantsFile ? (0, _part) : (new PacketReader(payload).Number(), Part.Definitions);
        }
    }

    private void CountDefinition()
    {
        if (--_definitions > 0)
        {
            return;
        }

        _part = Part.BeforeRows;
        if (command == CommandCode.Prepare)
        {
            EndColumns();
            (_definitions, _laterDefinitions) = (_laterDefinitions, 0);
            _part = _definitions > 0 ? Part.Definitions : Part.Done;
        }
    }

    private void EndColumns()
    {
        if (_part == Part.BeforeRows && !client.HasFlag(Capabilities.DeprecateEof))
        {
            OkPacket.WriteEof(output, 0, state.ShownStatus);
            _columnsEof = output.Count;
        }

        _part = Part.Rows;
    }

    private void EndResult(OkPacket ok)
    {
        state.Track(ok);
        if (IsForClient)
        {
            state.Last.Answered(ok.EndsRows ? -1 : (long)ok.AffectedRows, ok.Warnings > 0, ok.EndsRows);
        }

        ok.Status |= state.ShownStatus;
        LeavesCursor = ok.Status.HasFlag(ServerStatus.CursorExists);
        if (!LeavesCursor)
        {
            EndColumns(); // with a cursor, the one EOF after the columns is the end
        }

        _part = ok.Status.HasFlag(ServerStatus.MoreResults) ? Part.First : Part.Done;
        HasSeveralResults |= _part == Part.First;
        if (_columnsEof > 0)
        {
            // Old clients learn only from the EOF after the columns that a result has OUT parameters.
            BinaryPrimitives.WriteUInt16LittleEndian(
                output.Written.Span[(_columnsEof - 2)..], (ushort)(ok.Status & ~ServerStatus.StateChanged));
            ok.Status &= ~(ok.Status.HasFlag(ServerStatus.OutParameters) ? ServerStatus.OutParameters | ServerStatus.MoreResults : 0);
        }

        ok.Write(output, client, state.ClientTracks);
        (HasEffect, _columnsEof) = (true, 0);
    }
}
