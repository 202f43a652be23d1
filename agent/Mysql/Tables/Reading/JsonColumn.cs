using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using MySqlHa.Connections;
using MySqlHa.SqlText;

namespace MySqlHa.Tables;

/// <summary>Reads JSON values from a table, with the types of the parts that their text would change.</summary>
internal sealed class JsonColumn
{
    private const string BinaryPrefix = "base64:type15:";
    private static readonly JsonDocumentOptions Deep = new() { MaxDepth = 128 };

    /// <summary>By the numbers of the parts: first all members of objects, then all elements of arrays, each parent first.</summary>
    private readonly Dictionary<string, string> _types;
    private int _members;
    private int _elements;
    private int _typed;

    private JsonColumn(Dictionary<string, string> types, int members)
    {
        _types = types;
        _elements = members;
    }

    /// <summary>
    /// Selects the types, a line break and the text. MySQL parses an integer from 2^32 on as an unsigned one. It cannot list the parts of
    /// the deepest documents, so those have to equal their text.
    /// </summary>
    public static string Select(string column) =>
        $"""
        CONCAT(IFNULL((SELECT CAST(JSON_OBJECTAGG(mysqlha_n, JSON_TYPE(mysqlha_part)) AS BINARY)
          FROM JSON_TABLE(JSON_EXTRACT(JSON_ARRAY(IF(JSON_DEPTH({column}) < 99, {column}, NULL)), '$**.*', '$**[*]'),
            '$[*]' COLUMNS (mysqlha_n FOR ORDINALITY, mysqlha_part JSON PATH '$')) parts
          WHERE JSON_TYPE(mysqlha_part) IN ('DOUBLE', 'DECIMAL', 'DATE', 'TIME', 'DATETIME', 'TIMESTAMP', 'BLOB', 'BIT', 'OPAQUE',
            IF(mysqlha_part < 4294967296, 'UNSIGNED INTEGER', 'INTEGER'))),
          IF(JSON_DEPTH({column}) < 99, '', IF(CAST(JSON_PRETTY({column}) AS JSON) = {column}, '', '?'))), '\n', CAST({column} AS BINARY))
        """;

    public static Cell CellOf(byte[] selected)
    {
        var end = Array.IndexOf(selected, (byte)'\n');
        var text = selected.AsMemory(end + 1);
        if (end == 0)
        {
            return JsonParts.String(text);
        }

        if (selected[0] == '?')
        {
            throw Inexact("has 99 levels or more, and values that its text would change");
        }

        using var types = JsonDocument.Parse(selected.AsMemory(0, end));
        using var value = JsonDocument.Parse(text, Deep);
        var root = CountMembers(value.RootElement) + 1;
        var byNumber = types.RootElement.EnumerateObject()
            .ToDictionary(p => p.Name, p => p.Value.GetString()!);
        var reader = new JsonColumn(byNumber, root);
        return JsonParts.Document(reader.Read(value.RootElement, root));
    }

    private static RefusedException Inexact(string why) =>
        new(RefusalReason.Unfit, $"a JSON document {why}; store it as its text, with CAST(CAST(column AS CHAR) AS JSON)");

    private static int CountMembers(JsonElement part) => part.ValueKind switch
    {
        JsonValueKind.Object =>
            part.EnumerateObject().Sum(member => 1 + CountMembers(member.Value)),
        JsonValueKind.Array => part.EnumerateArray().Sum(CountMembers),
        _ => 0,
    };

    private static Cell AsText(JsonElement part) =>
        JsonParts.Text(JsonMarshal.GetRawUtf8Value(part).ToArray());

    private Cell Read(JsonElement part, int number)
    {
        if (part.ValueKind is JsonValueKind.Object or JsonValueKind.Array)
        {
            var typedBefore = _typed;
            var isObject = part.ValueKind == JsonValueKind.Object;
            var children = isObject ? ReadMembers(part) : ReadElements(part);
            return _typed == typedBefore ? AsText(part) : JsonParts.Container(isObject, children);
        }

        if (!_types.TryGetValue($"{number}", out var type))
        {
            return AsText(part);
        }

        _typed++;
        var text = part.ToString();
        if (type is "BLOB" or "BIT" or "OPAQUE")
        {
            var hasLiteral = text.StartsWith(BinaryPrefix, StringComparison.Ordinal);
            return hasLiteral
                ? new Cell.Bytes(Convert.FromBase64String(text[BinaryPrefix.Length..]), null)
                : throw Inexact("holds a BLOB, BINARY or BIT value, which no statement can write exactly");
        }

        var isNumberOrTime = text.All(c => char.IsAsciiDigit(c) || ".:+- e".Contains(c));
        if (!isNumberOrTime)
        {
            throw new RefusedException(
                RefusalReason.Unfit,
                "this version of MySQL lists the parts of JSON values in an unknown order");
        }

        return JsonParts.Scalar(type, text);
    }

    private List<Cell> ReadMembers(JsonElement part)
    {
        var children = new List<Cell>();
        var first = _members + 1;
        _members += part.GetPropertyCount();
        foreach (var (index, member) in part.EnumerateObject().Index())
        {
            children.Add(JsonParts.String(Encoding.UTF8.GetBytes(member.Name)));
            children.Add(Read(member.Value, first + index));
        }

        return children;
    }

    private List<Cell> ReadElements(JsonElement part)
    {
        var children = new List<Cell>();
        var first = _elements + 1;
        _elements += part.GetArrayLength();
        foreach (var (index, element) in part.EnumerateArray().Index())
        {
            children.Add(Read(element, first + index));
        }

        return children;
    }
}
