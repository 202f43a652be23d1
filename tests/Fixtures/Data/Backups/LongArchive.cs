using System.Collections.Concurrent;
using MySqlHa.Backups;
using MySqlHa.Model;

namespace MySqlHa.Tests.Fixtures.Backups;

/// <summary>
/// An archive with one transaction and one log object for each second, a daily base copy, and five leaders. Log objects are made when they
/// are read. Requests are counted as S3 would count them.
/// </summary>
internal sealed class LongArchive : IBackupStorage
{
    public const string Cluster = "0123456789abcdef0123456789abcdef";
    public const int Day = 86_400;

    private const string Source = "3e11fa47-71ca-11e1-9e33-c80aa9429562";
    private const string Logs = $"{Cluster}/{ObjectNames.Logs}";
    private const int Epochs = 5;

    private readonly MemoryStorage _others = MemoryStorage.Make();
    private readonly int _seconds;
    private int _requests;

    private LongArchive(int days) => _seconds = days * Day;

    public BackupKeys Keys { get; } = new([BackupKey.Make()]);

    public BackupVault Vault => new(this, Keys, Cluster);

    public string Place => "long";

    public int Requests => _requests + _others.Calls;

    /// <summary>How often the object of each second was read.</summary>
    public ConcurrentDictionary<long, int> Reads { get; } = new();

    /// <summary>The seconds whose objects are missing.</summary>
    public HashSet<long> Deleted { get; } = [];

    private int PerEpoch => _seconds / Epochs;

    public static LoggedTransaction At(long second) =>
        new(Source, second, new DateTimeOffset(2026, 3, 1, 0, 0, 0, default).AddSeconds(second));

    public static GtidSet UpTo(long second) => second == 0 ? GtidSet.Empty : GtidSet.Of(Source, 1, second);

    public static async Task<LongArchive> MakeAsync(int days)
    {
        var archive = new LongArchive(days);
        for (var day = 0; day < days; day++)
        {
            _ = await MadeUpBackups.CopyAsync(archive.Vault, At(day * Day).Committed, UpTo(day * Day), parts: 4);
        }

        return archive;
    }

    public Task<bool> PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation) =>
        _others.PutAsync(name, content, cancellation);

    public Task DeleteAsync(string name, CancellationToken cancellation) => _others.DeleteAsync(name, cancellation);

    public async Task<byte[]?> GetAsync(string name, CancellationToken cancellation)
    {
        if (SecondOf(name) is not { } second)
        {
            return await _others.GetAsync(name, cancellation);
        }

        _ = Interlocked.Increment(ref _requests) + Reads.AddOrUpdate(second, 1, (_, count) => count + 1);
        var (one, place) = (At(second), PlaceOf(name)!.Value);
        var head = new LogHead
        {
            Epoch = place.Epoch, Number = place.Number, Previous = "", Before = UpTo(second - 1), Holds = GtidSet.Of(Source, second),
            First = one.Committed, Last = one.Committed, Until = one.Committed, Server = "8.4.7", NoDdlFrom = 1,
        };
        return SealedObject.Seal(Keys, name, LogObjectFormat.Write(new LogObject(head, MadeUpBackups.Events([one]))));
    }

    public IAsyncEnumerable<StoredObject> ListAsync(string prefix, string after, CancellationToken cancellation) =>
        prefix.StartsWith(Logs, StringComparison.Ordinal) ? LogsAfter(prefix, after).ToAsyncEnumerable()
            : _others.ListAsync(prefix, after, cancellation);

    public async Task<IReadOnlyList<string>> FoldersAsync(string prefix, CancellationToken cancellation) =>
        [.. await _others.FoldersAsync(prefix, cancellation), .. Enumerable.Range(1, prefix == Logs ? Epochs : 0).Select(e => $"{e:D10}")];

    public async Task<IReadOnlyList<StoredObject>> FindAsync(IReadOnlyList<string> names, CancellationToken cancellation) =>
    [
        .. await _others.FindAsync(PlaceOf(names[0]) is null ? names : [], cancellation),
        .. names.Where(name => SecondOf(name) is not null).Select(Stored),
    ];

    public ValueTask DisposeAsync() => _others.DisposeAsync();

    private static StoredObject Stored(string name) => new(name, 450, DateTimeOffset.UnixEpoch);

    private static (long Epoch, long Number)? PlaceOf(string name) =>
        name.Length > Cluster.Length ? ObjectNames.ReadLog(name[(Cluster.Length + 1)..]) : null;

    private long? SecondOf(string name) => PlaceOf(name) is ( > 0 and <= Epochs and var epoch, > 0 and var number) && number <= PerEpoch
        && ((epoch - 1) * PerEpoch) + number is var second && !Deleted.Contains(second) ? second : null;

    /// <summary>The first page has one name.</summary>
    private IEnumerable<StoredObject> LogsAfter(string prefix, string after)
    {
        var (epoch, number) = PlaceOf(after) ?? PlaceOf($"{after}0") ?? (1, 0);
        var first = (int)Math.Clamp(((epoch - 1) * PerEpoch) + number - 1, 0, _seconds);
        var names =
            Enumerable.Range(first, _seconds - first).Select(n => $"{Cluster}/{ObjectNames.Log((n / PerEpoch) + 1, (n % PerEpoch) + 1)}")
            .Where(name => string.CompareOrdinal(name, after) > 0 && SecondOf(name) is not null);
        _ = Interlocked.Increment(ref _requests);
        foreach (var (index, name) in names.TakeWhile(name => name.StartsWith(prefix, StringComparison.Ordinal)).Index())
        {
            _ = Interlocked.Add(ref _requests, index % 1000 == 1 ? 1 : 0);
            yield return Stored(name);
        }
    }
}
