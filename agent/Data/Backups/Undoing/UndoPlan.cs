using MySqlHa.Binlogs;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <param name="Columns">The columns that the updates changed.</param>
public sealed record PlannedTable(TableName Name, RowCounts Rows, IReadOnlyList<string> Columns);

/// <summary>What an undo will change, as far as the log shows it.</summary>
public sealed class UndoPlan
{
    /// <summary>The size of one transaction, with <see cref="RowOverhead"/> bytes added for each change.</summary>
    internal const long MaxBytes = 1L << 30;

    private const int RowOverhead = 200;

    private readonly Dictionary<TableName, UndoTable> _tables;

    internal UndoPlan(UndoScan scan, UndoPass pass)
    {
        _tables = scan.Tables;
        var tallies = new Dictionary<UndoTable, RowTally>();
        var (bytes, gtid) = (0L, "");
        foreach (var step in pass.Steps())
        {
            (tallies.GetValueOrDefault(step.Table) ?? (tallies[step.Table] = new RowTally())).Add(step);
            bytes += SizeOf(step);
            Rows++;
            Transactions += step.Row.Gtid == gtid ? 0 : 1;
            gtid = step.Row.Gtid;
        }

        (First, FirstContent) = scan.First!.Value;
        (Last, Parts, Undone, Changed) = (scan.Last!, scan.Parts, pass.Undone, pass.Conflicts.Rows);
        (Notes, KeptDdl) = (scan.Notes, scan.KeptDdl);
        NeedsBatches = bytes > MaxBytes;
        ComputedByZone = tallies.Keys.FirstOrDefault(table => table.StoresByZone)?.Name;
        Tables =
        [
            .. tallies.OrderBy(pair => $"{pair.Key.Name}", StringComparer.Ordinal).Select(pair => new PlannedTable(
                pair.Key.Name,
                new RowCounts(pair.Value.Inserted, pair.Value.Changed, pair.Value.Deleted),
                [.. pair.Value.Columns.Select(pair.Key.NameOf)])),
        ];
    }

    /// <summary>The oldest chosen transaction.</summary>
    public LoggedTransaction First { get; }

    public TransactionContent FirstContent { get; }

    public LoggedTransaction Last { get; }

    /// <summary>The number of transactions with a change that is reversed.</summary>
    public long Transactions { get; }

    /// <summary>The number of transactions of which the filter chooses only a part.</summary>
    public long Parts { get; }

    /// <summary>The number of changes that are reversed.</summary>
    public long Rows { get; }

    /// <summary>The number of changes that an earlier undo has reversed.</summary>
    public long Undone { get; }

    /// <summary>What the transactions did to each table, without the changes that stay.</summary>
    public IReadOnlyList<PlannedTable> Tables { get; }

    /// <summary>The rows that have changed since, and are left out.</summary>
    public IReadOnlyList<string> Changed { get; }

    /// <inheritdoc cref="UndoScan.Notes"/>
    public IReadOnlyList<string> Notes { get; }

    /// <inheritdoc cref="UndoScan.KeptDdl"/>
    public long KeptDdl { get; }

    /// <summary>It is too large for one transaction.</summary>
    public bool NeedsBatches { get; }

    /// <summary>A table whose generated columns may get other values, which printed SQL cannot check; null: there is none.</summary>
    public TableName? ComputedByZone { get; }

    /// <summary>The names of a table's columns; null: none of its changes is chosen.</summary>
    public IReadOnlyList<string>? ColumnsOf(TableName table) => _tables.GetValueOrDefault(table)?.ColumnNames;

    internal static long SizeOf(RowStep step) => step.Row.Length + RowOverhead;
}
