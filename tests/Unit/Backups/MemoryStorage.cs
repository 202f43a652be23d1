using System.Runtime.CompilerServices;
using MySqlHa.Backups;

namespace MySqlHa.Tests.Unit.Backups;

/// <summary>A storage that a test can look into and change.</summary>
internal sealed class MemoryStorage : IBackupStorage
{
    public SortedDictionary<string, byte[]> Objects { get; } = new(StringComparer.Ordinal);

    /// <summary>How often something was asked of it.</summary>
    public int Calls { get; private set; }

    /// <summary>Each call throws this, where it is set.</summary>
    public BackupStorageException? Fault { get; set; }

    /// <summary>The next objects are written, and then the answer is lost.</summary>
    public int LostAnswers { get; set; }

    /// <summary>So many more objects can be written; null: any number.</summary>
    public int? Writable { get; set; }

    public string Place => "memory";

    /// <summary>There is nothing to dispose of.</summary>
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
