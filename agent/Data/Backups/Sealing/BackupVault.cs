using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace MySqlHa.Backups;

/// <summary>
/// The backups of one cluster in one storage: objects that are encrypted with the backup key. Their names are relative to the cluster's
/// prefix.
/// </summary>
public sealed class BackupVault(IBackupStorage storage, BackupKeys keys, string cluster)
{
    /// <summary>The storage's place with the cluster's prefix, for messages.</summary>
    public string Place => $"{storage.Place.TrimEnd('/')}/{cluster}";

    public string Cluster => cluster;

    /// <summary>The id of the key that seals new objects.</summary>
    public string Key => keys.First.Id;

    /// <summary>The backups of another cluster, in the same storage and with the same keys.</summary>
    public BackupVault Of(string other) => new(storage, keys, other);

    /// <summary>
    /// Writes an object. If it exists with the same content, there is nothing to do. If it exists with other content, two clusters write to
    /// the same place, and this throws <see cref="BackupConflictException"/>.
    /// </summary>
    public Task WriteAsync(
        string name, ReadOnlyMemory<byte> content, CancellationToken cancellation) =>
        WriteAsync(name, content, new byte[SealedObject.LengthOf(content.Length)], cancellation);

    /// <summary>
    /// The same with a buffer for the encrypted object. After an exception the storage may still read it, so it must not be used again
    /// before the object is written.
    /// </summary>
    public async Task WriteAsync(
        string name,
        ReadOnlyMemory<byte> content,
        Memory<byte> buffer,
        CancellationToken cancellation)
    {
        var full = Full(name);
        var all = buffer[..SealedObject.LengthOf(content.Length)];
        SealedObject.Seal(keys, full, content.Span, all.Span);
        var isNew = await storage.PutAsync(full, all, cancellation);
        if (isNew)
        {
            return;
        }

        var existing = await ReadIntactAsync(name, cancellation);
        if (!existing.AsSpan().SequenceEqual(content.Span))
        {
            throw new BackupConflictException(full, Place);
        }
    }

    /// <summary>Returns the decrypted content; null: there is no such object. Throws <see cref="BackupDamagedException"/>.</summary>
    public async Task<byte[]?> ReadAsync(string name, CancellationToken cancellation) =>
        (await ReadLargeAsync(name, cancellation))?.ToArray();

    /// <summary>The same, but a damaged object counts as missing.</summary>
    internal Task<byte[]?> ReadIntactAsync(string name, CancellationToken cancellation) =>
        BackupDamagedException.OrNullAsync(ReadAsync(name, cancellation));

    /// <summary>Like <see cref="ReadAsync"/>, without a second copy in memory.</summary>
    public async Task<ReadOnlyMemory<byte>?> ReadLargeAsync(
        string name, CancellationToken cancellation)
    {
        var full = Full(name);
        return await storage.GetAsync(full, cancellation) is { } all
            ? all.AsMemory(0, SealedObject.OpenInPlace(keys, full, all))
            : default(ReadOnlyMemory<byte>?);
    }

    /// <summary>Null: there is no such object. Throws <see cref="BackupDamagedException"/>.</summary>
    internal async Task<T?> ReadJsonAsync<T>(
        string name, JsonTypeInfo<T> type, CancellationToken cancellation) where T : class
    {
        try
        {
            var content = await ReadAsync(name, cancellation);
            return content is null ? null : JsonSerializer.Deserialize(content, type);
        }
        catch (Exception e) when (e is JsonException or FormatException)
        {
            throw new BackupDamagedException(
                name,
                $"has a format that this program does not read{JsonFault.PlaceOf(e)}:"
                + " use the version that wrote it");
        }
    }

    /// <summary>Returns the encrypted object, and the full name with which it was encrypted; null: there is no such object.</summary>
    public async Task<(string Name, byte[] Sealed)?> ReadSealedAsync(
        string name, CancellationToken cancellation)
    {
        var full = Full(name);
        return await storage.GetAsync(full, cancellation) is { } content ? (full, content) : null;
    }

    /// <summary>Lists objects in the order of their names, which are relative to the cluster's prefix.</summary>
    public async IAsyncEnumerable<StoredObject> ListAsync(
        string prefix, string after, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var start = after.Length > 0 ? Full(after) : "";
        await foreach (var found in storage.ListAsync(Full(prefix), start, cancellation))
        {
            yield return found with { Name = Relative(found.Name) };
        }
    }

    internal ValueTask<List<string>> NamesAsync(string prefix, CancellationToken cancellation) =>
        ListAsync(prefix, "", cancellation).Select(found => found.Name).ToListAsync(cancellation);

    public Task<IReadOnlyList<string>> FoldersAsync(
        string prefix, CancellationToken cancellation) =>
        storage.FoldersAsync(Full(prefix), cancellation);

    /// <summary>See <see cref="IBackupStorage.FindAsync"/>.</summary>
    public async Task<IReadOnlyList<StoredObject>> FindAsync(
        IEnumerable<string> names, CancellationToken cancellation)
    {
        var found = await storage.FindAsync([.. names.Select(Full)], cancellation);
        return [.. found.Select(one => one with { Name = Relative(one.Name) })];
    }

    public Task<long?> OldVersionBytesAsync(CancellationToken cancellation) =>
        storage.OldVersionBytesAsync(Full(""), cancellation);

    /// <summary>Returns a name without the cluster's prefix, if it has one.</summary>
    public string Relative(string name) =>
        name.StartsWith(Full(""), StringComparison.Ordinal) ? name[(cluster.Length + 1)..] : name;

    /// <summary>Deletes many objects at a time, and returns their number.</summary>
    public async Task<int> DeleteAsync(
        IAsyncEnumerable<StoredObject> objects, CancellationToken cancellation)
    {
        var count = 0;
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = 32,
            CancellationToken = cancellation,
        };
        await Parallel.ForEachAsync(objects, options, async (one, ending) =>
        {
            await DeleteAsync(one.Name, ending);
            _ = Interlocked.Increment(ref count);
        });
        return count;
    }

    public Task DeleteAsync(string name, CancellationToken cancellation) =>
        storage.DeleteAsync(Full(name), cancellation);

    private string Full(string name) => $"{cluster}/{name}";
}
