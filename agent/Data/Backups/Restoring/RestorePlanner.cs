using System.Collections.Immutable;
using System.Diagnostics;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// Chooses the base copy and the log objects for a moment. Only GTID sets decide, because an object may exist twice, or may have been
/// written late or by a former leader. If the sets show that a transaction is missing, the restore is refused. The names of objects are
/// only used to tell operators what is missing.
/// </summary>
/// <param name="archive">The existing backups.</param>
/// <param name="read">Returns the transactions that end in an object, in its order.</param>
internal sealed class RestorePlanner(
    Archive archive, Func<ArchivedObject, Task<ImmutableArray<LoggedTransaction>>> read)
{
    private readonly LogSets _sets = new(archive.Log);
    private readonly ArchiveFaults _faults = new(archive);

    private ImmutableArray<ArchivedObject> Log => archive.Log;

    /// <summary>Throws <see cref="RestoreRefusedException"/>.</summary>
    public async Task<RestorePlan> PlanAsync(RestorePoint point)
    {
        if (archive.Copies.IsEmpty)
        {
            throw new RestoreRefusedException(
                "there is no base copy, and without one nothing can be restored"
                + _faults.Unusable(ObjectNames.Copies));
        }

        if (point is RestorePoint.AtCopy named)
        {
            return PlanOf(named);
        }

        var place = point switch
        {
            RestorePoint.AtTime at => await PlaceOfAsync(at),
            RestorePoint.AtTransaction one =>
                await PlaceOfAsync(one) ?? throw await NotFoundAsync(one),
            RestorePoint.AtSet all => await PlaceOfAsync(all),
            RestorePoint.Latest => await LatestAsync(),
            RestorePoint.AtCopy or RestorePoint.AtName => throw new UnreachableException(),
        };
        if (point is RestorePoint.AtTime { Time: var time } && IsBeforeLog(time, place))
        {
            var older = CopyBefore(time);
            var why = older.Length > 0
                ? $"the archived log begins later{older}"
                : "no base copy is that old";
            var faults = _faults.Broken() + _faults.Unusable("");
            throw await RefusedAsync($"'{point}' cannot be restored: {why}{faults}", 0);
        }

        var copy = Choose(place.Set) ?? throw await RefusalAsync(point, place);
        var replayed = place.Set.Minus(copy.Copy.Transactions);
        var numberings = Log.Select(piece => piece.Head.Numbered).OfType<NumberedRows>().Distinct();
        var numbered = numberings.Where(one => replayed.Contains(one.Transaction)).ToList();
        return new RestorePlan(copy, _sets.Needed(replayed), place.Set)
        {
            Numbered = numbered.LastOrDefault(),
            Last = place.Last,
            Next = place.Next,
            ArchiveEnds = Log.IsEmpty ? null : Log[^1].Head.Until,
            Notes = [.. new PlanNotes(archive, _sets).Of(point, copy, numbered)],
        };
    }

    /// <param name="Index">
    /// The index of the log object that contains the moment, or that follows it; the length of the log: the moment is after all objects.
    /// </param>
    /// <param name="Set">The cluster's transactions at the moment.</param>
    /// <param name="Last">The last transaction before the moment.</param>
    /// <param name="Next">The first transaction after the moment.</param>
    private sealed record Place(
        int Index, GtidSet Set, LoggedTransaction? Last, LoggedTransaction? Next);

    private RestorePlan PlanOf(RestorePoint.AtCopy named)
    {
        if (Usable().FirstOrDefault(copy => copy.Id == named.Id) is { } found)
        {
            return new RestorePlan(found, [], found.Copy.Transactions);
        }

        var advice = CopyBefore(BaseCopies.TimeOf(named.Id));
        throw new RestoreRefusedException(
            $"there is no usable base copy {named}{CopyFaults()}{advice}");
    }

    /// <summary>
    /// The log does not record when the transactions before its first object were committed. Unless a base copy had them all by this time,
    /// some may be later.
    /// </summary>
    private bool IsBeforeLog(DateTimeOffset time, Place place) => place.Last is null
        && (time < Log[0].Head.Until || !Log[0].Head.Lost.IsEmpty)
        && !WasCopied(_sets.Start(0), time);

    private bool WasCopied(GtidSet set, DateTimeOffset by) =>
        Usable().Any(c => c.Copy.Ended <= by && c.Copy.Transactions.Contains(set));

    private string CopyBefore(DateTimeOffset? time)
    {
        var last = Usable().Where(c => c.Copy.Ended <= time).MaxBy(c => c.Copy.Ended);
        return last is null ? "" : $". The last base copy before it can be restored (--to {last.Id})";
    }

    private async Task<Place> LatestAsync()
    {
        var end = Log.IsEmpty ? GtidSet.Empty : _sets.After(Log.Length - 1);
        // If the newest log objects are lost, a base copy may be newer than the rest of the log.
        var newer = Usable()
            .Where(c => c.Copy.Transactions.Contains(end) && !c.Copy.Transactions.Equals(end))
            .MaxBy(c => c.Copy.Transactions.Count);
        if (newer is not null)
        {
            return new Place(Log.Length, newer.Copy.Transactions, null, null);
        }

        if (_faults.AtEnd() is { } lost)
        {
            throw await RefusedAsync($"the end of the archive cannot be used: {lost}", Log.Length);
        }

        return new Place(Log.Length, end, await LastBeforeAsync(Log.Length), null);
    }

    private async Task<Place> PlaceOfAsync(RestorePoint.AtTime at)
    {
        var index = FirstFrom(0, p => p.Latest > at.Time);
        var ends = Log.LastOrDefault()?.Head.Until;
        var isArchived = index < Log.Length || ends >= at.Time;
        if (!isArchived)
        {
            var extent = ends is { } end ? $"ends at {RestorePoint.TextOf(end)}" : "has no log";
            var why = $"{at} cannot be restored: the archive {extent};"
                + $" restore all of it with --to latest{_faults.Unusable(ObjectNames.Logs)}";
            throw await RefusedAsync(why, index);
        }

        var inside = index < Log.Length ? await read(Log[index]) : [];
        var count = inside.TakeWhile(t => t.Committed <= at.Time).Count();
        if (count > 0)
        {
            var set = _sets.Within(index, inside[..count]);
            return new Place(index, set, inside[count - 1], inside[count]);
        }

        // Transactions may be missing after the last one before the moment, and only a base copy can show that they belong to it.
        var last = await LastBeforeAsync(index);
        var next = inside.FirstOrDefault();
        var lastWithCommits = Log[..index].ToList().FindLastIndex(p => !p.Head.Holds.IsEmpty);
        for (var i = Math.Max(1, lastWithCommits + 1); i <= index; i++)
        {
            if (Log[i - 1].Head.Until >= at.Time)
            {
                return new Place(i, _sets.After(i - 1), last, next);
            }

            if (_sets.LostBefore(i) is { IsEmpty: false } lost && !WasCopied(lost, at.Time))
            {
                throw await RefusedAsync($"'{at}' cannot be restored: {Lacking(lost)}", i, lost);
            }
        }

        return new Place(index, _sets.Start(index), last, next);
    }

    private async Task<Place> PlaceOfAsync(RestorePoint.AtSet all)
    {
        var set = all.Transactions;
        var index = Log.ToList().FindLastIndex(p => !p.Head.Holds.Common(set).IsEmpty);
        var inside = index < 0 ? [] : await read(Log[index]);
        var count = inside.ToList().FindLastIndex(t => set.Contains(t.Source, t.Number)) + 1;
        var skipped = all.IsTyped && index >= 0
            ? _sets.Within(index, inside[..count]).Minus(set)
            : GtidSet.Empty;
        if (!skipped.IsEmpty)
        {
            var why = $"the cluster never had exactly '{all}':"
                + $" the set lacks the earlier {Shortened(skipped)}";
            throw await RefusedAsync(why, index + 1);
        }

        var next = inside.ElementAtOrDefault(count) ?? await NextFromAsync(index + 1);
        return new Place(index + 1, set, inside.ElementAtOrDefault(count - 1), next);
    }

    /// <summary>Returns null if no object contains the transaction.</summary>
    private async Task<Place?> PlaceOfAsync(RestorePoint.AtTransaction one)
    {
        var index = Log.Length - 1;
        while (index >= 0 && !Log[index].Head.Holds.Contains(one.Source, one.Number))
        {
            index--;
        }

        if (index < 0)
        {
            return null;
        }

        var inside = await read(Log[index]);
        var at = inside.TakeWhile(t => t.Source != one.Source || t.Number != one.Number).Count();
        var count = one.Before ? at : Math.Min(at + 1, inside.Length);
        var last = count > 0 ? inside[count - 1] : await LastBeforeAsync(index);
        var next = count < inside.Length ? inside[count] : await NextFromAsync(index + 1);
        return new Place(index, _sets.Within(index, inside[..count]), last, next);
    }

    private async Task<RestoreRefusedException> NotFoundAsync(RestorePoint.AtTransaction one)
    {
        var gtid = GtidSet.Of(one.Source, one.Number);
        var known = FirstFrom(0, p => p.Head.Before.Contains(gtid));
        var copied = Usable().Any(c => c.Copy.Transactions.Contains(gtid));
        var wasArchived = known > 0 && known < Log.Length;
        var why = known switch
        {
            0 => "is older than the archived log, so the state right after it is unknown",
            _ when wasArchived => $"was archived, but is in no object any more{Gaps()}",
            _ when copied => $"is in a base copy, but the archived log ends before it{Gaps()}",
            _ => $"is not in the archive{_faults.Unusable(ObjectNames.Logs)}",
        };
        return await RefusedAsync($"the transaction {gtid} {why}", known, wasArchived ? gtid : null);
    }

    private IEnumerable<StoredCopy> Usable() => archive.Copies.Where(c => c.MissingParts.IsEmpty);

    /// <summary>Returns the base copy with the least log to replay; null: none is suitable.</summary>
    private StoredCopy? Choose(GtidSet wanted) => Usable()
        .Where(c => wanted.Contains(c.Copy.Transactions))
        .Where(c => _sets.Stored.Contains(wanted.Minus(c.Copy.Transactions)))
        .OrderByDescending(c => c.Copy.Transactions.Count)
        .ThenByDescending(c => c.Copy.Ended)
        .FirstOrDefault();

    private Task<RestoreRefusedException> RefusalAsync(RestorePoint point, Place place)
    {
        var missing = Usable().Where(c => place.Set.Contains(c.Copy.Transactions))
            .Select(c => place.Set.Minus(c.Copy.Transactions).Minus(_sets.Stored))
            .MinBy(m => m.Count);
        var why = missing is null ? $"no base copy is that old{CopyFaults()}" : Lacking(missing);
        var what = point is RestorePoint.Latest ? "the end of the archive" : $"'{point}'";
        return RefusedAsync($"{what} cannot be restored: {why}", place.Index, missing);
    }

    /// <param name="sentence">The reason, without a full stop.</param>
    /// <param name="index">The index of the log object that contains the wanted moment, or that follows it.</param>
    /// <param name="missing">The missing transactions; null: the reason is another one.</param>
    private async Task<RestoreRefusedException> RefusedAsync(
        string sentence, int index, GtidSet? missing = null)
    {
        var earlier = await EndOfAsync(Enumerable.Range(0, index).Reverse());
        var later = await EndOfAsync(Enumerable.Range(index, Log.Length - index));
        var nearest = (earlier, later) switch
        {
            (null, null) => "No other moment can be restored either",
            (null, _) or (_, null) when (earlier ?? later) is { } one =>
                $"The nearest moment that can be restored is right after {one} (--to {one.Gtid})",
            _ => $"The nearest moments that can be restored are right after {earlier}"
                + $" (--to {earlier!.Gtid}), and right after {later} (--to {later!.Gtid})",
        };
        return new RestoreRefusedException($"{sentence}. {nearest}")
        {
            Missing = missing ?? GtidSet.Empty,
            Earlier = earlier,
            Later = later,
        };
    }

    /// <summary>Returns the last transaction of the first of these objects after which the data can be restored.</summary>
    private async Task<LoggedTransaction?> EndOfAsync(IEnumerable<int> indices)
    {
        var restorable = indices
            .Where(i => !Log[i].Head.Holds.IsEmpty && Choose(_sets.After(i)) is not null);
        foreach (var index in restorable)
        {
            if ((await read(Log[index])).LastOrDefault() is not { } last)
            {
                continue;
            }

            // A later leader may have archived this transaction again. A restore to its GTID uses the later object, so that has to work
            // too.
            var point = new RestorePoint.AtTransaction(last.Source, last.Number, Before: false);
            if (await PlaceOfAsync(point) is { } place && Choose(place.Set) is not null)
            {
                return last;
            }
        }

        return null;
    }

    private async Task<LoggedTransaction?> LastBeforeAsync(int index)
    {
        var before = Log[..index].LastOrDefault(p => !p.Head.Holds.IsEmpty);
        return before is null ? null : (await read(before)).LastOrDefault();
    }

    private async Task<LoggedTransaction?> NextFromAsync(int index)
    {
        var next = FirstFrom(index, p => !p.Head.Holds.IsEmpty);
        return next == Log.Length ? null : (await read(Log[next])).FirstOrDefault();
    }

    /// <summary>Returns the index of the first matching object from this one on; the log's length: there is none.</summary>
    private int FirstFrom(int index, Func<ArchivedObject, bool> which)
    {
        while (index < Log.Length && !which(Log[index]))
        {
            index++;
        }

        return index;
    }

    private string CopyFaults() => _faults.Broken() + _faults.Unusable(ObjectNames.Copies);

    private string Lacking(GtidSet missing) =>
        $"{missing.Count} transactions are in no object of the archive: {Shortened(missing)}"
        + $"{Gaps()}{_faults.Broken()}";

    private string Gaps() => _faults.Gaps(_sets.MissingNames());

    internal static string Shortened(GtidSet set)
    {
        const int most = 400;
        var text = set.ToString();
        return text.Length <= most ? text : $"{text[..most]}…";
    }
}
