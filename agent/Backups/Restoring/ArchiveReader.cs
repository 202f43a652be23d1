using System.Collections.Concurrent;
using System.Collections.Immutable;
using MySqlHa.Model;
using MySqlHa.Supervision;

namespace MySqlHa.Backups;

/// <summary>Reads the manifests and log objects of a cluster's archive. It keeps none of their data.</summary>
public sealed class ArchiveReader(BackupVault vault)
{
    /// <summary>Each worker has one object in memory, compressed and uncompressed.</summary>
    private const int Workers = 8;

    /// <summary>
    /// Plans the restore of a moment. Throws <see cref="RestoreRefusedException"/>, <see cref="BackupStorageException"/>, and
    /// <see cref="BackupDamagedException"/> if an object was damaged or deleted meanwhile.
    /// </summary>
    /// <param name="point">The moment.</param>
    /// <param name="progress">Receives how many objects were read, and how many there are.</param>
    /// <param name="cancellation">Ends the reading.</param>
    public async Task<RestorePlan> PlanAsync(RestorePoint point, IProgress<(int Done, int Total)>? progress, CancellationToken cancellation)
    {
        if (point is RestorePoint.AtCopy)
        {
            var unusable = new ConcurrentBag<UnusableObject>();
            return await PlanAsync(new Archive(await CopiesAsync(unusable, cancellation), [], [.. unusable]), point, cancellation);
        }

        var (archive, isWhole) = await ReadAsync(point, progress, cancellation);
        try
        {
            return await PlanAsync(archive, point, cancellation);
        }
        catch (RestoreRefusedException) when (!isWhole)
        {
            // An earlier base copy may be sufficient. Also, only the whole archive shows what is missing, and which moments can be
            // restored.
            (archive, _) = await ReadAsync(null, progress, cancellation);
            return await PlanAsync(archive, point, cancellation);
        }
    }

    private Task<RestorePlan> PlanAsync(Archive archive, RestorePoint point, CancellationToken cancellation) =>
        new RestorePlanner(LogOrder.Repair(archive), piece => TransactionsAsync(piece, cancellation)).PlanAsync(point);

    /// <summary>
    /// Reads the archive. Objects that cannot be opened are in <see cref="Archive.Unusable"/>. Objects that were deleted after their names
    /// were listed count as missing.
    /// </summary>
    /// <param name="point">The log before a base copy that is sufficient for this moment is not read; null: everything is read.</param>
    /// <param name="progress">Receives how many objects were read, and how many there are.</param>
    /// <param name="cancellation">Ends the reading.</param>
    private async Task<(Archive Archive, bool IsWhole)> ReadAsync(
        RestorePoint? point, IProgress<(int Done, int Total)>? progress, CancellationToken cancellation)
    {
        var unusable = new ConcurrentBag<UnusableObject>();
        var copies = await CopiesAsync(unusable, cancellation);
        var names = new List<string>();
        await foreach (var found in vault.ListAsync(ObjectNames.Logs, "", cancellation))
        {
            if (ObjectNames.ReadLog(found.Name) is not null)
            {
                names.Add(found.Name);
            }
        }

        var first = point is null ? 0 : await FirstNeededAsync(point, copies, names, cancellation);
        var pieces = new ArchivedObject?[names.Count - first];
        var done = 0;
        var options = new ParallelOptions { MaxDegreeOfParallelism = Workers, CancellationToken = cancellation };
        await Parallel.ForEachAsync(Enumerable.Range(first, pieces.Length), options, async (index, ending) =>
        {
            pieces[index - first] = await OrUnusableAsync(names[index], unusable, name => PieceAsync(name, ending));
            progress?.Report((Interlocked.Increment(ref done), pieces.Length));
        });
        return (new Archive(copies, [.. pieces.OfType<ArchivedObject>()], [.. unusable.OrderBy(u => u.Name, StringComparer.Ordinal)]),
            first == 0);
    }

    /// <summary>Returns the transactions that end in an object. Throws <see cref="BackupDamagedException"/>.</summary>
    private async Task<ImmutableArray<LoggedTransaction>> TransactionsAsync(ArchivedObject piece, CancellationToken cancellation)
    {
        var log = await ObjectAsync(piece.Name, cancellation)
            ?? throw new BackupDamagedException(piece.Name, "disappeared after it was first read");
        return LogEvents.TransactionsOf(piece.Name, log);
    }

    /// <summary>Returns null if there is no such object.</summary>
    internal async Task<LogObject?> ObjectAsync(string name, CancellationToken cancellation)
    {
        var content = await StorageRetry.RunAsync(now => vault.ReadAsync(name, now), cancellation);
        if (content is null)
        {
            return null;
        }

        var log = LogObjectFormat.Read(name, content);
        return ObjectNames.Log(log.Head.Epoch, log.Head.Number) == name ? log
            : throw new BackupDamagedException(name, "has the content of another object");
    }

    private async Task<ArchivedObject?> PieceAsync(string name, CancellationToken cancellation)
    {
        if (await ObjectAsync(name, cancellation) is not { } log)
        {
            return null;
        }

        var transactions = LogEvents.TransactionsOf(name, log);
        return new ArchivedObject(name, log.Head, transactions.IsEmpty ? null : transactions.Max(t => t.Committed), log.Events.Length);
    }

    private async Task<ImmutableArray<StoredCopy>> CopiesAsync(ConcurrentBag<UnusableObject> unusable, CancellationToken cancellation)
    {
        var (manifests, parts) = (new List<string>(), new Dictionary<string, HashSet<string>>());
        await foreach (var found in vault.ListAsync(ObjectNames.Copies, "", cancellation))
        {
            if (ObjectNames.ReadManifest(found.Name) is { } id)
            {
                manifests.Add(id);
            }
            else if (found.Name.Split('/') is [_, var copy, _])
            {
                _ = (parts.TryGetValue(copy, out var known) ? known : parts[copy] = []).Add(found.Name);
            }
        }

        var copies = ImmutableArray.CreateBuilder<StoredCopy>();
        foreach (var id in manifests)
        {
            var there = parts.GetValueOrDefault(id, []);
            if (await OrUnusableAsync(
                ObjectNames.Manifest(id), unusable, _ => BaseCopies.ReadAsync(vault, id, cancellation)) is { } copy)
            {
                copies.Add(new StoredCopy(
                    id, copy, [.. Enumerable.Range(0, copy.Parts.Length).Where(n => !there.Contains(ObjectNames.Part(id, n)))]));
            }
        }

        return copies.ToImmutable();
    }

    /// <summary>
    /// Returns the index of the first log object that is needed after the newest base copy that is certainly old enough for the moment.
    /// Objects are in order, so this is a binary search. If it reads an object that cannot be opened, it returns 0, and everything is read.
    /// </summary>
    private async Task<int> FirstNeededAsync(
        RestorePoint point, ImmutableArray<StoredCopy> copies, List<string> names, CancellationToken cancellation)
    {
        var margin = TimeSpan.FromMinutes(5); // the clocks of leaders differ
        var enough = copies.Where(c => c.MissingParts.IsEmpty && point switch
        {
            RestorePoint.AtTime at => c.Copy.Ended < at.Time - margin,
            RestorePoint.AtTransaction => false,
            RestorePoint.AtSet all => all.Transactions.Contains(c.Copy.Transactions),
            _ => true,
        }).MaxBy(c => c.Copy.Ended);
        var (low, high) = (0, enough is null ? 0 : names.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            try
            {
                var content = await StorageRetry.RunAsync(now => vault.ReadAsync(names[middle], now), cancellation);
                if (content is null)
                {
                    return 0;
                }

                (low, high) = enough!.Copy.Transactions.Contains(LogObjectFormat.ReadHead(names[middle], content).Before)
                    ? (middle + 1, high) : (low, middle);
            }
            catch (BackupDamagedException)
            {
                return 0;
            }
        }

        return Math.Max(0, low - 1);
    }

    private static async Task<T?> OrUnusableAsync<T>(
        string name, ConcurrentBag<UnusableObject> unusable, Func<string, Task<T?>> read) where T : class
    {
        try
        {
            return await read(name);
        }
        catch (BackupDamagedException e)
        {
            unusable.Add(new UnusableObject(name, e.Message));
            return null;
        }
    }
}
