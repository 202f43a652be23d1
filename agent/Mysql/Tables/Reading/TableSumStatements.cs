using System.Globalization;
using System.Text;
using MySqlHa.Connections;
using MySqlHa.SqlText;

namespace MySqlHa.Tables;

/// <summary>Statements that read a table's keys, checksums and rows. They give the same results on MySQL 8.0 to 9.x.</summary>
internal sealed class TableSumStatements(TableShape table)
{
    /// <summary>For a table that cannot be read in ranges.</summary>
    private const string FullScanTimeout = "/*+ MAX_EXECUTION_TIME(60000) */ ";

    /// <summary>The memory that a <see cref="Fingerprint"/> may take in the server, in bytes.</summary>
    private const int LongestText = 8 << 20;

    private const string AllRows = "TRUE";

    public string LastKey => $"SELECT {Key} FROM {From} ORDER BY {Order(backwards: true)} LIMIT 1";

    public List<TableColumn> Written { get; } = [.. table.Columns.Where(c => !c.IsGenerated)];

    private string From =>
        Sql.Name(table.Name) + (table.Key.IsEmpty ? "" : $" FORCE INDEX ({Sql.Name(table.Index)})");

    private string Key => string.Join(", ", table.Key.Select(k => k.Column.Selected));

    private string RowHash => Hash(table.Columns.Select(c => c.Digest));

    /// <summary>64 bits of a hash, as a number. Sums of these also count equal rows, which would cancel each other in a BIT_XOR.</summary>
    public static string Hash(IEnumerable<string> values)
    {
        var list = string.Join(", ", values.DefaultIfEmpty("''"));
        return $"CAST(CONV(LEFT(SHA2(CONCAT_WS(',', '', {list}), 256), 16), 16, 10) AS UNSIGNED)";
    }

    /// <summary>The key of the row with this number in the range; no row: the range has fewer.</summary>
    public string KeyAt(KeyRange range, long row) =>
        Select(Key, In(range)) + string.Create(CultureInfo.InvariantCulture, $" ORDER BY {Order(backwards: false)} LIMIT {row - 1}, 1");

    public string Sum(KeyRange range, bool limited)
    {
        var hint = limited && table.Key.IsEmpty ? FullScanTimeout : "";
        return Select($"{hint}COUNT(*) AS n, CONCAT(COALESCE(SUM({RowHash}), 0)) AS sum", In(range));
    }

    /// <summary>
    /// One hash of all rows in the order in which they are read, which is cheaper than a hash of each. MySQL warns if their text was cut.
    /// </summary>
    public string Fingerprint(KeyRange range)
    {
        var values = string.Join(", ", table.Columns.Select(c => c.Digest));
        var sums = $"/*+ SET_VAR(group_concat_max_len = {LongestText}) */ COUNT(*) AS n,"
            + $" COALESCE(SHA2(GROUP_CONCAT(CONCAT_WS(',', {values})), 256), '') AS sum";
        return $"{Select(sums, In(range))}; SELECT @@warning_count AS warnings";
    }

    /// <summary>Without a key, the hash of a row takes its place, and the number of such rows that of the hash.</summary>
    public string Digests(string condition) => table.Key.IsEmpty
        ? Select($"CAST({RowHash} AS BINARY), CAST(COUNT(*) AS BINARY)", condition) + " GROUP BY 1"
        : Select($"{Key}, CAST({RowHash} AS BINARY)", condition);

    /// <summary>Takes the locks that <see cref="Digests"/> would take.</summary>
    public string Lock(string condition) => $"{Select(RowHash, condition)} FOR SHARE";

    /// <summary>The key at the beginning of a selected row.</summary>
    public string KeyIn(byte[]?[] row)
    {
        if (table.Key.IsEmpty)
        {
            return Encoding.ASCII.GetString(row[0]!);
        }

        var cells = table.Key.Select((part, at) => part.Column.CellOf(row[at]));
        return string.Join(',', cells.Select(CellWriter.Compact));
    }

    public string Rows(string condition)
    {
        var columns = Written.Select(column => column.Selected).DefaultIfEmpty("NULL");
        return Select(string.Join(", ", columns), condition);
    }

    public string Describe(string key)
    {
        var parts = table.Key.Zip(key.Split(','), (part, literal) =>
            $"CONCAT({Sql.Quoted($"{part.Column.Name} = ")}, {part.Column.Shown(literal)})");
        return HiddenValues.In($"SELECT CONCAT_WS(', ', {string.Join(", ", parts)}) AS k");
    }

    public string In(KeyRange range)
    {
        var start = range.After is { } after ? Beyond(after, later: true) : AllRows;
        return range.Last is { } last
            ? $"({start}) AND ({Beyond(last, later: false)} OR {Among([last])})"
            : start;
    }

    public string Among(IEnumerable<string> keys) =>
        table.Key.IsEmpty
            ? $"{RowHash} IN ({string.Join(", ", keys)})"
            : string.Join(" OR ", keys.Select(key => $"({string.Join(" AND ", Equal(key))})"));

    private string Select(string what, string condition)
    {
        var statement = $"SELECT {what} FROM {From} WHERE {condition}";
        return condition == AllRows ? statement : HiddenValues.In(statement);
    }

    private IEnumerable<string> Equal(string key) =>
        table.Key.Zip(key.Split(','), (part, literal) => $"{part.Column.Quoted} = {literal}");

    /// <summary>Written out column by column, because MySQL uses no index for a comparison of row constructors.</summary>
    private string Beyond(string key, bool later)
    {
        var alternatives = key.Split(',').Select((literal, at) =>
        {
            var part = table.Key[at];
            var beyond = part.Column.Beyond(literal, greater: later != part.Descends);
            return $"({string.Join(" AND ", Equal(key).Take(at).Append(beyond))})";
        });
        return string.Join(" OR ", alternatives);
    }

    /// <summary>The order of the index, so that nothing is sorted. The table's name tells a column from an alias.</summary>
    private string Order(bool backwards) => string.Join(", ", table.Key.Select(part =>
    {
        var direction = part.Descends != backwards ? " DESC" : "";
        return $"{Sql.Name(table.Name)}.{part.Column.Quoted}{direction}";
    }));
}
