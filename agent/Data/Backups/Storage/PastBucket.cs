using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;

namespace MySqlHa.Backups;

/// <summary>One entry of a versioned bucket.</summary>
/// <param name="IsDeletion">It is a delete marker, and has no content.</param>
internal sealed record ObjectVersion(StoredObject Stored, string Id, bool IsCurrent, bool IsDeletion);

/// <summary>
/// A versioned bucket as it was at a time: what was written, overwritten or deleted later makes no difference. Only the service's own
/// times decide, because somebody who has the backup key can forge all contents.
/// </summary>
internal sealed class PastBucket(S3Storage bucket, DateTimeOffset time) : IBackupStorage
{
    /// <summary>How many ranges of names are listed at once.</summary>
    private const int Ranges = 32;

    /// <summary>S3 rounds its times down to seconds, so the second of the given time may have later changes.</summary>
    private readonly DateTimeOffset _end = DateTimeOffset.FromUnixTimeSeconds(time.ToUnixTimeSeconds());

    public string Place => bucket.Place;

    /// <summary>The number of names in a range.</summary>
    internal int RangeLength { get; init; } = 1000;

    public Task<bool> PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellation) => throw Unchangeable();

    public Task DeleteAsync(string name, CancellationToken cancellation) => throw Unchangeable();

    public async Task<byte[]?> GetAsync(string name, CancellationToken cancellation) =>
        await StoredAsync(name, "", name, cancellation) is [var one] ? await bucket.GetAsync(name, one.Id, cancellation) : null;

    public async Task<IReadOnlyList<StoredObject>> FindAsync(IReadOnlyList<string> names, CancellationToken cancellation)
    {
        var first = names[0];
        var found = names.Count == 1
            ? await StoredAsync(first, "", first, cancellation)
            : await StoredAsync(ObjectPath.FolderOf(first), ObjectPath.Before(first), names[^1], cancellation);
        return [.. found.Select(one => one.Stored).IntersectBy(names, one => one.Name)];
    }

    /// <summary>Includes folders that were empty at that time, because it may take thousands of requests to tell.</summary>
    public Task<IReadOnlyList<string>> FoldersAsync(string prefix, CancellationToken cancellation) =>
        bucket.FoldersOfVersionsAsync(prefix, cancellation);

    /// <summary>
    /// A million log objects may have been retired before the time, and as many written after it. Such runs are passed in several ranges
    /// at once. No name is skipped unseen, so later objects cannot hide earlier ones.
    /// </summary>
    public async IAsyncEnumerable<StoredObject> ListAsync(
        string prefix, string after, [EnumeratorCancellation] CancellationToken cancellation)
    {
        while (true)
        {
            var absent = 0;
            List<string> borders = [];
            await foreach (var (name, version) in NamesAsync(prefix, after, null, cancellation))
            {
                absent = version is null ? absent + 1 : 0;
                if (version is not null)
                {
                    yield return version.Stored;
                }
                else if (absent >= RangeLength && BordersFrom(name) is [_, ..] next)
                {
                    borders = next;
                    break;
                }
            }

            if (borders.Count == 0)
            {
                yield break;
            }

            var ranges = borders.Zip(borders.Skip(1), (from, to) => StoredAsync(prefix, from, to, cancellation));
            foreach (var version in (await Task.WhenAll(ranges)).SelectMany(range => range))
            {
                yield return version.Stored;
            }

            after = borders[^1];
        }
    }

    public ValueTask DisposeAsync() => bucket.DisposeAsync();

    private BackupStorageException Unchangeable() =>
        new(StorageProblem.Denied, $"an earlier state of {Place} cannot be changed: leave out --as-stored-at");

    /// <summary>Returns this name, and later ones at even distances; none if it does not end with a number.</summary>
    private List<string> BordersFrom(string name)
    {
        var folder = ObjectPath.FolderOf(name);
        var digits = name[folder.Length..];
        if (!Ascii.IsValid(name) || !uint.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
        {
            return [];
        }

        var borders = Enumerable.Range(0, Ranges + 1)
            .Select(index => (number + ((long)index * RangeLength)).ToString(CultureInfo.InvariantCulture).PadLeft(digits.Length, '0'));
        return [.. borders.TakeWhile(border => border.Length == digits.Length).Select(border => folder + border)];
    }

    private async Task<List<ObjectVersion>> StoredAsync(string prefix, string after, string last, CancellationToken cancellation) =>
        await NamesAsync(prefix, after, last, cancellation).Select(one => one.Version).OfType<ObjectVersion>().ToListAsync(cancellation);

    /// <summary>Lists each name that has a version, with the one that it had at the time, or null.</summary>
    /// <param name="last">Later names are left out; null: none.</param>
    private async IAsyncEnumerable<(string Name, ObjectVersion? Version)> NamesAsync(
        string prefix, string after, string? last, [EnumeratorCancellation] CancellationToken cancellation)
    {
        string? name = null;
        ObjectVersion? newest = null;
        var versions = bucket.VersionsAsync(prefix, after, cancellation)
            .TakeWhile(one => last is null || string.CompareOrdinal(one.Stored.Name, last) <= 0);
        await foreach (var one in versions.WithCancellation(cancellation))
        {
            if (name is not null && name != one.Stored.Name)
            {
                yield return (name, newest is { IsDeletion: false } ? newest : null);
                newest = null;
            }

            name = one.Stored.Name;
            if (one.Stored.Written < _end && (newest is null || one.Stored.Written > newest.Stored.Written))
            {
                newest = one;
            }
        }

        if (name is not null)
        {
            yield return (name, newest is { IsDeletion: false } ? newest : null);
        }
    }
}
