namespace MySqlHa.Tests.Clusters.Histories;

/// <summary>
/// Checks a history of lists with the method of Elle (Kingsbury and Alvaro, VLDB 2020). Each value is appended once, so reads reveal the
/// order of writes, and thus the dependencies between transactions. If these form a cycle, no serial order explains the history.
/// </summary>
internal static class HistoryCheck
{
    public static IReadOnlyList<Anomaly> Check(IReadOnlyList<ListTransaction> history)
    {
        var orders = new ListOrders(history);
        var ended = Enumerable.Range(0, history.Count)
            .Where(i => history[i] is { Outcome: Outcome.Committed, Follower: false }).OrderBy(i => history[i].Ended).ToArray();
        var graph = new DependencyGraph(history.Count + ended.Length);
        for (var i = 0; i < history.Count; i++)
        {
            if (orders.Committed[i])
            {
                Connect(graph, orders, history[i], i);
            }
        }

        ConnectByTime(graph, history, orders, ended);
        graph.Close();
        return [.. orders.Anomalies, .. graph.Components().Select(t => Describe(graph, t.ToHashSet(), history))];
    }

    private static void Connect(DependencyGraph graph, ListOrders orders, ListTransaction transaction, int number)
    {
        var own = new HashSet<long>();
        foreach (var step in transaction.Steps)
        {
            var order = orders.Of(step.List);
            if (step.Appended > 0)
            {
                _ = own.Add(step.Appended);
                if (order.IndexOf(step.Appended) is > 0 and var at)
                {
                    graph.Add(orders.WriterOf(order[at - 1]), number, Dependency.Write);
                }
            }
            else if (transaction.Outcome == Outcome.Committed)
            {
                var seen = step.Read.Length;
                while (seen > 0 && own.Contains(step.Read[seen - 1]))
                {
                    seen--;
                }

                if (seen > 0)
                {
                    graph.Add(orders.WriterOf(step.Read[seen - 1]), number, Dependency.Read);
                }

                if (seen < order.Length)
                {
                    graph.Add(number, orders.WriterOf(order[seen]), Dependency.Older);
                }
            }
        }
    }

    /// <summary>
    /// Adds a chain with one node per end time, instead of an edge for each pair. Followers may lag, so their reads get no time edges.
    /// </summary>
    private static void ConnectByTime(DependencyGraph graph, IReadOnlyList<ListTransaction> history, ListOrders orders, int[] ended)
    {
        var ends = ended.Select(i => history[i].Ended).ToArray();
        for (var e = 0; e < ended.Length; e++)
        {
            graph.Add(ended[e], history.Count + e, Dependency.Time);
            if (e > 0)
            {
                graph.Add(history.Count + e - 1, history.Count + e, Dependency.Time);
            }
        }

        for (var i = 0; i < history.Count; i++)
        {
            if (orders.Committed[i] && !history[i].Follower)
            {
                var found = Array.BinarySearch(ends, history[i].Began);
                var before = found < 0 ? ~found : found;
                while (before > 0 && ends[before - 1] >= history[i].Began)
                {
                    before--;
                }

                if (before > 0)
                {
                    graph.Add(history.Count + before - 1, i, Dependency.Time);
                }
            }
        }
    }

    private static Anomaly Describe(DependencyGraph graph, HashSet<int> component, IReadOnlyList<ListTransaction> history)
    {
        const Dependency Plain = Dependency.Write | Dependency.Read;
        // A component gets one name. The kinds that one server never shows come first, so that the usual ones cannot hide them.
        (string Kind, Dependency Closing, Dependency Others)[] kinds =
        [
            ("G0", Dependency.Write, Dependency.Write),
            ("G1c", Dependency.Read, Plain),
            ("G0-realtime", Dependency.Write, Dependency.Write | Dependency.Time),
            ("G1c-realtime", Dependency.Read, Plain | Dependency.Time),
            ("stale-read", Dependency.Older, Dependency.Time),
            ("G-single", Dependency.Older, Plain),
            ("G2", Dependency.Older, Plain | Dependency.Older),
            ("G-single-realtime", Dependency.Older, Plain | Dependency.Time),
            ("G2-realtime", Dependency.Older, Plain | Dependency.Older | Dependency.Time),
        ];
        foreach (var (kind, closing, others) in kinds)
        {
            foreach (var (from, to) in graph.Within(component, closing).Take(1000))
            {
                if (graph.ShortestPath(to, from, others, component) is { } path)
                {
                    return new Anomaly(kind, string.Join("\n    before ", path.Where(n => n < history.Count).Select(n => history[n])));
                }
            }
        }

        return new Anomaly(
            "G2-realtime", $"{component.Count(n => n < history.Count)} transactions have no order, {history[component.Min()]} among them");
    }
}
