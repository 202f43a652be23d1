using System.Collections.Immutable;
using System.Data.Common;
using System.IO.Hashing;
using System.Security.Cryptography;
using MySqlHa.Binlogs;
using MySqlHa.Connections;
using MySqlHa.Model;
using MySqlHa.SqlText;
using MySqlHa.Tables;
using Cells = System.ReadOnlyMemory<byte>?[];

namespace MySqlHa.Backups;

/// <summary>A live table, and the conditions and values for rows that the log has of it. Columns are numbered from 0.</summary>
internal sealed class UndoTable
{
    /// <summary>Longer values are compared by their hashes.</summary>
    private const int LongestCompared = 4096;

    private readonly IReadOnlyList<LoggedColumn> _logged;
    private readonly List<TableColumn> _columns;
    private readonly string[] _quoted;
    private readonly bool[] _yields;
    private readonly XxHash128 _hash;

    private UndoTable(LoggedTable logged, ImmutableArray<Row> columns, ImmutableArray<Row> indexed, ShownTable shown, int number)
    {
        Name = logged.Name;
        _logged = logged.Columns;
        _hash = new XxHash128(number);
        _columns = [.. columns.Select(Catalog.ColumnOf)];
        _quoted = [.. _columns.Select(column => column.Quoted)];
        Written = [.. _columns.Index().Where(c => !c.Item.IsGenerated).Select(c => c.Index)];
        Stored = [.. columns.Index().Where(c => !Has(c.Item, "VIRTUAL")).Select(c => c.Index)];
        SetThemselves = [.. columns.Index().Where(c => Has(c.Item, "on update")).Select(c => c.Index)];
        var unique = indexed.Where(row => row.Number("NON_UNIQUE") == 0).GroupBy(row => row.Text("INDEX_NAME"))
            .Select(parts => (
                Columns: parts.Select(part => IndexOf(part.Text("COLUMN_NAME"))).ToList(),
                Nulls: parts.Any(part => part["NULLABLE"] == "YES")))
            .ToList();
        Unique = [.. unique.SelectMany(index => index.Columns)];
        Key = unique.Find(index => !index.Nulls && index.Columns.TrueForAll(Written.Contains)).Columns ?? Written;
        Indexed = [.. indexed.Select(part => IndexOf(part.Text("COLUMN_NAME")))];
        if (Indexed.Any(column => column >= 0 && _columns[column].IsGenerated))
        {
            Indexed.UnionWith(Written);
        }

        (StoresByZone, IndexesByZone) = (shown.StoresByZone, shown.IndexesByZone);
        _yields = [.. _columns.Select((_, n) => SetThemselves.Contains(n) && !IsComparedWhole && !Key.Contains(n))];

        static bool Has(Row column, string extra) => column.Text("EXTRA").Contains(extra, StringComparison.OrdinalIgnoreCase);
    }

    public TableName Name { get; }

    public List<string> ColumnNames => _columns.ConvertAll(column => column.Name);

    /// <summary>The columns that are not generated.</summary>
    public List<int> Written { get; }

    /// <summary>These, and the stored generated ones.</summary>
    public List<int> Stored { get; }

    /// <summary>The columns with ON UPDATE.</summary>
    public List<int> SetThemselves { get; }

    /// <summary>The columns that identify a row; all of them if no index does.</summary>
    public List<int> Key { get; }

    public bool HasKey => Key != Written;

    public HashSet<int> Unique { get; }

    /// <summary>The columns on which an index may depend. A foreign key can refer to no other.</summary>
    public HashSet<int> Indexed { get; }

    public bool StoresByZone { get; }

    public bool IndexesByZone { get; }

    /// <summary>A later change of any column is a conflict: only all columns find the row, or prove its generated values.</summary>
    public bool IsComparedWhole => !HasKey || StoresByZone;

    /// <summary>The columns that --column names; null: there is no such filter.</summary>
    public List<int>? Filtered { get; private set; }

    public RowTally Chosen { get; } = new();

    /// <summary>The foreign keys by which deleting a row would change other rows.</summary>
    public List<Cascade> Cascades { get; set; } = [];

    /// <summary>Null: the table is gone.</summary>
    /// <param name="number">It differs from that of the other tables.</param>
    public static async Task<UndoTable?> ReadAsync(DbConnection leader, LoggedTable logged, TransactionFilter filter, int number)
    {
        var which = $"TABLE_SCHEMA = {Sql.Quoted(logged.Name.Schema)} AND TABLE_NAME = {Sql.Quoted(logged.Name.Name)}";
        var answers = await leader.QueryAllAsync(
            $"""
            SELECT COLUMN_NAME, DATA_TYPE, COLUMN_TYPE, CHARACTER_SET_NAME, GENERATION_EXPRESSION, EXTRA FROM information_schema.COLUMNS
                WHERE {which} ORDER BY ORDINAL_POSITION;
            SELECT INDEX_NAME, COLUMN_NAME, NULLABLE, NON_UNIQUE FROM information_schema.STATISTICS
                WHERE {which} ORDER BY INDEX_NAME <> 'PRIMARY', INDEX_NAME, SEQ_IN_INDEX
            """);
        var shown = answers[0].IsEmpty ? null : await leader.RowAsync($"SHOW CREATE TABLE {Sql.Name(logged.Name)}");
        if (shown?.Has("Create Table") != true)
        {
            return null;
        }

        var table = new UndoTable(logged, answers[0], answers[1], new ShownTable(shown.Text("Create Table")), number);
        table.Filtered = filter.Columns.IsEmpty ? null : table.Written.FindAll(column => filter.IncludesColumn(table.NameOf(column)));
        return table;
    }

    public bool Describes(LoggedTable logged) => logged.Columns.Length == _columns.Count && logged.Columns.SequenceEqual(_logged);

    /// <summary>The column sets itself at each update, so a later value stays and is no conflict.</summary>
    public bool Yields(int column) => _yields[column];

    public int IndexOf(string column) => _columns.FindIndex(c => c.Name.Equals(column, StringComparison.OrdinalIgnoreCase));

    public string NameOf(int column) => _columns[column].Name;

    public string Quoted(int column) => _quoted[column];

    public Cells CellsOf(ReadOnlyMemory<byte> row) => LoggedTable.Cells(new ByteCursor(row), _logged);

    /// <summary>A hash of the table and the row's key.</summary>
    public UInt128 IdOf(Cells row)
    {
        _hash.Reset();
        foreach (var column in Key)
        {
            _hash.Append(BitConverter.GetBytes(row[column]?.Length ?? -1));
            _hash.Append(row[column].GetValueOrDefault().Span);
        }

        return _hash.GetCurrentHashAsUInt128();
    }

    /// <summary>Names a row for people, and tells it from all others.</summary>
    public string Identify(Cells row) => $"{Name} " + string.Join(", ", Key.Select(n => row[n] is { Length: > LongestCompared } cell
        ? $"{NameOf(n)} #{Hash(cell)}"
        : $"{NameOf(n)} = {Literal(row, n)}"));

    /// <summary>A condition for the row that the key's index takes for this one.</summary>
    public string ByKey(Cells row) => string.Join(" AND ", Key.Select(n =>
        _logged[n].Type == CellType.Set || row[n]?.Length > LongestCompared ? Equal(row, n) : $"{Quoted(n)} = {Literal(row, n)}"));

    /// <summary>A condition for a row with exactly this key, and these values in the columns, whatever their collations say.</summary>
    public string Exactly(Cells row, IEnumerable<int> columns)
    {
        var compared = HasKey ? Key.Where(n => _columns[n].CharacterSet is not null).Concat(columns.Where(n => !Key.Contains(n))) : columns;
        var parts = compared.Select(n => Equal(row, n));
        return string.Join(" AND ", HasKey ? parts.Prepend(ByKey(row)) : parts);
    }

    /// <summary>A condition for the rows that refer to this one.</summary>
    public string ChildrenOf(Cells row, Cascade key) =>
        string.Join(" AND ", key.Columns.Select(pair => $"{Sql.Name(pair.Value)} = {Literal(row, pair.Key)}"));

    public string Equal(Cells row, int number)
    {
        var column = Quoted(number);
        return (row[number], _logged[number].Type) switch
        {
            (null, _) => $"{column} <=> NULL",
            (_, CellType.Set or CellType.Bit) => $"CAST({column} AS UNSIGNED) = {Literal(row, number)}",
            ({ } value, CellType.VarChar or CellType.String or CellType.Blob or CellType.Geometry or CellType.Vector) =>
                value.Length > LongestCompared
                    ? $"SHA2(CAST({column} AS BINARY), 256) = '{Hash(value)}'"
                    : $"CAST({column} AS BINARY) = {Literal(row, number)}",
            _ => $"{column} = {Literal(row, number)}",
        };
    }

    /// <summary>A value for one branch of a CASE. All branches get the same type, because MySQL converts them to a common one.</summary>
    public string Branch(Cells row, int number) => _logged[number].Type is CellType.Set or CellType.Bit
        ? $"CAST({Literal(row, number)} AS UNSIGNED)"
        : CellWriter.Compact(CellOf(row, number));

    public Cell CellOf(Cells row, int number)
    {
        var column = _columns[number];
        var isUnsigned = column.Type.Contains("unsigned", StringComparison.Ordinal);
        return row[number] is { } value ? LoggedCell.Of(_logged[number], value, isUnsigned, column.CharacterSet) : Cell.Null;
    }

    private static string Hash(ReadOnlyMemory<byte> value) => Convert.ToHexStringLower(SHA256.HashData(value.Span));

    private string Literal(Cells row, int number) => CellWriter.Literal(CellOf(row, number));

    /// <param name="Columns">For the number of each referred column, the name of the child's.</param>
    public sealed record Cascade(TableName Child, Dictionary<int, string> Columns);
}
