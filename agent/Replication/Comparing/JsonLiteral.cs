using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace MySqlHa.Replication;

/// <summary>
/// Copies JSON values exactly. As text, decimals and dates lose their types, and MySQL 8 reads some doubles as their neighbours. Such a
/// value is read with the types of its parts, and written as an expression.
/// </summary>
internal static partial class JsonLiteral
{
    /// <summary>A condition: the text of this value would be read as another one.</summary>
    public static string ChangesAsText(TableColumn column) =>
        $"{column.Quoted} <> CAST({AsText(column)} AS JSON)"
        + $" OR CAST({AsText(column)} AS BINARY) <> CAST(CAST({AsText(column)} AS JSON) AS BINARY)";

    /// <summary>Selects a literal, or a description in braces for <see cref="Expand"/>.</summary>
    public static string Select(TableColumn column)
    {
        var (value, text) = (column.Quoted, AsText(column));
        var types = "SELECT JSON_OBJECTAGG(JSON_UNQUOTE(mysqlha_part), JSON_TYPE(mysqlha_part))"
            + $" FROM JSON_TABLE(JSON_EXTRACT(JSON_ARRAY({value}), '$**.*', '$**[*]'), '$[*]' COLUMNS (mysqlha_part JSON PATH '$')) parts"
            + " WHERE JSON_TYPE(mysqlha_part) IN ('DECIMAL', 'DATE', 'TIME', 'DATETIME', 'TIMESTAMP')";
        return $"IF({ChangesAsText(column)},"
            + $" CONCAT('{{', HEX(CONCAT('[', {text}, ',', IFNULL(CAST(({types}) AS CHAR CHARACTER SET utf8mb4), '{{}}'), ']')), '}}'),"
            + $" {column.Literal})";
    }

    /// <summary>Replaces the descriptions in a list of literals. No literal contains a brace.</summary>
    public static string Expand(string literals) => Description().Replace(literals, found =>
    {
        using var json = JsonDocument.Parse(Convert.FromHexString(found.Groups[1].ValueSpan), new JsonDocumentOptions { MaxDepth = 128 });
        var types = json.RootElement[1].EnumerateObject().ToDictionary(p => p.Name, p => p.Value.GetString()!);
        return $"JSON_EXTRACT(JSON_ARRAY({Expression(json.RootElement[0], types)}), '$[0]')";
    });

    private static string Expression(JsonElement value, Dictionary<string, string> types) => value.ValueKind switch
    {
        JsonValueKind.Object =>
            $"JSON_OBJECT({string.Join(',', value.EnumerateObject().Select(p => $"{Text(p.Name)},{Expression(p.Value, types)}"))})",
        JsonValueKind.Array => $"JSON_ARRAY({string.Join(',', value.EnumerateArray().Select(e => Expression(e, types)))})",
        JsonValueKind.String => types.GetValueOrDefault(value.GetString()!) switch
        {
            "DATE" => $"CAST({Text(value.GetString()!)} AS DATE)",
            "TIME" => $"CAST({Text(value.GetString()!)} AS TIME(6))",
            "DATETIME" or "TIMESTAMP" => $"CAST({Text(value.GetString()!)} AS DATETIME(6))",
            _ => Text(value.GetString()!),
        },
        JsonValueKind.Number when value.GetRawText() is var number =>
            types.ContainsKey(number) || !number.Contains('.') || number.Contains('e') ? number : $"{number}e0",
        _ => value.GetRawText(),
    };

    private static string AsText(TableColumn column) => $"CAST({column.Quoted} AS CHAR CHARACTER SET utf8mb4)";

    private static string Text(string text) => $"_utf8mb4 X'{Convert.ToHexString(Encoding.UTF8.GetBytes(text))}'";

    [GeneratedRegex(@"\{([0-9A-F]+)\}")]
    private static partial Regex Description();
}
