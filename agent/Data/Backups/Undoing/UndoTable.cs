using System.Collections.Immutable;
using System.Data.Common;
using System.Security.Cryptography;
using MySqlHa.Binlogs;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;
using MySqlHa.Tables;

namespace MySqlHa.Backups;

/// <summary>A live table, and the SQL for rows that the log has of it.</summary>
internal sealed class UndoTable
{
    /// <summary>Longer values are compared by their hashes.</summary>
    private const int LongestCompared = 4096;

    private readonly IReadOnlyList<LoggedColumn> _logged;
    private readonly List<(TableColumn Column, bool SetsItself)> _columns;

    private UndoTable(LoggedTable logged, ImmutableArray<Row> columns, ImmutableArray<Row> indexed)
    {
        Name = logged.Name;
        _logged = logged.Columns;
        _columns = [.. columns.Select(row => (Catalog.ColumnOf(row), SetsItself(row)))];
        Written = [.. _columns.Index().Where(c => !c.Item.Column.IsGenerated).Select(c => c.Index)];
        Stored = [.. columns.Index().Where(c => !IsVirtual(c.Item)).Select(c => c.Index)];
        var unique = indexed.GroupBy(row => row.Text("INDEX_NAME"))
            .Select(parts => (
                Columns: parts.Select(part => IndexOf(part.Text("COLUMN_NAME"))).ToList(),
                Nulls: parts.Any(part => part["NULLABLE"] == "YES")))
            .Where(index => !index.Columns.Contains(-1))
            .ToList();
        Unique = unique.ConvertAll(index => index.Columns);
        Key = unique.Find(index => !index.Nulls).Columns ?? Written;

        static bool SetsItself(Row column) =>
            column.Text("EXTRA").Contains("on update", StringComparison.OrdinalIgnoreCase);

        static bool IsVirtual(Row column) =>
            column.Text("EXTRA").Contains("VIRTUAL", StringComparison.Ordinal);
    }

    public TableName Name { get; }

    /// <summary>The columns that are not generated.</summary>
    public List<int> Written { get; }

    /// <summary>These, and the stored generated ones.</summary>
    public List<int> Stored { get; }

    public required ShownTable Shown { get; init; }

    /// <summary>The foreign keys by which deleting a row would change other rows.</summary>
    public List<Cascade> Cascades { get; set; } = [];

    /// <summary>The columns that identify a row; all of them if no index does.</summary>
    public List<int> Key { get; }

    public bool HasKey => Key != Written;

    public List<List<int>> Unique { get; }

    public string Insert =>
        $"INSERT INTO {Sql.Name(Name)} ({string.Join(", ", Written.Select(Quoted))}) VALUES";

    /// <summary>Null: the table is gone, or has another number of columns.</summary>
    public static async Task<UndoTable?> ReadAsync(DbConnection leader, LoggedTable logged)
    {
        var which = $"TABLE_SCHEMA = {Sql.Quoted(logged.Name.Schema)}"
            + $" AND TABLE_NAME = {Sql.Quoted(logged.Name.Name)}";
        var answers = await leader.QueryAllAsync(
            $"""
            SELECT COLUMN_NAME, DATA_TYPE, COLUMN_TYPE, CHARACTER_SET_NAME, GENERATION_EXPRESSION, EXTRA FROM information_schema.COLUMNS
                WHERE {which} ORDER BY ORDINAL_POSITION;
            SELECT INDEX_NAME, COLUMN_NAME, NULLABLE FROM information_schema.STATISTICS
                WHERE NON_UNIQUE = 0 AND {which} ORDER BY INDEX_NAME <> 'PRIMARY', INDEX_NAME, SEQ_IN_INDEX
            """);
        if (answers[0].Length != logged.Columns.Length)
        {
            return null;
        }

        var shown = await leader.RowAsync($"SHOW CREATE TABLE {Sql.Name(logged.Name)}");
        var create = shown.Text("Create Table");
        return new UndoTable(logged, answers[0], answers[1]) { Shown = new ShownTable(create) };
    }

    public int IndexOf(string column) =>
        _columns.FindIndex(c => c.Column.Name.Equals(column, StringComparison.OrdinalIgnoreCase));

    /// <summary>The columns that an update changed.</summary>
    public IEnumerable<int> Changed(ReadOnlyMemory<byte> before, ReadOnlyMemory<byte> after)
    {
        var pairs = Cells(before).Zip(Cells(after)).Index();
        return pairs.Where(p => Differ(p.Item.First, p.Item.Second)).Select(p => p.Index);

        static bool Differ(ReadOnlyMemory<byte>? old, ReadOnlyMemory<byte>? now) =>
            old.HasValue && now.HasValue
                ? !old.Value.Span.SequenceEqual(now.Value.Span)
                : old.HasValue != now.HasValue;
    }

    /// <summary>Names a row for people, and tells it from all others.</summary>
    public string Identify(ReadOnlyMemory<byte> row)
    {
        var key = Each(row, Key, ", ", (n, cell) => cell?.Length > LongestCompared
            ? $"{_columns[n].Column.Name} #{Hash(cell.Value)}"
            : $"{_columns[n].Column.Name} = {Literal(n, cell)}");
        return $"{Name} {key}";
    }

    /// <summary>A condition for the rows that an index takes for equal to this one.</summary>
    public string Like(ReadOnlyMemory<byte> row, List<int> columns) =>
        Each(row, columns, " AND ", (n, cell) =>
        {
            var isExact = _logged[n].Type == CellType.Set || cell?.Length > LongestCompared;
            return isExact ? Equal(n, cell) : $"{Quoted(n)} = {Literal(n, cell)}";
        });

    /// <summary>A condition for a row with exactly these values in the columns, whatever their collations say.</summary>
    public string Exactly(ReadOnlyMemory<byte> row, List<int> columns)
    {
        bool IsSettledByKey(int n) =>
            HasKey && Key.Contains(n) && _columns[n].Column.CharacterSet is null;

        var byKey = HasKey ? Like(row, Key) : "";
        var byRest = Each(row, columns.Where(n => !IsSettledByKey(n)), " AND ", Equal);
        return string.Join(" AND ", new[] { byKey, byRest }.Where(part => part.Length > 0));
    }

    public IEnumerable<Cell> Values(ReadOnlyMemory<byte> row)
    {
        var cells = Cells(row);
        return Written.Select(n => CellOf(n, cells[n]));
    }

    /// <summary>The statement that reverses an update.</summary>
    public string Update(ReadOnlyMemory<byte> before, ReadOnlyMemory<byte> after, CellWriter writer)
    {
        var columns = Changed(before, after).Intersect(Written)
            .Union(Written.Where(n => _columns[n].SetsItself))
            .DefaultIfEmpty(Written[0]);
        var assignments = Each(
            before, columns, ", ", (n, cell) => $"{Quoted(n)} = {writer.Write(CellOf(n, cell))}");
        return $"UPDATE {Sql.Name(Name)} SET {assignments} WHERE {Exactly(after, Written)} LIMIT 1";
    }

    /// <summary>The statement that reverses an insert, unless that would cascade.</summary>
    public string Delete(ReadOnlyMemory<byte> row)
    {
        var guards = string.Concat(Cascades.Select(Guard));
        return $"DELETE FROM {Sql.Name(Name)} WHERE {Exactly(row, Written)}{guards} LIMIT 1";

        string Guard(Cascade key)
        {
            var children = $"SELECT 1 FROM {Sql.Name(key.Child)} WHERE {ChildrenOf(row, key)}";
            return $" AND NOT EXISTS (SELECT 1 FROM ({children} LIMIT 1 FOR SHARE) child)";
        }
    }

    /// <summary>A condition for the rows that refer to this one.</summary>
    public string ChildrenOf(ReadOnlyMemory<byte> row, Cascade key) => Each(
        row,
        key.Columns.Keys,
        " AND ",
        (n, cell) => $"{Sql.Name(key.Columns[n])} = {Literal(n, cell)}");

    private static string Hash(ReadOnlyMemory<byte> value) =>
        Convert.ToHexStringLower(SHA256.HashData(value.Span));

    private string Quoted(int number) => _columns[number].Column.Quoted;

    private ReadOnlyMemory<byte>?[] Cells(ReadOnlyMemory<byte> row) =>
        LoggedTable.Cells(new ByteCursor(row), _logged);

    private string Each(
        ReadOnlyMemory<byte> row,
        IEnumerable<int> columns,
        string separator,
        Func<int, ReadOnlyMemory<byte>?, string> text)
    {
        var cells = Cells(row);
        return string.Join(separator, columns.Select(n => text(n, cells[n])));
    }

    private bool IsString(int number) => _logged[number].Type
        is CellType.VarChar or CellType.String or CellType.Blob or CellType.Geometry or CellType.Vector;

    private string Equal(int number, ReadOnlyMemory<byte>? cell)
    {
        var column = Quoted(number);
        if (cell is not { } value)
        {
            return $"{column} <=> NULL";
        }

        if (_logged[number].Type is CellType.Set or CellType.Bit)
        {
            return $"CAST({column} AS UNSIGNED) = {Literal(number, cell)}";
        }

        if (!IsString(number))
        {
            return $"{column} = {Literal(number, cell)}";
        }

        return value.Length > LongestCompared
            ? $"SHA2(CAST({column} AS BINARY), 256) = '{Hash(value)}'"
            : $"CAST({column} AS BINARY) = {Literal(number, cell)}";
    }

    private string Literal(int number, ReadOnlyMemory<byte>? cell) =>
        CellWriter.Literal(CellOf(number, cell));

    private Cell CellOf(int number, ReadOnlyMemory<byte>? cell)
    {
        var column = _columns[number].Column;
        var isUnsigned = column.Type.Contains("unsigned", StringComparison.Ordinal);
        return cell is { } value
            ? LoggedCell.Of(_logged[number], value, isUnsigned, column.CharacterSet)
            : Cell.Null;
    }

    /// <param name="Columns">For the number of each referred column, the name of the child's.</param>
    public sealed record Cascade(TableName Child, Dictionary<int, string> Columns);
}
