using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// What the backups should have. Each entry is an empty object 'kept/ID/ENTRY' about the base copy ID, so one listing reads all, also for
/// copies whose key is gone. 'copy' says that the copy was once usable, and 'log' that the log led from it to the next one. '-lost' after
/// these says that this is no longer so, and '-accepted' that an operator knows. A <see cref="CopyName"/> holds until 'unnamed' is there.
/// Operators only add entries, so an entry that disappears was not meant to.
/// </summary>
public sealed class Inventory
{
    internal const string Copy = "copy";
    internal const string Log = "log";
    internal const string Lost = "-lost";
    internal const string Accepted = "-accepted";

    private const string Unnamed = "unnamed";

    private readonly BackupVault _vault;
    private readonly SortedDictionary<string, HashSet<string>> _entries = new(StringComparer.Ordinal);

    private Inventory(BackupVault vault) => _vault = vault;

    /// <summary>Describes what has vanished or was damaged before its time, unless an operator has accepted that.</summary>
    public IEnumerable<string> Losses =>
        from loss in OpenLosses
        let copy = NameOf(loss.Id) is { } named ? $"{loss.Id} ({named.Name})" : loss.Id
        select loss.Part == Copy
            ? $"the base copy {copy} was deleted or damaged before its time"
            : $"the log after the base copy {copy} was deleted or damaged before its time";

    /// <summary>Oldest first.</summary>
    internal IReadOnlyList<string> Ids => [.. _entries.Keys];

    internal IEnumerable<(string Id, string Entry)> Entries => _entries.SelectMany(copy => copy.Value, (copy, entry) => (copy.Key, entry));

    private IEnumerable<(string Id, string Part)> OpenLosses =>
        from id in Ids
        from part in (string[])[Copy, Log]
        where Has(id, part + Lost) && !Has(id, part + Accepted)
        select (id, part);

    public static async Task<Inventory> ReadAsync(BackupVault vault, CancellationToken cancellation) =>
        Of(vault, await vault.NamesAsync(ObjectNames.Kept, cancellation));

    /// <summary>Returns the ids of the copies with this name. Throws <see cref="RestoreRefusedException"/> if there is none.</summary>
    public IReadOnlyList<string> Find(string name)
    {
        if (IdsOf(name).ToList() is [_, ..] found)
        {
            return found;
        }

        var names = Ids.Reverse().Select(id => NameOf(id)?.Name).OfType<string>().Take(10).ToList();
        var others = names.Count > 0 ? $"use one of {string.Join(", ", names)}, or see" : "see";
        throw new RestoreRefusedException($"no base copy in {_vault.Place} has the name '{name}'; {others} 'mysqlha backup list'");
    }

    /// <summary>
    /// Another team's cluster may share the place. Throws <see cref="RestoreRefusedException"/> unless the key opens a recent entry.
    /// </summary>
    public async Task RequireKeyAsync(CancellationToken cancellation)
    {
        var newest = Entries.TakeLast(5).ToList();
        foreach (var (id, entry) in newest)
        {
            if (await _vault.ReadIntactAsync(ObjectOf(id, entry), cancellation) is not null)
            {
                return;
            }
        }

        if (newest.Count > 0)
        {
            throw new RestoreRefusedException($"the key does not open the backups in {_vault.Place}; pass that cluster's key with --key");
        }
    }

    /// <summary>From now on the copy is retired like any other, as soon as no moment of the retention time needs it.</summary>
    public Task UnnameAsync(string id, CancellationToken cancellation) => AddAsync(id, Unnamed, cancellation);

    /// <summary>Ends the problem for all <see cref="Losses"/>.</summary>
    public async Task AcceptLossesAsync(CancellationToken cancellation)
    {
        foreach (var (id, part) in OpenLosses.ToList())
        {
            await AddAsync(id, part + Accepted, cancellation);
        }
    }

    /// <summary>Throws <see cref="BackupDamagedException"/> unless the key opens the copy's name, which a listing cannot tell.</summary>
    internal async Task RequireSealedNameAsync(string id, CancellationToken cancellation) =>
        _ = await _vault.ReadAsync(ObjectOf(id, NameOf(id)!.Entry), cancellation);

    internal static Inventory Of(BackupVault vault, IEnumerable<string> objects)
    {
        var inventory = new Inventory(vault);
        foreach (var name in objects)
        {
            if (name.Split('/') is [_, var id, var entry] && BaseCopies.TimeOf(id) is not null && ObjectPath.IsPart(entry))
            {
                inventory.Note(id, entry);
            }
        }

        return inventory;
    }

    /// <summary>Enters a new copy, and the log after it.</summary>
    internal static async Task ExpectAsync(BackupVault vault, string id, CancellationToken cancellation)
    {
        await vault.WriteAsync(ObjectOf(id, Copy), default, cancellation);
        await vault.WriteAsync(ObjectOf(id, Log), default, cancellation);
    }

    internal static string ObjectOf(string id, string entry) => $"{ObjectNames.Kept}{id}/{entry}";

    internal IEnumerable<string> IdsOf(string name) => Ids.Where(id => NameOf(id)?.Name == name);

    /// <summary>Null: the copy has no name.</summary>
    internal CopyName? NameOf(string id) => Has(id, Unnamed)
        ? null
        : _entries.GetValueOrDefault(id)?.Select(CopyName.Of).OfType<CopyName>().MaxBy(name => name.Until ?? DateTimeOffset.MaxValue);

    /// <summary>The copies that a name keeps at this time.</summary>
    internal IEnumerable<string> NamedAt(DateTimeOffset time) => Ids.Where(id => NameOf(id) is { } name && !(name.Until < time));

    internal bool Has(string id, string entry) => _entries.GetValueOrDefault(id)?.Contains(entry) == true;

    internal async Task AddAsync(string id, string entry, CancellationToken cancellation)
    {
        if (!Has(id, entry))
        {
            await _vault.WriteAsync(ObjectOf(id, entry), default, cancellation);
            Note(id, entry);
        }
    }

    /// <summary>Deletes the copy's entries that begin with this text. Those that end another go last, so that it does not return.</summary>
    internal async Task RemoveAsync(string id, string start, CancellationToken cancellation)
    {
        var entries = _entries.GetValueOrDefault(id) ?? [];
        var ended = entries.Where(entry => entry.StartsWith(start, StringComparison.Ordinal))
            .OrderBy(entry => entry == Unnamed || entry.EndsWith(Accepted, StringComparison.Ordinal));
        foreach (var entry in ended.ToList())
        {
            await _vault.DeleteAsync(ObjectOf(id, entry), cancellation);
            _ = entries.Remove(entry);
        }

        if (entries.Count == 0)
        {
            _ = _entries.Remove(id);
        }
    }

    private void Note(string id, string entry)
    {
        _ = _entries.TryAdd(id, []);
        _ = _entries[id].Add(entry);
    }
}
