using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using MySqlHa.Connections;
using MySqlHa.Tables;

namespace MySqlHa.Warming;

/// <summary>Keys from <paramref name="From"/> up to, but without, <paramref name="To"/>, as SQL literals. Empty: no bound.</summary>
internal sealed record HotRange(ImmutableArray<string> From, ImmutableArray<string> To, int Pages);

internal sealed record KeyColumn(string Name, bool Descending);

/// <summary>The parts of an index that a leader has in its cache. They are ranges of keys, because page numbers differ by node.</summary>
/// <param name="Index">Null: the rows of a table without a key.</param>
internal sealed partial record HotIndex(
    string Schema,
    string Table,
    string? Partition,
    string? Index,
    ImmutableArray<KeyColumn> Columns,
    ImmutableArray<HotRange> Ranges)
{
    /// <summary>A statement that reads the pages of these ranges and no others. An ALTER TABLE waits for it.</summary>
    public string Read(IEnumerable<HotRange> ranges) => HiddenValues.In(
        $"SELECT /*+ MAX_EXECUTION_TIME(10000) */ SUM(1) FROM {Sql.Name(Schema)}.{Sql.Name(Table)}"
        + (Partition is null ? "" : $" PARTITION ({Sql.Name(Partition)})")
        + (Index is null ? " USE INDEX ()" : $" FORCE INDEX ({Sql.Name(Index)})")
        + $" WHERE {string.Join(" OR ", ranges.Select(Within))}");

    private string Within(HotRange range) =>
        $"({Beyond(range.From, 0, after: true)} AND {Beyond(range.To, 0, after: false)})";

    /// <summary>The condition for keys from a bound on, or before it. MySQL scans no range for a comparison of rows.</summary>
    private string Beyond(ImmutableArray<string> bound, int at, bool after)
    {
        if (at == bound.Length)
        {
            return after || at == 0 ? "TRUE" : "FALSE";
        }

        var name = Sql.Name(Columns[at].Name);
        var value = bound[at];
        if (!Literal().IsMatch(value))
        {
            throw new FormatException("the leader's working set has a malformed key");
        }

        var differs = after != Columns[at].Descending ? Greater(name, value) : Less(name, value);
        return $"({differs} OR {name} <=> {value} AND {Beyond(bound, at + 1, after)})";
    }

    // In an index, NULL comes before every value.
    private static string Greater(string name, string value) =>
        value == "NULL" ? $"{name} IS NOT NULL" : $"{name} > {value}";

    private static string Less(string name, string value) =>
        value == "NULL" ? "FALSE" : $"{name} < {value} OR {name} IS NULL";

    [GeneratedRegex(@"\A(NULL|-?[0-9]+|'[0-9 :.-]+'|_[a-z0-9]+ X'[0-9A-F]*')\z")]
    private static partial Regex Literal();
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(List<HotIndex>))]
internal sealed partial class WorkingSetJson : JsonSerializerContext;
