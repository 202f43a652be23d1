namespace MySqlHa.Importing;

/// <param name="Line">0: the whole file.</param>
/// <param name="LastLine">The line of the last statement, if several were sent as one.</param>
internal readonly record struct Place(string File, long Line = 0, long LastLine = 0)
{
    public override string ToString() => LastLine > Line ? $"{File}:{Line}-{LastLine}" : Line > 0 ? $"{File}:{Line}" : File;
}

/// <summary>The dump cannot be loaded. The message has the place, the cause and the remedy.</summary>
internal sealed class ImportException(Place place, string text) : Exception($"{place}: {text}")
{
    public Place Place => place;

    public string Text => text;

    /// <summary>A statement may or may not have been committed.</summary>
    public bool IsUncertain { get; init; }
}

/// <summary>Sentences about a dump, each once, with its first places. Thread-safe.</summary>
internal sealed class Findings
{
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
            text = _all.Count < Limit || _all.ContainsKey(text) ? text : $"more than {Limit} were found; these are not listed";
            var (first, count) = _all.TryGetValue(text, out var known) ? known : ([], 0);
            if (!first.Contains(place))
            {
                _all[text] = (count < ShownPlaces ? [.. first, place] : first, count + 1);
            }
        }
    }

    public List<(string Places, string Text)> Lines()
    {
        lock (_gate)
        {
            return [.. _all.Select(f => (Places(f.Value.First, f.Value.Count), f.Key))];
        }
    }

    private static string Places(List<Place> first, long count) =>
        string.Join(", ", first.Select((place, n) => n > 0 && place.File == first[n - 1].File ? $"{place.Line}" : $"{place}"))
        + (count > first.Count ? $" and {count - first.Count} more" : "");
}
