using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Globalization;

namespace MySqlHa.Backups;

/// <summary>What is known about the base copies of an archive: all manifests, and the parts of those that were examined.</summary>
internal sealed class CopyMap(ArchiveAccess access)
{
    /// <summary>In an archive that was copied all times are mixed, so only the newest changes are followed up.</summary>
    private const int MaxChanged = 2;

    private readonly ConcurrentDictionary<string, StoredCopy> _copies = new();
    private readonly ConcurrentBag<UnusableObject> _unusable = [];
    private readonly ConcurrentDictionary<string, bool> _listed = new();

    /// <summary>Oldest first, with those whose manifest is missing or damaged.</summary>
    public IReadOnlyList<string> Ids { get; private set; } = [];

    /// <summary>Oldest first.</summary>
    public ImmutableArray<StoredCopy> Copies =>
        [.. _copies.Values.OrderBy(c => c.Id, StringComparer.Ordinal)];

    public IEnumerable<UnusableObject> Unusable =>
        _unusable.OrderBy(u => u.Name, StringComparer.Ordinal);

    public static IEnumerable<string> PartsOf(StoredCopy copy) =>
        copy.Copy.Parts.Select((_, number) => ObjectNames.Part(copy.Id, number));

    public bool Covers(StoredCopy copy) =>
        _listed.ContainsKey(copy.Id) || !copy.MissingParts.IsEmpty;

    public async Task OpenAsync(IEnumerable<string> suspects, CancellationToken cancellation)
    {
        var vault = access.Vault;
        Ids = await access.CallAsync(now => vault.FoldersAsync(ObjectNames.Copies, now), cancellation);
        await ArchiveAccess.EachAsync(Ids, 8, async id =>
        {
            try
            {
                var copy =
                    await access.CallAsync(now => BaseCopies.ReadAsync(vault, id, now), cancellation);
                if (copy is not null)
                {
                    _copies[id] = new StoredCopy(id, copy, []);
                }
            }
            catch (BackupDamagedException e)
            {
                _unusable.Add(new UnusableObject(ObjectNames.Manifest(id), e.Message));
            }
        });
        _ = await ReadAsync(suspects, cancellation);
    }

    /// <summary>
    /// Lists a copy's parts, unless that takes more requests than the limit, and reads those that are newer than the manifest. True: the
    /// copy turned out to be unusable.
    /// </summary>
    public async Task<bool> ListAsync(StoredCopy copy, int limit, CancellationToken cancellation)
    {
        if (Covers(copy) || copy.Copy.Parts.Length / ArchiveAccess.Page >= limit)
        {
            return false;
        }

        var manifest = ObjectNames.Manifest(copy.Id);
        var found = new ConcurrentDictionary<string, DateTimeOffset>();
        var pages = PartsOf(copy).Append(manifest).Chunk(ArchiveAccess.Page);
        await ArchiveAccess.EachAsync(pages, 16, async names =>
        {
            foreach (var one in await access.FindAsync(names, cancellation))
            {
                found[one.Name] = one.Written;
            }
        });
        var missing = PartsOf(copy).Index()
            .Where(part => !found.ContainsKey(part.Item))
            .Select(part => part.Index)
            .ToImmutableArray();
        _listed[copy.Id] = true;
        _copies[copy.Id] = copy with { MissingParts = missing };
        if (!missing.IsEmpty)
        {
            return true;
        }

        var changed = found.Where(part => part.Value > found.GetValueOrDefault(manifest))
            .OrderByDescending(part => part.Value);
        return await ReadAsync(changed.Take(MaxChanged).Select(part => part.Key), cancellation);
    }

    /// <summary>Reads the parts among these objects. True: a copy turned out to be unusable.</summary>
    public async Task<bool> ReadAsync(IEnumerable<string> names, CancellationToken cancellation)
    {
        var found = false;
        foreach (var name in names)
        {
            if (FindPart(name) is not var (copy, number))
            {
                continue;
            }

            try
            {
                var buffer = new byte[CopyLayout.Of(copy.Copy, name).LengthOf(number)];
                var parts = new PartReader(access.Vault, copy.Id, copy.Copy);
                await parts.ReadAsync(number, buffer, cancellation);
            }
            catch (BackupDamagedException)
            {
                _copies[copy.Id] = copy with { MissingParts = [number] };
                found = true;
            }
        }

        return found;
    }

    /// <summary>Null: the name is not that of a part of a copy that still seems usable.</summary>
    private (StoredCopy Copy, int Number)? FindPart(string name)
    {
        var isOfCopy = name.StartsWith(ObjectNames.Copies, StringComparison.Ordinal);
        if (!isOfCopy || name.Split('/') is not [_, var id, var part])
        {
            return null;
        }

        if (_copies.GetValueOrDefault(id) is not { MissingParts.IsEmpty: true } copy)
        {
            return null;
        }

        var isNumber =
            int.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out var number);
        return isNumber && number < copy.Copy.Parts.Length ? (copy, number) : null;
    }
}
