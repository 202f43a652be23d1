using System.Collections.Immutable;

namespace MySqlHa.Tests.Clusters.Histories;

/// <summary>Infers the order of each list's values from its reads, and finds the anomalies within single lists.</summary>
internal sealed class ListOrders
{
    private readonly List<Anomaly> _anomalies = [];
    private readonly Dictionary<long, (int Transaction, bool LastOfList)> _writers = [];
    private readonly Dictionary<long, ImmutableArray<long>> _orders = [];
    private readonly Dictionary<long, long> _lastRead = []; // the start time of each list's last read on the leader

    public ListOrders(IReadOnlyList<ListTransaction> history)
    {
        for (var i = 0; i < history.Count; i++)
        {
            var steps = history[i].Steps;
            for (var s = 0; s < steps.Length; s++)
            {
                if (steps[s].Appended > 0)
                {
                    var later = steps.Skip(s + 1).Any(o => o.Appended > 0 && o.List == steps[s].List);
                    _writers[steps[s].Appended] = (i, !later);
                }
            }
        }

        foreach (var transaction in history.Where(t => t.Outcome == Outcome.Committed))
        {
            foreach (var read in transaction.Steps.Where(s => s.Appended == 0))
            {
                if (!_orders.TryGetValue(read.List, out var known) || read.Read.Length > known.Length)
                {
                    _orders[read.List] = read.Read;
                }

                if (!transaction.Follower)
                {
                    _lastRead[read.List] = Math.Max(_lastRead.GetValueOrDefault(read.List), transaction.Began);
                }
            }
        }

        Committed = [.. history.Select(t => t.Outcome == Outcome.Committed)];
        CheckValues(history);
        for (var i = 0; i < history.Count; i++)
        {
            CheckAppends(history[i], i);
            if (history[i].Outcome == Outcome.Committed)
            {
                CheckReads(history[i], i);
            }
        }
    }

    public IReadOnlyList<Anomaly> Anomalies => _anomalies;

    /// <summary>Whether each transaction counts as committed. One without a reply does if any of its values was read.</summary>
    public bool[] Committed { get; }

    public ImmutableArray<long> Of(long list) => _orders.GetValueOrDefault(list, []);

    /// <summary>The transaction that appended a value, or -1 if it is unknown.</summary>
    public int WriterOf(long value) => _writers.TryGetValue(value, out var writer) ? writer.Transaction : -1;

    private void Add(string kind, string what) => _anomalies.Add(new Anomaly(kind, what));

    private void CheckValues(IReadOnlyList<ListTransaction> history)
    {
        foreach (var (list, order) in _orders)
        {
            if (order.Distinct().Count() != order.Length)
            {
                Add("doubled-value", $"list {list}: [{string.Join(' ', order)}]");
            }

            foreach (var value in order)
            {
                if (!_writers.TryGetValue(value, out var writer))
                {
                    Add("unknown-value", $"list {list} has {value}, which nobody appended");
                }
                else if (history[writer.Transaction].Outcome == Outcome.RolledBack)
                {
                    Add("aborted-read", $"list {list} has {value} of {history[writer.Transaction]}");
                }
                else
                {
                    Committed[writer.Transaction] = true;
                }
            }
        }
    }

    private void CheckAppends(ListTransaction transaction, int number)
    {
        if (!Committed[number])
        {
            return;
        }

        // An append counts as lost only if its list was read afterwards.
        var missing = transaction.Steps.Where(s => s.Appended > 0 && !Of(s.List).Contains(s.Appended)
            && _lastRead.GetValueOrDefault(s.List) > transaction.Ended).ToList();
        if (missing.Count > 0)
        {
            Add(transaction.Outcome == Outcome.Committed ? "lost-append" : "torn", $"{missing[0]} is in no later read: {transaction}");
        }
    }

    private void CheckReads(ListTransaction transaction, int number)
    {
        for (var s = 0; s < transaction.Steps.Length; s++)
        {
            var step = transaction.Steps[s];
            if (step.Appended > 0)
            {
                continue;
            }

            var order = Of(step.List);
            if (!order.AsSpan(0, step.Read.Length).SequenceEqual(step.Read.AsSpan()))
            {
                Add("incompatible-orders", $"{step}, and another read it as [{string.Join(' ', order)}]: {transaction}");
            }

            var before = transaction.Steps.Take(s).Where(o => o.List == step.List).ToList();
            var own = before.Where(o => o.Appended > 0).Select(o => o.Appended).ToList();
            if (!step.Read.TakeLast(own.Count).SequenceEqual(own))
            {
                Add("internal", $"{step} lacks what the same transaction appended: {transaction}");
            }
            else if (own.Count == 0 && before.Count > 0 && !before[^1].Read.AsSpan().SequenceEqual(step.Read.AsSpan()))
            {
                Add("internal", $"{step} changed within one transaction: {transaction}");
            }
            else if (step.Read is [.., var last] && _writers.TryGetValue(last, out var writer)
                && !writer.LastOfList && writer.Transaction != number)
            {
                Add("intermediate-read", $"{step} ends in the middle of another transaction: {transaction}");
            }
        }
    }
}
