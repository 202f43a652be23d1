using System.Globalization;

namespace MySqlHa.Replication;

/// <summary>A column, and the SQL expressions for its values.</summary>
/// <param name="Kind">Like 'varchar'.</param>
/// <param name="Type">Like 'varchar(20)'.</param>
/// <param name="CharacterSet">Null: it holds no text.</param>
internal sealed record TableColumn(string Name, string Kind, string Type, string? CharacterSet, bool IsGenerated)
{
    public string Quoted => Sql.Name(Name);

    public bool IsGeometry => Kind is "geometry" or "point" or "linestring" or "polygon" or "multipoint" or "multilinestring"
        or "multipolygon" or "geomcollection";

    public bool IsNumber => Kind is "tinyint" or "smallint" or "mediumint" or "int" or "bigint" or "decimal";

    /// <summary>A text that no two values have in common, and that is short whatever the value's size.</summary>
    public string Digest => $"IFNULL({Kind switch
    {
        "float" or "double" => AllDigits,
        "bit" or "year" => $"{Quoted} + 0",
        "char" or "varchar" or "binary" or "varbinary" or "enum" or "set" => $"CONCAT(LENGTH({Quoted}), ':', CAST({Quoted} AS BINARY))",
        _ when IsNumber || IsTime => Quoted,
        _ => $"SHA2({Quoted}, 256)",
    }}, 'N')";

    /// <summary>The value as an SQL literal in ASCII, without a comma. NULL: it would be longer than max_allowed_packet.</summary>
    public string Literal => $"IF({Quoted} <=> NULL, 'NULL', {Kind switch
    {
        "float" or "double" => $"CONCAT('\\'', {AllDigits}, '\\'')",
        "bit" or "year" or "enum" or "set" => $"CONCAT(CAST({Quoted} AS UNSIGNED))",
        "json" => Hex("_utf8mb4 ", $"CAST({Quoted} AS CHAR CHARACTER SET utf8mb4)"),
        _ when IsNumber => $"CONCAT({Quoted})",
        _ when IsTime => $"CONCAT('\\'', {Quoted}, '\\'')",
        _ => Hex(CharacterSet is null ? "_binary " : $"_{CharacterSet} ", Quoted),
    }})";

    /// <summary>A FLOAT shows only six digits. The result of a CAST shows 22 characters, which are too few for some doubles.</summary>
    private string AllDigits => Kind == "float" ? $"CAST({Quoted} AS DOUBLE)" : Quoted;

    private bool IsTime => Kind is "date" or "datetime" or "time" or "timestamp";

    /// <summary>A comparison with a literal for which MySQL uses an index. For an ENUM it does that only with a list of values.</summary>
    public string Beyond(string literal, bool greater)
    {
        if (Kind != "enum")
        {
            return $"{Quoted} {(greater ? '>' : '<')} {literal}";
        }

        var value = int.Parse(literal, CultureInfo.InvariantCulture);
        var others = Enumerable.Range(0, Type.Split("','").Length + 1).Where(n => greater ? n > value : n < value).ToList();
        return others.Count == 0 ? "FALSE" : $"{Quoted} IN ({string.Join(", ", others)})";
    }

    /// <summary>An expression that shows a literal to people.</summary>
    public string Shown(string literal) => CharacterSet is null || Kind == "enum"
        ? Sql.Quoted(literal.Replace("_binary ", "", StringComparison.Ordinal))
        : $"QUOTE(CONVERT({literal} USING utf8mb4))";

    private static string Hex(string introducer, string value) => $"CONCAT('{introducer}X\\'', HEX({value}), '\\'')";
}
