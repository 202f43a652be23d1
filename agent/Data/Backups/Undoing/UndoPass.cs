namespace MySqlHa.Backups;

/// <summary>One walk through the changes, newest first. It yields those that are not undone yet, and have no conflict.</summary>
internal sealed class UndoPass(UndoScan scan, UndoRecord record)
{
    /// <summary>MySQL compares each row of a statement with the conditions of all its rows, so longer ones gain nothing.</summary>
    private const int WindowRows = 200;

    private const int WindowBytes = 1 << 17;

    public UndoRecord Record => record;

    public Conflicts Conflicts { get; } = new();

    /// <summary>The number of chosen changes that earlier commits have reversed.</summary>
    public long Undone { get; private set; }

    public void Keep(LoggedRow row)
    {
        if (Remaining(row) is { } step)
        {
            Conflicts.Keep(step);
        }
    }

    public IEnumerable<RowStep> Steps()
    {
        foreach (var row in scan.Rows.NewestFirst())
        {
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

    /// <summary>The steps in pieces that fit into one statement. A long row is alone.</summary>
    /// <param name="batch">No piece goes past a multiple of this number of steps.</param>
    public IEnumerable<List<RowStep>> Windows(int? batch = null)
    {
        var window = new List<RowStep>();
        var (length, count) = (0L, 0L);
        foreach (var step in Steps())
        {
            if (window.Count > 0 && (window.Count == WindowRows || length + step.Row.Length > WindowBytes || count % batch == 0))
            {
                yield return window;
                (window, length) = ([], 0);
            }

            window.Add(step);
            length += step.Row.Length;
            count++;
        }

        if (window.Count > 0)
        {
            yield return window;
        }
    }

    private RowStep? Remaining(LoggedRow row) => record.Remaining(row, scan.Tables[row.Change.Table.Name]);
}
