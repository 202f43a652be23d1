namespace MySqlHa.Tests.Clusters.Histories;

/// <summary>Tracks the lists in use and the next value. Long lists are retired to keep reads short.</summary>
/// <param name="first">Lists are numbered from here on.</param>
internal sealed class ListPool(long first = 1)
{
    private const int Open = 6;
    private const int Longest = 40;
    private readonly Lock _gate = new();
    private readonly List<(long List, int Appends)> _open = [];
    private int _lists;
    private long _values;

    public IReadOnlyList<long> All => [.. Enumerable.Range(0, _lists).Select(n => first + n)];

    public ListStep Append(Random random)
    {
        lock (_gate)
        {
            var at = Draw(random);
            var (list, appends) = _open[at];
            _open[at] = (list, appends + 1);
            if (appends + 1 >= Longest)
            {
                _open.RemoveAt(at);
            }

            return ListStep.Append(list, ++_values);
        }
    }

    public long Any(Random random)
    {
        lock (_gate)
        {
            return _open[Draw(random)].List;
        }
    }

    private int Draw(Random random)
    {
        while (_open.Count < Open)
        {
            _open.Add((first + _lists++, 0));
        }

        return random.Next(_open.Count);
    }
}
