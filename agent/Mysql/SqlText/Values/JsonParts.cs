namespace MySqlHa.SqlText;

/// <summary>
/// Builds a JSON document from typed parts. Its text would lose the types of decimals, unsigned numbers, times and bytes, and MySQL 8
/// reads some doubles as their neighbours.
/// </summary>
public static class JsonParts
{
    /// <summary>A part that its text describes exactly.</summary>
    public static Cell Text(ReadOnlyMemory<byte> json) => new Cell.Cast(String(json), "JSON");

    public static Cell String(ReadOnlyMemory<byte> utf8) => new Cell.Bytes(utf8, "utf8mb4");

    /// <param name="parts">Of an object, keys and values in turn.</param>
    public static Cell Container(bool isObject, IReadOnlyList<Cell> parts) => new Cell.Call(isObject ? "JSON_OBJECT" : "JSON_ARRAY", parts);

    /// <param name="type">As JSON_TYPE() names it.</param>
    public static Cell Scalar(string type, string text) => type switch
    {
        "INTEGER" when text.Length < 10 => new Cell.Bare(text),
        "INTEGER" => new Cell.Cast(new Cell.Bare(text), "SIGNED"), // MySQL takes a long literal for an unsigned one
        "UNSIGNED INTEGER" => new Cell.Cast(new Cell.Bare(text), "UNSIGNED"),
        "DOUBLE" => Cell.Double(text),
        "DECIMAL" => new Cell.Cast(new Cell.Bare(text), $"DECIMAL(65, {text.Split('.').ElementAtOrDefault(1)?.Length ?? 0})"),
        "DATE" => new Cell.Cast(new Cell.Time(text), "DATE"),
        "TIME" => new Cell.Cast(new Cell.Time(text), "TIME(6)"),
        _ => new Cell.Cast(new Cell.Time(text), "DATETIME(6)"),
    };

    public static Cell Document(Cell part) =>
        part is Cell.Call ? part : new Cell.Call("JSON_EXTRACT", [Container(isObject: false, [part]), String("$[0]"u8.ToArray())]);
}
