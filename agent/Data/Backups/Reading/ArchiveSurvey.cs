using System.Collections.Immutable;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>Which moments an archive can restore, and what is wrong with it.</summary>
internal sealed class ArchiveSurvey
{
    public const string Partly =
        "only the newest objects were listed now; for the others the agents' last survey counts";

    private readonly ArchiveReader _reader;
    private readonly LogSets _sets;
    private readonly List<ApplierStop> _stops;

    private ArchiveSurvey(ArchiveReader reader, Archive archive, List<ApplierStop> stops)
    {
        _reader = reader;
        Archive = archive;
        _sets = new LogSets(archive.Log);
        _stops = stops;
    }

    public Archive Archive { get; }

    /// <summary>The base copies that can be restored, oldest first.</summary>
    public List<StoredCopy> Usable => [.. Archive.Copies.Where(c => c.MissingParts.IsEmpty)];

    public bool IsComplete => _reader.HasExamined(Archive.Copies, Archive.Log);

    public IEnumerable<string> Faults => new ArchiveFaults(Archive).All()
        .Concat(_sets.Gaps().Select(gap => gap.Text))
        .Concat(StopFaults);

    /// <summary>The newest base copy is damaged, or the log does not lead from it to the end of the archive.</summary>
    public bool NeedsCopy
    {
        get
        {
            var latest = DateTimeOffset.UtcNow + BaseCopies.MaxClockSkew;
            var newest = Archive.Copies.LastOrDefault(stored => stored.Copy.Begun <= latest);
            return newest is not { MissingParts: [] }
                || HasUnusableSuccessor(newest)
                || !LeadsToEnd(newest.Copy);
        }
    }

    private IEnumerable<string> StopFaults =>
        from stop in _stops.Where(IsReachable)
        let place = stop.In(Archive.Log)?.Head
        where place is not null
        let time = RestorePoint.TextOf(place.First ?? place.Until)
        select $"A follower could not apply a transaction of about {time},"
            + " so later moments need a newer base copy";

    /// <summary>Examines the archive, newest objects first, within the reader's limit.</summary>
    /// <param name="audits">Chooses objects that are read although nothing speaks against them; null: none.</param>
    public static async Task<ArchiveSurvey> TakeAsync(
        ArchiveReader reader, Func<string, bool>? audits, CancellationToken cancellation)
    {
        var archive = await reader.KnownAsync(cancellation);
        while (await reader.ExamineAsync(archive.Copies.Reverse(), archive.Log, cancellation))
        {
            archive = await reader.KnownAsync(cancellation);
        }

        if (audits is not null)
        {
            var logs = archive.Log.SelectMany(one => one.Places)
                .Select(place => ObjectNames.Log(place.Epoch, place.Number));
            var parts = archive.Copies.SelectMany(CopyMap.PartsOf);
            _ = await reader.ReadAsync([.. logs.Concat(parts).Where(audits)], cancellation);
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
    public static async Task SuspectAsync(
        BackupVault vault, string name, CancellationToken cancellation) =>
        await vault.WriteAsync(ObjectNames.Suspects + vault.Relative(name), default, cancellation);

    /// <summary>Returns the periods in which every moment can be restored, oldest first.</summary>
    public ImmutableArray<RestorablePeriod> Periods()
    {
        var periods = new List<RestorablePeriod>();
        foreach (var copy in Usable.Select(c => c.Copy).OrderBy(c => c.Ended))
        {
            var until = LastMomentFrom(copy);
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

    public RestorableStatus StatusAt(DateTimeOffset time)
    {
        var copies = Usable.TakeLast(RestorableStatus.Most).Select(one => new RestorableCopy(one.Id, one.Copy.Ended));
        var periods = Periods();
        var isOpen = !periods.IsEmpty && periods[^1].Until >= Archive.Log[^1].Head.Until;
        if (!isOpen && !NeedsCopy && Usable is [.., { Copy.Ended: var ended }])
        {
            // A survey follows each copy at once, before the log has reached the copy's end.
            (periods, isOpen) = (periods.Add(new RestorablePeriod(ended, ended)), true);
        }

        return new RestorableStatus(time, [.. periods.TakeLast(RestorableStatus.Most)], isOpen, [.. copies], Usable.Count);
    }

    /// <summary>
    /// Returns the usable copies from which the log leads to the next copy, or to the end of the archive. Transactions that could never be
    /// archived do not count.
    /// </summary>
    public IEnumerable<StoredCopy> Continued()
    {
        var end = Archive.Log.IsEmpty ? GtidSet.Empty : _sets.After(Archive.Log.Length - 1);
        var lacking = Archive.Log.Aggregate(end.Minus(_sets.Stored), (rest, one) => rest.Minus(one.Head.Lost));
        var usable = Usable;
        return usable.Where((stored, index) =>
        {
            var next = usable.ElementAtOrDefault(index + 1)?.Copy.Transactions ?? end;
            return stored.Copy.Transactions.Contains(lacking.Common(next));
        });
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
        var vault = _reader.Vault;
        var unmarked = faults.Except(_reader.Suspects);
        await ArchiveAccess.EachAsync(unmarked, 8, name => SuspectAsync(vault, name, cancellation));
        var oldMarks = _reader.Suspects.Except(faults).Select(name => ObjectNames.Suspects + name);
        await ArchiveAccess.EachAsync(oldMarks, 8, name => vault.DeleteAsync(name, cancellation));

        // Without a copy, the first one may be under way.
        if (IsComplete && !Archive.Copies.IsEmpty)
        {
            var passed = _stops.Where(stop => !IsReachable(stop)).Select(stop => stop.Name);
            await ArchiveAccess.EachAsync(passed, 8, name => vault.DeleteAsync(name, cancellation));
        }
    }

    private bool HasUnusableSuccessor(StoredCopy copy)
    {
        var manifest = ObjectNames.Manifest(copy.Id);
        return _reader.Copies.Unusable.Any(one => string.CompareOrdinal(one.Name, manifest) > 0);
    }

    private bool LeadsToEnd(BaseCopy copy)
    {
        var last = Archive.Log.Length - 1;
        var meetsStop = _stops.Exists(stop => stop.IsAfter(copy) && stop.In(Archive.Log) is not null);
        var hasUndone = !copy.Transactions.Common(_sets.Undone(last)).IsEmpty;
        if (meetsStop || hasUndone)
        {
            return false;
        }

        return Archive.Log.IsEmpty || _sets.Stored.Union(copy.Transactions).Contains(_sets.After(last));
    }

    /// <summary>Null: the log does not continue this copy.</summary>
    private DateTimeOffset? LastMomentFrom(BaseCopy copy)
    {
        var reachable = _sets.Stored.Union(copy.Transactions);
        var stops = _stops.Where(stop => stop.IsAfter(copy))
            .Select(stop => stop.In(Archive.Log))
            .ToList();
        return Archive.Log.TakeWhile(o => !stops.Contains(o))
            .Select((o, index) => (Until: (DateTimeOffset?)o.Head.Until, Held: _sets.After(index)))
            .SkipWhile(o => !o.Held.Contains(copy.Transactions))
            .TakeWhile(o => o.Held.Contains(copy.Transactions) && reachable.Contains(o.Held))
            .LastOrDefault().Until;
    }

    private bool IsReachable(ApplierStop stop) =>
        Archive.Copies.Any(stored => stop.IsAfter(stored.Copy));
}
