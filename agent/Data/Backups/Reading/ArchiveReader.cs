using System.Collections.Immutable;
using System.Runtime.CompilerServices;

namespace MySqlHa.Backups;

/// <summary>Reads as little of a cluster's archive as a question needs. Methods throw <see cref="BackupStorageException"/>.</summary>
public sealed class ArchiveReader
{
    /// <summary>A <see cref="RequestLimit"/> for answers that a person waits for.</summary>
    public const int Quick = 180;

    /// <summary>The number of log objects that are fetched at a time.</summary>
    internal const int Ahead = 128;

    private const long BytesAhead = 4L * LogObjectFormat.MaxBytes;

    /// <summary>So few objects are read at once, which leaves no doubt about them.</summary>
    private const int Few = 64;

    private const long FewBytes = 4 << 20;

    private readonly ArchiveAccess _access;
    private readonly LogListing _listing;
    private readonly Dictionary<string, ImmutableArray<LoggedTransaction>> _transactions = [];
    private List<string>? _suspects;

    /// <param name="retries">Waits for up to five minutes while the storage is unavailable.</param>
    public ArchiveReader(BackupVault vault, bool retries = true)
    {
        _access = new ArchiveAccess(vault, retries);
        Copies = new CopyMap(_access);
        Log = new LogMap(_access);
        _listing = new LogListing(_access);
    }

    /// <summary>After this many requests, no more objects are examined for damage.</summary>
    public int RequestLimit { get; init; } = int.MaxValue;

    public BackupVault Vault => _access.Vault;

    internal CopyMap Copies { get; }

    internal LogMap Log { get; }

    internal int Requests => _access.Requests;

    /// <summary>See <see cref="ObjectNames.Suspects"/>.</summary>
    internal IReadOnlyList<string> Suspects => _suspects ?? [];

    private int Left => RequestLimit - Requests;

    /// <summary>Returns the archive as far as it is known.</summary>
    internal async Task<Archive> KnownAsync(CancellationToken cancellation)
    {
        if (_suspects is null)
        {
            var marks =
                await _access.NamesAsync(ObjectNames.Suspects, "", int.MaxValue, cancellation);
            _suspects = marks.ConvertAll(name => name[ObjectNames.Suspects.Length..]);
            await Task.WhenAll(
                Copies.OpenAsync(_suspects, cancellation), Log.OpenAsync(_suspects, cancellation));
        }

        ImmutableArray<UnusableObject> unusable = [.. Copies.Unusable, .. Log.Unusable];
        return LogOrder.Repair(new Archive(Copies.Copies, [.. Log.Objects()], unusable));
    }

    /// <summary>Splits runs until none is left that the function finds.</summary>
    internal async Task<Archive> SplitAsync(
        Func<ImmutableArray<ArchivedObject>, ArchivedObject?> find, CancellationToken cancellation)
    {
        while (true)
        {
            var archive = await KnownAsync(cancellation);
            if (find(archive.Log) is not { Unread: not null } run)
            {
                return archive;
            }

            await Log.SplitAsync(run, cancellation);
        }
    }

    /// <summary>Looks for missing and changed objects. True: more is known now, so the caller has to ask again.</summary>
    internal async Task<bool> ExamineAsync(
        IEnumerable<StoredCopy> copies,
        IEnumerable<ArchivedObject> log,
        CancellationToken cancellation)
    {
        foreach (var copy in copies)
        {
            if (await Copies.ListAsync(copy, Left, cancellation))
            {
                return true;
            }
        }

        var runs = log.Where(o => o.Unread is not null).ToList();
        var open = runs.FindLastIndex(run => run.Unread == 0);
        var doubtful = await _listing.ListAsync(runs[(open + 1)..], Left, cancellation);
        if (await Log.ReadAsync(doubtful, cancellation))
        {
            return true;
        }

        if (open >= 0 && Left > 20)
        {
            await Log.SplitAsync(runs[open], cancellation);
            return true;
        }

        var areFew = runs.Sum(run => run.Count) <= Math.Min(Few, Left)
            && runs.Sum(_listing.BytesOf) <= FewBytes;
        return areFew && await Log.ReadAsync(runs.SelectMany(run => run.Places), cancellation);
    }

    internal bool HasExamined(IEnumerable<StoredCopy> copies, IEnumerable<ArchivedObject> log) =>
        copies.All(Copies.Covers) && log.All(_listing.Covers);

    /// <summary>Reads parts and log objects. True: more is known now.</summary>
    internal async Task<bool> ReadAsync(IReadOnlyList<string> names, CancellationToken cancellation)
    {
        var hasFoundPart = await Copies.ReadAsync(names, cancellation);
        var places = names.Select(ObjectNames.ReadLog).OfType<(long, long)>();
        var hasReadLog = await Log.ReadAsync(places, cancellation);
        return hasFoundPart || hasReadLog;
    }

    internal ArchivedObject WithLength(ArchivedObject run) => run.Unread is null
        ? run
        : run with { Length = (long)(_listing.BytesOf(run) * Log.Expansion) };

    /// <summary>Returns the transactions that end in an object. Throws <see cref="BackupDamagedException"/>.</summary>
    internal async Task<ImmutableArray<LoggedTransaction>> TransactionsAsync(
        string name, CancellationToken cancellation)
    {
        if (!_transactions.TryGetValue(name, out var known))
        {
            var log = LogEvents.Read(name, await _access.ReadAsync(name, cancellation));
            known = LogEvents.TransactionsOf(name, log);
            _transactions[name] = known;
        }

        return known;
    }

    /// <summary>Fetches many objects at a time, and returns them in order. Each has its content, or the reason why it has none.</summary>
    internal async IAsyncEnumerable<(string Name, LogObject? Log, BackupDamagedException? Damage)> FetchAsync(
        IEnumerable<ArchivedObject> log, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var reading = new Queue<(string Name, long Bytes, Task<byte[]?> Content)>();
        var bytes = 0L;
        var places = log.SelectMany(run => run.Places, (run, place) => (run, place));
        foreach (var (run, place) in places)
        {
            var name = ObjectNames.Log(place.Epoch, place.Number);
            var size = run.Unread is null
                ? run.Length
                : _listing.SizeOf(place) ?? LogObjectFormat.MaxBytes;
            reading.Enqueue((name, size, _access.ReadAsync(name, cancellation)));
            bytes += size;
            while (reading.Count >= Ahead || bytes >= BytesAhead)
            {
                yield return await NextAsync();
            }
        }

        while (reading.Count > 0)
        {
            yield return await NextAsync();
        }

        async Task<(string, LogObject?, BackupDamagedException?)> NextAsync()
        {
            var (name, size, content) = reading.Dequeue();
            bytes -= size;
            try
            {
                return (name, LogEvents.Read(name, await content), null);
            }
            catch (BackupDamagedException e)
            {
                return (name, null, e);
            }
        }
    }
}
