using System.Globalization;
using MySqlHa.SqlText;

namespace MySqlHa.Binlogs;

/// <summary>Reads the values of a binary log.</summary>
public static class LoggedCell
{
    private const int Group = 9;

    /// <summary>The log tells neither the sign nor the character set of a column.</summary>
    public static Cell Of(LoggedColumn column, ReadOnlyMemory<byte> cell, bool isUnsigned, string? characterSet)
    {
        var bytes = new ByteCursor(cell);
        var fraction = (column.Scale + 1) / 2;
        return column.Type switch
        {
            CellType.Tiny or CellType.Short or CellType.Int24 or CellType.Long or CellType.LongLong =>
                new Cell.Bare(Integer(cell, isUnsigned)),
            CellType.Enum or CellType.Set => new Cell.Bare(Integer(cell, isUnsigned: true)),
            CellType.Bit => new Cell.Bare(Invariant($"{(ulong)bytes.Big(cell.Length)}")),
            CellType.Year => new Cell.Bare(bytes.Little(1) is > 0 and var year ? Invariant($"{1900 + year}") : "0"),
            CellType.Float => Double(BitConverter.Int32BitsToSingle((int)bytes.Little(4))),
            CellType.Double => Double(BitConverter.Int64BitsToDouble(bytes.Little(8))),
            CellType.Decimal => new Cell.Bare(Decimal(cell, column.Size, column.Scale)),
            CellType.Date when bytes.Little(3) is var day => new Cell.Time(Invariant($"{day >> 9:D4}-{(day >> 5) & 15:D2}-{day & 31:D2}")),
            CellType.DateTime => new Cell.Time(DateTime(bytes.Big(5) & 0x7F_FFFF_FFFF, Micros(bytes.Big(fraction)))),
            CellType.Timestamp => new Cell.Time(Timestamp(bytes.Big(4), Micros(bytes.Big(fraction))), IsUtc: true),
            CellType.Time when bytes.Big(cell.Length) - (1L << ((8 * cell.Length) - 1)) is var time =>
                new Cell.Time(Time(time < 0, Magnitude(time) >> (8 * fraction), Micros(Magnitude(time) & ((1L << (8 * fraction)) - 1)))),
            CellType.Json => JsonCell.Of(cell),

            // The log leaves out the zeros at the end of a BINARY.
            CellType.String when characterSet is null =>
                new Cell.Bytes((byte[])[.. cell.Span, .. new byte[Math.Max(0, column.Size - cell.Length)]], null),
            _ => new Cell.Bytes(cell, characterSet),
        };

        long Micros(long stored) => stored * fraction switch { 1 => 10_000, 2 => 100, _ => 1 };
    }

    /// <summary>Null stands for NULL.</summary>
    public static bool AreEqual(ReadOnlyMemory<byte>? one, ReadOnlyMemory<byte>? other) =>
        one.HasValue && other.HasValue ? one.Value.Span.SequenceEqual(other.Value.Span) : one.HasValue == other.HasValue;

    public static string Integer(ReadOnlyMemory<byte> cell, bool isUnsigned)
    {
        var value = new ByteCursor(cell).Little(cell.Length);
        var unused = 64 - (8 * cell.Length);
        return isUnsigned ? Invariant($"{(ulong)value}") : Invariant($"{value << unused >> unused}");
    }

    public static long Magnitude(long value) => value < 0 ? unchecked(-value) : value;

    public static Cell Double(double value) => Cell.Double(Invariant($"{value:R}"));

    /// <param name="packed">The months since the year 0, of which a year has 13; then day, hour, minute and second.</param>
    public static string DateTime(long packed, long micros) => Invariant(
        $"{(packed >> 22) / 13:D4}-{(packed >> 22) % 13:D2}-{(packed >> 17) & 31:D2} {Time(false, packed & 0x1FFFF, micros)}");

    public static string Time(bool isNegative, long packed, long micros) =>
        Invariant($"{(isNegative ? "-" : "")}{packed >> 12:D2}:{(packed >> 6) & 63:D2}:{packed & 63:D2}{Fraction(micros)}");

    /// <summary>Nine digits take four bytes.</summary>
    public static int DecimalLength(int digits) => (digits / Group * 4) + (((digits % Group) + 1) / 2);

    /// <summary>The first bit is set for a positive number. A negative one has all bits inverted.</summary>
    public static string Decimal(ReadOnlyMemory<byte> cell, int precision, int scale)
    {
        var isNegative = new ByteCursor(cell).Big(1) < 0x80;
        var bytes = new ByteCursor(cell.ToArray().Select((b, at) => (byte)(b ^ (isNegative ? 0xFF : 0) ^ (at == 0 ? 0x80 : 0))).ToArray());
        var whole = (Digits((precision - scale) % Group) + Groups(precision - scale)).TrimStart('0').PadLeft(1, '0');
        return $"{(isNegative ? "-" : "")}{whole}{(scale > 0 ? "." : "")}{Groups(scale)}{Digits(scale % Group)}";

        string Groups(int digits) => string.Concat(Enumerable.Repeat(Group, Math.Max(0, digits / Group)).Select(Digits));

        string Digits(int count) => count <= 0 ? "" : Invariant($"{bytes.Big(DecimalLength(count))}").PadLeft(count, '0');
    }

    private static string Timestamp(long seconds, long micros) =>
        seconds == 0 ? DateTime(0, 0) : Invariant($"{DateTimeOffset.FromUnixTimeSeconds(seconds):yyyy-MM-dd HH:mm:ss}{Fraction(micros)}");

    private static string Fraction(long micros) => micros == 0 ? "" : Invariant($".{micros:D6}");

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
