namespace MySqlHa.Backups;

/// <summary>
/// A storage for backups. It has objects with names, and each object is written once and completely. A name has letters, digits and '-',
/// '.', '/', '_'. Every call may throw <see cref="BackupStorageException"/>. It makes a few attempts, and the caller decides whether to try
/// again.
/// </summary>
public interface IBackupStorage : IAsyncDisposable
{
    /// <summary>The storage's place, for messages: 's3://BUCKET/PREFIX', or the path of a folder. It contains no secrets.</summary>
    string Place { get; }

    /// <summary>A write has shown that two simultaneous ones of the same name could both succeed.</summary>
    bool IgnoresConditions => false;

    /// <summary>
    /// Writes an object. Returns false if there is one with this name, which is not changed. An earlier attempt of this call may have
    /// written it, if the response to that attempt was lost.
    /// </summary>
    Task<bool> PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation);

    /// <summary>Returns the object's content, which the caller may change; null: there is no object with this name.</summary>
    Task<byte[]?> GetAsync(string name, CancellationToken cancellation);

    /// <summary>Lists all objects whose names begin with <paramref name="prefix"/>, in the order of their names, byte by byte.</summary>
    /// <param name="prefix">Empty: all.</param>
    /// <param name="after">Lists only names after this one; empty: all.</param>
    /// <param name="cancellation">Ends the listing.</param>
    IAsyncEnumerable<StoredObject> ListAsync(
        string prefix, string after, CancellationToken cancellation);

    /// <summary>
    /// Returns the names of the folders directly below a prefix that is empty or ends with a slash, in order. Some may be empty.
    /// </summary>
    Task<IReadOnlyList<string>> FoldersAsync(string prefix, CancellationToken cancellation);

    /// <summary>Returns those that exist of up to 1,000 names, which follow each other in one folder. This takes one request.</summary>
    Task<IReadOnlyList<StoredObject>> FindAsync(
        IReadOnlyList<string> names, CancellationToken cancellation);

    /// <summary>Returns the size of the deleted objects that a versioned bucket still keeps; null: unknown.</summary>
    Task<long?> OldVersionBytesAsync(string prefix, CancellationToken cancellation) =>
        Task.FromResult<long?>(0);

    /// <summary>Deletes an object if it exists.</summary>
    Task DeleteAsync(string name, CancellationToken cancellation);
}

/// <param name="Name">Relative to the storage's place.</param>
/// <param name="Length">In bytes, as stored.</param>
/// <param name="Written">When the object was written, by the storage's clock.</param>
public sealed record StoredObject(string Name, long Length, DateTimeOffset Written)
{
    /// <summary>In bytes. Agents write no larger objects, and larger ones are never read into memory.</summary>
    public const int Longest = 512 << 20;
}
