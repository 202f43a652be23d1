using System.Collections.Immutable;
using System.Text;
using MySqlHa.Model;

namespace MySqlHa.Binlogs;

/// <summary>The types of columns in a binary log; the numbers are MySQL's.</summary>
public enum CellType : byte
{
    Tiny = 1,
    Short = 2,
    Long = 3,
    Float = 4,
    Double = 5,
    LongLong = 8,
    Int24 = 9,
    Date = 10,
    Year = 13,
    VarChar = 15,
    Bit = 16,
    Timestamp = 17,
    DateTime = 18,
    Time = 19,
    Vector = 242,
    Json = 245,
    Decimal = 246,
    Enum = 247,
    Set = 248,
    Blob = 252,
    String = 254,
    Geometry = 255,
}

/// <param name="Size">By type: the length of a value, its maximum length, the length of its length, or its number of digits.</param>
/// <param name="Scale">The number of digits after the point.</param>
public readonly record struct LoggedColumn(CellType Type, int Size, int Scale = 0)
{
    /// <summary>Reads one value, without its length.</summary>
    public ReadOnlyMemory<byte> Take(ByteCursor row) => row.Take(Type switch
    {
        CellType.VarChar or CellType.String => row.Little(Size > 255 ? 2 : 1),
        CellType.Blob or CellType.Json or CellType.Geometry or CellType.Vector => row.Little(Size),
        CellType.Decimal => LoggedCell.DecimalLength(Size - Scale) + LoggedCell.DecimalLength(Scale),
        _ => Size + ((Scale + 1) / 2),
    });

    public static LoggedColumn Read(CellType type, ByteCursor facts)
    {
        switch (type)
        {
            case CellType.String:
                // Two bits of the real type are the highest ones of the length, inverted.
                var real = Next();
                var length = Next();
                return new((CellType)(real | 0x30), length | ((~real & 0x30) << 4));
            case CellType.Bit:
                return new(type, Math.Sign(Next()) + Next());
            default:
                return type switch
                {
                    CellType.Tiny or CellType.Year => new(type, 1),
                    CellType.Short => new(type, 2),
                    CellType.Int24 or CellType.Date => new(type, 3),
                    CellType.Long => new(type, 4),
                    CellType.LongLong => new(type, 8),
                    CellType.Time => new(type, 3, Next()),
                    CellType.Timestamp => new(type, 4, Next()),
                    CellType.DateTime => new(type, 5, Next()),
                    CellType.Decimal => new(type, Next(), Next()),
                    CellType.VarChar => new(type, (int)facts.Little(2)),
                    _ when Enum.IsDefined(type) => new(type, Next()),
                    _ => throw new InvalidDataException($"a column has the unknown type {(int)type}"),
                };
        }

        int Next() => (int)facts.Little(1);
    }
}

/// <summary>A table as the binary log describes it, which is without the names of its columns.</summary>
public sealed record LoggedTable(TableName Name, ImmutableArray<LoggedColumn> Columns)
{
    /// <param name="body">A table map event after its id and flags.</param>
    public static LoggedTable Read(ByteCursor body)
    {
        var name = new TableName(Text(), Text());
        var types = body.Take(body.Packed()).ToArray();
        var facts = new ByteCursor(body.Take(body.Packed()));
        return new LoggedTable(name, [.. types.Select(type => LoggedColumn.Read((CellType)type, facts))]);

        string Text() => Encoding.UTF8.GetString(body.Take(body.Little(1) + 1).Span[..^1]);
    }

    /// <summary>Reads the values of a row; null stands for NULL.</summary>
    /// <param name="present">The columns that the row has.</param>
    public static ReadOnlyMemory<byte>?[] Cells(ByteCursor row, IReadOnlyList<LoggedColumn> present)
    {
        var nulls = row.Bitmap(present.Count);
        var cells = new ReadOnlyMemory<byte>?[present.Count];
        for (var i = 0; i < cells.Length; i++)
        {
            cells[i] = ByteCursor.Bit(nulls, i) ? default(ReadOnlyMemory<byte>?) : present[i].Take(row);
        }

        return cells;
    }
}
