using System.Collections.Immutable;
using MySqlHa.Backups;
using MySqlHa.Model;

namespace MySqlHa.Tests.Units.Backups.Restoring;

/// <summary>A cluster's archived history without row data: one transaction per second and one GTID source per epoch.</summary>
internal sealed class History
{
    public static readonly DateTimeOffset Begin = new(2026, 3, 1, 14, 0, 0, TimeSpan.Zero);

    private readonly Dictionary<string, ImmutableArray<LoggedTransaction>> _transactions = [];
    private readonly List<ArchivedObject> _log = [];
    private readonly List<StoredCopy> _copies = [];
    private readonly List<UnusableObject> _unusable = [];
    private readonly Dictionary<long, long> _numbers = [];

    public GtidSet Held { get; set; } = GtidSet.Of(Source(9), 1, 5);

    public int Seconds { get; set; }

    public IReadOnlyList<ArchivedObject> Log => _log;

    public static string Source(long epoch) => $"{epoch:D8}-1111-1111-1111-111111111111";

    public static GtidSet Gtids(long epoch, long first, long last) => GtidSet.Of(Source(epoch), first, last);

    public static DateTimeOffset At(double seconds) => Begin.AddSeconds(seconds);

    /// <summary>The epoch's leader commits <c>count</c> transactions, one per second, and archives them in one object.</summary>
    public ArchivedObject Commit(long epoch, int count, GtidSet? undone = null) =>
        Add(epoch, [.. Enumerable.Range(0, count).Select(_ => Next(epoch))], undone);

    /// <summary>Adds an object with these transactions, which may also be in another object.</summary>
    public ArchivedObject Add(long epoch, ImmutableArray<LoggedTransaction> transactions, GtidSet? undone = null) =>
        Add(epoch, transactions, undone ?? GtidSet.Empty, part: null, partAt: 0);

    /// <summary>Commits one transaction that spans several objects, optionally omitting one of them.</summary>
    public ImmutableArray<ArchivedObject> CommitLarge(long epoch, int objects, int left = -1)
    {
        var one = Next(epoch);
        return [.. Enumerable.Range(1, objects).Where(n => n - 1 != left)
            .Select(n => Add(epoch, n == objects ? [one] : [], GtidSet.Empty, one.Gtid, partAt: (n - 1) * 1000))];
    }

    private ArchivedObject Add(long epoch, ImmutableArray<LoggedTransaction> transactions, GtidSet undone, string? part, long partAt)
    {
        Held = Held.Minus(undone);
        var number = _numbers[epoch] = _numbers.GetValueOrDefault(epoch) + 1;
        var head = new LogHead
        {
            Epoch = epoch,
            Number = number,
            Previous = "",
            Before = Held,
            Holds = SetOf(transactions),
            Undone = undone,
            First = transactions.FirstOrDefault()?.Committed,
            Last = transactions.LastOrDefault()?.Committed,
            Until = At(Seconds),
            Server = "8.4.7",
            Part = part,
            PartAt = partAt,
        };
        Held = Held.Union(head.Holds);
        var piece = new ArchivedObject(
            ObjectNames.Log(epoch, number), head, transactions.IsEmpty ? null : transactions.Max(t => t.Committed), 1000);
        _transactions[piece.Name] = transactions;
        _log.Add(piece);
        return piece;
    }

    public LoggedTransaction Next(long epoch)
    {
        var number = _numbers[-epoch] = _numbers.GetValueOrDefault(-epoch) + 1;
        return new LoggedTransaction(Source(epoch), number, At(++Seconds));
    }

    /// <summary>Adds a base copy of the current GTID set.</summary>
    public StoredCopy Copy(params int[] missingParts)
    {
        var copy = new BaseCopy
        {
            Transactions = Held, Begun = At(Seconds), Ended = At(Seconds), Node = "n1", Server = "8.4.7",
            Files = [new CopiedFile("ibdata1", 5000)], Parts = ["", ""],
            Settings = ImmutableSortedDictionary<string, string>.Empty,
        };
        _copies.Add(new StoredCopy($"copy-{_copies.Count}", copy, [.. missingParts]));
        return _copies[^1];
    }

    public void Delete(ArchivedObject piece) => _log.Remove(piece);

    /// <summary>Returns a copy of this history without the given object.</summary>
    public History Without(ArchivedObject piece)
    {
        var other = new History { Held = Held, Seconds = Seconds };
        other._copies.AddRange(_copies);
        other._log.AddRange(_log.Where(p => p != piece));
        foreach (var (name, transactions) in _transactions)
        {
            other._transactions[name] = transactions;
        }

        return other;
    }

    public void Damage(ArchivedObject piece)
    {
        Delete(piece);
        _unusable.Add(new UnusableObject(piece.Name, $"'{piece.Name}' is cut"));
    }

    public Archive Archive() => new(
        [.. _copies], [.. _log.OrderBy(p => p.Head.Epoch).ThenBy(p => p.Head.Number)], [.. _unusable]);

    public ImmutableArray<LoggedTransaction> TransactionsOf(ArchivedObject piece) => _transactions[piece.Name];

    public Task<RestorePlan> PlanAsync(RestorePoint point) =>
        new RestorePlanner(LogOrder.Repair(Archive()), piece => Task.FromResult(TransactionsOf(piece))).PlanAsync(point);

    public Task<RestorePlan> PlanAsync(string point, bool before = false) =>
        PlanAsync(RestorePoint.Parse(point, before, out var why) ?? throw new ArgumentException(why));

    public static GtidSet SetOf(IEnumerable<LoggedTransaction> transactions) =>
        transactions.Aggregate(GtidSet.Empty, (set, t) => set.Union(GtidSet.Of(t.Source, t.Number)));
}
