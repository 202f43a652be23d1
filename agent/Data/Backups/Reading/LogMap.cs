using System.Collections.Concurrent;
using MySqlHa.Model;

namespace MySqlHa.Backups;

/// <summary>
/// What is known about an archived log of which few objects were read. Each head names all transactions before it, so two objects show
/// what the run between them holds. The first object of each epoch and the last one of all are always read.
/// </summary>
internal sealed class LogMap(ArchiveAccess access)
{
    /// <summary>Each worker has one object in memory, compressed and uncompressed.</summary>
    private const int Workers = 4;

    /// <summary>After this many bad objects in a row, their end is searched by halving.</summary>
    private const int ShortRun = 3;

    private readonly ConcurrentDictionary<(long Epoch, long Number), Probe> _read = new();
    private readonly Dictionary<long, long> _ends = [];

    /// <summary>The size of the events for each stored byte, in the objects that were read.</summary>
    public double Expansion =>
        _read.Values.Sum(p => p.Object?.Length ?? 0) / Math.Max(1.0, _read.Values.Sum(p => p.Stored));

    public IEnumerable<UnusableObject> Unusable =>
        Probes().Select(p => p.Damage).OfType<UnusableObject>();

    public async Task OpenAsync(IEnumerable<string> suspects, CancellationToken cancellation)
    {
        // The retention has deleted the beginning of the oldest epoch.
        var epochs = await access.EpochsAsync(cancellation);
        foreach (var (index, oldest) in epochs.Index())
        {
            if (await access.NumbersAsync(oldest, 0, 1, cancellation) is [var number])
            {
                var first = (oldest, number);
                var beginnings = epochs.Skip(index + 1).Select(epoch => (epoch, 1L));
                var named = suspects.Select(ObjectNames.ReadLog).OfType<(long, long)>()
                    .Where(place => place.CompareTo(first) > 0);
                _ = await ReadAsync([first, .. beginnings, .. named], cancellation);
                return;
            }
        }
    }

    /// <summary>Returns the usable objects that were read, and the runs between them.</summary>
    public IEnumerable<ArchivedObject> Objects()
    {
        foreach (var (one, next) in Pairs().Where(pair => pair.One.Object is not null))
        {
            yield return one.Object!;
            if (next?.Object is not { } after)
            {
                continue;
            }

            var hasRunBetween = next.Epoch == one.Epoch
                ? next.Number > one.Number + 1
                : !_ends.ContainsKey(one.Epoch);
            if (hasRunBetween)
            {
                yield return Between(one.Object!.Head, after);
            }
        }
    }

    /// <summary>Reads the object in the middle of a run, or finds the end of its epoch.</summary>
    public async Task SplitAsync(ArchivedObject run, CancellationToken cancellation)
    {
        var place = run.Count > 0
            ? (run.Head.Epoch, run.Head.Number + (run.Count / 2))
            : await EndAsync(run.Head.Epoch, cancellation);
        _ = await ReadAsync([place], cancellation);
    }

    /// <summary>Reads objects, and as many around them as show where damage begins and ends. False: all were known.</summary>
    public async Task<bool> ReadAsync(
        IEnumerable<(long Epoch, long Number)> places, CancellationToken cancellation)
    {
        var known = _read.Count;
        var wanted = places.Select(place => new Probe(place.Epoch, place.Number, 1)).ToList();
        do
        {
            await ArchiveAccess.EachAsync(
                wanted.DistinctBy(p => p.Place).Where(p => !_read.ContainsKey(p.Place)), Workers,
                async probe => _read[probe.Place] = await ReadAsync(probe, cancellation));
            wanted.Clear();
            foreach (var (one, next) in Pairs().Where(pair => !IsPlain(pair.One, pair.Next)))
            {
                if (next?.Epoch == one.Epoch)
                {
                    wanted.AddRange(Inside(one, next));
                }
                else if (!_ends.ContainsKey(one.Epoch))
                {
                    var end = await EndAsync(one.Epoch, cancellation);
                    wanted.Add(new Probe(one.Epoch, end.Number, 1));
                }
            }
        }
        while (wanted.Count > 0);
        return _read.Count > known;
    }

    /// <summary>Whether the two objects show what is between them.</summary>
    private static bool IsPlain(Probe one, Probe? next) =>
        one.Object?.Head is { MayBeOutOfOrder: false } first
        && next?.Object?.Head is { Undone.IsEmpty: true } second
        && first.Lost.Contains(second.Lost);

    private static IEnumerable<Probe> Inside(Probe one, Probe next)
    {
        var count = next.Number - one.Number - 1;
        if (count == 0)
        {
            return [];
        }

        if (one.Object?.Head.MayBeOutOfOrder == true)
        {
            return All();
        }

        if (one is { Object: null, Row: < ShortRun })
        {
            return [new Probe(one.Epoch, one.Number + 1, one.Row + 1)];
        }

        if (next is { Object: null, Row: < ShortRun })
        {
            return [new Probe(one.Epoch, next.Number - 1, next.Row + 1)];
        }

        if (one.Object is not null || next.Object is not null)
        {
            return [new Probe(one.Epoch, one.Number + 1 + (count / 2), ShortRun)];
        }

        return count <= 16 ? All() : [];

        IEnumerable<Probe> All() => Enumerable.Range(1, (int)count)
            .Select(n => new Probe(one.Epoch, one.Number + n, ShortRun));
    }

    private static ArchivedObject Between(LogHead first, ArchivedObject next)
    {
        var isOpen = first.Epoch != next.Head.Epoch;
        var part = first.Holds.IsEmpty ? first.Part : null;
        var head = first with
        {
            Number = first.Number + 1,
            Before = first.After,
            Holds = next.Head.Before.Minus(first.After),
            Undone = GtidSet.Empty,
            First = null,
            Last = null,
            Part = part,
            PartAt = part is null ? 0 : first.PartAt + 1,
        };
        var bound = next.Latest > next.Head.Until ? next.Latest : next.Head.Until;
        var latest = isOpen ? bound + BaseCopies.MaxClockSkew : bound;
        var name = ObjectNames.Log(head.Epoch, head.Number);
        return new ArchivedObject(name, head, head.Holds.IsEmpty ? null : latest, 0)
        {
            Unread = isOpen ? 0 : next.Head.Number - head.Number,
        };
    }

    private async Task<(long Epoch, long Number)> EndAsync(
        long epoch, CancellationToken cancellation)
    {
        var known = _read.Keys.Where(place => place.Epoch == epoch).Max(place => place.Number);
        var last = await access.LastOfAsync(epoch, known, cancellation);
        _ends[epoch] = last;
        return (epoch, last);
    }

    private async Task<Probe> ReadAsync(Probe probe, CancellationToken cancellation)
    {
        var name = ObjectNames.Log(probe.Epoch, probe.Number);
        try
        {
            if (await access.ReadAsync(name, cancellation) is not { } content)
            {
                return probe;
            }

            var log = LogEvents.Read(name, content);
            var latest = LogEvents.TransactionsOf(name, log).Max(t => (DateTimeOffset?)t.Committed);
            var read = new ArchivedObject(name, log.Head, latest, log.Events.Length);
            return probe with { Object = read, Stored = SealedObject.LengthOf(content.Length) };
        }
        catch (BackupDamagedException e)
        {
            return probe with { Damage = new UnusableObject(name, e.Message) };
        }
    }

    private List<Probe> Probes() => [.. _read.Values.OrderBy(p => p.Place)];

    private IEnumerable<(Probe One, Probe? Next)> Pairs()
    {
        var all = Probes();
        return all.Select((one, index) => (one, all.ElementAtOrDefault(index + 1)));
    }

    /// <summary>An attempt to read an object.</summary>
    /// <param name="Row">How many attempts in a row led here from neighbour to neighbour.</param>
    private sealed record Probe(long Epoch, long Number, int Row)
    {
        public (long Epoch, long Number) Place => (Epoch, Number);

        /// <summary>Null: it is missing or damaged.</summary>
        public ArchivedObject? Object { get; init; }

        public UnusableObject? Damage { get; init; }

        public long Stored { get; init; }
    }
}
