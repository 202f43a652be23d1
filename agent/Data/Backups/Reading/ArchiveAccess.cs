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

    public static Task EachAsync<T>(IEnumerable<T> all, int together, Func<T, Task> work)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = together };
        return Parallel.ForEachAsync(all, options, async (one, _) => await work(one));
    }

    public Task<T> CallAsync<T>(
        Func<CancellationToken, Task<T>> request, CancellationToken cancellation)
    {
        _ = Interlocked.Increment(ref _requests);
        return retries ? StorageRetry.RunAsync(request, cancellation) : request(cancellation);
    }

    public Task<IReadOnlyList<StoredObject>> FindAsync(
        IEnumerable<string> names, CancellationToken cancellation) =>
        CallAsync(now => vault.FindAsync(names, now), cancellation);

    public Task<List<string>> NamesAsync(
        string prefix, string after, int limit, CancellationToken cancellation)
    {
        return CallAsync(ListAsync, cancellation);

        async Task<List<string>> ListAsync(CancellationToken ending)
        {
            var listed = vault.ListAsync(prefix, after, ending).Take(limit);
            return await listed.Select(found => found.Name).ToListAsync(ending);
        }
    }

    /// <summary>Null: there is no such object. Throws <see cref="BackupDamagedException"/>.</summary>
    public async Task<byte[]?> ReadAsync(string name, CancellationToken cancellation)
    {
        if (_cache.TryGetValue(name, out var cached))
        {
            return cached;
        }

        var content = await CallAsync(now => vault.ReadAsync(name, now), cancellation);
        if (content is null)
        {
            return null;
        }

        var total = Interlocked.Add(ref _cached, content.Length);
        if (total <= CacheBytes)
        {
            _cache[name] = content;
        }

        return content;
    }

    /// <summary>Returns the epochs that have log objects, in order.</summary>
    public async Task<List<long>> EpochsAsync(CancellationToken cancellation)
    {
        var folders = await CallAsync(now => vault.FoldersAsync(ObjectNames.Logs, now), cancellation);
        var places = folders.Select(f => ObjectNames.ReadLog($"{ObjectNames.Logs}{f}/{0:D10}"));
        return [.. places.Select(place => place?.Epoch).OfType<long>()];
    }

    /// <summary>Returns the numbers of an epoch's next objects.</summary>
    public async Task<List<long>> NumbersAsync(
        long epoch, long after, int limit, CancellationToken cancellation)
    {
        var folder = ObjectNames.Log(epoch, 0)[..^10];
        var names = await NamesAsync(folder, ObjectNames.Log(epoch, after), limit, cancellation);
        return [.. names.Select(name => ObjectNames.ReadLog(name)?.Number).OfType<long>()];
    }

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

            for (step /= 2; step >= Page / 2; step /= 2)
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
            var name = ObjectNames.Log(epoch, known + step);
            var exists = await FindAsync([name], cancellation) is [_];
            if (exists)
            {
                known += step;
            }

            return exists;
        }
    }
}
