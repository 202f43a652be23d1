using System.Globalization;
using System.Text;

namespace MySqlHa.Backups;

/// <summary>Writes the numbers and times of a binary log as SQL literals that give exactly the same values. Times are in UTC.</summary>
internal static class CellText
{
    private const int Group = 9;

    /// <summary>Null: the value is a string of bytes.</summary>
    public static string? Of(LoggedColumn column, bool isUnsigned, ReadOnlyMemory<byte> cell)
    {
        var (bytes, unused, fraction) = (new ByteCursor(cell), 64 - (8 * cell.Length), (column.Scale + 1) / 2);
        return column.Type switch
        {
            CellType.Tiny or CellType.Short or CellType.Int24 or CellType.Long or CellType.LongLong when !isUnsigned =>
                Invariant($"{bytes.Little(cell.Length) << unused >> unused}"),
            CellType.Tiny or CellType.Short or CellType.Int24 or CellType.Long or CellType.LongLong or CellType.Enum or CellType.Set =>
                Invariant($"{(ulong)bytes.Little(cell.Length)}"),
            CellType.Bit => Invariant($"{(ulong)bytes.Big(cell.Length)}"),
            CellType.Year => bytes.Little(1) is > 0 and var year ? Invariant($"{1900 + year}") : "0",
            CellType.Float => Double(BitConverter.Int32BitsToSingle((int)bytes.Little(4))),
            CellType.Double => Double(BitConverter.Int64BitsToDouble(bytes.Little(8))),
            CellType.Decimal => Decimal(cell, column.Size, column.Scale),
            CellType.Date when bytes.Little(3) is var day => Invariant($"'{day >> 9:D4}-{(day >> 5) & 15:D2}-{day & 31:D2}'"),
            CellType.DateTime => DateTime(bytes.Big(5) & 0x7F_FFFF_FFFF, Micros(bytes.Big(fraction))),
            CellType.Timestamp => (bytes.Big(4), Micros(bytes.Big(fraction))) is ( > 0 and var seconds, var micros)
                ? Invariant($"'{DateTimeOffset.FromUnixTimeSeconds(seconds):yyyy-MM-dd HH:mm:ss}{Fraction(micros)}'")
                : DateTime(0, 0),
            CellType.Time when bytes.Big(cell.Length) - (1L << (63 - unused)) is var time =>
                Time(time < 0, Magnitude(time) >> (8 * fraction), Micros(Magnitude(time) & ((1L << (8 * fraction)) - 1))),
            CellType.Json => JsonCell.Of(cell),
            _ => null,
        };

        long Micros(long stored) => stored * fraction switch { 1 => 10_000, 2 => 100, _ => 1 };
    }

    /// <summary>A string that means the same in every SQL mode, and has nothing that a terminal would act on.</summary>
    /// <param name="characterSet">Null: bytes.</param>
    public static string String(ReadOnlySpan<byte> value, string? characterSet)
    {
        var isReadable = characterSet is "utf8mb4" or "utf8mb3" ? System.Text.Unicode.Utf8.IsValid(value)
            : characterSet is "latin1" or "ascii" && Ascii.IsValid(value);
        return isReadable && Encoding.UTF8.GetString(value) is var text && !text.Any(IsUnsafe)
            ? $"'{text.Replace("'", "''", StringComparison.Ordinal)}'"
            : $"_{characterSet ?? "binary"} X'{Convert.ToHexString(value)}'";

        static bool IsUnsafe(char c) => c == '\\' || char.GetUnicodeCategory(c)
            is UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator;
    }

    public static long Magnitude(long value) => value < 0 ? unchecked(-value) : value;

    /// <summary>Without an exponent MySQL would read a decimal number.</summary>
    public static string Double(double value) =>
        Invariant($"{value:R}") is var text && text.Contains('E', StringComparison.Ordinal) ? text : $"{text}E0";

    /// <param name="packed">The months since the year 0, of which a year has 13; then day, hour, minute and second.</param>
    public static string DateTime(long packed, long micros) => Invariant(
        $"'{(packed >> 22) / 13:D4}-{(packed >> 22) % 13:D2}-{(packed >> 17) & 31:D2} {Time(false, packed & 0x1FFFF, micros)[1..]}");

    public static string Time(bool isNegative, long packed, long micros) =>
        Invariant($"'{(isNegative ? "-" : "")}{packed >> 12:D2}:{(packed >> 6) & 63:D2}:{packed & 63:D2}{Fraction(micros)}'");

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

    private static string Fraction(long micros) => micros == 0 ? "" : Invariant($".{micros:D6}");

    private static string Invariant(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
