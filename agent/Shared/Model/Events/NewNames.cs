namespace MySqlHa.Model;

/// <summary>Remembers a list of names, so that each is reported only when it appears.</summary>
public sealed class NewNames
{
    private const int ListedAtOnce = 20;

    private HashSet<string> _known = [];

    /// <summary>The first names, in one line.</summary>
    public static string List(IReadOnlyCollection<string> names) => string.Join(", ", names.Take(ListedAtOnce).Select(PlainText.OneLine))
        + (names.Count > ListedAtOnce ? $" and {names.Count - ListedAtOnce} more" : "");

    /// <summary>Lists the names that the last call did not have; null: there are none.</summary>
    public string? Among(IEnumerable<string> names)
    {
        var before = _known;
        _known = [.. names];
        return _known.Except(before).Order(StringComparer.Ordinal).ToList() is { Count: > 0 } found ? List(found) : null;
    }
}
