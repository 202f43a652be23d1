namespace MySqlHa.Backups;

/// <summary>Brings the <see cref="Inventory"/> up to date with each survey, and so finds what has vanished before its time.</summary>
internal sealed class Stocktaking(BackupSettings settings)
{
    private (string Cluster, Inventory Inventory)? _last;

    /// <summary>Another node keeps the inventory from now on, and may delete entries.</summary>
    public void Forget() => _last = null;

    /// <param name="inventory">Read before the survey began, which could otherwise lack a new copy.</param>
    public async Task RunAsync(
        string cluster, Inventory inventory, ArchiveSurvey survey, DateTimeOffset now, CancellationToken cancellation)
    {
        // Whoever deletes the backups may delete their inventory too.
        foreach (var (id, entry) in _last?.Cluster == cluster ? _last.Value.Inventory.Entries : [])
        {
            await inventory.AddAsync(id, entry, cancellation);
        }

        _last = (cluster, inventory);
        var usable = survey.Usable.Select(stored => stored.Id).Where(id => BaseCopies.TimeOf(id) is not null).ToHashSet();
        var continued = survey.Continued().Select(stored => stored.Id).ToHashSet();
        List<string> ids = [.. inventory.Ids.Where(id => inventory.Has(id, Inventory.Copy)).Union(usable).Order(StringComparer.Ordinal)];
        var retention = new Retention(settings, inventory, ids);
        foreach (var id in inventory.Ids.Union(usable))
        {
            var isLogNeeded = retention.LogUntil(id, now) > now;
            if (!isLogNeeded)
            {
                await inventory.RemoveAsync(id, Inventory.Log, cancellation);
            }
            else if (usable.Contains(id))
            {
                await NoteAsync(id, Inventory.Log, continued.Contains(id));
            }

            var hasExpired = retention.Of(id, now).Until <= now;
            if (usable.Contains(id) || !hasExpired)
            {
                await NoteAsync(id, Inventory.Copy, usable.Contains(id));
            }
            else
            {
                await inventory.RemoveAsync(id, "", cancellation);
            }
        }

        async Task NoteAsync(string id, string part, bool isThere)
        {
            if (isThere)
            {
                await inventory.AddAsync(id, part, cancellation);
                await inventory.RemoveAsync(id, part + Inventory.Lost, cancellation);
                await inventory.RemoveAsync(id, part + Inventory.Accepted, cancellation);
            }
            else if (inventory.Has(id, part))
            {
                await inventory.AddAsync(id, part + Inventory.Lost, cancellation);
            }
        }
    }
}
