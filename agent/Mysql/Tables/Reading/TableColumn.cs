using System.Globalization;
using System.Text;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Tables;

/// <summary>A column, and the SQL expressions for its values.</summary>
/// <param name="Kind">Like 'varchar'.</param>
/// <param name="Type">Like 'varchar(20)'.</param>
/// <param name="CharacterSet">Null: it holds no text.</param>
public sealed record TableColumn(
    string Name, string Kind, string Type, string? CharacterSet, bool IsGenerated)
{
    public string Quoted => Sql.Name(Name);

    public bool IsWholeNumber => Kind is "tinyint" or "smallint" or "mediumint" or "int" or "bigint";

    public bool IsNumber => IsWholeNumber || Kind == "decimal";

    /// <summary>A text that no two values have in common, and that is short whatever the value's size.</summary>
    public string Digest => $"IFNULL({Kind switch
    {
        "float" or "double" => AllDigits,
        "bit" or "year" => $"{Quoted} + 0",
        "char" or "varchar" or "binary" or "varbinary" or "enum" or "set" =>
            $"CONCAT(LENGTH({Quoted}), ':', CAST({Quoted} AS BINARY))",
        _ when IsNumber || IsTime => Quoted,
        _ => $"SHA2({Quoted}, 256)",
    }}, 'N')";

    /// <summary>Selects the bytes for <see cref="CellOf"/>.</summary>
    public string Selected => $"CAST({Kind switch
    {
        "float" or "double" => AllDigits,
        "json" => JsonColumn.Select(Quoted),
        _ when IsOrdinal => $"CAST({Quoted} AS UNSIGNED)",
        _ => Quoted,
    }} AS BINARY)";

    private bool IsOrdinal => Kind is "bit" or "year" or "enum" or "set";

    /// <summary>A FLOAT shows only six digits. The result of a CAST shows 22 characters, which are too few for some doubles.</summary>
    private string AllDigits => Kind == "float" ? $"CAST({Quoted} AS DOUBLE)" : Quoted;

    private bool IsTime => Kind is "date" or "datetime" or "time" or "timestamp";

    public Cell CellOf(byte[]? selected) => Kind switch
    {
        _ when selected is null => Cell.Null,
        "float" or "double" => Cell.Double(Encoding.ASCII.GetString(selected)),
        "json" => JsonColumn.CellOf(selected),
        _ when IsNumber || IsOrdinal => new Cell.Bare(Encoding.ASCII.GetString(selected)),
        _ when IsTime =>
            new Cell.Time(Encoding.ASCII.GetString(selected), IsUtc: Kind == "timestamp"),
        _ => new Cell.Bytes(selected, CharacterSet),
    };

    /// <summary>A comparison with a literal for which MySQL uses an index. For an ENUM it does that only with a list of values.</summary>
    public string Beyond(string literal, bool greater)
    {
        if (Kind != "enum")
        {
            return $"{Quoted} {(greater ? '>' : '<')} {literal}";
        }

        var value = int.Parse(literal, CultureInfo.InvariantCulture);
        var others = Enumerable.Range(0, Type.Split("','").Length + 1)
            .Where(n => greater ? n > value : n < value)
            .ToList();
        return others.Count == 0 ? "FALSE" : $"{Quoted} IN ({string.Join(", ", others)})";
    }

    /// <summary>An expression that shows a literal to people.</summary>
    public string Shown(string literal) => CharacterSet is null || Kind == "enum"
        ? Sql.Quoted(literal.Replace("_binary ", "", StringComparison.Ordinal))
        : $"QUOTE(CONVERT({literal} USING utf8mb4))";
}
