using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>Which moments an archive can restore, and what is wrong with it.</summary>
internal sealed class ArchiveSurvey
{
    public const string Partly = "only the newest objects were listed now; for the others the agents' last survey counts";

    private readonly ArchiveReader _reader;
    private readonly LogSets _sets;
    private readonly List<ApplierStop> _stops;

    private ArchiveSurvey(ArchiveReader reader, Archive archive, List<ApplierStop> stops) =>
        (_reader, Archive, _sets, _stops) = (reader, archive, new LogSets(archive.Log), stops);

    public Archive Archive { get; }

    /// <summary>The base copies that can be restored, oldest first.</summary>
    public List<StoredCopy> Usable => [.. Archive.Copies.Where(c => c.MissingParts.IsEmpty)];

    public bool IsComplete => _reader.HasExamined(Archive.Copies, Archive.Log);

    public IEnumerable<string> Faults => new ArchiveFaults(Archive).All().Concat(_sets.Gaps().Select(gap => gap.Text)).Concat(
        from stop in _stops.Where(IsReachable)
        let place = stop.In(Archive.Log)?.Head
        where place is not null
        select $"A follower could not apply a transaction of about {RestorePoint.TextOf(place.First ?? place.Until)},"
            + " so later moments need a newer base copy");

    /// <summary>The newest base copy is damaged, or the log does not lead from it to the end of the archive.</summary>
    public bool NeedsCopy =>
        Archive.Copies.LastOrDefault(
            c => c.Copy.Begun <= DateTimeOffset.UtcNow + BaseCopies.MaxClockSkew) is not { MissingParts: [] } newest
        || _reader.Copies.Unusable.Any(u => string.CompareOrdinal(u.Name, ObjectNames.Manifest(newest.Id)) > 0)
        || _stops.Exists(stop => stop.IsAfter(newest.Copy) && stop.In(Archive.Log) is not null)
        || !newest.Copy.Transactions.Common(_sets.Undone(Archive.Log.Length - 1)).IsEmpty
        || (!Archive.Log.IsEmpty && !_sets.Stored.Union(newest.Copy.Transactions).Contains(_sets.After(Archive.Log.Length - 1)));

    /// <summary>Examines the archive, newest objects first, within the reader's limit.</summary>
    /// <param name="audits">Chooses objects that are read although nothing speaks against them; null: none.</param>
    public static async Task<ArchiveSurvey> TakeAsync(ArchiveReader reader, Func<string, bool>? audits, CancellationToken cancellation)
    {
        var archive = await reader.KnownAsync(cancellation);
        while (await reader.ExamineAsync(archive.Copies.Reverse(), archive.Log, cancellation))
        {
            archive = await reader.KnownAsync(cancellation);
        }

        if (audits is not null)
        {
            var names = archive.Log.SelectMany(o => o.Places).Select(p => ObjectNames.Log(p.Epoch, p.Number));
            _ = await reader.ReadAsync([.. names.Concat(archive.Copies.SelectMany(CopyMap.PartsOf)).Where(audits)], cancellation);
        }

        var stops = await ApplierStop.AllAsync(reader.Vault, cancellation);
        foreach (var stop in stops)
        {
            _ = await reader.SplitAsync(stop.In, cancellation);
            _ = await reader.SplitAsync(stop.Before, cancellation);
        }

        return new ArchiveSurvey(reader, await reader.KnownAsync(cancellation), stops);
    }

    /// <summary>Makes every later reader examine an object.</summary>
    public static async Task SuspectAsync(BackupVault vault, string name, CancellationToken cancellation) =>
        await vault.WriteAsync(ObjectNames.Suspects + vault.Relative(name), default, cancellation);

    /// <summary>Returns the periods in which every moment can be restored, oldest first.</summary>
    public ImmutableArray<RestorablePeriod> Periods()
    {
        var periods = new List<RestorablePeriod>();
        foreach (var copy in Usable.Select(c => c.Copy).OrderBy(c => c.Ended))
        {
            var reachable = _sets.Stored.Union(copy.Transactions);
            var stops = _stops.Where(stop => stop.IsAfter(copy)).Select(stop => stop.In(Archive.Log)).ToList();
            var until = Archive.Log.TakeWhile(o => !stops.Contains(o))
                .Select((o, index) => (Until: (DateTimeOffset?)o.Head.Until, Held: _sets.After(index)))
                .SkipWhile(o => !o.Held.Contains(copy.Transactions))
                .TakeWhile(o => o.Held.Contains(copy.Transactions) && reachable.Contains(o.Held)).LastOrDefault().Until;
            if (periods is [.., var last] && last.Until >= copy.Ended)
            {
                periods[^1] = until > last.Until ? last with { Until = until.Value } : last;
            }
            else if (until >= copy.Ended)
            {
                periods.Add(new RestorablePeriod(copy.Ended, until.Value));
            }
        }

        return [.. periods];
    }

    /// <summary>Marks the faults for readers that examine less, and removes the marks of objects that are sound or retired.</summary>
    public async Task RecordAsync(CancellationToken cancellation)
    {
        List<string> faults =
        [
            .. Archive.Copies.Except(Usable).Select(c => ObjectNames.Part(c.Id, c.MissingParts[0])),
            .. _reader.Copies.Unusable.Select(u => u.Name),
            .. _sets.Breaks(),
        ];
        await ArchiveAccess.EachAsync(faults.Except(_reader.Suspects), 8, name => SuspectAsync(_reader.Vault, name, cancellation));
        await ArchiveAccess.EachAsync(
            _reader.Suspects.Except(faults), 8, name => _reader.Vault.DeleteAsync(ObjectNames.Suspects + name, cancellation));

        // Without a copy, the first one may be under way.
        var passed = _stops.Where(stop => IsComplete && !Archive.Copies.IsEmpty && !IsReachable(stop)).Select(stop => stop.Name);
        await ArchiveAccess.EachAsync(passed, 8, name => _reader.Vault.DeleteAsync(name, cancellation));
    }

    private bool IsReachable(ApplierStop stop) => Archive.Copies.Any(stored => stop.IsAfter(stored.Copy));
}
