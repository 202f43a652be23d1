using System.Runtime.CompilerServices;
using MySqlHa.Backups;

namespace MySqlHa.Tests.Fixtures.Backups;

/// <summary>In-memory storage that a test can inspect and modify.</summary>
internal sealed class MemoryStorage : IBackupStorage
{
    public SortedDictionary<string, byte[]> Objects { get; } = new(StringComparer.Ordinal);

    /// <summary>The number of calls so far.</summary>
    public int Calls { get; private set; }

    /// <summary>If set, every call throws this exception.</summary>
    public BackupStorageException? Fault { get; set; }

    /// <summary>The number of upcoming writes that succeed but whose response is lost.</summary>
    public int LostAnswers { get; set; }

    /// <summary>The number of objects that can still be written; null for no limit.</summary>
    public int? Writable { get; set; }

    public string Place => "memory";

    /// <summary>Creates a storage, which needs no disposal.</summary>
    public static MemoryStorage Make() => new();

    /// <summary>When objects were written, if not in 1970.</summary>
    public Dictionary<string, DateTimeOffset> Written { get; } = [];

    public Task<bool> PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation) => CallAsync(() =>
    {
        if (Writable-- == 0)
        {
            Writable = 0;
            throw new BackupStorageException(StorageProblem.Unavailable, "nothing can be written");
        }

        var isNew = Objects.TryAdd(name, content.ToArray());
        if (LostAnswers > 0)
        {
            LostAnswers--;
            throw new BackupStorageException(StorageProblem.Unavailable, "the answer was lost");
        }

        return isNew;
    }, cancellation);

    public Task<byte[]?> GetAsync(string name, CancellationToken cancellation) =>
        CallAsync(() => Objects.GetValueOrDefault(name)?.ToArray(), cancellation);

    public async IAsyncEnumerable<StoredObject> ListAsync(
        string prefix, string after, [EnumeratorCancellation] CancellationToken cancellation)
    {
        foreach (var found in await FindAsync(Below(prefix).Where(name => string.CompareOrdinal(name, after) > 0), cancellation))
        {
            yield return found;
        }
    }

    public Task<IReadOnlyList<string>> FoldersAsync(string prefix, CancellationToken cancellation) => CallAsync<IReadOnlyList<string>>(
        () => [.. Below(prefix).Select(name => name[prefix.Length..].Split('/')).Where(p => p.Length > 1).Select(p => p[0]).Distinct()],
        cancellation);

    public Task<IReadOnlyList<StoredObject>> FindAsync(IReadOnlyList<string> names, CancellationToken cancellation) =>
        FindAsync(names.Where(Objects.ContainsKey), cancellation);

    public Task DeleteAsync(string name, CancellationToken cancellation) => CallAsync(() => Objects.Remove(name), cancellation);

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private IEnumerable<string> Below(string prefix) => Objects.Keys.Where(name => name.StartsWith(prefix, StringComparison.Ordinal));

    private Task<IReadOnlyList<StoredObject>> FindAsync(IEnumerable<string> names, CancellationToken cancellation) =>
        CallAsync<IReadOnlyList<StoredObject>>(
            () => [.. names.Select(n => new StoredObject(n, Objects[n].Length, Written.GetValueOrDefault(n, DateTimeOffset.UnixEpoch)))],
            cancellation);

    private Task<T> CallAsync<T>(Func<T> call, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        lock (Objects)
        {
            Calls++;
            return Fault is null ? Task.FromResult(call()) : throw Fault;
        }
    }
}
