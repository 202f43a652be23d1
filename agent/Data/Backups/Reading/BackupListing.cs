using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>What <c>backup list</c> shows of the stored objects, whether a node reads them or the command itself.</summary>
public static class BackupListing
{
    private const int MostNotes = 20;

    /// <summary>Examines the whole archive, and writes nothing.</summary>
    /// <param name="settings">Null: the cluster's rules of retention are not known.</param>
    public static async Task<BackupsView> ReadAsync(BackupVault vault, BackupSettings? settings, CancellationToken cancellation)
    {
        var survey = await ArchiveSurvey.TakeAsync(new ArchiveReader(vault), null, cancellation);
        return await OfAsync(vault, survey, settings, cancellation);
    }

    internal static async Task<BackupsView> OfAsync(
        BackupVault vault, ArchiveSurvey survey, BackupSettings? settings, CancellationToken cancellation)
    {
        var inventory = await Inventory.ReadAsync(vault, cancellation);
        var retention = settings is null ? null : new Retention(settings, inventory, [.. survey.Usable.Select(stored => stored.Id)]);
        var views = survey.Usable.Select(stored => ViewOf(stored, inventory.NameOf(stored.Id), retention)).Reverse().ToImmutableArray();
        var periods = survey.Periods();
        var ends = survey.Archive.Log.LastOrDefault()?.Head.Until;
        var from = periods.LastOrDefault()?.From ?? views.FirstOrDefault()?.Ended;
        var until = periods.LastOrDefault()?.Until ?? (ends > from ? from : ends);
        string[] caveats = survey.IsComplete ? [] : [ArchiveSurvey.Partly];
        return new BackupsView(vault.Place, vault.Key, from, until, views)
        {
            Periods = periods,
            Notes = [.. inventory.Losses, .. survey.Faults.Take(MostNotes), .. caveats],
        };
    }

    private static BaseCopyView ViewOf(StoredCopy stored, CopyName? name, Retention? retention)
    {
        var (id, copy, _) = stored;
        var kept = retention?.Of(id, DateTimeOffset.UtcNow);
        return new BaseCopyView(id, copy.Node, copy.Begun, copy.Ended, copy.Files.Sum(file => file.Length), copy.Transactions)
        {
            Name = name?.Name,
            KeptFor = kept?.Why ?? (name is null ? null : Retention.ForName),
            KeptUntil = kept is null ? name?.Until : kept.Value.Until,
        };
    }
}
