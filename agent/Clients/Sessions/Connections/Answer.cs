using System.Buffers.Binary;
using MySqlHa.Packets;

namespace MySqlHa.Sessions;

/// <summary>Follows the packets of one answer, and writes them in the form that the client expects. The caller copies rows.</summary>
internal sealed class Answer(
    CommandCode command, SessionState state, Capabilities client, PacketWriter output)
{
    /// <summary>Room for the row of OUT parameters, whose end changes the EOF before it. More would cost memory in each session.</summary>
    private const int PiecesBeforeEofIsSent = 16;

    private Part _part =
        command is CommandCode.Fetch or CommandCode.FieldList ? Part.Rows : Part.First;
    private ulong _definitions;
    private ulong _laterDefinitions;
    private int _columnsEof;

    private enum Part
    {
        /// <summary>A result begins: an OK, an error, a request for a file, or the number of columns. One may follow another.</summary>
        First,

        /// <summary>Those of columns or parameters. They are counted, because the server sends the proxy no EOF after them.</summary>
        Definitions,

        /// <summary>An older client is owed that EOF. It waits for the next packet, which tells whether a cursor was opened.</summary>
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
    public bool IsFull => output.Count >= (ColumnsEofMayChange ? PiecesBeforeEofIsSent : 1) * Wire.Piece;

    public bool IsBetweenResults => _part == Part.First && HasEffect;

    /// <summary>The last packet asks the client for a file.</summary>
    public bool WantsFile { get; private set; }

    /// <summary>The client has received a part, or a statement has ended. The command cannot be sent again.</summary>
    public bool HasEffect { get; private set; }

    public bool HasSeveralResults { get; private set; }

    public bool LeavesCursor { get; private set; }

    public SqlError? Error { get; private set; }

    private bool ColumnsEofMayChange => _columnsEof > 0 && command == CommandCode.Execute;

    /// <summary>The output so far has gone to the client.</summary>
    public void Delivered()
    {
        HasEffect = true;
        _columnsEof = 0;
    }

    /// <summary>Whether the packet with this beginning is a row. All others go to <see cref="Take"/>.</summary>
    public bool BeginsRow(byte first, int length)
    {
        var expectsRows = _part is Part.BeforeRows or Part.Rows;
        var endsRows = first == Packet.Error || (first == Packet.End && length < Packet.Longest);
        if (!expectsRows || endsRows)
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
            Error = new SqlError(payload.ToArray());
            _part = Part.Done;
        }
        else if (_part == Part.Definitions)
        {
            output.Whole(payload);
            CountDefinition();
        }
        else if (command == CommandCode.Prepare)
        {
            TakePrepared(first, ref reader);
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
            _definitions = 0;
            if (!WantsFile)
            {
                _definitions = new PacketReader(payload).Number();
                _part = Part.Definitions;
            }
        }
    }

    private void TakePrepared(byte first, ref PacketReader reader)
    {
        // COM_STMT_PREPARE_OK: the statement's id, the numbers of columns and parameters, a filler byte, the warnings.
        var id = (uint)reader.Fixed(4);
        output.Begin().Byte(first).Fixed(StatementId, 4).Bytes(reader.Rest).End();
        var columns = reader.Fixed(2);
        var parameters = reader.Fixed(2);
        Prepared = (id, (int)parameters);
        var warnings = reader.Fixed(3) >> 8;
        state.Last.Prepared(warns: warnings > 0, IsForClient);
        if (parameters > 0)
        {
            ExpectDefinitions(parameters, later: columns);
        }
        else
        {
            ExpectDefinitions(columns, later: 0);
        }
    }

    private void ExpectDefinitions(ulong count, ulong later)
    {
        _definitions = count;
        _laterDefinitions = later;
        _part = count > 0 ? Part.Definitions : Part.Done;
    }

    private void CountDefinition()
    {
        _definitions--;
        if (_definitions > 0)
        {
            return;
        }

        _part = Part.BeforeRows;
        if (command == CommandCode.Prepare)
        {
            EndColumns();
            ExpectDefinitions(_laterDefinitions, later: 0);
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
            var rowCount = ok.EndsRows ? -1 : (long)ok.AffectedRows;
            state.Last.Answered(rowCount, warns: ok.Warnings > 0, ok.EndsRows);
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
            var statusInEof = output.Written.Span[(_columnsEof - 2)..];
            var status = ok.Status & ~ServerStatus.StateChanged;
            BinaryPrimitives.WriteUInt16LittleEndian(statusInEof, (ushort)status);
            if (ok.Status.HasFlag(ServerStatus.OutParameters))
            {
                ok.Status &= ~(ServerStatus.OutParameters | ServerStatus.MoreResults);
            }
        }

        ok.Write(output, client, state.ClientTracks);
        HasEffect = true;
        _columnsEof = 0;
    }
}
