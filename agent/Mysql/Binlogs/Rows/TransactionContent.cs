using System.Buffers.Binary;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Binlogs;

/// <summary>The change of one row. Each image is as the log has it; null: the row did not exist.</summary>
public readonly record struct RowChange(LoggedTable Table, ReadOnlyMemory<byte>? Before, ReadOnlyMemory<byte>? After);

public readonly record struct RowCounts(long Inserted, long Changed, long Deleted);

/// <summary>
/// What one transaction did. It is given the transaction's events in pieces of any size, and keeps one event at a time unless it collects
/// rows. Throws <see cref="InvalidDataException"/>.
/// </summary>
/// <param name="rowBytes">The rows are collected up to this size.</param>
public sealed class TransactionContent(bool hasChecksums, long rowBytes)
{
    private const int HeaderLength = 19;
    private const int CommitTimeEnd = 48;
    private const long ReferredTable = 2L << 48;
    private const int LongestEvent = 1 << 30;

    /// <summary>The memory that a collected row takes beside its values.</summary>
    private const int RowOverhead = 200;

    private readonly Dictionary<long, LoggedTable> _tables = [];
    private readonly List<byte> _pending = [];
    private long _collected;

    public Dictionary<TableName, RowCounts> Counts { get; } = [];

    /// <summary>The statements that are logged as text.</summary>
    public List<LoggedStatement> Statements { get; } = [];

    /// <summary>Null: they exceed the limit.</summary>
    public List<RowChange>? Rows { get; private set; } = [];

    /// <summary>Some rows lack columns, or have only the changed parts of a JSON document.</summary>
    public bool IsPartial { get; private set; }

    public bool IsXa { get; private set; }

    /// <summary>False: no foreign key referred to any of its tables at that time.</summary>
    public bool MayHaveCascaded { get; private set; }

    public void Add(ReadOnlySpan<byte> events) => Split(_pending, events, isCompressed: false);

    private void Split(List<byte> pending, ReadOnlySpan<byte> more, bool isCompressed)
    {
        pending.AddRange(more);
        var rest = System.Runtime.InteropServices.CollectionsMarshal.AsSpan(pending);
        var checksum = hasChecksums && !isCompressed ? 4 : 0;
        while (rest.Length >= HeaderLength)
        {
            var length = BinaryPrimitives.ReadInt32LittleEndian(rest[9..]);
            if (length < HeaderLength + checksum || length > LongestEvent || (isCompressed
                && rest[4] == (byte)BinlogEvent.TransactionPayload))
            {
                throw new InvalidDataException("an event has an invalid header");
            }

            if (length > rest.Length)
            {
                break;
            }

            Read((BinlogEvent)rest[4], new ByteCursor(rest[HeaderLength..(length - checksum)].ToArray()));
            rest = rest[length..];
        }

        pending.RemoveRange(0, pending.Count - rest.Length);
    }

    private void Read(BinlogEvent type, ByteCursor body)
    {
        if (type == BinlogEvent.Query)
        {
            var query = BinlogQuery.Read([.. body.Rest.Span, 0, 0, 0, 0], 1 << 20)
                ?? throw new InvalidDataException("a statement is cut off");
            IsXa |= query.Text.StartsWith("XA ", StringComparison.Ordinal);
            Statements.AddRange(query.OnlyFrames ? [] : [query.ToStatement()]);
        }
        else if (type is BinlogEvent.Gtid or BinlogEvent.TaggedGtid)
        {
            // An applier does not log the flag of a referred table. The top bit of its commit time says that an original one follows.
            var isOriginal = type == BinlogEvent.Gtid && body.Rest.Length > CommitTimeEnd && body.Rest.Span[CommitTimeEnd] < 0x80;
            MayHaveCascaded |= !isOriginal;
        }
        else if (type == BinlogEvent.TableMap)
        {
            MayHaveCascaded |= (new ByteCursor(body.Rest).Little(8) & ReferredTable) != 0;
            _tables[TableId(body)] = LoggedTable.Read(body);
        }
        else if (type is BinlogEvent.WriteRows or BinlogEvent.UpdateRows or BinlogEvent.DeleteRows or BinlogEvent.PartialUpdateRows)
        {
            ReadRows(type, _tables.GetValueOrDefault(TableId(body)) ?? throw new InvalidDataException("rows have no table"), body);
        }
        else if (type == BinlogEvent.TransactionPayload)
        {
            Unpack(body);
        }

        static long TableId(ByteCursor body) => body.Little(8) & 0xFFFF_FFFF_FFFF; // flags follow it
    }

    private void Unpack(ByteCursor body)
    {
        while (body.Packed() != 0)
        {
            _ = body.Take(body.Packed());
        }

        using var packed = new ZstdSharp.DecompressionStream(new MemoryStream(body.Rest.ToArray()), leaveOpen: false);
        var (pending, piece) = (new List<byte>(), new byte[1 << 16]);
        try
        {
            while (packed.Read(piece) is > 0 and var count)
            {
                Split(pending, piece.AsSpan(0, count), isCompressed: true);
            }
        }
        catch (Exception e) when (e is ZstdSharp.ZstdException or EndOfStreamException)
        {
            throw new InvalidDataException("a compressed transaction cannot be unpacked", e);
        }
    }

    private void ReadRows(BinlogEvent type, LoggedTable table, ByteCursor body)
    {
        _ = body.Take(body.Little(2) - 2);
        var width = body.Packed();
        var (before, after) = (type == BinlogEvent.WriteRows ? null : Present(), type == BinlogEvent.DeleteRows ? null : Present());
        var count = 0;
        do
        {
            var (length, old) = (body.Rest.Length, Image(before));
            if (type == BinlogEvent.PartialUpdateRows && (body.Packed() & 1) != 0)
            {
                IsPartial |= body.Bitmap(table.Columns.Count(c => c.Type == CellType.Json)).Span.ContainsAnyExcept((byte)0);
            }

            var change = new RowChange(table, old, Image(after));
            _collected += length > body.Rest.Length || length == 0 ? length - body.Rest.Length + RowOverhead
                : throw new InvalidDataException("a row has no columns");
            Rows = _collected <= rowBytes ? Rows : null;
            Rows?.Add(change);
            count++;
        }
        while (!body.Rest.IsEmpty);

        var known = Counts.GetValueOrDefault(table.Name);
        Counts[table.Name] = before is null ? known with { Inserted = known.Inserted + count }
            : after is null ? known with { Deleted = known.Deleted + count } : known with { Changed = known.Changed + count };

        List<LoggedColumn> Present()
        {
            var map = body.Bitmap(width);
            var present = table.Columns.Where((_, index) => index < width && ByteCursor.Bit(map, index)).ToList();
            IsPartial |= present.Count < table.Columns.Length;
            return present;
        }

        ReadOnlyMemory<byte>? Image(List<LoggedColumn>? present)
        {
            var start = body.Rest;
            _ = LoggedTable.Cells(body, present ?? []);
            return present is null ? default(ReadOnlyMemory<byte>?) : start[..^body.Rest.Length];
        }
    }
}
