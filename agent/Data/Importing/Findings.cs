namespace MySqlHa.Importing;

/// <param name="Line">0: the whole file.</param>
/// <param name="LastLine">The line of the last statement, if several were sent as one.</param>
public readonly record struct Place(string File, long Line = 0, long LastLine = 0)
{
    public override string ToString()
    {
        if (LastLine > Line)
        {
            return $"{File}:{Line}-{LastLine}";
        }

        return Line > 0 ? $"{File}:{Line}" : File;
    }
}

/// <summary>The dump cannot be loaded. The message has the place, the cause and the remedy.</summary>
public sealed class ImportException(Place place, string text) : Exception($"{place}: {text}")
{
    public Place Place => place;

    public string Text => text;

    /// <summary>A statement may or may not have been committed.</summary>
    public bool IsUncertain { get; init; }
}

/// <param name="Places">The first few.</param>
/// <param name="Count">The number of all places.</param>
public sealed record Finding(string Text, List<Place> Places, long Count)
{
    public override string ToString()
    {
        var places = Places.Select((place, n) => RepeatsFile(n) ? $"{place.Line}" : $"{place}");
        var more = Count > Places.Count ? $" and {Count - Places.Count} more" : "";
        return $"{string.Join(", ", places)}{more}: {Text}";
    }

    private bool RepeatsFile(int index) =>
        index > 0 && Places[index].File == Places[index - 1].File;
}

/// <summary>Sentences about a dump, each once, with its first places. Thread-safe.</summary>
public sealed class Findings
{
    /// <summary>Bounds the memory and the output for a dump that is wrong throughout.</summary>
    public const int Limit = 1000;

    private const int ShownPlaces = 5;
    private readonly OrderedDictionary<string, (List<Place> First, long Count)> _all = [];
    private readonly Lock _gate = new();

    public int Count => _all.Count;

    public (Place Place, string Text)? First { get; private set; }

    public void Add(Place place, string text)
    {
        lock (_gate)
        {
            First ??= (place, text);
            if (_all.Count >= Limit && !_all.ContainsKey(text))
            {
                text = $"more than {Limit} were found; these are not listed";
            }

            var (first, count) = _all.TryGetValue(text, out var known) ? known : ([], 0);
            if (!first.Contains(place))
            {
                _all[text] = (count < ShownPlaces ? [.. first, place] : first, count + 1);
            }
        }
    }

    public List<Finding> All()
    {
        lock (_gate)
        {
            return [.. _all.Select(one => new Finding(one.Key, one.Value.First, one.Value.Count))];
        }
    }
}
