namespace MySqlHa.Model;

/// <summary>What SQL may do to its session, beyond what the server reports. Agents send these numbers, so they never change.</summary>
[Flags]
public enum SqlTraits
{
    None = 0,

    /// <summary>It asks for the warnings of the command before it.</summary>
    ReadsWarnings = 1,
    ReadsRowCount = 1 << 1,
    ReadsFoundRows = 1 << 2,
    ReadsInsertId = 1 << 3,
    SetsInsertId = 1 << 4,
    CountsFoundRows = 1 << 5,
    TakesLock = 1 << 6,
    ReleasesLock = 1 << 7,

    /// <summary>A read that locks rows, or stores its result.</summary>
    LocksOrStores = 1 << 8,
    SetsRole = 1 << 9,
    SetsTrackers = 1 << 10,

    /// <summary>CALL or EXECUTE.</summary>
    CallsRoutine = 1 << 11,
    Kills = 1 << 12,

    /// <summary>A SET statement. In stored code, only one that changes a system variable.</summary>
    Sets = 1 << 13,
    SetsSavepoint = 1 << 14,

    /// <summary>It may leave a user variable, temporary table or prepared statement that the client's text does not name.</summary>
    HidesState = 1 << 15,

    /// <summary>It may fire triggers.</summary>
    ChangesRows = 1 << 16,
    ReadsSchemaName = 1 << 17,
    ReadsDiagnostics = ReadsWarnings | ReadsRowCount | ReadsFoundRows,
    LeavesState = SetsInsertId | TakesLock | ReleasesLock | SetsRole | SetsSavepoint | HidesState | Sets,
    NotRepeatable = LocksOrStores | LeavesState | ReadsDiagnostics,

    /// <summary>What stored code may do whose text is not known.</summary>
    OfUnknownCode = NotRepeatable & ~SetsSavepoint,
}
