using System.Text;
using System.Text.Json;

namespace MySqlHa.Api;

/// <summary>
/// Reads request bodies strictly: unknown and duplicate properties are errors, and so are missing ones that are required. An error is a
/// <see cref="FormatException"/> with one sentence for users, which names the property, its value and the allowed values.
/// </summary>
internal static class RequestBody
{
    private const int LongestShown = 60;

    public static T Read<T>(ReadOnlyMemory<byte> body, string whole, Func<JsonElement, T> read)
    {
        try
        {
            using var json = JsonDocument.Parse(body, new JsonDocumentOptions { MaxDepth = 4 });
            if (json.RootElement.ValueKind != JsonValueKind.Object)
            {
                throw new FormatException($"it is {Shown(json.RootElement)}; allowed: {whole}");
            }

            var given = new HashSet<string>();
            return json.RootElement.EnumerateObject().Select(p => p.Name).FirstOrDefault(n => !given.Add(n)) is { } twice
                ? throw new FormatException($"the property '{Shown(twice)}' appears twice")
                : read(json.RootElement);
        }
        catch (JsonException e)
        {
            throw new FormatException(
                $"the JSON is invalid or nested too deeply "
                + $"at byte {e.BytePositionInLine ?? 0} of line {(e.LineNumber ?? 0) + 1}; allowed: {whole}", e);
        }
        catch (InvalidOperationException e)
        {
            throw new FormatException("a string is not valid Unicode", e); // an unpaired surrogate, or invalid UTF-8
        }
    }

    /// <summary>Checks that all properties are known and valid, and that none is missing.</summary>
    /// <param name="besides">A property that was already read.</param>
    public static void Check(JsonElement root, string verb, IReadOnlyCollection<BodyProperty> known, string besides = "")
    {
        var given = root.EnumerateObject().Where(p => p.Name != besides).ToList();
        foreach (var property in given)
        {
            var one = known.FirstOrDefault(k => k.Name == property.Name) ?? throw new FormatException(
                $"{verb} has no property '{Shown(property.Name)}'; allowed: {string.Join(", ", known.Select(k => k.Name))}");
            if (!one.Fits(property.Value))
            {
                throw new FormatException($"{one.Name}: {Shown(property.Value)} is not allowed; allowed: {one.Allowed}");
            }
        }

        if (known.FirstOrDefault(k => k.Needed && given.All(g => g.Name != k.Name)) is { } missing)
        {
            throw new FormatException($"{verb} needs the property '{missing.Name}'; allowed: {missing.Allowed}");
        }
    }

    public static string Shown(JsonElement element) => Shown(element.GetRawText());

    /// <summary>The beginning of the text in one line, long enough to recognise it.</summary>
    private static string Shown(string text)
    {
        var shown = string.Concat(text.EnumerateRunes().Take(LongestShown).Select(r => Rune.IsControl(r) ? " " : r.ToString()));
        return text.EnumerateRunes().Skip(LongestShown).Any() ? shown + "…" : shown;
    }
}
