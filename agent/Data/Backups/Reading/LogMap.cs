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
    public double Expansion => _read.Values.Sum(p => p.Object?.Length ?? 0) / Math.Max(1.0, _read.Values.Sum(p => p.Stored));

    public IEnumerable<UnusableObject> Unusable => Probes().Select(p => p.Damage).OfType<UnusableObject>();

    public async Task OpenAsync(IEnumerable<string> suspects, CancellationToken cancellation)
    {
        // The retention has deleted the beginning of the oldest epoch.
        var epochs = await access.EpochsAsync(cancellation);
        for (; epochs.Count > 0; epochs.RemoveAt(0))
        {
            if (await access.NumbersAsync(epochs[0], 0, 1, cancellation) is [var number])
            {
                var first = (epochs[0], number);
                var named = suspects.Select(ObjectNames.ReadLog).OfType<(long, long)>().Where(place => place.CompareTo(first) > 0);
                _ = await ReadAsync([first, .. epochs.Skip(1).Select(epoch => (epoch, 1L)), .. named], cancellation);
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
            if (next?.Object is { } after && (next.Epoch == one.Epoch ? next.Number > one.Number + 1 : !_ends.ContainsKey(one.Epoch)))
            {
                yield return Between(one.Object!.Head, after);
            }
        }
    }

    /// <summary>Reads the object in the middle of a run, or finds the end of its epoch.</summary>
    public async Task SplitAsync(ArchivedObject run, CancellationToken cancellation) => _ = await ReadAsync(
        [run.Count > 0 ? (run.Head.Epoch, run.Head.Number + (run.Count / 2)) : await EndAsync(run.Head.Epoch, cancellation)], cancellation);

    /// <summary>Reads objects, and as many around them as show where damage begins and ends. False: all were known.</summary>
    public async Task<bool> ReadAsync(IEnumerable<(long Epoch, long Number)> places, CancellationToken cancellation)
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
                    wanted.Add(new Probe(one.Epoch, (await EndAsync(one.Epoch, cancellation)).Number, 1));
                }
            }
        }
        while (wanted.Count > 0);
        return _read.Count > known;
    }

    /// <summary>Whether the two objects show what is between them.</summary>
    private static bool IsPlain(Probe one, Probe? next) => one.Object?.Head is { MayBeOutOfOrder: false } first
        && next?.Object?.Head is { Undone.IsEmpty: true } second && first.Lost.Contains(second.Lost);

    private static IEnumerable<Probe> Inside(Probe one, Probe next)
    {
        var count = next.Number - one.Number - 1;
        return count == 0 ? []
            : one.Object?.Head.MayBeOutOfOrder == true ? All()
            : one is { Object: null, Row: < ShortRun } ? [new Probe(one.Epoch, one.Number + 1, one.Row + 1)]
            : next is { Object: null, Row: < ShortRun } ? [new Probe(one.Epoch, next.Number - 1, next.Row + 1)]
            : (one.Object ?? next.Object) is not null ? [new Probe(one.Epoch, one.Number + 1 + (count / 2), ShortRun)]
            : count <= 16 ? All() : [];

        IEnumerable<Probe> All() => Enumerable.Range(1, (int)count).Select(n => new Probe(one.Epoch, one.Number + n, ShortRun));
    }

    private static ArchivedObject Between(LogHead first, ArchivedObject next)
    {
        var (isOpen, part) = (first.Epoch != next.Head.Epoch, first.Holds.IsEmpty ? first.Part : null);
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
        var latest = (next.Latest > next.Head.Until ? next.Latest : next.Head.Until) + (isOpen ? BaseCopies.MaxClockSkew : TimeSpan.Zero);
        return new ArchivedObject(ObjectNames.Log(head.Epoch, head.Number), head, head.Holds.IsEmpty ? null : latest, 0)
        {
            Unread = isOpen ? 0 : next.Head.Number - head.Number,
        };
    }

    private async Task<(long Epoch, long Number)> EndAsync(long epoch, CancellationToken cancellation) =>
        (epoch, _ends[epoch] = await access.LastOfAsync(epoch, _read.Keys.Where(p => p.Epoch == epoch).Max(p => p.Number), cancellation));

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

    private IEnumerable<(Probe One, Probe? Next)> Pairs() =>
        Probes() is var all ? all.Select((one, index) => (one, all.ElementAtOrDefault(index + 1))) : [];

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
