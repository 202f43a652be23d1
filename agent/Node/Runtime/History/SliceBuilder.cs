using MySqlHa.Administration;
using MySqlHa.Model;
using Kind = (string? Schema, string Text);

namespace MySqlHa.Runtime;

/// <summary>
/// Makes slices from samples and from MySQL's counters. The counters are exact, but have a statement only when it has ended, and a prepared
/// one only until it is closed. The samples add those, the accounts and the waits. Not thread-safe.
/// </summary>
internal sealed class SliceBuilder(string node)
{
    private const int MostStatements = 30;
    private const int MostOfEachList = 10;
    private const int MostChanges = 50;

    /// <summary>The first words of what a binary log has as text. MySQL counts these also when a follower's applier runs them.</summary>
    private static readonly string[] Replicated =
        ["BEGIN", "XA", "SAVEPOINT", "CREATE", "ALTER", "DROP", "RENAME", "TRUNCATE", "OPTIMIZE", "ANALYZE", "GRANT", "REVOKE"];

    private readonly Dictionary<Kind, PastStatement> _sampled = [];
    private readonly List<TimeIn> _waits = [];
    private readonly List<LockWait> _locks = [];
    private readonly List<LongTransaction> _transactions = [];
    private readonly List<Deadlock> _deadlocks = [];
    private readonly List<PastChange> _changes = [];
    private readonly List<HistoryGap> _unseen = [];
    private long _deadlockCount;
    private int _unlistedChanges;

    /// <summary>For how long the statements had run that were under way at the slice's beginning, and at the last sample.</summary>
    private Dictionary<Kind, double> _ranBefore = [];
    private Dictionary<Kind, double> _ranLast = [];

    /// <summary>The counters begin now, so what the statements of the last sample have run belongs to no slice.</summary>
    public void BeginCounting() => _ranBefore = _ranLast;

    /// <param name="stands">The time since the last sample.</param>
    public void Add(ActivitySample sample, DateTimeOffset at, TimeSpan stands)
    {
        var weight = Math.Round(stands.TotalMilliseconds);
        var known = sample.Sessions.Where(session => session.Statement.Length > 0).GroupBy(s => (s.Schema, s.Statement)).ToList();
        foreach (var same in known)
        {
            var waits = WaitsOf(same, weight);
            var users = same.Select(session => session.User).Distinct().Take(PastStatement.MostAccounts);
            var seen = new PastStatement(same.Key.Schema, same.Key.Statement, waits.Sum(wait => wait.Milliseconds), [.. users], [], waits)
            {
                Prepared = same.Any(session => session.IsPrepared),
            };
            _sampled[same.Key] = _sampled.GetValueOrDefault(same.Key)?.Plus(seen) ?? seen;
        }

        _ranLast = known.ToDictionary(same => (Kind)same.Key, same => same.Sum(session => session.Milliseconds));
        _waits.AddRange(WaitsOf(sample.Sessions, weight));
        _locks.AddRange(sample.Locks.Select(
            wait => new LockWait(node, at - stands, at, wait.On, wait.Holder, wait.Waiter, wait.Waiting, wait.Waiting * weight)));
        _transactions.AddRange(sample.LongTransactions.Select(
            open => new LongTransaction(node, open.Number, at.AddMilliseconds(-open.Milliseconds), at, open.Session)));
        _deadlockCount += sample.Deadlocks;
        if (sample.LastDeadlock.Count > 0)
        {
            _deadlocks.Add(new Deadlock(node, at, sample.LastDeadlock));
        }
    }

    /// <summary>A migration of many tables leaves room for the other changes.</summary>
    public void Add(PastChange change)
    {
        var isSchema = change.Code == PastChange.Schema;
        if (_changes.Count(kept => kept.Code == PastChange.Schema == isSchema) < MostChanges)
        {
            _changes.Add(change);
        }
        else
        {
            _unlistedChanges += isSchema ? 1 : 0;
        }
    }

    public void AddUnseen(DateTimeOffset from, DateTimeOffset until, string why)
    {
        if (_unseen is [.., var last] && last.Why == why && from - last.Until < TimeSpan.FromSeconds(0.5))
        {
            _unseen[^1] = last with { Until = until };
        }
        else
        {
            _unseen.Add(new HistoryGap(node, from, until, why));
        }
    }

    /// <summary>Ends the slice, and begins the next.</summary>
    /// <param name="counted">Null: the counters could not be read, so the samples stand for all.</param>
    public HistorySlice End(CountedStatements? counted, DateTimeOffset until, bool led, long index)
    {
        var waits = TimeIn.Sum(_waits);
        var (statements, whole) = counted is null
            ? ([.. _sampled.Values], waits.Sum(wait => wait.Milliseconds))
            : Joined(counted with { Kinds = [.. counted.Kinds.Where(kind => led || !Replicated.Contains(kind.Cost.Text.Split(' ')[0]))] });
        var costliest = statements.Where(one => one.Milliseconds > 0 || one.Count > 0).OrderByDescending(one => one.Milliseconds);
        if (led && _unlistedChanges > 0)
        {
            _changes.Add(new PastChange(until, PastChange.Schema, $"and {_unlistedChanges} more changes of definitions", Node: null, 0));
        }

        var slice = new HistorySlice(
            node,
            led,
            index,
            Math.Round(whole, 2),
            counted?.Count ?? 0,
            waits,
            [.. costliest.Take(MostStatements).Select(Rounded)],
            [.. LockWait.Joined(_locks).Take(MostOfEachList)],
            [.. LongTransaction.Joined(_transactions).Take(MostOfEachList)],
            [.. _deadlocks.Take(MostOfEachList)],
            _deadlockCount,
            [.. _changes],
            [.. _unseen]);
        Clear();
        return slice;
    }

    private static IReadOnlyList<TimeIn> WaitsOf(IEnumerable<SampledSession> sessions, double weight) =>
        TimeIn.Sum(sessions.Where(session => session.State is not null).Select(session => new TimeIn(session.State!, weight)));

    private static PastStatement Rounded(PastStatement one) =>
        one with { Milliseconds = Math.Round(one.Milliseconds, 2), CountedMilliseconds = Math.Round(one.CountedMilliseconds, 2) };

    private static PastStatement StatementOf(CountedKind kind) =>
        new(kind.Cost.Schema, StatementText.Short(kind.Cost.Text), kind.Cost.TotalMilliseconds, kind.Users, [], [])
        {
            Prepared = kind.IsPrepared,
            Count = kind.Cost.Count,
            RowsExamined = kind.Cost.RowsExamined,
            Errors = kind.Cost.Errors,
            WithoutIndex = kind.Cost.WithoutIndex,
            CountedMilliseconds = kind.Cost.TotalMilliseconds,
        };

    private (List<PastStatement> Statements, double Whole) Joined(CountedStatements counted)
    {
        var statements = counted.Kinds.Select(StatementOf)
            .Concat(_sampled.Values.Select(seen => seen with { Milliseconds = 0 }))
            .GroupBy(one => (one.Schema, one.Text), (_, same) => same.Aggregate((sum, one) => sum.Plus(one)))
            .Select(one => one with { Milliseconds = Math.Max(0, one.Milliseconds + UnderWay((one.Schema, one.Text))) })
            .ToList();
        var itemised = statements.Sum(one => one.Milliseconds);
        var whole = Math.Max(itemised, counted.Milliseconds + _ranLast.Values.Sum() - _ranBefore.Values.Sum());

        // One sample stands for a second, also of a quick statement. So samples only share out the time that no kind has.
        var uncounted = statements.Sum(Uncounted);
        var share = uncounted == 0 ? 0 : Math.Min(1, (whole - itemised) / uncounted);
        return (statements.ConvertAll(one => one with { Milliseconds = one.Milliseconds + (share * Uncounted(one)) }), whole);

        double UnderWay(Kind kind) => _ranLast.GetValueOrDefault(kind) - _ranBefore.GetValueOrDefault(kind);

        static double Uncounted(PastStatement one) =>
            one.Prepared || one.Count == 0 ? Math.Max(0, one.Waits.Sum(wait => wait.Milliseconds) - one.Milliseconds) : 0;
    }

    private void Clear()
    {
        _sampled.Clear();
        _waits.Clear();
        _locks.Clear();
        _transactions.Clear();
        _deadlocks.Clear();
        _changes.Clear();
        _unseen.Clear();
        _deadlockCount = 0;
        _unlistedChanges = 0;
        _ranBefore = _ranLast;
    }
}
