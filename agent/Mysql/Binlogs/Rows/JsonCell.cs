using MySqlHa.SqlText;

namespace MySqlHa.Binlogs;

/// <summary>Reads a document in MySQL's binary JSON. Throws <see cref="InvalidDataException"/>.</summary>
internal sealed class JsonCell
{
    /// <summary>MySQL allows no more.</summary>
    private const int MaxDepth = 101;

    private readonly int _length;

    /// <summary>Offsets may point to the same bytes, so the size of the result is limited.</summary>
    private long _bytesLeft;

    private JsonCell(int length)
    {
        _length = length;
        _bytesLeft = length;
    }

    public static Cell Of(ReadOnlyMemory<byte> cell) =>
        JsonParts.Document(cell.IsEmpty ? Cell.Null : new JsonCell(cell.Length).Read(cell.Span[0], cell[1..], 0));

    private static Cell Scalar(long type, ByteCursor value) => type switch
    {
        4 => new Cell.Bare(value.Little(1) switch { 0 => "NULL", 1 => "TRUE", _ => "FALSE" }),
        5 or 7 or 9 => JsonParts.Scalar("INTEGER", LoggedCell.Integer(value.Take(WidthOf(type)), isUnsigned: false)),
        6 or 8 or 10 => JsonParts.Scalar("UNSIGNED INTEGER", LoggedCell.Integer(value.Take(WidthOf(type)), isUnsigned: true)),
        11 => LoggedCell.Double(BitConverter.Int64BitsToDouble(value.Little(8))),
        12 => JsonParts.String(Counted(value)),
        15 => Opaque(value.Little(1), new ByteCursor(Counted(value))),
        _ => throw new InvalidDataException($"a JSON value has the unknown type {type}"),
    };

    private static int WidthOf(long integerType) => 2 << (int)((integerType - 5) / 2);

    private static Cell Opaque(long type, ByteCursor value)
    {
        switch (type)
        {
            case 246:
                var precision = (int)value.Little(1);
                var scale = (int)value.Little(1);
                return JsonParts.Scalar("DECIMAL", LoggedCell.Decimal(value.Rest, precision, scale));
            case 7 or 10 or 11 or 12:
                var packed = value.Little(8);
                var whole = LoggedCell.Magnitude(packed) >> 24;
                var micros = LoggedCell.Magnitude(packed) & 0xFFFFFF;
                return type == 11 ? JsonParts.Scalar("TIME", LoggedCell.Time(packed < 0, whole, micros))
                    : JsonParts.Scalar(type == 10 ? "DATE" : "DATETIME", LoggedCell.DateTime(whole, micros));
            case 15:
                return new Cell.Bytes(value.Rest, null);
            default:
                throw new InvalidDataException($"a JSON document has a value of the column type {type}, for which SQL has no literal");
        }
    }

    /// <summary>Reads bytes whose length precedes them, seven bits in a byte.</summary>
    private static ReadOnlyMemory<byte> Counted(ByteCursor value)
    {
        var length = 0L;
        for (var shift = 0; ; shift += 7)
        {
            var next = value.Little(1);
            length |= (next & 0x7F) << shift;
            if (next < 0x80)
            {
                return value.Take(length);
            }
        }
    }

    private Cell Charged(Cell part)
    {
        _bytesLeft -= part is Cell.Bytes bytes ? 1 + bytes.Value.Length : 1;
        if (_bytesLeft < 0)
        {
            throw new InvalidDataException($"a JSON document of {_length} bytes has more values than bytes");
        }

        return part;
    }

    private Cell Read(long type, ReadOnlyMemory<byte> value, int depth)
    {
        if (depth > MaxDepth)
        {
            throw new InvalidDataException($"a JSON document of {_length} bytes is nested more than {MaxDepth} levels deep");
        }

        var head = new ByteCursor(value);
        if (type > 3)
        {
            return Scalar(type, head);
        }

        // The number of members, the size, the places of the keys, and the type and place of each value. Short values replace their places.
        var isObject = type < 2;
        var width = type % 2 == 0 ? 2 : 4;
        var count = head.Little(width);
        _ = head.Little(width);
        var keys = new ByteCursor(head.Take(isObject ? count * (width + 2) : 0));
        var parts = new List<Cell>();
        for (var i = 0; i < count; i++)
        {
            if (isObject)
            {
                parts.Add(Charged(JsonParts.String(At(keys.Little(width)).Take(keys.Little(2)))));
            }

            var inner = head.Little(1);
            var isInline = inner is >= 4 and <= 6 || (width == 4 && inner is 7 or 8);
            parts.Add(Charged(Read(inner, isInline ? head.Take(width) : At(head.Little(width)).Rest, depth + 1)));
        }

        return JsonParts.Container(isObject, parts);

        ByteCursor At(long offset)
        {
            var cursor = new ByteCursor(value);
            _ = cursor.Take(offset);
            return cursor;
        }
    }
}
