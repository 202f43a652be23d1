using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using MySqlHa.Binlogs;
using MySqlHa.Model;
using MySqlHa.SqlText;

namespace MySqlHa.Backups;

/// <summary>Reads what archived transactions did.</summary>
/// <param name="warn">Receives a sentence for each part of the log that cannot be read.</param>
public sealed class ArchivedTransactions(ArchiveReader reader, Action<string> warn)
{
    /// <summary>With more objects that have DDL, fetching all objects is faster than going from one to the next.</summary>
    private const int MaxSteps = 200;

    /// <summary>Returns the transactions that were committed between two times, both included, in the order of the log.</summary>
    public async IAsyncEnumerable<(LoggedTransaction Transaction, TransactionContent Content)> BetweenAsync(
        DateTimeOffset from,
        DateTimeOffset to,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        bool Touches(ArchivedObject one) =>
            one.Latest >= from && (one.Head.First ?? one.Head.Until) <= to;
        bool IsRunAtEdge(ArchivedObject one) => one.Unread is not null
            && Touches(one)
            && (one.Unread == 0 || one.Head.Until < from || one.Latest > to);

        _ = await reader.SplitAsync(log => log.FirstOrDefault(IsRunAtEdge), cancellation);
        var (archive, wanted, objects) =
            await NeededAsync(log => SetOf(log.Where(Touches)), cancellation);
        foreach (var (index, text) in new LogSets(archive.Log).Gaps())
        {
            if (archive.Log[index - 1].Head.Until <= to && archive.Log[index].Head.Until >= from)
            {
                warn(text);
            }
        }

        if (archive.Log is not [{ Head: var first }, ..])
        {
            var faults = new ArchiveFaults(archive).Unusable(ObjectNames.Logs);
            throw new RestoreRefusedException($"there is no archived log{faults}");
        }

        var begins = first.First ?? first.Until;
        if (from < begins)
        {
            warn($"The archived log begins at {RestorePoint.TextOf(begins)}");
        }

        var ends = archive.Log[^1].Head.Until;
        if (to > ends)
        {
            warn($"The archived log is complete up to {RestorePoint.TextOf(ends)}");
        }

        await foreach (var found in ReadAsync(objects, wanted, null, cancellation))
        {
            if (found.Transaction.Committed >= from && found.Transaction.Committed <= to)
            {
                yield return found;
            }
        }
    }

    /// <summary>Returns the transactions before the object with the oldest of these; null: the archive has none of them.</summary>
    internal async Task<GtidSet?> BeforeAsync(GtidSet gtids, CancellationToken cancellation)
    {
        var archive = await reader.SplitAsync(First, cancellation);
        return First(archive.Log)?.Head.Before;

        ArchivedObject? First(ImmutableArray<ArchivedObject> log) => log.FirstOrDefault(one => !one.Head.Holds.Common(gtids).IsEmpty);
    }

    /// <summary>Returns transactions that were committed before this time: all but those in the object that reaches it.</summary>
    internal async Task<GtidSet> BeforeAsync(DateTimeOffset time, CancellationToken cancellation)
    {
        var log = (await reader.SplitAsync(all => all.FirstOrDefault(Reaches), cancellation)).Log;
        var earlier = log.TakeWhile(one => !Reaches(one)).Count();
        if (earlier > 0)
        {
            return new LogSets(log).After(earlier - 1);
        }

        var head = log[0].Head;
        if (!head.Before.IsEmpty && (head.First ?? head.Until) > time)
        {
            warn($"The archived log begins at {RestorePoint.TextOf(head.First ?? head.Until)}, so earlier transactions stay.");
        }

        return head.Before;

        bool Reaches(ArchivedObject one) => one.Latest >= time || one.Head.Until >= time;
    }

    /// <summary>Returns these transactions in the order of the log.</summary>
    /// <param name="begin">It is called when a transaction begins, and returns the receiver of its rows.</param>
    internal async IAsyncEnumerable<(LoggedTransaction Transaction, TransactionContent Content)> AmongAsync(
        GtidSet wanted, Func<Action<RowChange>> begin, [EnumeratorCancellation] CancellationToken cancellation)
    {
        var (archive, _, objects) = await NeededAsync(_ => wanted, cancellation);
        WarnOfLacking(archive, wanted);
        await foreach (var found in ReadAsync(objects, wanted, begin, cancellation))
        {
            yield return found;
        }
    }

    /// <summary>Returns the DDL among these transactions. Runs of objects that have none are not fetched.</summary>
    public async Task<List<(LoggedTransaction Transaction, LoggedStatement Statement)>> DdlAsync(
        GtidSet among, CancellationToken cancellation)
    {
        for (var step = 0; ; step++)
        {
            var known = await reader.SplitAsync(
                all => all.FirstOrDefault(o => o.Unread == 0 && Has(o)), cancellation);
            var log = known.Log;
            var doubts = log
                .Select((o, index) => (Object: o, From: FreeFrom(o, log.ElementAtOrDefault(index + 1))))
                .Where(pair => Has(pair.Object) && !(pair.From <= pair.Object.Head.Number))
                .ToList();
            var hints = doubts
                .Where(doubt => doubt is { From: not null, Object.Unread: > 0 })
                .Select(doubt => (doubt.Object.Head.Epoch, doubt.From!.Value - 1));
            var knowsMore = step < MaxSteps && await reader.Log.ReadAsync(hints, cancellation);
            if (knowsMore)
            {
                continue;
            }

            var wanted = SetOf(doubts.Select(d => d.Object)).Common(among);
            var (archive, _, objects) = await NeededAsync(_ => wanted, cancellation);
            WarnOfLacking(archive, among);
            var statements =
                from found in ReadAsync(objects, wanted, null, cancellation)
                from statement in found.Content.Statements
                select (found.Transaction, statement);
            return await statements.ToListAsync(cancellation);
        }

        bool Has(ArchivedObject one) => !one.Head.Holds.Common(among).IsEmpty;

        // The statement of a large transaction is in its first part, which is before a later part or a run that continues it.
        static long? FreeFrom(ArchivedObject one, ArchivedObject? next)
        {
            var successor = next is { Unread: null } ? next.Head : null;
            var isSameEpoch = successor?.Epoch == one.Head.Epoch;
            return one.Head.PartAt == 0 && isSameEpoch ? successor!.NoDdlFrom : null;
        }
    }

    private static GtidSet SetOf(IEnumerable<ArchivedObject> objects) =>
        objects.Aggregate(GtidSet.Empty, (set, o) => set.Union(o.Head.Holds));

    private static void Add(TransactionContent content, string name, ReadOnlySpan<byte> events)
    {
        try
        {
            content.Add(events);
        }
        catch (InvalidDataException e)
        {
            var why = $"has rows that this version cannot read: {e.Message}";
            throw new BackupDamagedException(name, why);
        }
    }

    private void WarnOfLacking(Archive archive, GtidSet wanted)
    {
        if (wanted.Minus(new LogSets(archive.Log).Stored) is { IsEmpty: false } lacking)
        {
            warn($"The log lacks {RestorePlanner.Shortened(lacking)}");
        }
    }

    private async Task<(Archive Archive, GtidSet Wanted, ImmutableArray<ArchivedObject> Objects)> NeededAsync(
        Func<ImmutableArray<ArchivedObject>, GtidSet> wanted, CancellationToken cancellation)
    {
        while (true)
        {
            var archive = await reader.KnownAsync(cancellation);
            var objects = new LogSets(archive.Log).Needed(wanted(archive.Log));
            if (!await reader.ExamineAsync([], objects, cancellation))
            {
                return (archive, wanted(archive.Log), objects);
            }
        }
    }

    private async IAsyncEnumerable<(LoggedTransaction Transaction, TransactionContent Content)> ReadAsync(
        ImmutableArray<ArchivedObject> objects,
        GtidSet wanted,
        Func<Action<RowChange>>? begin,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        TransactionContent? large = null;
        await foreach (var (name, log, damage) in reader.FetchAsync(objects, cancellation))
        {
            if (log is not { Events.Length: > 0, Head: var head })
            {
                if (damage is not null)
                {
                    warn(damage.Message);
                }

                large = null;
                continue;
            }

            var start = LogEvents.HeadLength(name, log);
            var ended = LogEvents.TransactionsOf(name, log);
            TransactionContent Begin() =>
                new(PreviousGtids.HasChecksums(log.Events.AsSpan(0, start)), begin?.Invoke());

            if (head.Part is null || !wanted.Contains(GtidSet.Parse(head.Part)))
            {
                large = null;
            }
            else if (head.PartAt == 0)
            {
                large = Begin();
            }

            if (large is not null)
            {
                Add(large, name, log.Events.AsSpan(start));
                if (ended is [var whole])
                {
                    yield return (whole, large);
                }
            }

            var places = head.Part is null ? LogEvents.Of(name, log) : [];
            foreach (var (one, place) in ended.Zip(places))
            {
                if (wanted.Contains(one.Source, one.Number))
                {
                    var content = Begin();
                    Add(content, name, log.Events.AsSpan((int)place.Start..(int)place.End));
                    yield return (one, content);
                }
            }

            wanted = wanted.Minus(head.Holds);
        }
    }
}
