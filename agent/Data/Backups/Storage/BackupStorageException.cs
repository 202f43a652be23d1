namespace MySqlHa.Backups;

/// <summary>Why a call to a storage failed.</summary>
public enum StorageProblem
{
    /// <summary>
    /// The storage was not reached, was too slow, throttled the call, or had an error of its own. A later call may succeed.
    /// </summary>
    Unavailable,

    /// <summary>There are no credentials, or they do not allow the call.</summary>
    Denied,

    /// <summary>There is no such bucket or folder.</summary>
    Missing,

    /// <summary>No room is left.</summary>
    Full,
}

/// <summary>The message is one sentence for the operator. It names the place and what to do, and contains no secrets.</summary>
public sealed class BackupStorageException(
    StorageProblem problem, string sentence, Exception? inner = null) : Exception(sentence, inner)
{
    public StorageProblem Problem { get; } = problem;

    /// <summary>The service itself says that it is overloaded or has a passing error.</summary>
    public bool IsThrottled { get; init; }
}
