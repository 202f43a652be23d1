namespace MySqlHa.SqlText;

/// <summary>A value from a table or a binary log. <see cref="CellWriter"/> turns it into SQL that gives exactly the same value.</summary>
public closed record Cell
{
    public static readonly Cell Null = new Bare("NULL");

    /// <summary>Without an exponent MySQL would read a decimal number.</summary>
    public static Cell Double(string digits) => new Bare(digits.AsSpan().ContainsAny('e', 'E') ? digits : $"{digits}E0");

    /// <summary>A number or a keyword.</summary>
    public sealed record Bare(string Text) : Cell;

    /// <param name="IsUtc">It is a TIMESTAMP, which a session reads in its time zone.</param>
    public sealed record Time(string Text, bool IsUtc = false) : Cell;

    /// <param name="CharacterSet">Null: the bytes are no text.</param>
    public sealed record Bytes(ReadOnlyMemory<byte> Value, string? CharacterSet) : Cell;

    public sealed record Cast(Cell Value, string Type) : Cell;

    public sealed record Call(string Function, IReadOnlyList<Cell> Arguments) : Cell;
}
