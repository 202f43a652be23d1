using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;

namespace MySqlHa.SqlText;

/// <summary>Writes values as SQL that means the same in every SQL mode, and has nothing that a terminal would act on.</summary>
public sealed class CellWriter
{
    private const int LongestLiteral = 1 << 18;
    private const int Piece = 1 << 20;
    private static readonly CellWriter Plain = new();

    /// <summary>Receives statements that have to run first: they put long values into variables. Null: all values are literals.</summary>
    public List<string>? Preparation { get; init; }

    /// <summary>For a session whose time zone is not UTC.</summary>
    public bool NamesZone { get; init; }

    public static string Literal(Cell cell) => Plain.Write(cell);

    /// <summary>A literal in ASCII and without a comma, unless it is JSON.</summary>
    public static string Compact(Cell cell) =>
        cell is Cell.Bytes bytes ? $"_{bytes.CharacterSet ?? "binary"} {Hex(bytes.Value.Span)}" : Literal(cell);

    public static string Hex(ReadOnlySpan<byte> value) => $"X'{Convert.ToHexString(value)}'";

    public string Write(Cell cell) => cell switch
    {
        Cell.Bare bare => bare.Text,
        Cell.Time { IsUtc: true, Text: [not '0', ..] } time when NamesZone => $"'{time.Text}+00:00'",
        Cell.Time time => $"'{time.Text}'",
        Cell.Bytes { Value.Length: > LongestLiteral } bytes when Preparation is not null => Assign(bytes, Preparation),
        Cell.Bytes bytes => Readable(bytes) ?? Compact(bytes),
        Cell.Cast cast => $"CAST({Write(cast.Value)} AS {cast.Type})",
        Cell.Call call => call.Function + Row(call.Arguments),
    };

    public string Row(IEnumerable<Cell> cells) => $"({string.Join(", ", cells.Select(Write))})";

    private static string? Readable(Cell.Bytes bytes)
    {
        var value = bytes.Value.Span;
        var isUtf8 = bytes.CharacterSet is "utf8mb4" or "utf8mb3" ? Utf8.IsValid(value)
            : bytes.CharacterSet is "latin1" or "ascii" && Ascii.IsValid(value);
        if (!isUtf8 || value.Contains((byte)'\\'))
        {
            return null;
        }

        var text = Encoding.UTF8.GetString(value);
        var isPrintable = !value.ContainsAnyExceptInRange((byte)' ', (byte)'~') || !text.Any(IsControl);
        return isPrintable ? $"'{text.Replace("'", "''", StringComparison.Ordinal)}'" : null;
    }

    private static bool IsControl(char c) => char.GetUnicodeCategory(c)
        is UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator;

    /// <summary>
    /// The text of a value is twice as long as the value, and might not fit into one statement. A monitoring account can read every
    /// session's variables, so they hold the pieces encrypted. The key comes from the value: the same row gives the same statements.
    /// </summary>
    private string Assign(Cell.Bytes bytes, List<string> statements)
    {
        var key = Hex(SHA256.HashData(bytes.Value.Span).AsSpan(0, 16));
        var pieces = new List<string>();
        for (var at = 0; at < bytes.Value.Length; at += Piece)
        {
            var variable = $"@piece{statements.Count + 1}";
            var piece = bytes.Value.Span[at..Math.Min(bytes.Value.Length, at + Piece)];
            statements.Add($"SET {variable} = AES_ENCRYPT({Hex(piece)}, {key}, {key})");
            pieces.Add($"AES_DECRYPT({variable}, {key}, {key})");
        }

        var whole = $"CONCAT({string.Join(", ", pieces)})";
        return bytes.CharacterSet == "utf8mb4" ? $"CONVERT({whole} USING utf8mb4)" : whole;
    }
}
