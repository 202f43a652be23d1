using System.Collections.Concurrent;

namespace MySqlHa.Backups;

/// <summary>
/// Lists runs of log objects without reading them. That shows their sizes, which of them were deleted, and which were changed: objects
/// are written one after another, so a changed one is newer than those after it.
/// </summary>
internal sealed class LogListing(ArchiveAccess access)
{
    /// <summary>A page also lists the first object of the next one, to which its last object is compared.</summary>
    private const int Step = ArchiveAccess.Page - 1;

    /// <summary>In an archive that was copied all times are mixed, so only the newest changes are followed up.</summary>
    private const int MaxChanged = 16;

    private readonly ConcurrentDictionary<(long Epoch, long Page), int[]> _sizes = new();

    /// <summary>Null: the object was not listed.</summary>
    public int? SizeOf((long Epoch, long Number) place)
    {
        var (page, index) = Math.DivRem(place.Number - 1, Step);
        return _sizes.GetValueOrDefault((place.Epoch, page))?[index];
    }

    public bool Covers(ArchivedObject run) =>
        run.Unread != 0 && PagesOf(run).All(_sizes.ContainsKey);

    /// <summary>The stored size of a run; objects that were not listed count as average ones.</summary>
    public long BytesOf(ArchivedObject run)
    {
        var average = run.Places.Average(SizeOf) ?? _sizes.Values.FirstOrDefault()?.Average() ?? 0;
        return (long)(run.Count * average);
    }

    /// <summary>Lists the pages of these runs, newest first, and returns the objects that should be read.</summary>
    public async Task<List<(long Epoch, long Number)>> ListAsync(
        IReadOnlyList<ArchivedObject> runs, int limit, CancellationToken cancellation)
    {
        var changed = new ConcurrentBag<((long, long) Place, DateTimeOffset Written)>();
        var unlisted = runs.SelectMany(PagesOf).Distinct().Where(page => !_sizes.ContainsKey(page));
        var pages = unlisted.OrderDescending().Take(limit);
        await ArchiveAccess.EachAsync(pages, 16, async page =>
        {
            var first = (page.Page * Step) + 1;
            var sizes = new int[ArchiveAccess.Page];
            var names = sizes.Select((_, n) => ObjectNames.Log(page.Epoch, first + n));
            var found = await access.FindAsync(names, cancellation);
            var later = DateTimeOffset.MaxValue;
            foreach (var one in found.Reverse())
            {
                var place = ObjectNames.ReadLog(one.Name)!.Value;
                sizes[place.Number - first] = (int)Math.Min(one.Length, StoredObject.Longest);
                if (one.Written > later)
                {
                    changed.Add((place, one.Written));
                }

                later = one.Written < later ? one.Written : later;
            }

            _sizes[page] = sizes;
        });
        var newest = changed.OrderByDescending(change => change.Written).Take(MaxChanged);
        return [.. newest.Select(change => change.Place), .. runs.SelectMany(EdgesOfHoles)];
    }

    private static IEnumerable<(long Epoch, long Page)> PagesOf(ArchivedObject run)
    {
        if (run.Unread is not > 0)
        {
            yield break;
        }

        var last = (run.Head.Number + run.Count - 2) / Step;
        for (var page = (run.Head.Number - 1) / Step; page <= last; page++)
        {
            yield return (run.Head.Epoch, page);
        }
    }

    private IEnumerable<(long Epoch, long Number)> EdgesOfHoles(ArchivedObject run) =>
        from place in run.Places
        where SizeOf(place) == 0
        from neighbour in (long[])[place.Number - 1, place.Number + 1]
        where neighbour < run.Head.Number || SizeOf((place.Epoch, neighbour)) != 0
        from number in (long[])[place.Number, neighbour]
        select (place.Epoch, number);
}
