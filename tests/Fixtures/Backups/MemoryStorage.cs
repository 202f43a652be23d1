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

    public Task<bool> PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation)
    {
        Count(cancellation);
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

        return Task.FromResult(isNew);
    }

    public Task<byte[]?> GetAsync(string name, CancellationToken cancellation)
    {
        Count(cancellation);
        return Task.FromResult(Objects.GetValueOrDefault(name)?.ToArray());
    }

    public async IAsyncEnumerable<StoredObject> ListAsync(
        string prefix, string after, [EnumeratorCancellation] CancellationToken cancellation)
    {
        Count(cancellation);
        await Task.CompletedTask;
        foreach (var (name, content) in Objects.ToList())
        {
            if (name.StartsWith(prefix, StringComparison.Ordinal) && string.CompareOrdinal(name, after) > 0)
            {
                yield return new StoredObject(name, content.Length, DateTimeOffset.UnixEpoch);
            }
        }
    }

    public Task DeleteAsync(string name, CancellationToken cancellation)
    {
        Count(cancellation);
        _ = Objects.Remove(name);
        return Task.CompletedTask;
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private void Count(CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        Calls++;
        if (Fault is not null)
        {
            throw Fault;
        }
    }
}
