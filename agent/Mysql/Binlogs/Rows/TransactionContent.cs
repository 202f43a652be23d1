using MySqlHa.Model;
using MySqlHa.SqlText;
using static MySqlHa.Binlogs.EventLayout;

namespace MySqlHa.Binlogs;

/// <summary>The change of one row. Each image is as the log has it; null: the row did not exist.</summary>
public readonly record struct RowChange(LoggedTable Table, ReadOnlyMemory<byte>? Before, ReadOnlyMemory<byte>? After);

public readonly record struct RowCounts(long Inserted, long Changed, long Deleted);

/// <summary>
/// What one transaction did. It is given the transaction's events in pieces of any size, and keeps one event at a time.
/// Throws <see cref="InvalidDataException"/>, which names the event by its offset in what was given.
/// </summary>
/// <param name="receiver">Gets each change of a row.</param>
public sealed class TransactionContent(bool hasChecksums, Action<RowChange>? receiver = null)
{
    private const long ReferredTable = 2L << 48;
    private const int LongestEvent = 1 << 30;

    private readonly Dictionary<long, LoggedTable> _tables = [];
    private readonly Unread _events = new(isCompressed: false);
    private readonly HashSet<TableName> _referred = [];
    private bool _wasApplied;

    public Dictionary<TableName, RowCounts> Counts { get; } = [];

    /// <summary>The statements that are logged as text.</summary>
    public List<LoggedStatement> Statements { get; } = [];

    /// <summary>The tables of <see cref="Counts"/>.</summary>
    public Dictionary<TableName, LoggedTable> Tables { get; } = [];

    /// <summary>For each updated table, the columns that may have got other values, numbered from 0.</summary>
    public Dictionary<TableName, SortedSet<int>> ChangedColumns { get; } = [];

    /// <summary>Some rows lack columns, or have only the changed parts of a JSON document.</summary>
    public bool IsPartial { get; private set; }

    public bool IsXa { get; private set; }

    /// <summary>False: no foreign key referred to the table at that time.</summary>
    public bool MayBeReferredTo(TableName table) => _wasApplied || _referred.Contains(table);

    public void Add(ReadOnlySpan<byte> events) => Split(_events, events);

    private void Split(Unread unread, ReadOnlySpan<byte> more)
    {
        var pending = unread.Bytes;
        pending.AddRange(more);
        var rest = System.Runtime.InteropServices.CollectionsMarshal.AsSpan(pending);
        var checksum = hasChecksums && !unread.IsCompressed ? ChecksumLength : 0;
        while (rest.Length >= HeaderLength)
        {
            var type = TypeOf(rest);
            try
            {
                var length = ValidLength(rest, shortest: HeaderLength + checksum);
                if (unread.IsCompressed && type == BinlogEvent.TransactionPayload)
                {
                    throw new InvalidDataException("it is compressed once more");
                }

                if (length > rest.Length)
                {
                    break;
                }

                Read(type, new ByteCursor(rest[HeaderLength..(length - checksum)].ToArray()));
                rest = rest[length..];
                unread.Offset += length;
            }
            catch (InvalidDataException e)
            {
                var whole = unread.IsCompressed ? "its unpacked content" : "the transaction";
                throw new InvalidDataException(
                    $"the event of type {(int)type} at byte {unread.Offset} of {whole}: {e.Message}", e);
            }
        }

        pending.RemoveRange(0, pending.Count - rest.Length);
    }

    private static int ValidLength(ReadOnlySpan<byte> header, int shortest)
    {
        var length = LengthOf(header);
        if (length < shortest || length > LongestEvent)
        {
            throw new InvalidDataException($"its length is {length}, and not from {shortest} to {LongestEvent}");
        }

        return (int)length;
    }

    private void Read(BinlogEvent type, ByteCursor body)
    {
        switch (type)
        {
            case BinlogEvent.Query:
                ReadStatement(body);
                break;
            case BinlogEvent.Gtid or BinlogEvent.TaggedGtid:
                // An applier does not log the flag of a referred table.
                var isOriginal = type == BinlogEvent.Gtid && BinlogGtids.IsFirstHand(body.Rest.Span);
                _wasApplied |= !isOriginal;
                break;
            case BinlogEvent.TableMap:
                var idAndFlags = body.Little(8);
                var mapped = _tables[TableId(idAndFlags)] = LoggedTable.Read(body);
                _referred.UnionWith((idAndFlags & ReferredTable) != 0 ? [mapped.Name] : []);
                break;
            case BinlogEvent.WriteRows or BinlogEvent.UpdateRows or BinlogEvent.DeleteRows or BinlogEvent.PartialUpdateRows:
                var id = TableId(body.Little(8));
                var table = _tables.GetValueOrDefault(id)
                    ?? throw new InvalidDataException($"no earlier event describes its table {id}");
                ReadRows(type, table, body);
                break;
            case BinlogEvent.TransactionPayload:
                Unpack(body);
                break;
        }

        static long TableId(long idAndFlags) => idAndFlags & 0xFFFF_FFFF_FFFF;
    }

    private void ReadStatement(ByteCursor body)
    {
        var query = BinlogQuery.Read([.. body.Rest.Span, .. new byte[ChecksumLength]], 1 << 20)
            ?? throw new InvalidDataException($"its body ends after {body.Rest.Length} bytes, before the statement");
        IsXa |= query.Text.StartsWith("XA ", StringComparison.Ordinal);
        if (!query.OnlyFrames)
        {
            Statements.Add(query.ToStatement());
        }
    }

    private void Unpack(ByteCursor body)
    {
        while (body.Packed() != 0)
        {
            _ = body.Take(body.Packed());
        }

        using var packed = new ZstdSharp.DecompressionStream(new MemoryStream(body.Rest.ToArray()), leaveOpen: false);
        var unpacked = new Unread(isCompressed: true);
        var piece = new byte[1 << 16];
        try
        {
            for (var count = packed.Read(piece); count > 0; count = packed.Read(piece))
            {
                Split(unpacked, piece.AsSpan(0, count));
            }
        }
        catch (Exception e) when (e is ZstdSharp.ZstdException or EndOfStreamException)
        {
            throw new InvalidDataException($"its {body.Rest.Length} compressed bytes cannot be unpacked", e);
        }
    }

    private void ReadRows(BinlogEvent type, LoggedTable table, ByteCursor body)
    {
        _ = body.Take(body.Little(2) - 2);
        var width = body.Packed();
        var before = type == BinlogEvent.WriteRows ? null : Present();
        var after = type == BinlogEvent.DeleteRows ? null : Present();
        var count = 0;
        do
        {
            var left = body.Rest.Length;
            var (old, oldCells) = Image(before);
            if (type == BinlogEvent.PartialUpdateRows)
            {
                ReadPartialColumns(table, body);
            }

            var (now, cells) = Image(after);
            var length = left - body.Rest.Length;
            if (length == 0 && left > 0)
            {
                throw new InvalidDataException($"a row of {table.Name} has no columns, but {left} bytes follow");
            }

            if (before is not null && after is not null)
            {
                NoteChanged(table, before.Numbers, oldCells, after.Numbers, cells);
            }

            receiver?.Invoke(new RowChange(table, old, now));
            count++;
        }
        while (!body.Rest.IsEmpty);

        Tables[table.Name] = table;
        var known = Counts.GetValueOrDefault(table.Name);
        Counts[table.Name] = type switch
        {
            BinlogEvent.WriteRows => known with { Inserted = known.Inserted + count },
            BinlogEvent.DeleteRows => known with { Deleted = known.Deleted + count },
            _ => known with { Changed = known.Changed + count },
        };

        PresentColumns Present()
        {
            var map = body.Bitmap(width);
            int[] numbers = [.. Enumerable.Range(0, table.Columns.Length).Where(index => index < width && ByteCursor.Bit(map, index))];
            IsPartial |= numbers.Length < table.Columns.Length;
            return new(numbers, [.. numbers.Select(number => table.Columns[number])]);
        }

        (ReadOnlyMemory<byte>?, ReadOnlyMemory<byte>?[]) Image(PresentColumns? present)
        {
            var start = body.Rest;
            var cells = LoggedTable.Cells(body, present?.Columns ?? []);
            return (present is null ? default(ReadOnlyMemory<byte>?) : start[..^body.Rest.Length], cells);
        }
    }

    private void NoteChanged(LoggedTable table, int[] oldNumbers, ReadOnlyMemory<byte>?[] old, int[] numbers, ReadOnlyMemory<byte>?[] cells)
    {
        var changed = ChangedColumns.GetValueOrDefault(table.Name) ?? (ChangedColumns[table.Name] = []);
        for (var at = 0; at < numbers.Length; at++)
        {
            var before = Array.BinarySearch(oldNumbers, numbers[at]);
            if (before < 0 || !LoggedCell.AreEqual(old[before], cells[at]))
            {
                _ = changed.Add(numbers[at]);
            }
        }
    }

    private void ReadPartialColumns(LoggedTable table, ByteCursor body)
    {
        var options = body.Packed();
        if ((options & 1) != 0)
        {
            var partial = body.Bitmap(table.Columns.Count(c => c.Type == CellType.Json));
            IsPartial |= partial.Span.ContainsAnyExcept((byte)0);
        }
    }

    private sealed record PresentColumns(int[] Numbers, LoggedColumn[] Columns);

    /// <summary>The beginning of an event whose rest has not been given yet.</summary>
    private sealed class Unread(bool isCompressed)
    {
        public bool IsCompressed => isCompressed;

        public List<byte> Bytes { get; } = [];

        public long Offset { get; set; }
    }
}
