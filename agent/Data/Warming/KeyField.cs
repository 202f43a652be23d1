using System.Globalization;
using System.Numerics;
using MySqlHa.Connections;
using MySqlHa.SqlText;
using static System.FormattableString;

namespace MySqlHa.Warming;

/// <summary>How InnoDB stores one column in the keys of an index.</summary>
/// <param name="Size">In bytes; 0: each record has its own length.</param>
/// <param name="IsLong">The column may exceed 255 bytes, so a length may take two bytes.</param>
/// <param name="Literal">Turns the stored bytes into SQL; null: ranges cannot use this column.</param>
internal sealed record KeyField(
    KeyColumn Column, bool IsNullable, int Size, bool IsLong, Func<byte[], string>? Literal)
{
    /// <summary>The hidden key of a table that has none. Its values differ by node.</summary>
    public static KeyField RowId { get; } = new(new KeyColumn("", false), false, 6, false, null);

    /// <summary>The prefix of the column in the index, in characters; null: all of it.</summary>
    public long? Prefix { get; init; }

    /// <param name="part">A row of information_schema.STATISTICS, with the column's from COLUMNS.</param>
    public static KeyField Of(Row part)
    {
        long Number(string column) => part[column] is null ? 0 : part.Number(column);
        var type = part.Text("DATA_TYPE");
        var digits = (int)Number("DATETIME_PRECISION");
        var prefix = Number("SUB_PART");
        var characters = Number("CHARACTER_MAXIMUM_LENGTH");
        var octets = Number("CHARACTER_OCTET_LENGTH");
        var charset = part["CHARACTER_SET_NAME"] ?? "binary";
        var fraction = (digits + 1) / 2;
        var isSigned = !part.Text("COLUMN_TYPE").Contains("unsigned", StringComparison.Ordinal);
        var members = part.Text("COLUMN_TYPE").Split("','").Length;
        var width = octets / Math.Max(1, characters);
        Cell Whole(byte[] bytes) => new Cell.Bare(Invariant($"{Integer(bytes, isSigned)}"));
        Cell Text(byte[] bytes) => new Cell.Bytes(bytes, charset);
        (long Size, Func<byte[], Cell>? Decode) stored = type switch
        {
            "tinyint" => (1, Whole),
            "smallint" => (2, Whole),
            "mediumint" => (3, Whole),
            "int" => (4, Whole),
            "bigint" => (8, Whole),
            "date" => (3, Date),
            "datetime" => (5 + fraction, DateAndTime),
            "timestamp" => (4 + fraction, Timestamp),
            "binary" or "char" when width <= 1 || charset is "ucs2" or "utf32" =>
                (prefix > 0 ? prefix * width : octets, Text),
            "time" => (3 + fraction, null),
            "year" => (1, null),
            "float" => (4, null),
            "double" => (8, null),
            "bit" => ((Number("NUMERIC_PRECISION") + 7) / 8, null),
            "decimal" =>
                (Packed(Number("NUMERIC_PRECISION") - Number("NUMERIC_SCALE")) + Packed(Number("NUMERIC_SCALE")), null),
            "enum" => (members > 255 ? 2 : 1, null),
            "set" => (members > 32 ? 8 : (members + 7) / 8, null),
            _ => (0, Text),
        };
        // A condition on a prefix would also read the rows.
        var decode = prefix > 0 ? null : stored.Decode;
        var keyColumn = new KeyColumn(part.Text("COLUMN_NAME"), part["COLLATION"] == "D");
        var isLong = octets > 255 || type is "tinytext" or "tinyblob";
        Func<byte[], string>? literal =
            decode is null ? null : bytes => CellWriter.Compact(decode(bytes));
        return new KeyField(keyColumn, part.Flag("IS_NULLABLE"), (int)stored.Size, isLong, literal)
        { Prefix = prefix > 0 ? prefix : null };
    }

    /// <summary>Nine digits take four bytes.</summary>
    private static long Packed(long digits) => (digits / 9 * 4) + (((digits % 9) + 1) / 2);

    /// <summary>Big-endian; a signed number has its first bit inverted.</summary>
    private static BigInteger Integer(ReadOnlySpan<byte> bytes, bool isSigned)
    {
        var stored = new BigInteger(bytes, isUnsigned: true, isBigEndian: true);
        return isSigned ? stored - (BigInteger.One << ((bytes.Length * 8) - 1)) : stored;
    }

    /// <summary>From the lowest bit: 5 for the day, 4 for the month, and the year.</summary>
    private static Cell.Time Date(byte[] bytes)
    {
        var date = (int)Integer(bytes, isSigned: true);
        return new(Invariant($"{date >> 9:0000}-{(date >> 5) & 15:00}-{date & 31:00}"));
    }

    /// <summary>From the lowest bit: 6 each for second and minute, 5 each for hour and day, and year * 13 + month.</summary>
    private static Cell.Time DateAndTime(byte[] bytes)
    {
        var time = (long)Integer(bytes.AsSpan(0, 5), isSigned: true);
        var months = time >> 22;
        var date = Invariant($"{months / 13:0000}-{months % 13:00}-{(time >> 17) & 31:00}");
        var clock = Invariant($"{(time >> 12) & 31:00}:{(time >> 6) & 63:00}:{time & 63:00}");
        return new($"{date} {clock}{Fraction(bytes[5..])}");
    }

    /// <summary>In UTC, like the session that reads the ranges.</summary>
    private static Cell.Time Timestamp(byte[] bytes)
    {
        var seconds = (long)Integer(bytes.AsSpan(0, 4), isSigned: false);
        if (seconds == 0)
        {
            return new("0000-00-00");
        }

        var time = DateTimeOffset.FromUnixTimeSeconds(seconds);
        return new(Invariant($"{time:yyyy-MM-dd HH:mm:ss}{Fraction(bytes[4..])}"), IsUtc: true);
    }

    private static string Fraction(byte[] bytes)
    {
        if (bytes.Length == 0)
        {
            return "";
        }

        var digits = Integer(bytes, isSigned: false).ToString(CultureInfo.InvariantCulture);
        return "." + digits.PadLeft(bytes.Length * 2, '0');
    }
}
