namespace MySqlHa.Model;

/// <summary>Collects GTIDs in log order. There are many, and nearly always each is the next number of the same source.</summary>
public sealed class GtidCollector
{
    private readonly SortedDictionary<string, List<GtidInterval>> _sources = new(StringComparer.Ordinal);

    public void Add(string source, long number)
    {
        if (!_sources.TryGetValue(source, out var intervals))
        {
            _sources[source] = intervals = [];
        }

        if (intervals.Count > 0 && intervals[^1].Last == number - 1)
        {
            intervals[^1] = intervals[^1] with { Last = number };
        }
        else
        {
            intervals.Add(new GtidInterval(number, number));
        }
    }

    public GtidSet ToSet() => GtidSet.Of(_sources);
}
