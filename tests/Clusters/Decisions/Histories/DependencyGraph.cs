namespace MySqlHa.Tests.Clusters.Histories;

[Flags]
internal enum Dependency : byte
{
    /// <summary>The later transaction appended after the earlier one.</summary>
    Write = 1,

    /// <summary>The later transaction read what the earlier one appended.</summary>
    Read = 2,

    /// <summary>An anti-dependency: the earlier transaction read a list before the later one appended to it.</summary>
    Older = 4,

    /// <summary>The earlier transaction ended before the later one began.</summary>
    Time = 8,
}

/// <summary>The ordering constraints between transactions. Transactions in a cycle have no valid order.</summary>
internal sealed class DependencyGraph(int nodes)
{
    private readonly List<(int From, int To, Dependency Kind)> _edges = [];
    private int[] _first = [];
    private (int To, Dependency Kind)[] _out = [];

    public void Add(int from, int to, Dependency kind)
    {
        if (from != to && from >= 0 && to >= 0)
        {
            _edges.Add((from, to, kind));
        }
    }

    /// <summary>Builds the adjacency lists. No edge may be added afterwards.</summary>
    public void Close()
    {
        _first = new int[nodes + 1];
        foreach (var edge in _edges)
        {
            _first[edge.From + 1]++;
        }

        for (var i = 0; i < nodes; i++)
        {
            _first[i + 1] += _first[i];
        }

        var next = (int[])_first.Clone();
        _out = new (int, Dependency)[_edges.Count];
        foreach (var (from, to, kind) in _edges)
        {
            _out[next[from]++] = (to, kind);
        }

        _edges.Clear();
    }

    /// <summary>Finds the strongly connected components with Tarjan's algorithm, without recursion.</summary>
    public IEnumerable<IReadOnlyList<int>> Components()
    {
        var (index, low, on) = (new int[nodes], new int[nodes], new bool[nodes]);
        var (stack, path) = (new Stack<int>(), new Stack<(int Node, int Next)>());
        var count = 0;
        for (var root = 0; root < nodes; root++)
        {
            if (index[root] != 0)
            {
                continue;
            }

            Enter(root);
            while (path.TryPop(out var at))
            {
                if (at.Next < _first[at.Node + 1])
                {
                    path.Push((at.Node, at.Next + 1));
                    var to = _out[at.Next].To;
                    if (index[to] == 0)
                    {
                        Enter(to);
                    }
                    else if (on[to])
                    {
                        low[at.Node] = Math.Min(low[at.Node], index[to]);
                    }

                    continue;
                }

                if (path.TryPeek(out var above))
                {
                    low[above.Node] = Math.Min(low[above.Node], low[at.Node]);
                }

                if (low[at.Node] == index[at.Node])
                {
                    var component = new List<int>();
                    int node;
                    do
                    {
                        node = stack.Pop();
                        on[node] = false;
                        component.Add(node);
                    }
                    while (node != at.Node);
                    if (component.Count > 1)
                    {
                        yield return component;
                    }
                }
            }
        }

        void Enter(int node)
        {
            index[node] = low[node] = ++count;
            on[node] = true;
            stack.Push(node);
            path.Push((node, _first[node]));
        }
    }

    /// <summary>The edges of a kind between nodes of a component.</summary>
    public IEnumerable<(int From, int To)> Within(IReadOnlySet<int> component, Dependency kind) =>
        from node in component
        from edge in _out[_first[node].._first[node + 1]]
        where edge.Kind == kind && component.Contains(edge.To)
        select (node, edge.To);

    /// <summary>The shortest path over these kinds of edge within a component, or null if there is none.</summary>
    public IReadOnlyList<int>? ShortestPath(int from, int to, Dependency kinds, IReadOnlySet<int> component)
    {
        var previous = new Dictionary<int, int> { [from] = from };
        var queue = new Queue<int>([from]);
        while (queue.TryDequeue(out var node))
        {
            if (node == to)
            {
                var way = new List<int>();
                for (; node != from; node = previous[node])
                {
                    way.Add(node);
                }

                way.Add(from);
                way.Reverse();
                return way;
            }

            foreach (var (next, kind) in _out[_first[node].._first[node + 1]])
            {
                if ((kinds & kind) != 0 && component.Contains(next) && previous.TryAdd(next, node))
                {
                    queue.Enqueue(next);
                }
            }
        }

        return null;
    }
}
