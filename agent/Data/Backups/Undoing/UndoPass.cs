namespace MySqlHa.Backups;

/// <summary>One walk through the changes, newest first. It yields those that are not undone yet, and have no conflict.</summary>
internal sealed class UndoPass(UndoScan scan, UndoRecord record)
{
    /// <summary>MySQL compares each row of a statement with the conditions of all its rows, so longer ones gain nothing.</summary>
    private const int WindowRows = 200;

    private const int WindowBytes = 1 << 17;

    private readonly IEnumerator<LoggedRow> _rows = scan.Rows.NewestFirst().GetEnumerator();
    private readonly long _count = scan.Rows.Count;

    public Conflicts Conflicts { get; } = new();

    /// <summary>The number of changes that it has passed.</summary>
    public long Position { get; private set; }

    public bool IsAtEnd => Position == _count;

    /// <summary>The number of chosen changes that earlier commits have reversed.</summary>
    public long Undone { get; private set; }

    /// <summary>Cuts steps into pieces that fit into one statement. A long row is alone.</summary>
    public static IEnumerable<List<RowStep>> WindowsOf(IEnumerable<RowStep> steps)
    {
        var window = new List<RowStep>();
        var length = 0L;
        foreach (var step in steps)
        {
            if (window.Count > 0 && (window.Count == WindowRows || length + step.Row.Length > WindowBytes))
            {
                yield return window;
                (window, length) = ([], 0);
            }

            window.Add(step);
            length += step.Row.Length;
        }

        if (window.Count > 0)
        {
            yield return window;
        }
    }

    public void Keep(LoggedRow row)
    {
        if (Remaining(row) is { } step)
        {
            Conflicts.Keep(step);
        }
    }

    /// <summary>Goes on from its <see cref="Position"/>.</summary>
    public IEnumerable<RowStep> Steps(long until = long.MaxValue)
    {
        while (Position < until && _rows.MoveNext())
        {
            Position++;
            var row = _rows.Current;
            if (!row.IsChosen)
            {
                Keep(row);
            }
            else if (Remaining(row) is not { } step)
            {
                Undone++;
            }
            else if (Conflicts.TryReverse(step))
            {
                yield return step;
            }
        }
    }

    /// <summary>The steps of the next transaction.</summary>
    /// <param name="rows">Null: all that are left.</param>
    public IEnumerable<RowStep> Batch(int? rows)
    {
        var (count, bytes) = (0, 0L);
        foreach (var step in Steps())
        {
            yield return step;
            bytes += UndoPlan.SizeOf(step);
            if (rows is not null && (++count == rows || bytes >= UndoPlan.MaxBytes))
            {
                yield break;
            }
        }
    }

    private RowStep? Remaining(LoggedRow row) => record.Remaining(row, scan.Tables[row.Change.Table.Name]);
}
