using System.Collections.Concurrent;

namespace MySqlHa.Backups;

/// <summary>
/// The requests of one reader of an archive. It counts them, and keeps small objects so that a replay does not fetch them again.
/// </summary>
/// <param name="retries">Waits while the storage is unavailable.</param>
internal sealed class ArchiveAccess(BackupVault vault, bool retries)
{
    /// <summary>The number of names that one request lists.</summary>
    public const int Page = 1000;

    private const int CacheBytes = 16 << 20;

    private readonly ConcurrentDictionary<string, byte[]> _cache = new();
    private long _cached;
    private int _requests;

    public BackupVault Vault => vault;

    public int Requests => _requests;

    public static Task EachAsync<T>(IEnumerable<T> all, int together, Func<T, Task> work) =>
        Parallel.ForEachAsync(all, new ParallelOptions { MaxDegreeOfParallelism = together }, async (one, _) => await work(one));

    public Task<T> CallAsync<T>(Func<CancellationToken, Task<T>> request, CancellationToken cancellation)
    {
        _ = Interlocked.Increment(ref _requests);
        return retries ? StorageRetry.RunAsync(request, cancellation) : request(cancellation);
    }

    public Task<IReadOnlyList<StoredObject>> FindAsync(IEnumerable<string> names, CancellationToken cancellation) =>
        CallAsync(now => vault.FindAsync(names, now), cancellation);

    public Task<List<string>> NamesAsync(string prefix, string after, int limit, CancellationToken cancellation) => CallAsync(
        async now => await vault.ListAsync(prefix, after, now).Take(limit).Select(found => found.Name).ToListAsync(now), cancellation);

    /// <summary>Null: there is no such object. Throws <see cref="BackupDamagedException"/>.</summary>
    public async Task<byte[]?> ReadAsync(string name, CancellationToken cancellation)
    {
        if (!_cache.TryGetValue(name, out var content)
            && (content = await CallAsync(now => vault.ReadAsync(name, now), cancellation)) is not null
            && Interlocked.Add(ref _cached, content.Length) <= CacheBytes)
        {
            _cache[name] = content;
        }

        return content;
    }

    /// <summary>Returns the epochs that have log objects, in order.</summary>
    public async Task<List<long>> EpochsAsync(CancellationToken cancellation) =>
    [
        .. (await CallAsync(now => vault.FoldersAsync(ObjectNames.Logs, now), cancellation))
            .Select(folder => ObjectNames.ReadLog($"{ObjectNames.Logs}{folder}/{0:D10}")?.Epoch).OfType<long>(),
    ];

    /// <summary>Returns the numbers of an epoch's next objects.</summary>
    public async Task<List<long>> NumbersAsync(long epoch, long after, int limit, CancellationToken cancellation) =>
    [
        .. (await NamesAsync(ObjectNames.Log(epoch, 0)[..^10], ObjectNames.Log(epoch, after), limit, cancellation))
            .Select(name => ObjectNames.ReadLog(name)?.Number).OfType<long>(),
    ];

    /// <summary>
    /// Returns the last number of an epoch, or <paramref name="known"/> if none is higher. The search goes in growing, then in shrinking
    /// steps. A deleted object would mislead it, so a list confirms the result.
    /// </summary>
    public async Task<long> LastOfAsync(long epoch, long known, CancellationToken cancellation)
    {
        while (true)
        {
            var step = Page / 2L;
            while (await SkipAsync(step))
            {
                step *= 8;
            }

            while ((step /= 2) >= Page / 2)
            {
                _ = await SkipAsync(step);
            }

            var rest = await NumbersAsync(epoch, known, Page, cancellation);
            known = rest.LastOrDefault(known);
            if (rest.Count < Page / 2)
            {
                return known;
            }
        }

        async Task<bool> SkipAsync(long step)
        {
            var exists = await FindAsync([ObjectNames.Log(epoch, known + step)], cancellation) is [_];
            known += exists ? step : 0;
            return exists;
        }
    }
}
