using System.Text;
using System.Text.Json;
using MySqlHa.Connections;
using MySqlHa.SqlText;

namespace MySqlHa.Importing;

/// <summary>Turns rows in the format of LOAD DATA into INSERT statements, with one line for each row.</summary>
/// <param name="length">The number of bytes that the text must have; null: it is unknown.</param>
internal sealed class TextRows(Stream text, TextRows.Format format, long? length)
    : FilterStream(text)
{
    /// <summary>Only a buffer size, because the loader joins statements again.</summary>
    private const int StatementLength = 1 << 16;

    /// <summary>Bounds the memory if a file lacks the end of a value.</summary>
    private const int LongestValue = 1 << 28;

    private readonly byte[] _input = new byte[1 << 16];
    private readonly List<byte> _value = [];
    private ReadOnlyMemory<byte> _unread;
    private ReadOnlyMemory<byte> _sql;
    private long _total;
    private long _row;

    public override int Read(byte[] buffer, int offset, int count)
    {
        if (_sql.IsEmpty)
        {
            _sql = NextStatement();
        }

        count = Math.Min(count, _sql.Length);
        _sql[..count].CopyTo(buffer.AsMemory(offset));
        _sql = _sql[count..];
        return count;
    }

    private byte[] NextStatement()
    {
        if (!Has(1))
        {
            if (length is not null && _total != length)
            {
                throw new InvalidDataException($"it has {_total} of {length} bytes");
            }

            return [];
        }

        var sql = new StringBuilder(format.Head).Append(NextRow());
        while (sql.Length < StatementLength && Has(1))
        {
            _ = sql.Append(",\n").Append(NextRow());
        }

        return Encoding.UTF8.GetBytes(sql.Append(";\n").ToString());
    }

    private string NextRow()
    {
        _row++;
        var cells = new List<string>();
        foreach (var encoding in format.Encodings)
        {
            cells.Add(CellWriter.Literal(NextCell(encoding)));
            var isLast = cells.Count == format.Encodings.Count;
            var isTerminated = Skip(isLast ? format.LineEnd : format.FieldEnd);
            if (!isTerminated)
            {
                throw new InvalidDataException(
                    $"row {_row} does not have {format.Encodings.Count} values");
            }
        }

        return $"({string.Join(',', cells)})";
    }

    private Cell NextCell(string? encoding)
    {
        _value.Clear();
        var isEnclosed = Skip(format.Quote);
        var hasEscape = false;
        while (isEnclosed ? !Sees(format.Quote) : !Sees(format.FieldEnd) && !Sees(format.LineEnd))
        {
            var isEscaped = Skip(format.Escape);
            if (!Has(1) || _value.Count == LongestValue)
            {
                throw new InvalidDataException($"a value in row {_row} does not end");
            }

            _value.Add(isEscaped ? SqlDialect.Unescaped(_unread.Span[0]) : _unread.Span[0]);
            _unread = _unread[1..];
            hasEscape |= isEscaped;
        }

        if (isEnclosed)
        {
            _ = Skip(format.Quote);
        }

        var value = _value.ToArray();
        var isNull = !isEnclosed && hasEscape && value is [(byte)'N'];
        try
        {
            return encoding switch
            {
                _ when isNull => Cell.Null,
                "FROM_BASE64" => new Cell.Bytes(
                    Convert.FromBase64String(Encoding.Latin1.GetString(value)), null),
                "UNHEX" => new Cell.Bytes(Convert.FromHexString(value), null),
                _ => new Cell.Bytes(value, format.CharacterSet),
            };
        }
        catch (FormatException e)
        {
            throw new InvalidDataException($"a binary value in row {_row} is not encoded for {encoding}, as the dump says", e);
        }
    }

    private bool Sees(byte[] mark) =>
        mark.Length > 0 && Has(mark.Length) && _unread.Span.StartsWith(mark);

    private bool Skip(byte[] mark)
    {
        var isThere = Sees(mark);
        if (isThere)
        {
            _unread = _unread[mark.Length..];
        }

        return isThere;
    }

    private bool Has(int count)
    {
        if (_unread.Length < count)
        {
            _unread.CopyTo(_input);
            var read = Inner.ReadAtLeast(
                _input.AsSpan(_unread.Length), count, throwOnEndOfStream: false);
            _unread = _input.AsMemory(0, _unread.Length + read);
            _total += read;
        }

        return _unread.Length >= count;
    }

    /// <summary>How MySQL Shell has written the rows of one table.</summary>
    public sealed class Format
    {
        private const int LongestMark = 16;

        public Format(JsonElement options, string characterSet)
        {
            var columns = ShellDump.List(options, "columns").ToList();
            var encoded = ShellDump.Map(options, "decodeColumns")
                .ToDictionary(column => column.Name, column => column.Value.GetString());
            var table = ShellDump.Text(options, "table");
            Head = $"INSERT INTO {Sql.Name(table)} ({string.Join(", ", columns.Select(Sql.Name))}) VALUES ";
            Encodings = columns.ConvertAll(column => encoded.GetValueOrDefault(column));
            CharacterSet = characterSet;
            FieldEnd = Mark("fieldsTerminatedBy");
            LineEnd = Mark("linesTerminatedBy");
            Quote = Mark("fieldsEnclosedBy");
            Escape = Mark("fieldsEscapedBy");
            var hasMarks = FieldEnd.Length is > 0 and <= LongestMark
                && LineEnd.Length is > 0 and <= LongestMark
                && Quote.Length <= 1;
            var isKnown = Escape is [(byte)'\\']
                && Encodings.TrueForAll(encoding => encoding is null or "FROM_BASE64" or "UNHEX");
            if (columns.Count == 0 || !hasMarks || !isKnown)
            {
                throw new ImportException(
                    new Place(table),
                    "its rows have an unknown format; make the dump with the default dialect");
            }

            byte[] Mark(string name) => Encoding.UTF8.GetBytes(ShellDump.Text(options, name));
        }

        public string Head { get; }

        /// <summary>For each column, the function that decodes its values; null: they are text.</summary>
        public List<string?> Encodings { get; }

        public string CharacterSet { get; }

        public byte[] FieldEnd { get; }

        public byte[] LineEnd { get; }

        public byte[] Quote { get; }

        public byte[] Escape { get; }
    }
}
