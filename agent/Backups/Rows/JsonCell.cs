using System.Text;

namespace MySqlHa.Backups;

/// <summary>
/// Writes a document in MySQL's binary JSON as an SQL expression. JSON text would lose the types of decimal numbers, times and bytes, and
/// the last digit of some doubles. Throws <see cref="InvalidDataException"/>.
/// </summary>
internal sealed class JsonCell
{
    /// <summary>MySQL allows no more.</summary>
    private const int MaxDepth = 101;

    private readonly StringBuilder _text = new();
    private readonly long _longest;

    /// <summary>Offsets may point to the same bytes, so the length of the result is limited.</summary>
    private JsonCell(int length) => _longest = 100 + (16L * length);

    public static string Of(ReadOnlyMemory<byte> cell)
    {
        if (cell.IsEmpty)
        {
            return "CAST('null' AS JSON)";
        }

        var json = new JsonCell(cell.Length);
        json.Write(cell.Span[0], cell[1..], 0);
        return cell.Span[0] <= 3 ? json._text.ToString() : $"JSON_EXTRACT(JSON_ARRAY({json._text}), '$[0]')";
    }

    private static string Scalar(long type, ByteCursor value) => type switch
    {
        4 => value.Little(1) switch { 0 => "NULL", 1 => "TRUE", _ => "FALSE" },
        5 or 7 or 9 => Integer(value, type, isUnsigned: false),
        6 or 8 or 10 => $"CAST({Integer(value, type, isUnsigned: true)} AS UNSIGNED)",
        11 => CellText.Double(BitConverter.Int64BitsToDouble(value.Little(8))),
        12 => CellText.String(Counted(value).Span, "utf8mb4"),
        15 => Opaque(value.Little(1), new ByteCursor(Counted(value))),
        _ => throw new InvalidDataException($"a JSON value has the unknown type {type}"),
    };

    /// <summary>MySQL takes a long literal for an unsigned one.</summary>
    private static string Integer(ByteCursor value, long type, bool isUnsigned) =>
        CellText.Of(new LoggedColumn(CellType.LongLong, 0), isUnsigned, value.Take(2 << (int)((type - 5) / 2))) is var text && type == 9
            ? $"CAST({text} AS SIGNED)" : text!;

    private static string Opaque(long type, ByteCursor value)
    {
        switch (type)
        {
            case 246:
                var (precision, scale) = ((int)value.Little(1), (int)value.Little(1));
                return $"CAST({CellText.Decimal(value.Rest, precision, scale)} AS DECIMAL(65, {scale}))";
            case 7 or 10 or 11 or 12:
                var packed = value.Little(8);
                var (whole, micros) = (CellText.Magnitude(packed) >> 24, CellText.Magnitude(packed) & 0xFFFFFF);
                return type == 11 ? $"CAST({CellText.Time(packed < 0, whole, micros)} AS TIME(6))"
                    : $"CAST({CellText.DateTime(whole, micros)} AS {(type == 10 ? "DATE" : "DATETIME(6)")})";
            case 15:
                return CellText.String(value.Rest.Span, null);
            default:
                throw new InvalidDataException($"a JSON document has a value of the column type {type}, for which SQL has no literal");
        }
    }

    /// <summary>Reads bytes whose length precedes them, seven bits in a byte.</summary>
    private static ReadOnlyMemory<byte> Counted(ByteCursor value)
    {
        for (var (length, shift) = (0L, 0); ; shift += 7)
        {
            var next = value.Little(1);
            length |= (next & 0x7F) << shift;
            if (next < 0x80)
            {
                return value.Take(length);
            }
        }
    }

    private void Write(long type, ReadOnlyMemory<byte> value, int depth)
    {
        var head = depth <= MaxDepth && _text.Length <= _longest ? new ByteCursor(value)
            : throw new InvalidDataException("a JSON document is nested too deeply");
        if (type > 3)
        {
            _ = _text.Append(Scalar(type, head));
            return;
        }

        // The number of members, the size, the places of the keys, and the type and place of each value. Short values replace their places.
        var (isObject, width) = (type < 2, type % 2 == 0 ? 2 : 4);
        var (count, _) = (head.Little(width), head.Little(width));
        var keys = new ByteCursor(head.Take(isObject ? count * (width + 2) : 0));
        _ = _text.Append(isObject ? "JSON_OBJECT(" : "JSON_ARRAY(");
        for (var i = 0; i < count; i++)
        {
            _ = _text.Append(i > 0 ? ", " : "")
                .Append(isObject ? CellText.String(At(keys.Little(width)).Take(keys.Little(2)).Span, "utf8mb4") + ", " : "");
            var inner = head.Little(1);
            Write(inner, inner is >= 4 and <= 6 || (width == 4 && inner is 7 or 8) ? head.Take(width) : At(head.Little(width)).Rest,
                depth + 1);
        }

        _ = _text.Append(')');

        ByteCursor At(long offset)
        {
            var cursor = new ByteCursor(value);
            _ = cursor.Take(offset);
            return cursor;
        }
    }
}
