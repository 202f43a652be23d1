namespace MySqlHa.Backups;

/// <summary>Counts changes of one table.</summary>
internal sealed class RowTally
{
    public long Inserted { get; private set; }

    public long Changed { get; private set; }

    public long Deleted { get; private set; }

    /// <summary>The columns that the updates changed.</summary>
    public SortedSet<int> Columns { get; } = [];

    public void Add(RowStep step)
    {
        Inserted += step.Right is null ? 1 : 0;
        Deleted += step.Wrong is null ? 1 : 0;
        Changed += step.IsUpdate ? 1 : 0;
        step.Columns.ForEach(column => Columns.Add(column));
    }
}
