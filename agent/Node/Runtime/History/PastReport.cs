using MySqlHa.Model;

namespace MySqlHa.Runtime;

/// <summary>Makes one <see cref="PastLoad"/> from the store. A slice belongs to the span and the step that hold its middle.</summary>
/// <param name="deadline">Throws <see cref="OperationCanceledException"/> when it passes.</param>
internal sealed class PastReport(HistoryStore store, PastQueriesRequest asked, CancellationToken deadline)
{
    private const int MostSteps = 24;
    private const int MostChanges = 200;

    /// <summary>Longer lists are joined, and cut to half of this.</summary>
    private const int MostSights = 10_000;

    /// <summary>A change is stored a moment after it has happened, and a slice may end late.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(2);

    /// <summary>Shorter gaps are no news: a restart of an agent leaves one.</summary>
    private static readonly TimeSpan ShortestGap = TimeSpan.FromSeconds(5);

    private static readonly double[] StepMinutes = [0.5, 1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720];

    private readonly SpanTotals _totals = new();
    private readonly Dictionary<NodeId, Watch> _nodes = [];
    private readonly Dictionary<long, Step> _steps = [];
    private readonly List<Deadlock> _deadlocks = [];
    private readonly HashSet<PastChange> _changes = [];
    private List<LockWait> _locks = [];
    private List<LongTransaction> _transactions = [];
    private long _deadlockCount;

    /// <summary>Log entries up to this one are from before the span. A node that was down learns of them late.</summary>
    private long _earlierIndex;

    /// <param name="since">A multiple of <see cref="HistorySlice.Period"/>.</param>
    /// <param name="unreached">Why the newest slices of some members are missing.</param>
    public PastLoad Make(DateTimeOffset since, DateTimeOffset until, ClusterView view, IReadOnlyDictionary<NodeId, string> unreached)
    {
        var step = TimeSpan.FromMinutes(StepMinutes.FirstOrDefault(m => m * MostSteps >= (until - since).TotalMinutes, StepMinutes[^1]));
        foreach (var (head, slice) in Slices(since, until))
        {
            _earlierIndex = head.Until <= since ? Math.Max(_earlierIndex, slice.Index) : _earlierIndex;
            _changes.UnionWith(slice.Changes.Where(change => change.At >= since && change.At <= until));
            if (Counts(head, since, until))
            {
                Add(head, slice, MiddleOf(head).UtcTicks / step.Ticks);
            }
        }

        List<PastStatement> statements = [.. _totals.Statements.Values.OrderByDescending(Measure).Take(asked.Most)];
        var locks = LockWait.Joined(_locks).ToList();
        var transactions = LongTransaction.Joined(_transactions).ToList();
        var changes = Changes();
        return new PastLoad(
            since,
            until,
            Steps(since, until, step),
            statements,
            DayComparison.Of(_totals, since, until, asked.Most, TotalsOf),
            [.. locks.Take(asked.Most)],
            [.. transactions.Take(asked.Most)],
            [.. _deadlocks.OrderBy(deadlock => deadlock.At).TakeLast(asked.Most)],
            [.. changes.OrderBy(change => change.Code == PastChange.Schema).Take(MostChanges).OrderBy(change => change.At)],
            [.. Missing(since, until, view, unreached)])
        {
            Milliseconds = _totals.Milliseconds,
            OtherMilliseconds = Math.Max(0, _totals.Milliseconds - statements.Sum(one => one.Milliseconds)),
            DeadlockCount = _deadlockCount,
            LockWaitCount = locks.Count,
            LongTransactionCount = transactions.Count,
            ChangeCount = changes.Count,
        };
    }

    private static DateTimeOffset MiddleOf(PackedSlice head) => head.From + ((head.Until - head.From) / 2);

    private static DateTimeOffset Later(DateTimeOffset one, DateTimeOffset other) => one > other ? one : other;

    private static DateTimeOffset Earlier(DateTimeOffset one, DateTimeOffset other) => one < other ? one : other;

    private bool Counts(PackedSlice head, DateTimeOffset since, DateTimeOffset until) =>
        (asked.Node ?? head.Node) == head.Node && MiddleOf(head) >= since && MiddleOf(head) < until;

    private IEnumerable<(PackedSlice Head, HistorySlice Slice)> Slices(DateTimeOffset since, DateTimeOffset until)
    {
        foreach (var head in store.Ending(since - Margin, until + Margin))
        {
            deadline.ThrowIfCancellationRequested();
            if (HistorySlice.Unpack(head) is { } slice)
            {
                yield return (head, slice);
            }
        }
    }

    private SpanTotals TotalsOf(DateTimeOffset since, DateTimeOffset until)
    {
        var totals = new SpanTotals();
        foreach (var (head, slice) in Slices(since, until).Where(one => Counts(one.Head, since, until)))
        {
            totals.Add(head, slice, asked.Node is not null);
        }

        return totals;
    }

    private void Add(PackedSlice head, HistorySlice slice, long stepNumber)
    {
        _totals.Add(head, slice, asked.Node is not null);
        var node = _nodes.GetValueOrDefault(head.Node) ?? (_nodes[head.Node] = new Watch(slice.Name, [], []));
        node.Recorded.Add((head.From, head.Until));
        node.Unseen.AddRange(slice.Unseen);
        var sum = _steps.GetValueOrDefault(stepNumber) ?? new Step(0, 0, []);
        var waits = TimeIn.Sum([.. sum.Waits, .. slice.Waits]);
        _steps[stepNumber] = new Step(sum.Milliseconds + slice.Milliseconds, sum.Count + slice.Count, waits);
        _deadlockCount += slice.DeadlockCount;
        _deadlocks.AddRange(slice.Deadlocks);
        _locks.AddRange(slice.LockWaits);
        _transactions.AddRange(slice.LongTransactions);
        _locks = _locks.Count > MostSights ? [.. LockWait.Joined(_locks).Take(MostSights / 2)] : _locks;
        _transactions = _transactions.Count > MostSights ? [.. LongTransaction.Joined(_transactions).Take(MostSights / 2)] : _transactions;
        if (_deadlocks.Count > MostSights)
        {
            _deadlocks.Sort((one, other) => one.At.CompareTo(other.At));
            _deadlocks.RemoveRange(0, MostSights / 2);
        }
    }

    private double Measure(PastStatement kind) => asked.By switch
    {
        "mean" => kind.Mean() ?? 0,
        "count" => kind.Count,
        "rows" => kind.RowsExamined,
        _ => kind.Milliseconds,
    };

    /// <summary>Every node has the changes of the cluster. The one that learned of it first has the best time.</summary>
    private List<PastChange> Changes() =>
    [
        .. _changes.Where(change => change.Index == 0 || change.Index > _earlierIndex).OrderBy(change => change.At)
            .DistinctBy(change => change.Index == 0 ? change : change with { At = default, Text = "" }),
    ];

    private List<LoadStep> Steps(DateTimeOffset since, DateTimeOffset until, TimeSpan length)
    {
        var steps = new List<LoadStep>();
        for (var number = since.UtcTicks / length.Ticks; number * length.Ticks < until.UtcTicks; number++)
        {
            var begin = new DateTimeOffset(number * length.Ticks, TimeSpan.Zero);
            var (from, to) = (Later(begin, since), Earlier(begin + length, until));
            var sum = _steps.GetValueOrDefault(number);
            var seconds = Math.Max(1, (to - from).TotalSeconds);
            steps.Add(new LoadStep(from, to, sum?.Milliseconds / 1000 / seconds, (sum?.Count ?? 0) / seconds, sum?.Waits ?? []));
        }

        return steps;
    }

    /// <summary>Of the members, of the leaders of that time, and of all others that have slices in it.</summary>
    private IEnumerable<HistoryGap> Missing(
        DateTimeOffset since, DateTimeOffset until, ClusterView view, IReadOnlyDictionary<NodeId, string> unreached)
    {
        var members = view.Members.Where(member => member.IsMember()).Select(member => (member.Id, member.Name)).ToList();
        var leaders = view.History.Where(epoch => epoch.OpenedAt < until && !(epoch.ClosedAt <= since))
            .Select(epoch => (Id: epoch.Leader, Name: epoch.LeaderName ?? epoch.LeaderAddress));
        var nodes = members.Concat(leaders).Concat(_nodes.Select(node => (Id: node.Key, node.Value.Name))).DistinctBy(node => node.Id);
        return
            from node in nodes
            where (asked.Node ?? node.Id) == node.Id
            let isMember = members.Exists(member => member.Id == node.Id)
            let atEnd = store.EndOf(node.Id) >= until ? null : isMember ? unreached.GetValueOrDefault(node.Id) : "it has left the cluster"
            from gap in GapsOf(_nodes.GetValueOrDefault(node.Id) ?? new Watch(node.Name, [], []), since, until, atEnd)
            where gap.Until - gap.From >= ShortestGap
            orderby gap.From, gap.Node
            select gap;
    }

    /// <param name="atEnd">Why nothing is known after the node's last slice; null: there is no special reason.</param>
    private static List<HistoryGap> GapsOf(Watch node, DateTimeOffset since, DateTimeOffset until, string? atEnd)
    {
        const string NotRecorded = "its agent recorded nothing";
        var gaps = new List<HistoryGap>();
        foreach (var unseen in node.Unseen.OrderBy(gap => gap.From))
        {
            if (gaps is [.., var last] && last.Why == unseen.Why && unseen.From - last.Until < ShortestGap)
            {
                gaps[^1] = last with { Until = unseen.Until };
            }
            else
            {
                gaps.Add(unseen);
            }
        }

        var known = since;
        foreach (var (from, to) in node.Recorded.Order())
        {
            gaps.Add(new HistoryGap(node.Name, known, from, NotRecorded));
            known = Later(known, to);
        }

        gaps.Add(new HistoryGap(node.Name, known, until, atEnd ?? NotRecorded));
        return gaps;
    }

    private sealed record Watch(string Name, List<(DateTimeOffset From, DateTimeOffset Until)> Recorded, List<HistoryGap> Unseen);

    private sealed record Step(double Milliseconds, long Count, IReadOnlyList<TimeIn> Waits);
}
