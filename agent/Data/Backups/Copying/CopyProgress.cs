namespace MySqlHa.Backups;

/// <summary>The steps of making a base copy, and of restoring one.</summary>
public enum CopyStep
{
    /// <summary>mysqld copies its data into the scratch folder.</summary>
    Clone,

    /// <summary>A private server opens the copy and shuts down.</summary>
    Open,

    /// <summary>The copy's files are checked and written to the backups.</summary>
    Send,

    /// <summary>A copy's files are fetched from the backups.</summary>
    Fetch,
}

/// <summary>The progress of a step. <paramref name="Total"/> is 0 if it is unknown.</summary>
internal sealed record CopyProgress(CopyStep Step, long Done, long Total);
