using MySqlHa.Binlogs;
using Cells = System.ReadOnlyMemory<byte>?[];

namespace MySqlHa.Backups;

/// <summary>The reversal of one change of a row: it turns <see cref="Wrong"/> into <see cref="Right"/>.</summary>
internal sealed class RowStep
{
    /// <param name="undone">The columns of an update that an earlier undo has put back.</param>
    public RowStep(LoggedRow row, UndoTable table, IEnumerable<int> undone)
    {
        Row = row;
        Table = table;
        Wrong = row.Change.After is { } after ? table.CellsOf(after) : null;
        Right = row.Change.Before is { } before ? table.CellsOf(before) : null;
        if (Wrong is not null && Right is not null)
        {
            foreach (var column in undone)
            {
                Wrong[column] = Right[column];
            }

            var changed = table.Written.FindAll(column => !LoggedCell.AreEqual(Wrong[column], Right[column]));
            Columns = row.IsChosen && table.Filtered is { } filtered ? changed.FindAll(filtered.Contains) : changed;
            IsPart = changed.Exists(column => !Columns.Contains(column) && !table.Yields(column));
            if (Columns.Count < changed.Count)
            {
                Right = [.. Wrong.Select((cell, column) => Columns.Contains(column) ? Right[column] : cell)];
            }
        }

        WrongId = Wrong is null ? null : table.IdOf(Wrong);
        RightId = Right is null ? null : table.IdOf(Right);
    }

    public LoggedRow Row { get; }

    public UndoTable Table { get; }

    /// <summary>The row as the change left it; null: it was deleted.</summary>
    public Cells? Wrong { get; }

    /// <summary>The row after the reversal; null: it was inserted.</summary>
    public Cells? Right { get; }

    /// <summary>The columns of an update that are put back.</summary>
    public List<int> Columns { get; } = [];

    /// <summary>The filter leaves other columns of this update as they are.</summary>
    public bool IsPart { get; }

    public UInt128? WrongId { get; }

    public UInt128? RightId { get; }

    public IEnumerable<UInt128> Ids => new[] { WrongId, KeepsId ? null : RightId }.OfType<UInt128>();

    public bool IsUpdate => Wrong is not null && Right is not null;

    public bool IsEmpty => IsUpdate && Columns.Count == 0;

    /// <summary>It is an update that leaves the row's key alone.</summary>
    public bool KeepsId => WrongId == RightId;

    /// <summary>The columns of <see cref="Columns"/> whose later change is a conflict.</summary>
    public List<int> Guarded => Columns.FindAll(column => !Table.Yields(column));

    public string RowName => Table.Identify(Wrong ?? Right!);
}
