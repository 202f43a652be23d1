namespace MySqlHa.Supervision;

/// <summary>Why there is no running mysqld. The exception's message says the same as a sentence.</summary>
public enum SupervisionError
{
    WrongBinary,
    WrongOptions,
    PortTaken,
    DataInUse,
    ForeignData,
    NotInitialised,
    DiskFull,
    Permissions,
    InitialisationFailed,
    ExitedDuringStart,
    SystemCall,
    ArchiveFailed,
    AdminPortTaken,

    /// <summary>The data lacks commits of its binary log for good.</summary>
    ReplayFailed,

    /// <summary>A private server did no work any more, and was killed.</summary>
    Stalled,
}

/// <summary>A problem of the machine or the data, with one sentence that says what to do.</summary>
public sealed class SupervisionException(SupervisionError error, string sentence, Exception? cause = null) : Exception(sentence, cause)
{
    public SupervisionError Error { get; } = error;
}
