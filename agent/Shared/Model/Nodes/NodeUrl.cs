namespace MySqlHa.Model;

/// <summary>The address of a node as people copy it from a browser: <c>http://10.0.0.11:9631/census</c>.</summary>
public static class NodeUrl
{
    private static readonly string[] Starts = ["http://", "https://"];

    /// <summary>Host and port of a link, or the text itself if it is not a link.</summary>
    public static string PlaceIn(string text)
    {
        var plain = text.Trim();
        var start = Starts.FirstOrDefault(s => plain.StartsWith(s, StringComparison.OrdinalIgnoreCase));
        if (start is null)
        {
            return plain;
        }

        var place = plain[start.Length..];
        return place.IndexOfAny(['/', '?', '#']) is >= 0 and var end ? place[..end] : place;
    }
}
