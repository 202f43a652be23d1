using System.Text;
using System.Text.Json;

namespace MySqlHa.Api;

/// <summary>
/// Reads request bodies strictly: unknown and duplicate properties are errors, and so are missing ones that are required. An error is a
/// <see cref="FormatException"/> with one sentence for users, which names the property, its value and the allowed values. Of a value that
/// may be secret it names only the kind.
/// </summary>
internal static class RequestBody
{
    private const int LongestShown = 60;

    public static T Read<T>(ReadOnlyMemory<byte> body, string whole, Func<JsonElement, T> read)
    {
        try
        {
            using var json = JsonDocument.Parse(body, new JsonDocumentOptions { MaxDepth = 4, AllowDuplicateProperties = false });
            var root = json.RootElement;
            if (root.ValueKind != JsonValueKind.Object)
            {
                // A list, or JSON that was encoded twice, may contain a whole request with its password.
                var mayHoldRequest = root.ValueKind is JsonValueKind.Array or JsonValueKind.String;
                var shown = mayHoldRequest ? KindOf(root) : Shown(root);
                throw new FormatException($"it is {shown}; allowed: {whole}");
            }

            return read(root);
        }
        catch (JsonException e)
        {
            // The library's own message may quote the body. It gives a place for every error but a duplicate.
            var why = e.LineNumber is { } line
                ? $"the JSON is invalid or nested too deeply at byte {e.BytePositionInLine} of line {line + 1}"
                : "a property appears twice, or its name is invalid";
            throw new FormatException($"{why}; allowed: {whole}", e);
        }
        catch (InvalidOperationException e)
        {
            throw new FormatException("a string is not valid Unicode; allowed: UTF-8", e);
        }
    }

    /// <summary>Checks that all properties are known and valid, and that none is missing.</summary>
    /// <param name="besides">A property that was already read.</param>
    public static void Check(
        JsonElement root, string verb, IReadOnlyCollection<BodyProperty> known, string besides = "")
    {
        var given = root.EnumerateObject().Where(p => p.Name != besides).ToList();
        foreach (var property in given)
        {
            CheckOne(property, verb, known);
        }

        var missing = known.FirstOrDefault(k => k.Needed && given.All(g => g.Name != k.Name));
        if (missing is not null)
        {
            throw new FormatException(
                $"{verb} needs the property '{missing.Name}'; allowed: {missing.Allowed}");
        }
    }

    public static string Shown(JsonElement element) => Shown(element.GetRawText());

    /// <summary>The beginning of the text in one line, long enough to recognise it.</summary>
    public static string Shown(string text)
    {
        var beginning = text.EnumerateRunes().Take(LongestShown);
        var shown = string.Concat(beginning.Select(r => Rune.IsControl(r) ? " " : r.ToString()));
        var isCut = text.EnumerateRunes().Skip(LongestShown).Any();
        return isCut ? shown + "…" : shown;
    }

    private static string KindOf(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.String => "a text",
        JsonValueKind.Number => "a number",
        JsonValueKind.Array => "a list",
        JsonValueKind.Object => "an object",
        _ => element.GetRawText(),
    };

    private static void CheckOne(JsonProperty given, string verb, IReadOnlyCollection<BodyProperty> known)
    {
        var property = known.FirstOrDefault(k => k.Name == given.Name);
        if (property is null)
        {
            var names = string.Join(", ", known.Select(k => k.Name));
            throw new FormatException($"{verb} has no property '{Shown(given.Name)}'; allowed: {names}");
        }

        if (!property.Fits(given.Value))
        {
            var shown = property.MayBeSecret ? $"{KindOf(given.Value)} (not shown)" : Shown(given.Value);
            throw new FormatException(
                $"{property.Name}: {shown} is not allowed; allowed: {property.Allowed}");
        }
    }
}
